import { describe, expect, it } from "vitest";
import { PollPace } from "../../../src/tail/poll-pace.js";

/** Polls at the given pace until `endMs`, while a line is written at each of `writesMs`. Returns the last interval. */
function intervalAfter(pace, writesMs, endMs, { pollMs = 0, lateMs = 0 } = {}) {
  for (let lastMs = -1, startMs = 0; startMs <= endMs; lastMs = startMs, startMs += pace.intervalMs) {
    const hasNewText = writesMs.some((atMs) => atMs > lastMs && atMs <= startMs);
    pace.polled({ startMs, endMs: startMs + pollMs, hasNewText });
    pace.wokeLate(lateMs);
  }
  return pace.intervalMs;
}

const every = (stepMs, untilMs) => Array.from({ length: untilMs / stepMs }, (_, index) => index * stepMs);

describe("the pace of a tail", () => {
  it.each([
    ["no lines", [], 5_000, 100],
    ["a line every two seconds", every(2_000, 10_000), 8_100, 100],
    ["a burst of one second", every(20, 1_000), 1_000, 100],
    ["a line every 20 ms", every(20, 5_000), 5_000, 500],
    ["a line every 200 ms, which not every poll finds", every(200, 5_000), 5_000, 500],
    ["a pause after steady lines", every(20, 5_000), 6_000, 100],
  ])("on a node with %s", (_, writesMs, endMs, intervalMs) => {
    expect(intervalAfter(new PollPace(true), writesMs, endMs)).toBe(intervalMs);
  });

  it("speeds up when a steady log rotates, so that it misses no short-lived file", () => {
    const pace = new PollPace(true);
    expect(intervalAfter(pace, every(20, 5_000), 5_000)).toBe(500);
    pace.polled({ startMs: 5_500, endMs: 5_500, hasNewText: true, hasRotated: true });
    expect(pace.intervalMs).toBe(100);
  });

  it("does not slow down for steady local logs", () => {
    expect(intervalAfter(new PollPace(false), every(20, 5_000), 5_000)).toBe(100);
  });

  it("spends a tenth of the time on polls, but polls every second", () => {
    expect(intervalAfter(new PollPace(false), [], 5_000, { pollMs: 30 })).toBe(300);
    expect(intervalAfter(new PollPace(false), [], 5_000, { pollMs: 400 })).toBe(1_000);
  });

  it("slows down while timers are late, and recovers", () => {
    const pace = new PollPace(false);
    expect(intervalAfter(pace, [], 5_000, { lateMs: 2 })).toBe(100);
    expect(intervalAfter(pace, [], 30_000, { lateMs: 40 })).toBe(1_000);
    expect(intervalAfter(pace, [], 15_000, { lateMs: 1 })).toBe(100);
  });

  it("slows down further on a node that is starved", () => {
    expect(intervalAfter(new PollPace(true), [], 300_000, { lateMs: 90 })).toBeCloseTo(2_000);
  });

  it("is hardly slowed down by one long pause", () => {
    const pace = new PollPace(false);
    pace.wokeLate(5_000);
    expect(pace.intervalMs).toBe(200);
  });
});
