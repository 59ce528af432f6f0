import { afterEach, describe, expect, test } from "vitest";
import { isRetired } from "../../src/cluster/member.js";
import { Dialer } from "../../src/cluster/membership/dialer.js";
import { MemberTable } from "../../src/cluster/membership/member-table.js";
import { MemberLifecycle } from "./member-generations.js";
import { replaceMethod } from "./mutation.js";

const SEEDS = 25;
const MUTATED_SEEDS = 100;

function firstFailure(seeds: number): string | undefined {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const failure = new MemberLifecycle(seed).run();
    if (failure !== undefined) return `seed ${seed}, ${failure}`;
  }
  return undefined;
}

let restores: (() => void)[] = [];
afterEach(() => {
  for (const restore of restores.splice(0)) restore();
});

/** Rules to disable, each with the expected failure. */
const MUTATIONS: readonly [string, RegExp, () => (() => void)[]][] = [
  [
    "a stopping node announces that it left",
    /excludes n\d, which was never retired/,
    () => [
      replaceMethod(
        MemberTable,
        "merge",
        (merge) =>
          function withoutReturn(this: MemberTable, record, nowMs) {
            const { away, ...left } = record;
            return merge.call(this, away === undefined ? record : { ...left, state: "left" }, nowMs);
          },
      ),
    ],
  ],
  [
    "a retired member keeps its last known incarnation",
    /was retired, but/,
    () => [
      replaceMethod(
        MemberTable,
        "merge",
        (merge) =>
          function likeAnyOther(this: MemberTable, record, nowMs) {
            const { incarnation = 1 } = this.get(record.id) ?? {};
            return merge.call(this, isRetired(record) ? { ...record, incarnation } : record, nowMs);
          },
      ),
    ],
  ],
  [
    "members marked as gone are not dialed",
    /views disagree/,
    () => [
      replaceMethod(
        Dialer,
        "dueOf",
        (dueOf) =>
          function ofTheLiving(this: Dialer, members, ...given) {
            return dueOf.call(
              this,
              members.filter(({ state }) => state !== "left"),
              ...given,
            );
          },
      ),
    ],
  ],
];

describe("Members that come and go", () => {
  test("are dropped from views only when retired, and then permanently", () => {
    expect(firstFailure(SEEDS)).toBeUndefined();
  });

  test.each(MUTATIONS)("the simulator detects it if %s", (_rule, found, take) => {
    restores = take();
    expect(firstFailure(MUTATED_SEEDS)).toMatch(found);
  });
});
