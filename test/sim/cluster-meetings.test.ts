import { afterEach, describe, expect, test } from "vitest";
import { OwnCluster } from "../../src/cluster/identity/own-cluster.js";
import type { ClusterClaim, Hello } from "../../src/cluster/membership/hello.js";
import { ClusterMeetings } from "./cluster-meetings.js";
import { replaceGetter, replaceMethod } from "./mutation.js";

/** How long a node counts as new by age, regardless of the peers that it has met. */
const NEW_MS = 60_000;

const SEEDS = 25;
const MUTATED_SEEDS = 100;

function firstFailure(seeds: number): string | undefined {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const failure = new ClusterMeetings(seed).run();
    if (failure !== undefined) return `seed ${seed}, ${failure}`;
  }
  return undefined;
}

let restore = (): void => undefined;
afterEach(() => restore());

/** Nodes with young data directories claim to be new even though they have joined a cluster. */
function freshByAgeAlone(): () => void {
  /** A node that starts with a history is not new. */
  const bornAtMs = new WeakMap<OwnCluster, number>();
  const young = new WeakSet<OwnCluster>();
  const claim = Object.getOwnPropertyDescriptor(OwnCluster.prototype, "claim");
  const claimOf = (own: OwnCluster): ClusterClaim => claim?.get?.call(own);
  const restoreClaim = replaceGetter(OwnCluster, "claim", function byAge(this: OwnCluster) {
    const known = claimOf(this);
    return { ...known, isFresh: bornAtMs.has(this) ? young.has(this) : known.isFresh };
  });
  const restoreTick = replaceMethod(
    OwnCluster,
    "tick",
    (tick) =>
      function growing(this: OwnCluster, nowMs) {
        const born = bornAtMs.get(this) ?? (claimOf(this).isFresh ? nowMs : Number.NEGATIVE_INFINITY);
        bornAtMs.set(this, born);
        if (nowMs - born < NEW_MS) young.add(this);
        else young.delete(this);
        return tick.call(this, nowMs);
      },
  );
  return () => {
    restoreTick();
    restoreClaim();
  };
}

describe("Two clusters that are mistakenly configured to join each other", () => {
  test("never merge, and neither falls apart", () => {
    expect(firstFailure(SEEDS)).toBeUndefined();
  });

  test.each<[string, RegExp, Partial<Hello>]>([
    ["every node counts as new", /merged/, { isFresh: true }],
    ["members do not count as known", /apart/, { isKnown: false }],
    [
      "each dial counts as a join, and every node as standalone",
      /merged/,
      { sought: "join", isFresh: true, isSeeking: false },
    ],
  ])("the simulator detects it if %s", (_rule, found, change) => {
    restore = replaceMethod(
      OwnCluster,
      "isSameCluster",
      (isOneWith) =>
        function byOtherRules(this: OwnCluster, mine, theirs) {
          return isOneWith.call(this, { ...mine, ...change }, { ...theirs, ...change });
        },
    );
    expect(firstFailure(MUTATED_SEEDS)).toMatch(found);
  });

  test("the simulator detects it if nodes count as new by age alone", () => {
    restore = freshByAgeAlone();
    expect(firstFailure(MUTATED_SEEDS)).toMatch(/merged/);
  });
});
