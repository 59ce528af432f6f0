import { expect, test } from "vitest";
import { HOUR_MS } from "../../../src/base/time-units.js";
import { SteadyTime } from "../../../src/keep/steady-time.js";

type Step = readonly [event: "run" | "jump" | "down", hours: number];

test.each<[string, readonly Step[], number]>([
  ["uptime counts", [["run", 5]], 5],
  [
    "a jump does not count for a day",
    [
      ["jump", 900],
      ["run", 23],
    ],
    23,
  ],
  [
    "a jump counts after a day",
    [
      ["jump", 900],
      ["run", 24],
    ],
    924,
  ],
  [
    "a restart does not end that day",
    [
      ["jump", 900],
      ["run", 20],
      ["down", 0],
      ["run", 1],
    ],
    21,
  ],
  [
    "a restart does not repeat that day",
    [
      ["jump", 900],
      ["run", 20],
      ["down", 0],
      ["run", 4],
    ],
    924,
  ],
  [
    "a corrected jump never counts",
    [
      ["jump", 900],
      ["run", 1],
      ["jump", -900],
      ["run", 23],
    ],
    24,
  ],
  [
    "a jump does not use the day of earlier downtime",
    [
      ["down", 2],
      ["run", 23],
      ["jump", 900],
      ["run", 1],
    ],
    26,
  ],
])("For the age of a segment, %s", (_name, steps, ageHours) => {
  let [nowMs, wallMs] = [0, 0];
  const clock = { nowMs: () => nowMs, wallMs: () => wallMs };
  let time = new SteadyTime(clock);
  for (const [event, hours] of steps) {
    const newest = { endMs: wallMs, steady: time.read() };
    wallMs += hours * HOUR_MS;
    if (event === "run") nowMs += hours * HOUR_MS;
    if (event === "down") time = new SteadyTime(clock, newest);
  }
  expect(time.ageOf({ endMs: 0 })).toBe(ageHours * HOUR_MS);
});

test.each([900, -900])("A segment that was written while the clock was off by %i hours has its true age", (hours) => {
  const time = new SteadyTime({ nowMs: () => 0, wallMs: () => HOUR_MS });
  expect(time.ageOf({ endMs: hours * HOUR_MS, steady: { timeMs: 0, jumps: [] } })).toBe(HOUR_MS);
});
