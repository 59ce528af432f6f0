import { describe, expect, it } from "vitest";
import { RateWindow } from "../../../src/cluster/reduction/speeds/rate-window.js";

describe("The recent rate", () => {
  it("is unknown before the minimum time", () => {
    const window = new RateWindow(100, 1000);
    expect(window.rate(1099, 50)).toBeUndefined();
    expect(window.rate(1100, 50)).toBe(0.05);
  });

  it("excludes old progress", () => {
    const window = new RateWindow(0, 1000);
    for (const [atMs, doneBytes] of [
      [1000, 9000],
      [2000, 9010],
      [3000, 9020],
    ] as const)
      window.record(atMs, doneBytes);
    expect(window.rate(3000, 9020)).toBe(0.01);
  });

  it("falls without progress, but still includes the last increase", () => {
    const window = new RateWindow(0, 1000);
    window.record(1000, 4000);
    for (const atMs of [2000, 3000, 4000]) window.record(atMs, 4000);
    expect(window.rate(4000, 4000)).toBe(1);
  });

  it("counts only progress since the start", () => {
    expect(new RateWindow(0, 1000, 7000).rate(1000, 8000)).toBe(1);
  });
});
