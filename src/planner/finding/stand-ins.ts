/**
 * Finds the logs that absent nodes have kept in a bucket or shared directory. A running node with the same `--keep-in` stands in
 * for them. It is asked after all other holders have responded, so no node's logs are described twice.
 */

import { ringHash } from "../../base/ring-hash.js";
import { MIN_SKEW_MS } from "../../cluster/links/own-clock.js";
import { isFull, isRetired, keeperName, type Member, type View } from "../../cluster/member.js";
import { type Extent, earliestTimestampMs } from "../../job/extent.js";
import type { Clock } from "../../ports/clock.js";
import type { Describe } from "../../ports/planner.js";
import type { DescribeRequest, Listing } from "../../ports/source-catalog.js";
import { keptFailure } from "../../sources/model/listing.js";

export interface HolderListing {
  readonly holder: Member;
  readonly listing: Listing;
}

const destinationOf = ({ sources }: Member, source: string): string | undefined =>
  sources.find(({ name }) => name === source)?.keptIn;

/** Only full nodes stand in. The order is the same for every query, so that one node caches the footers and the vertices. */
function inStandInOrder(members: readonly Member[], source: string): readonly Member[] {
  const hashOf = ({ name }: Member): number => ringHash(`${source} ${name}`);
  return members.filter(isFull).sort((left, right) => hashOf(left) - hashOf(right));
}

/** Returns the names of the running members, and the sources for which this node is the first stand-in among them. */
export function standInDuty({ self, members }: View): Readonly<Record<"running" | "sources", readonly string[]>> {
  const running = members.filter(({ state }) => state !== "dead" && state !== "left");
  const sources = running
    .find(({ id }) => id === self)
    ?.sources.filter(({ name, keptIn }) => {
      const peers = running.filter((member) => keptIn !== undefined && destinationOf(member, name) === keptIn);
      return inStandInOrder(peers, name)[0]?.id === self;
    });
  return { running: running.map(keeperName), sources: sources?.map(({ name }) => name) ?? [] };
}

/**
 * `present` are the holders that described their own logs, and `dead` those that did not. Of those, `running` were not asked
 * because of their version. `left` are all members that have left. Calls `done` once, with an answer for each destination.
 */
export function askStandIns(
  holders: Readonly<Record<"present" | "dead" | "running" | "left", readonly Member[]>>,
  request: DescribeRequest,
  describe: Describe,
  done: (answers: readonly HolderListing[]) => void,
): void {
  const { source } = request;
  const candidates = inStandInOrder(holders.present, source);
  const destinations = new Set(candidates.flatMap((holder) => destinationOf(holder, source) ?? []));
  const answers: HolderListing[] = [];
  if (destinations.size === 0) done(answers);
  for (const destination of destinations) {
    const isThere = (holder: Member): boolean => destinationOf(holder, source) === destination;
    const standIn = {
      present: holders.present.map(keeperName),
      // The record of a retired member has no sources.
      departures: holders.left
        .filter((member) => isRetired(member) || isThere(member))
        .map((member) => ({ node: keeperName(member), key: `${member.id} ${member.incarnation}` })),
      dead: holders.dead.filter(isThere).map(keeperName),
      running: holders.running.map(keeperName),
    };
    const ask = ([holder, ...others]: readonly Member[]): void => {
      if (holder === undefined) return;
      describe(holder, { ...request, standIn }, (listing) => {
        if (typeof listing === "string" && others.length > 0) return ask(others);
        const failure = keptFailure("no node has described the logs of absent nodes");
        answers.push({ holder, listing: typeof listing === "string" ? failure : listing });
        if (answers.length === destinations.size) done(answers);
      });
    };
    ask(candidates.filter(isThere));
  }
}

/**
 * Returns the time up to which each absent node's logs are kept, by its `keeperName`. A watermark is a reading of that node's clock. If
 * the clock was ahead by an unknown amount, the watermark says nothing, and is 0.
 */
export function watermarksOf(
  answers: readonly HolderListing[],
  { members }: View,
  clock: Pick<Clock, "wallMs">,
): ReadonlyMap<string, number> {
  const watermarks = answers.flatMap(({ listing }) => listing.watermarks ?? []);
  const skewed = watermarks.length === 0 ? [] : members.filter(({ restricted }) => restricted?.clockSkewMs);
  const skews = new Map(skewed.map((member) => [keeperName(member), member.restricted?.clockSkewMs ?? 0]));
  return new Map(
    watermarks.map(({ keptNode, timeMs }) => {
      const correctedMs = Math.max(0, timeMs - Math.max(0, skews.get(keptNode) ?? 0));
      return [keptNode, correctedMs < clock.wallMs() + MIN_SKEW_MS ? correctedMs : 0];
    }),
  );
}

/** Returns the holder that reads the kept logs of a node, given its `keeperName`. */
export const standInOf = (node: string, answers: readonly HolderListing[]): Member | undefined =>
  answers.find(({ listing }) => listing.watermarks?.some(({ keptNode }) => keptNode === node))?.holder;

/** Whether the query needs nothing from after the watermark. */
export const endsBefore = (extent: Extent | undefined, watermarkMs: number): boolean =>
  extent?.untilMs !== undefined && extent.untilMs <= earliestTimestampMs(watermarkMs);
