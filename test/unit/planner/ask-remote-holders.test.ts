import { expect, test } from "vitest";
import type { Member } from "../../../src/cluster/member.js";
import { askRemoteHolders, type Describe } from "../../../src/planner/finding/ask-remote-holders.js";
import { unreadableFile } from "../../../src/sources/model/unreadable-file.js";
import { SimulatedTime } from "../../sim/simulated-time.js";

const HOLDERS = ["a", "b", "c", "d"].map((id) => ({ id, name: id, state: "alive" }) as Member);
const REQUEST = { source: "web", glob: "**", detail: "versions" } as const;

/** `slow` samples for a minute, `hung` gets no reply from the storage, and `denied` gets an error. */
type Behavior = "ok" | "slow" | "hung" | "denied" | "unreachable";

test.each<[readonly Behavior[], Behavior | undefined, number]>([
  [["slow", "ok"], "slow", 1],
  [["hung", "ok"], "ok", 2],
  [["denied", "unreachable", "ok"], "ok", 3],
  [["denied", "denied", "denied", "ok"], "denied", 3],
  [["unreachable", "unreachable", "unreachable", "unreachable"], "unreachable", 4],
])("Holders that are %j give the answer of one that is %s, after %i are queried", (behaviors, winner, count) => {
  const time = new SimulatedTime();
  const queried = new Map<string, Behavior | undefined>();
  const describe: Describe = ({ id }, { glob }, done) => {
    if (!queried.has(id)) queried.set(id, behaviors[queried.size]);
    const behavior = queried.get(id);
    if (behavior === "slow" && glob === REQUEST.glob) time.schedule(60_000, () => done({ files: [] }));
    else if (behavior === "unreachable") done(behavior);
    else if (behavior !== "hung") done({ files: behavior === "denied" ? [unreadableFile(glob, "403")] : [] });
  };
  const winners: (Behavior | undefined)[] = [];
  const clock = { setTimer: (delayMs: number, fire: () => void) => time.schedule(delayMs, fire) };
  askRemoteHolders(HOLDERS, REQUEST, describe, clock, (answer) =>
    winners.push(typeof answer === "string" ? answer : queried.get(answer.id)),
  );
  time.runUntil(120_000);
  expect([winners, queried.size]).toEqual([[winner], count]);
});
