import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { withRange } from "../../../src/console/explore/resolve-range.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const MINUTE_MS = 60_000;

test.each([
  ["are current", [-200, -30, -1], [-30, -1]],
  ["have ended", [-400, -230, -200], [-230, -200]],
  ["have a line from the future", [-200, -30, 120], [-30, 120]],
])("The last hour of logs that %s has their latest lines", async (_, minutes, expected) => {
  const directory = temporaryDirectory("range");
  onTestFinished(() => removeDirectory(directory));
  const nowMs = Date.now();
  const timeOf = (minute: number) => nowMs + minute * MINUTE_MS;
  const lines = minutes.map((minute) => `${JSON.stringify({ time: new Date(timeOf(minute)), message: "up" })}\n`);
  writeFileSync(join(directory, "app.log"), lines.join(""));
  const { range } = await withRange({ inputs: [directory] }, {}, async (_snapshot, resolved) => resolved);
  const isInRange = (minute: number) =>
    range !== null && range.sinceMs <= timeOf(minute) && timeOf(minute) < range.untilMs;
  expect(minutes.filter(isInRange)).toEqual(expected);
});

test("A fitted range starts at the first line of a short log", async () => {
  const directory = temporaryDirectory("range");
  onTestFinished(() => removeDirectory(directory));
  const times = ["2020-03-02T10:16:00Z", "2020-03-02T10:22:00Z"] as const;
  writeFileSync(join(directory, "app.log"), times.map((time) => `{"time":"${time}","message":"up"}\n`).join(""));
  const { range } = await withRange({ inputs: [directory] }, { fit: true }, async (_snapshot, resolved) => resolved);
  expect(range).toEqual({ sinceMs: Date.parse(times[0]), untilMs: Date.parse(times[1]) + 1000 });
});

test("A fitted range ends soon after a short log that stopped within the last hour", async () => {
  const directory = temporaryDirectory("range");
  onTestFinished(() => removeDirectory(directory));
  const firstMs = Math.floor(Date.now() / MINUTE_MS - 40) * MINUTE_MS;
  const lines = [0, 2].map((minute) => JSON.stringify({ time: new Date(firstMs + minute * MINUTE_MS), message: "up" }));
  writeFileSync(join(directory, "app.log"), `${lines.join("\n")}\n`);
  const { range } = await withRange({ inputs: [directory] }, { fit: true }, async (_snapshot, resolved) => resolved);
  expect(range).toEqual({ sinceMs: firstMs, untilMs: firstMs + 3 * MINUTE_MS });
});

test("A range ends before a slow listing, which lacks the lines that are written meanwhile", async () => {
  const directory = temporaryDirectory("range");
  onTestFinished(() => removeDirectory(directory));
  const startMs = Date.parse("2026-03-02T10:00:00Z");
  writeFileSync(join(directory, "app.log"), '{"time":"2026-03-02T09:59:00Z","message":"up"}\n');
  vi.useFakeTimers({ toFake: ["Date"], now: startMs + 900 });
  onTestFinished(() => void vi.useRealTimers());
  const resolving = withRange({ inputs: [directory] }, {}, async (_snapshot, resolved) => resolved);
  vi.setSystemTime(startMs + 2_000);
  expect((await resolving).range?.untilMs).toBe(startMs);
});
