import { describe, expect, it } from "vitest";
import { percentilesOf } from "../bench/local/percentiles.js";
import { growthOf } from "../check/load/memory-watch.js";
import { fairnessOf, Tally } from "../check/load/tally.js";

describe("Percentiles", () => {
  it("are measured values, by nearest rank", () => {
    const values = Array.from({ length: 200 }, (_, index) => 200 - index);
    expect(percentilesOf(values)).toEqual({ count: 200, p50: 100, p90: 180, p99: 198, most: 200 });
    expect(percentilesOf([7])).toEqual({ count: 1, p50: 7, p90: 7, p99: 7, most: 7 });
  });
});

describe("Fairness", () => {
  it.each([
    [[5, 5, 5, 5], 1],
    [[20, 0, 0, 0], 0.25],
    [[3, 1], 0.8],
  ])("of clients with %j jobs is %d", (counts, expected) => {
    expect(fairnessOf(counts)).toBe(expected);
  });
});

describe("A tally", () => {
  it("counts all errors and shows the first ones", () => {
    const tally = new Tally(2);
    for (let error = 0; error < 9; error += 1) tally.failed(new Error(`number ${error}`));
    expect([tally.errorCount, tally.errors.length, tally.errors[0]]).toEqual([9, 5, "number 0"]);
  });

  it("keeps separate durations for each kind of call", () => {
    const tally = new Tally(1);
    tally.recordLatency("submit", 4);
    tally.recordLatency("status", 1);
    tally.recordLatency("status", 3);
    expect(tally.latencies()).toMatchObject({ submit: { count: 1, p50: 4 }, status: { count: 2, p99: 3 } });
  });
});

describe("Memory growth", () => {
  const MINUTE_MS = 60_000;
  const samples = (minutes: number, bytesAt: (minute: number) => number) =>
    Array.from({ length: minutes * 12 }, (_, sample) => ({
      atMs: sample * 5000,
      bytes: bytesAt((sample * 5000) / MINUTE_MS),
    }));

  it("excludes the first minute", () => {
    expect(
      growthOf(
        samples(6, (minute) => (minute < 1 ? 1 : 100)),
        MINUTE_MS,
      ),
    ).toBe(1);
    expect(
      growthOf(
        samples(6, (minute) => (minute < 3 ? 100 : 150)),
        MINUTE_MS,
      ),
    ).toBe(1.5);
  });

  it("barely depends on when pages are released", () => {
    const rising = (minute: number) => 240 + 20 * (minute % 1.5);
    const growth = Array.from({ length: 12 }, (_, shift) =>
      growthOf(
        samples(10, (minute) => rising(minute + shift / 8)),
        MINUTE_MS,
      ),
    );
    expect(Math.min(...growth)).toBeGreaterThan(0.96);
    expect(Math.max(...growth)).toBeLessThan(1.04);
  });

  it("is unknown for a run that is too short", () => {
    expect(
      growthOf(
        samples(4, () => 1),
        MINUTE_MS,
      ),
    ).toBeNaN();
  });
});
