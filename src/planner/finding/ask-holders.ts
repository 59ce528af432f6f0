/** Lists the files of a shared source. Every node queries the same holders. */

import { Lifetime } from "../../base/lifetime.js";
import { nameList } from "../../base/name-list.js";
import { ringHash } from "../../base/ring-hash.js";
import type { Member, View } from "../../cluster/member.js";
import { ringOf } from "../../cluster/placement/ring.js";
import { type CallFailure, mildestOf } from "../../job/holder-failure.js";
import { type Note, noteOf } from "../../job/note.js";
import type { Clock } from "../../ports/clock.js";
import type { Describe } from "../../ports/planner.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { filesOf } from "../../sources/model/listing.js";
import { askRemoteHolders } from "./ask-remote-holders.js";
import { type HolderAnswer, type MergedFiles, mergeHolders } from "./merge-holders.js";

/** Comparing holders reveals a failed mount, and two of three outvote a stale copy. */
const QUERIED_HOLDERS = 3;

/** Orders the holders by ring position, starting at the hash of the source's name, with alive members first. */
function queryOrder(view: View, holders: readonly Member[], source: string): readonly Member[] {
  const ids = new Map(holders.map((holder) => [holder.id, holder]));
  const placed = ringOf(view)
    .orderFrom(ringHash(source))
    .flatMap((id) => ids.get(id) ?? []);
  const alive = placed.filter(({ state }) => state === "alive");
  return [...alive, ...placed.filter(({ state }) => state !== "alive")];
}

/** Returns the holders that every query uses to list a shared source. */
export const firstHolders = (view: View, holders: readonly Member[], source: string): readonly Member[] =>
  queryOrder(view, holders, source).slice(0, QUERIED_HOLDERS);

/** Returns a note for unqueried holders that report a different set of files. */
function mismatchNotes(holders: readonly Member[], source: string): readonly Note[] {
  const mismatched = holders.filter(({ sources }) => sources.some(({ name, isUnlike }) => name === source && isUnlike));
  const names = nameList(mismatched.map(({ name }) => name).sort());
  const text = `"${source}" on ${names} does not have the same files as on the other nodes: is it mounted?`;
  return mismatched.length === 0 ? [] : [noteOf("source-differs", text)];
}

/** How long to wait for the others after the first response. A holder may be frozen but not yet suspected. */
const GRACE_MS = 2_000;

/**
 * Queries the first three holders that respond, in ring order, or one for a remote source. If they disagree, queries them once more, because the
 * logs may have been rotated in between. Calls `done` once.
 */
export function askHolders(
  view: View,
  holders: readonly Member[],
  request: DescribeRequest,
  describe: Describe,
  clock: Pick<Clock, "nowMs" | "setTimer">,
  done: (files: MergedFiles | CallFailure) => void,
): void {
  const { source } = request;
  const isRemote = holders.every(({ sources }) => sources.some((offer) => offer.name === source && offer.isRemote));
  if (isRemote) {
    askRemoteHolders(holders, request, describe, clock, (answer) =>
      done(typeof answer === "string" ? answer : mergeHolders(source, [answer])),
    );
    return;
  }
  const order = queryOrder(view, holders, source);
  const ask = (then: (merged: MergedFiles | CallFailure) => void): void =>
    askFirst(order, request, describe, clock, (answers, failures) => {
      const inOrder = order.flatMap(({ id, name }) => {
        const files = answers.get(id);
        return files === undefined ? [] : [{ id, name, files } satisfies HolderAnswer];
      });
      if (inOrder.length === 0) return then(mildestOf(failures));
      const merged = mergeHolders(source, inOrder);
      const others = order.filter(({ id }) => !answers.has(id));
      then({ ...merged, notes: [...merged.notes, ...mismatchNotes(others, source)] });
    });
  ask((merged) => {
    if (typeof merged === "string" || !merged.isDifferent) done(merged);
    else ask((again) => done(typeof again === "string" ? merged : again));
  });
}

type Answers = ReadonlyMap<Member["id"], readonly FileDescription[]>;

/**
 * Collects the responses of the first three reachable holders. Each is tried twice, because the second call reopens a broken
 * channel.
 */
function askFirst(
  order: readonly Member[],
  request: DescribeRequest,
  describe: Describe,
  clock: Pick<Clock, "nowMs" | "setTimer">,
  done: (answers: Answers, failures: readonly CallFailure[]) => void,
): void {
  const startedMs = clock.nowMs();
  const answers = new Map<Member["id"], readonly FileDescription[]>();
  const failures: CallFailure[] = [];
  let next = 0;
  let pending = 0;
  /** The local node responds synchronously. */
  let haveAllStarted = false;
  const lifetime = new Lifetime();
  const end: () => void = lifetime.endWith<void>(() => done(answers, failures));
  const askNext = (): void => {
    const holder = order[next];
    if (holder === undefined) return;
    next += 1;
    pending += 1;
    const ask = (attempts: number): void =>
      describe(holder, request, (listing) => {
        if (lifetime.isOver) return;
        if (typeof listing === "string" && attempts > 1) {
          ask(attempts - 1);
          return;
        }
        pending -= 1;
        if (typeof listing === "string") {
          failures.push(listing);
          askNext();
        } else {
          answers.set(holder.id, filesOf(listing));
          if (answers.size === 1) lifetime.own(clock.setTimer(Math.max(GRACE_MS, clock.nowMs() - startedMs), end));
        }
        if ((pending === 0 || answers.size === QUERIED_HOLDERS) && haveAllStarted) end();
      });
    ask(2);
  };
  for (let started = 0; started < QUERIED_HOLDERS; started += 1) askNext();
  haveAllStarted = true;
  if (pending === 0) end();
}
