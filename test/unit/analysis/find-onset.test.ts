import { describe, expect, test } from "vitest";
import { findOnset, type Rise } from "../../../src/analysis/series/find-onset.js";
import { SeededRandom } from "../../../src/base/seeded-random.js";

const MINUTE_MS = 60_000;
const DAY = 1440;

type Rate = (minute: number) => number;

interface Shape {
  readonly minutes?: number;
  readonly matches: Rate;
  readonly traffic?: Rate;
  /** How many records each event causes. */
  readonly copies?: number;
}

function poisson(random: SeededRandom, mean: number): number {
  let count = -1;
  for (let time = 0; time <= mean; count++) time -= Math.log(1 - random.next() / 2 ** 32);
  return mean === 0 ? 0 : count;
}

function onsetOf({ minutes = 360, matches, traffic, copies = 1 }: Shape, seed: number): Rise | undefined {
  const random = new SeededRandom(seed);
  const draw = (rate: Rate): number[] => Array.from({ length: minutes }, (_, minute) => poisson(random, rate(minute)));
  const counts = draw(matches).map((count) => count * copies);
  return findOnset({ startMs: 0, stepMs: MINUTE_MS, matches: counts, traffic: traffic && draw(traffic) });
}

const SEEDS = [1, 2, 3, 4, 5];
const steady: Rate = () => 50;
const cycle: Rate = (minute) => 1 + 0.8 * Math.sin((2 * Math.PI * minute) / DAY);
const during = (minute: number, from: number, until: number, rate: number): number =>
  minute >= from && minute < until ? rate : 0;

describe("A rise is found", () => {
  test.each<[string, Shape, { from: number; slack?: number; until?: number }]>([
    ["at a step", { matches: (at) => 1 + during(at, 330, 360, 10), traffic: steady }, { from: 330 }],
    ["without any earlier match", { matches: (at) => during(at, 330, 360, 3), traffic: steady }, { from: 330 }],
    ["without traffic", { matches: (at) => 2 + during(at, 300, 360, 20) }, { from: 300 }],
    [
      "after two minutes",
      { matches: (at) => 0.4 + during(at, 358, 360, 12), traffic: steady, copies: 2 },
      { from: 358 },
    ],
    ["when it is over", { matches: (at) => 1 + during(at, 200, 204, 40), traffic: steady }, { from: 200, until: 204 }],
    ["when it outlasts its baseline", { matches: (at) => 1 + during(at, 30, 360, 10), traffic: steady }, { from: 30 }],
    [
      "after a far larger burst",
      { matches: (at) => 1 + during(at, 250, 253, 900) + during(at, 345, 360, 10), traffic: steady },
      { from: 345 },
    ],
    [
      "at the first of repeated bursts",
      { matches: (at) => 1 + (at >= 300 && at % 10 < 2 ? 40 : 0), traffic: steady },
      { from: 300 },
    ],
    ["at the foot of a ramp", { matches: (at) => 2 + Math.max(0, at - 300), traffic: steady }, { from: 300, slack: 5 }],
    [
      "in an outage",
      { matches: (at) => 0.2 + during(at, 340, 360, 50), traffic: (at) => during(at, 0, 340, 50) },
      { from: 340 },
    ],
    [
      "at night, after days of cycles",
      {
        minutes: 3 * DAY - 340,
        matches: (at) => 2 * cycle(at) + during(at, 3 * DAY - 360, 3 * DAY, 6),
        traffic: (at) => 50 * cycle(at),
      },
      { from: 3 * DAY - 360 },
    ],
  ])("%s", (_, shape, { from, slack = 2, until }) => {
    for (const seed of SEEDS) {
      const rise = onsetOf(shape, seed);
      expect(Math.abs((rise?.fromMs ?? Number.NaN) / MINUTE_MS - from), `seed ${seed}`).toBeLessThanOrEqual(slack);
      if (until !== undefined) expect(rise).toMatchObject({ isOngoing: false, untilMs: until * MINUTE_MS });
    }
  });
});

describe("No rise is found", () => {
  test.each<[string, Shape]>([
    ["in an empty histogram", { minutes: 0, matches: () => 0 }],
    ["in steady matches", { matches: () => 5, traffic: steady }],
    ["in rare matches that are logged twice", { matches: () => 0.05, traffic: steady, copies: 2 }],
    [
      "in matches that follow the daily cycle",
      { minutes: 2 * DAY, matches: (at) => 5 * cycle(at), traffic: (at) => 50 * cycle(at) },
    ],
    ["in the same without traffic", { minutes: 2 * DAY, matches: (at) => 5 * cycle(at) }],
    ["in steady matches while the traffic falls", { matches: () => 5, traffic: (at) => (at < 300 ? 100 : 5) }],
    ["in a surge of all traffic", { matches: (at) => (at < 300 ? 1 : 10), traffic: (at) => (at < 300 ? 20 : 200) }],
    [
      "in a nightly job",
      { minutes: 2 * DAY + 130, matches: (at) => 1 + during(at % DAY, 120, 130, 30), traffic: steady },
    ],
    ["in bursts throughout", { matches: (at) => 1 + during(at % 45, 40, 42, 30), traffic: steady }],
  ])("%s", (_, shape) => {
    expect(SEEDS.map((seed) => onsetOf(shape, seed))).toEqual(SEEDS.map(() => undefined));
  });
});

test("A rise has its rate and the rate before it", () => {
  const matches = [...new Array(100).fill(2), ...new Array(10).fill(40)];
  expect(findOnset({ startMs: 5000, stepMs: 30_000, matches })).toEqual({
    ...{ fromMs: 3_005_000, untilMs: 3_305_000, isOngoing: true },
    ...{ matches: 400, perMinute: 80, usualPerMinute: 4, score: expect.any(Number) },
  });
});

test("A storm of bursts after a calm is not its own noise", () => {
  const storm = Array.from({ length: 30 }, (_, index) => (index % 3 === 0 ? 150 + 7 * index : 0));
  const matches = [...new Array(17).fill(0), ...storm];
  expect(findOnset({ startMs: 0, stepMs: 10_000, matches, traffic: matches.map(() => 50) })?.fromMs).toBe(170_000);
});

test.each([
  ["a somewhat larger one is not a rise", [30], false],
  ["a far larger one is a rise", [300], true],
  ["one that lasts is a rise", new Array<number>(20).fill(12), true],
])("Among many small bursts, %s", (_, last, isRise) => {
  const matches = Array.from(
    { length: DAY },
    (_, at) => last[at - 1400] ?? (at % 170 === 100 ? 12 : Number(at % 9 === 0)),
  );
  expect(findOnset({ startMs: 0, stepMs: MINUTE_MS, matches, traffic: matches.map(() => 50) }) !== undefined).toBe(
    isRise,
  );
});
