import { afterEach, expect, test, vi } from "vitest";
import { RateLimit } from "../../../src/client/tail/rate-limit.js";
import type { LogRecord } from "../../../src/engine/search/log-record.js";

afterEach(() => vi.useRealTimers());

const records = (count: number, level: string): readonly LogRecord[] =>
  Array.from({ length: count }, (_, offset) => {
    return { time: null, node: null, file: "app.log", offset, raw: "", message: "", level, match: true };
  });

test("A terminal gets a burst in full, then 50 lines per second, and a count of the rest", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const limit = new RateLimit();
  expect([limit.admit(records(990, "info")).length, limit.takeNotice()]).toEqual([990, undefined]);
  expect([limit.admit(records(1_210, "info")).length, limit.admit(records(4, "error")).length]).toEqual([10, 0]);
  expect(limit.takeNotice()).toBe("1,204 lines skipped, with 4 errors: too fast to show.");
  vi.advanceTimersByTime(1_000);
  expect(limit.admit(records(100, "info"))).toHaveLength(50);
});
