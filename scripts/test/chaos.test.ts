import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { ExpectedResults } from "../check/chaos/expected-results.js";
import { FAULT_KINDS } from "../check/chaos/faults.js";
import type { Inputs } from "../check/chaos/inputs.js";
import { LiveLog } from "../check/chaos/live-log.js";
import type { Oracle } from "../check/chaos/oracle.js";
import { countedMs } from "../check/chaos/paced-clock.js";
import { describeSchedule, drawSchedule } from "../check/chaos/schedule.js";
import { outputProblem } from "../check/chaos/searches.js";
import type { SubmittedQuery } from "../check/chaos/submitted-query.js";
import { type Expectations, type JobEnd, judge } from "../check/chaos/verdict.js";

const EVERYTHING = { nodes: 5, capabilities: new Set(["processes", "links", "disks"] as const), only: undefined };

describe("A schedule", () => {
  const texts = Array.from({ length: 200 }, (_, seed) => describeSchedule(drawSchedule(seed, EVERYTHING)));

  it("is determined by its seed", () => {
    expect(texts.map((_, seed) => describeSchedule(drawSchedule(seed, EVERYTHING)))).toEqual(texts);
    expect(new Set(texts).size).toBe(texts.length);
  });

  it.each(FAULT_KINDS.map(({ kind }) => kind))("has the fault %s now and then", (kind) => {
    expect(texts.some((text) => text.includes(`: ${kind}, `))).toBe(true);
  });

  it("has only faults that were requested and that its host supports", () => {
    const limits = {
      nodes: 3,
      capabilities: new Set(["processes"] as const),
      only: ["kill -9", "partition", "append"],
    };
    const kinds = new Set(texts.flatMap((_, seed) => drawSchedule(seed, limits).faults.map(({ fault }) => fault.kind)));
    expect([...kinds].sort()).toEqual(["append", "kill -9"]);
  });

  it("runs the same queries regardless of the faults", () => {
    const harmless = drawSchedule(7, { ...EVERYTHING, only: ["append"] });
    expect(harmless.queries).toEqual(drawSchedule(7, EVERYTHING).queries);
  });
});

describe("Paced time", () => {
  it.each([
    ["all elapsed time if no node waited", 100, [], 100],
    ["elapsed time minus the longest wait of any node", 100, [10, 60, 0], 40],
    ["at least 5% of elapsed time", 100, [100], 5],
  ])("counts %s", (_what, elapsedMs, waitedMs, expected) => {
    expect(countedMs(elapsedMs, waitedMs)).toBe(expected);
  });
});

describe("The outcome of a query", () => {
  const facts: Expectations = {
    allowIncomplete: false,
    isCancelled: false,
    isChanged: false,
    isHolderAway: false,
    isHolderRetired: false,
    whole: async () => ["whole", "another"],
    without: async ({ missing }) => [`without ${missing.join()}`],
  };
  const end = (status: Partial<JobEnd["status"]>, text?: string): JobEnd => ({
    status: { state: "COMPLETED", coverage: 1, missing: [], absentHolders: [], error: null, ...status },
    text,
  });
  const part = { state: "INCOMPLETE", coverage: 0.5, missing: ["app:a.log"] } as const;
  const away = { allowIncomplete: true, isHolderAway: true };
  const late = { state: "FAILED", error: "the deadline of 12 s passed before the job finished" } as const;
  const gone = {
    state: "FAILED",
    error: "app:a.log was on a member that has been retired; resubmit with a new --id",
  } as const;
  const changed = { state: "FAILED", error: "live:a.log changed while the job was reading it; submit again" } as const;

  test.each<[string, JobEnd, Partial<Expectations>, string]>([
    ["the correct result", end({}, "whole"), {}, "exact"],
    ["one of several correct results", end({}, "another"), {}, "exact"],
    ["a wrong result", end({}, "smaller"), {}, "violation"],
    ["a completed job without a table", end({}), {}, "violation"],
    ["a completed job that lacks a file", end({ missing: ["app:a.log"] }, "whole"), {}, "violation"],
    ["the available data, with the missing files listed", end(part, "without app:a.log"), away, "incomplete"],
    ["a result that differs from the available data", end(part, "whole"), away, "violation"],
    ["a gap that was not allowed", end(part, "without app:a.log"), { isHolderAway: true }, "violation"],
    ["a gap while all nodes were up", end(part, "without app:a.log"), { allowIncomplete: true }, "violation"],
    ["an unnamed gap", end({ ...part, missing: [] }, "without "), away, "violation"],
    ["a changed log", end(changed), { isChanged: true }, "input-changed"],
    ["a false report of a changed log", end(changed), {}, "violation"],
    ["a deadline that passed without a holder", end(late), { isHolderAway: true }, "deadline"],
    ["a deadline that passed without a reason", end(late), {}, "violation"],
    ["files lost with a retired member", end(gone), { isHolderRetired: true }, "holder-retired"],
    ["files lost although no member was retired", end(gone), away, "violation"],
    ["an unexpected failure", end({ state: "FAILED", error: "out of memory" }), away, "violation"],
    ["a canceled job", end({ state: "CANCELLED" }), { isCancelled: true }, "cancelled"],
    ["a job reported as canceled without a cancel request", end({ state: "CANCELLED" }), {}, "violation"],
    ["a job that never finished", end({ state: "RUNNING" }), {}, "violation"],
  ])("is classified: %s", async (_what, ended, circumstances, kind) => {
    expect((await judge(ended, { ...facts, ...circumstances })).kind).toBe(kind);
  });
});

describe("The expected result without some private logs", () => {
  const app = ["anna-0.log", "anna-1.log", "bert-0.log", "cleo-0.log", "dora-0.log"];
  const result = async (_question: unknown, files: readonly string[]): Promise<string> => files.join(" ");
  const right = new ExpectedResults(
    { answer: result } as unknown as Oracle,
    { files: { app } } as unknown as Inputs,
    {} as LiveLog,
    new Map(),
  );
  const tracked = { planned: { query: { source: "app" } } } as SubmittedQuery;

  test.each([
    [["app:anna-1.log"], ["anna"], "anna-0.log bert-0.log cleo-0.log dora-0.log"],
    [["app:*.log"], ["bert", "dora"], "anna-0.log anna-1.log cleo-0.log"],
  ])("lacks %j of %j, and nothing else", async (missing, absentHolders, expected) => {
    expect(await right.without(tracked, { missing, absentHolders })).toEqual([expected]);
  });

  test.each([
    ["before its old member was retired", 9, [app.join(" ")]],
    ["after that", 10, [app.join(" "), "anna-0.log anna-1.log cleo-0.log dora-0.log"]],
  ])("has those of a replaced node, if planned %s", async (_when, plannedUntilMs, expected) => {
    const oracle = { answer: result } as unknown as Oracle;
    const inputs = { files: { app } } as unknown as Inputs;
    const replaced = new ExpectedResults(oracle, inputs, {} as LiveLog, new Map([["bert", 10]]));
    expect(await replaced.whole({ ...tracked, plannedUntilMs } as SubmittedQuery, undefined)).toEqual(expected);
  });
});

describe("A live log", () => {
  const directory = temporaryDirectory("chaos");
  afterAll(() => removeDirectory(directory));
  const line = (number: number): string => `10.0.0.1 - - [now] "GET /${number} HTTP/1.1" 200 1${number} "-" "agent"\n`;
  const seed = join(directory, "seed.log");
  writeFileSync(seed, Array.from({ length: 8 }, (_, number) => line(number)).join(""));
  const lineBytes = line(0).length;

  function openLog() {
    let nowMs = 0;
    const log = new LiveLog(join(directory, "live.log"), seed, () => nowMs);
    const at = (ms: number): void => {
      nowMs = ms;
    };
    const was = (lines: number, fromMs: number, untilMs: number): readonly string[] =>
      log.withLines(lines, fromMs, untilMs).map(String);
    return { log, at, was };
  }

  const FIRST = 4;

  it("records every length that it had, with its time interval", () => {
    const { log, at, was } = openLog();
    const begun = readFileSync(log.path, "utf8");
    expect(begun.split("\n")).toHaveLength(FIRST + 1);
    at(10);
    log.append(lineBytes);
    at(20);
    log.append(lineBytes);
    const grown = readFileSync(log.path, "utf8");
    expect(was(FIRST, 5, 6)).toEqual([begun]);
    expect(was(FIRST + 2, 5, 15)).toEqual([]);
    expect(was(FIRST + 2, 15, 25)).toEqual([grown]);
    expect(was(FIRST, 21, 25)).toEqual([]);
    expect(log.isChangedBetween(0, 25)).toBe(false);
  });

  it.each<[string, (log: LiveLog) => void]>([
    ["rotated", (log) => log.rotate(lineBytes)],
    ["truncated", (log) => log.copyTruncate(lineBytes)],
    ["rewritten", (log) => log.rewrite()],
  ])("is a new log once it was %s, and either is valid for a query that spans the change", (_what, change) => {
    const { log, at, was } = openLog();
    const before = readFileSync(log.path, "utf8");
    at(10);
    change(log);
    const after = readFileSync(log.path, "utf8");
    expect(after).not.toBe(before);
    expect(was(after.split("\n").length - 1, 11, 12)).toEqual([after]);
    expect(was(FIRST, 5, 12)).toContain(before);
    expect(log.isChangedBetween(9, 11)).toBe(true);
    expect(log.isChangedBetween(11, 12)).toBe(false);
  });
});

describe("With the required lines 1, 2 and 5 and an optional file of 3 and 4, the output of a search", () => {
  const line = (second: number): string => `::1 - - [01/Mar/2026:10:00:0${second} +0000] "GET /" 404 1 "-" "-"`;
  const matches = { required: [1, 2, 5].map(line), optional: [[3, 4].map(line)] };

  test.each([
    ["count", [3], true],
    ["count", [4], false],
    ["count", [5], true],
    ["all", [1, 2, 5], true],
    ["all", [1, 3, 4, 5], false],
    ["all", [1, 2, 2, 5], false],
    [2, [2, 5], true],
    [2, [4, 5], true],
    [2, [1, 5], false],
    [2, [5], false],
    [2, [1, 2, 5], false],
  ] as const)("for %s may be %j: %s", (wanted, shown, isRight) => {
    const stdout = shown.map((value) => `${wanted === "count" ? value : line(value)}\n`).join("");
    expect(outputProblem(wanted, stdout, matches) === undefined).toBe(isRight);
  });
});
