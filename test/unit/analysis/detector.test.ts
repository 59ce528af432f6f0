import { describe, expect, it } from "vitest";
import { canJudge, findAnomalies, type Series } from "../../../src/analysis/anomaly/detector.js";
import { RandomStream } from "../../support/random-stream.js";

const MINUTE = 60_000;
const DAY_MINUTES = 1440;

/** Poisson counts around `rate(minute)`, per bucket of `step` minutes. */
function counts(seed: number, minutes: number, step: number, rate: (minute: number) => number): Series {
  const random = new RandomStream(seed, "counts");
  const gap = () => -Math.log(1 - random.next());
  const values = Array.from({ length: minutes / step }, (_, index) => {
    const mean = rate(index * step) * step;
    let count = 0;
    for (let time = gap(); time < mean; time += gap()) count++;
    return count;
  });
  return { startMs: 0, stepMs: step * MINUTE, values, kind: "count" };
}

const daily = (minute: number) => 6 - 5 * Math.cos((2 * Math.PI * minute) / DAY_MINUTES);
const weekly = (minute: number) => daily(minute) * (Math.floor(minute / DAY_MINUTES) % 7 >= 5 ? 0.3 : 1);
const seeds = Array.from({ length: 10 }, (_, seed) => seed + 1);

describe("findAnomalies", () => {
  it.each([
    ["steady rare errors", 360, 1, () => 0.4],
    ["a daily cycle seen for the first time", DAY_MINUTES, 1, (minute: number) => 10 * daily(minute)],
    ["daily and weekly cycles", 20 * DAY_MINUTES, 15, weekly],
  ])("finds nothing in %s", (_, minutes, step, rate) => {
    expect(seeds.flatMap((seed) => findAnomalies(counts(seed, minutes, step, rate)))).toEqual([]);
  });

  it("finds a spike within two minutes, and gives the expected range", () => {
    for (const seed of seeds) {
      const found = findAnomalies(counts(seed, 360, 1, (minute) => (minute >= 358 ? 20 : 0.5)));
      expect(found).toMatchObject([{ direction: "up", ongoing: true, untilMs: 360 * MINUTE }]);
      const [{ fromMs, observed, expected }] = found;
      expect(fromMs).toBeGreaterThanOrEqual(356 * MINUTE);
      expect(expected.high).toBeLessThan(7);
      expect(observed).toBeGreaterThan(expected.high);
    }
  });

  it("does not let a long incident, or an earlier one, become normal", () => {
    const found = findAnomalies(
      counts(1, 360, 1, (minute) => (minute >= 200 || (minute >= 60 && minute < 63) ? 30 : 1)),
    );
    expect(found.map(({ fromMs, untilMs, ongoing }) => [fromMs / MINUTE, untilMs / MINUTE, ongoing])).toEqual([
      [60, 63, false],
      [200, 360, true],
    ]);
  });

  it("does not mistake the start of a burst for noise", () => {
    const values = [2, 4, 4, 8, 2, 2, 8, 6, 2, 10, 4, 6, 24, 72, 4];
    expect(findAnomalies({ startMs: 0, stepMs: MINUTE, values, kind: "count" })).toMatchObject([
      { fromMs: 12 * MINUTE },
    ]);
  });

  it("accepts a nightly job at its usual time, and reports it at another", () => {
    const withJobs = (extra: number) =>
      counts(1, 3 * DAY_MINUTES, 5, (minute) => (minute % DAY_MINUTES === 120 || minute === extra ? 100 : 5));
    const fromIndex = DAY_MINUTES / 5;
    expect(findAnomalies(withJobs(-1), { fromIndex })).toEqual([]);
    expect(findAnomalies(withJobs(3600), { fromIndex })).toMatchObject([{ fromMs: 3600 * MINUTE }]);
  });

  it("reports a weekday on which the traffic does not rise", () => {
    const start = 15 * DAY_MINUTES;
    const found = findAnomalies(counts(1, start + 720, 15, (minute) => (minute >= start ? 1 : weekly(minute))));
    expect(found).toMatchObject([{ direction: "down", ongoing: true }]);
  });

  it("stops reporting bursts that recur, but reports a longer one", () => {
    const rate = (minute: number) => (minute % 37 === 36 || minute >= 590 ? 40 : 1);
    expect(findAnomalies(counts(1, 600, 1, rate), { fromIndex: 300 })).toMatchObject([{ fromMs: 590 * MINUTE }]);
  });

  it("finds a shift in latency, and skips unknown buckets", () => {
    const values = Array.from({ length: 60 }, (_, index) =>
      index % 7 === 0 ? null : (index < 50 ? 100 : 400) + index,
    );
    const series: Series = { startMs: 0, stepMs: MINUTE, values, kind: "latency" };
    expect(findAnomalies(series)).toMatchObject([{ direction: "up", fromMs: 50 * MINUTE, ongoing: true }]);
    expect([canJudge(series, 13), canJudge(series, 14)]).toEqual([false, true]);
  });
});
