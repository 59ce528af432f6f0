/**
 * Lists a remote source, such as a bucket, on one holder. That holder samples every new object, which can take minutes. A second
 * holder would repeat the work, so it is queried only if the first one is unreachable or cannot reach the storage.
 */

import { Lifetime } from "../../base/lifetime.js";
import { ringHash } from "../../base/ring-hash.js";
import type { Member } from "../../cluster/member.js";
import { type CallFailure, mildestOf } from "../../job/holder-failure.js";
import type { Clock } from "../../ports/clock.js";
import type { Describe } from "../../ports/planner.js";
import type { DescribeRequest, Listing } from "../../ports/source-catalog.js";
import { filesOf } from "../../sources/model/listing.js";
import type { HolderAnswer } from "./merge-holders.js";

type Response = Listing | CallFailure;

/** A holder that has not responded by then is asked for {@link PROBE_GLOB}, which takes one request to the storage. */
const PROBE_AFTER_MS = 8_000;
const PROBE_TIMEOUT_MS = 7_000;
const PROBE_GLOB = ".logmr-probe";
/** If the storage fails on this many holders, it is assumed to fail on all. */
const MAX_FAILED_HOLDERS = 3;

/** The first holder caches its samples. The order therefore ignores load, and prefers nodes that stay. */
function remoteOrder(holders: readonly Member[], source: string): readonly Member[] {
  const rankOf = ({ state, ephemeral }: Member): number => 2 * Number(state !== "alive") + Number(ephemeral === true);
  const hashOf = ({ id }: Member): number => ringHash(`${source} ${id}`);
  return [...holders].sort((left, right) => rankOf(left) - rankOf(right) || hashOf(left) - hashOf(right));
}

/** A listing that failed is reported as an unreadable file whose path is the glob. */
const isListed = (listing: Response, glob: string): boolean =>
  typeof listing !== "string" &&
  !listing.files.some(({ path, problem, hasFormatError }) => path === glob && problem !== undefined && !hasFormatError);

/** Calls `done` once: with the first listing, or else with the first failure, or with the cause if no holder responds. */
export function askRemoteHolders(
  holders: readonly Member[],
  request: DescribeRequest,
  describe: Describe,
  clock: Pick<Clock, "setTimer">,
  done: (answer: HolderAnswer | CallFailure) => void,
): void {
  const untried = [...remoteOrder(holders, request.source)];
  const failures: HolderAnswer[] = [];
  const causes: CallFailure[] = [];
  let pending = 0;
  const lifetime = new Lifetime();
  const end = lifetime.endWith(done);
  const askNext = (): void => {
    const holder = failures.length < MAX_FAILED_HOLDERS ? untried.shift() : undefined;
    if (holder !== undefined) ask(holder);
    else if (pending === 0) end(failures[0] ?? mildestOf(causes));
  };
  const ask = (holder: Member, isRetry = false): void => {
    pending += 1;
    let stopTimer = clock.setTimer(PROBE_AFTER_MS, () => {
      stopTimer = clock.setTimer(PROBE_TIMEOUT_MS, askNext);
      describe(holder, { ...request, glob: PROBE_GLOB }, (listing) => isListed(listing, PROBE_GLOB) && stopTimer());
    });
    lifetime.own(() => stopTimer());
    describe(holder, request, (listing) => {
      if (lifetime.isOver) return;
      pending -= 1;
      stopTimer();
      // The second call reopens a broken channel.
      if (typeof listing === "string") {
        if (!isRetry) return ask(holder, true);
        causes.push(listing);
        return askNext();
      }
      const answer = { id: holder.id, name: holder.name, files: filesOf(listing) };
      if (isListed(listing, request.glob)) return end(answer);
      failures.push(answer);
      askNext();
    });
  };
  askNext();
}
