import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { AlertLedger, type Notification } from "../check/soak/alert-ledger.js";
import { Canaries } from "../check/soak/canaries.js";
import { type Checkup, DoctorLedger } from "../check/soak/doctor-ledger.js";
import { type Answer, Ledger, RECOVERY_MS, type Row, type Selection } from "../check/soak/ledger.js";
import { LineIndex } from "../check/soak/line-index.js";
import { LogMetric } from "../check/soak/log-metric.js";
import { maskVerdictOf } from "../check/soak/masked-user.js";
import { type Finding, type Line, NOISE, passwordOf, urlOf } from "../check/soak/model.js";
import { planOf } from "../check/soak/plan.js";
import { Recorder } from "../check/soak/recorder.js";
import { skippedNodes } from "../check/soak/skipped-nodes.js";
import { TailLedger } from "../check/soak/tail-ledger.js";

const START_MS = Date.UTC(2026, 2, 2);
const at = (seconds: number): number => START_MS + seconds * 1000;
const line = (n: number): Line => ({ node: "bert", source: "app", n, file: "app:a.log", timeMs: at(n) });
const kindsOf = (findings: readonly Finding[]): string[] => findings.map(({ kind }) => kind);

describe("An answer about lines 1 to 3", () => {
  const rows = (...keys: number[]): Row[] => keys.map((key) => ({ node: "bert", key, count: 1 }));
  const gap = { node: "bert", file: "app:a.log.1", fromMs: at(2), toMs: at(2) };
  const absent = (keptUntilMs = 0): Answer["absent"] => [{ node: "bert", keptUntilMs }];
  type Case = Partial<Answer & Selection & Readonly<Record<"backAtMs" | "retentionMs" | "rotatedAtMs", number>>>;

  function judge({ backAtMs, retentionMs = 600_000, rotatedAtMs = at(2), ...given }: Case): string[] {
    const ledger = new Ledger(retentionMs);
    for (const n of [0, 1, 2, 3, 4]) ledger.add(line(n));
    ledger.beginOutage("cleo", at(0));
    ledger.rotations.push({ fromMs: rotatedAtMs, toMs: rotatedAtMs });
    if (backAtMs !== undefined) ledger.beginOutage("bert", at(0)).toMs = backAtMs;
    const selection: Selection = {
      source: "app",
      sinceMs: at(1),
      untilMs: at(4),
      settledMs: at(60),
      matches: () => true,
      ...given,
    };
    return kindsOf(
      ledger.judge(selection, { rows: [], absent: [], gaps: [], ...given }, { fromMs: at(60), toMs: at(61) }),
    );
  }

  test.each<[string, Case]>([
    ["is exact", { rows: rows(1, 2, 3) }],
    ["reports a gap for its loss", { rows: rows(1, 3), gaps: [gap] }],
    [
      "reports a gap for an outage",
      { gaps: [{ ...gap, fromMs: at(0), toMs: at(9) }], rotatedAtMs: at(30), backAtMs: at(9) },
    ],
    ["reports a gap for an unread file", { rows: rows(1, 2, 3), gaps: [{ ...gap, fromMs: at(2 - 600) }] }],
    ["names a node that is down", { absent: absent(), backAtMs: at(70) }],
    ["has what a down node kept", { rows: rows(1, 2), absent: absent(at(3)), backAtMs: at(70) }],
    ["lacks an expired line", { rows: rows(2, 3), retentionMs: 60_000 }],
    ["lacks a line that was being written", { rows: rows(1, 2), settledMs: at(3) }],
    ["is cut off by its limit", { rows: rows(2, 3), cutOffMs: at(2) }],
  ])("passes if it %s", (_, given) => {
    expect(judge(given)).toEqual([]);
  });

  test.each<[string, Finding["kind"], Case]>([
    ["repeats a line", "doubled line", { rows: rows(1, 2, 2, 3) }],
    ["repeats a line in a gap", "doubled line", { rows: rows(1, 2, 2, 3), gaps: [gap] }],
    ["exceeds its range", "wrong answer", { rows: rows(1, 2, 3, 4) }],
    ["ignores its filter", "wrong answer", { rows: rows(1, 2, 3), matches: ({ n }) => n !== 2 }],
    ["lacks a line", "unreported loss", { rows: rows(1, 3) }],
    ["has a gap at another time", "unreported loss", { rows: rows(1), gaps: [gap] }],
    ["has a gap on another node", "unreported loss", { rows: rows(1, 3), gaps: [{ ...gap, node: "cleo" }] }],
    ["has a gap in another file", "unreported loss", { rows: rows(1, 3), gaps: [{ ...gap, file: "app:b.log" }] }],
    ["has a gap without a cause", "unreported loss", { rows: rows(1, 3), gaps: [gap], rotatedAtMs: at(30) }],
    ["silently omits a down node", "unreported loss", { backAtMs: at(70) }],
    ["lacks what a down node kept", "unreported loss", { rows: rows(1), absent: absent(at(3)), backAtMs: at(70) }],
    ["lacks the newest line", "unreported loss", { rows: rows(1, 2), cutOffMs: at(1) }],
    ["omits a node without a fault", "omitted healthy node", { absent: absent() }],
    ["omits a node that has recovered", "omitted healthy node", { absent: absent(), backAtMs: at(59) - RECOVERY_MS }],
  ])("that %s is caught as: %s", (_, kind, given) => {
    expect(judge(given)).toEqual([kind]);
  });

  test.each([
    [[], ["unreported loss", "false gap"]],
    [[1, 2, 3], ["false gap"]],
  ])("that has the lines %j and a gap for a whole short soak has the findings %j", (keys, kinds) => {
    const { durationMs, retentionMs } = planOf(3, 1);
    // The upgrade precedes the full load.
    const gaps = [{ node: "bert", fromMs: at(60) - durationMs - 30_000, toMs: at(60) }];
    expect(judge({ rows: rows(...keys), gaps, retentionMs, rotatedAtMs: at(30) })).toEqual(kinds);
  });

  test.each([
    [3, 6, []],
    [4, 8, ["doubled line"]],
    [2, 4, ["unreported loss"]],
    [3, 7, ["wrong answer"]],
  ])("with the count %i and the sum %i has the findings %j", (count, sum, kinds) => {
    expect(judge({ stepMs: 5_000, rows: [{ node: "bert", key: at(0), count, sum }] })).toEqual(kinds);
  });
});

test.each<[string, string, Partial<Answer>, string[]]>([
  ["noisy", "an eviction", { evicted: [{ fromMs: at(0), toMs: at(2) }] }, []],
  ["noisy", "an earlier eviction", { evicted: [{ fromMs: at(0), toMs: at(1) }] }, ["unreported loss"]],
  ["shop", "an eviction", { evicted: [{ fromMs: at(0), toMs: at(2) }] }, ["unreported loss"]],
  ["shop", "the bucket", { inBucket: [{ node: "bert", untilMs: at(2) }] }, []],
  ["shop", "earlier lines in the bucket", { inBucket: [{ node: "bert", untilMs: at(1) }] }, ["unreported loss"]],
])("An answer that lacks a line of the namespace %s and names %s is judged correctly", (namespace, _, given, kinds) => {
  const ledger = new Ledger(600_000);
  ledger.add({ ...line(2), source: "pods", file: `pods:${namespace}_a_1/a/0.log` });
  ledger.beginOutage("bucket", at(5));
  const all = { source: "pods", sinceMs: at(0), untilMs: at(9), settledMs: at(9), matches: () => true } as const;
  const answer = { rows: [], absent: [], gaps: [], ...given };
  expect(kindsOf(ledger.judge(all, answer, { fromMs: at(9), toMs: at(9) }))).toEqual(kinds);
});

test.each<[string, number, Partial<Checkup["problems"][number]>[], string[]]>([
  ["names a node that is down", 10, [{ code: "node-down" }], []],
  ["overlooks it", 10, [], ["wrong diagnosis"]],
  ["still names it long afterward", 95, [{ code: "node-down" }], ["wrong diagnosis"]],
  ["reports a delay without a fault", 95, [{ code: "keeping-behind" }], ["overload"]],
  ["has not noticed a bucket outage yet", 110, [], []],
  ["blames the local disk for it", 110, [{ code: "keeping-failing" }], ["wrong diagnosis"]],
  ["reports it for one node of five", 140, [{ code: "upload-failing" }], new Array(4).fill("wrong diagnosis")],
  ["names the noise", 300, [{ text: NOISE.input }], []],
  ["overlooks the noise", 300, [], ["wrong diagnosis"]],
  ["reports that other logs are evicted", 300, [{ text: "pods" }], ["wrong diagnosis"]],
])("Doctor is judged correctly if it %s", (_, second, reported, kinds) => {
  const doctor = new DoctorLedger(planOf(3, 1).nodes);
  doctor.faults.push(
    { target: "bert", fromMs: at(0), toMs: at(60) },
    { target: "bucket", fromMs: at(100), toMs: at(160) },
  );
  for (let n = 0; n < 1_000; n += 1) doctor.written({ ...line(200), file: "pods:noisy_a_1/a/0.log" });
  const problems = reported.map((one) => ({ code: "evicted" as const, node: "bert", source: null, text: "", ...one }));
  doctor.checkups.push({ fromMs: at(second), toMs: at(second + 1), problems });
  expect(kindsOf(doctor.judge(doctor.faults))).toEqual(kinds);
});

test.each<[Checkup["problems"][number]["code"], number, string[]]>([
  ["queries-refused", 10, []],
  ["node-busy", 10, []],
  ["node-down", 10, ["wrong diagnosis"]],
  ["queries-refused", 200, ["overload"]],
])("With a surge in the first minute, %s at second %i has the findings %j", (code, second, kinds) => {
  const doctor = new DoctorLedger(planOf(3, 1).nodes);
  const problems = [{ code, node: "bert", source: null, text: "" }];
  doctor.checkups.push({ fromMs: at(second), toMs: at(second + 1), problems });
  expect(kindsOf(doctor.judge([], [{ fromMs: at(0), toMs: at(60) }]))).toEqual(kinds);
});

test("In a smaller cluster, doctor must report a bucket outage only for the nodes that exist", () => {
  const doctor = new DoctorLedger(["anna", "bert", "cleo"]);
  doctor.faults.push({ target: "bucket", fromMs: at(0), toMs: at(60) });
  const problems = ["anna", "bert"].map((node) => ({ code: "upload-failing" as const, node, source: null, text: "" }));
  doctor.checkups.push({ fromMs: at(40), toMs: at(41), problems });
  expect(doctor.judge(doctor.faults).map(({ text }) => text)).toEqual([
    "doctor does not report that cleo cannot upload",
  ]);
});

test("The index of lines finds those that arrive out of order, and drops only the old ones", () => {
  const index = new LineIndex(10_000);
  const numbersIn = (sinceMs: number, untilMs: number): number[] => index.between(sinceMs, untilMs).map(({ n }) => n);
  for (const n of [5.5, 5.2, 3, 9]) index.add(line(n));
  expect(numbersIn(at(3), at(5.5))).toEqual([3, 5.2]);
  index.add(line(15));
  expect(numbersIn(0, Number.POSITIVE_INFINITY)).toEqual([5.5, 5.2, 9, 15]);
});

test.each([
  [30, 0, []],
  [29, 0, ["unreported loss"]],
  [31, 0, ["doubled line"]],
  [29, 70, []],
  [0, 1_000, ["unreported loss"]],
])("A metric that counts %i of 30 lines with a lag of %i s has the findings %j", (count, lag, kinds) => {
  const [ledger, metric] = [new Ledger(600_000), new LogMetric()];
  for (let n = 30; n < 60; n += 1) ledger.add({ ...line(n), file: "app:compress.log" });
  const text = `soak_lines_total{step="${at(30)}"} ${count}\nlogmr_metric_lag_seconds{metric="m"} ${lag}`;
  const scrape = (second: number) => ({ node: "bert", pid: 1, fromMs: at(second), toMs: at(second), text });
  expect(metric.partOf(scrape(0))).toBeUndefined();
  const part = metric.partOf(scrape(125));
  expect(part && kindsOf(ledger.judge(...part, scrape(125)))).toEqual(kinds);
});

test.each([
  [{ stdout: "password=****" }, {}, "masked"],
  [{ stdout: `password=**** password=${passwordOf("bert")}` }, {}, "leaked"],
  [{ stderr: `cannot mask ${passwordOf("bert")}`, code: 5 }, {}, "leaked"],
  [{ stdout: "password=****" }, { mustFindNothing: true }, "leaked"],
  [{}, {}, "inconclusive"],
  [{ stderr: "connection refused", code: 5 }, {}, "inconclusive"],
])("A masked user's output %j with %j counts as %s", (output, { mustFindNothing = false }, verdict) => {
  expect(maskVerdictOf({ code: 0, stdout: "", stderr: "", ...output }, mustFindNothing)).toBe(verdict);
});

test.each([
  [{ full: "canary", restricted: "other" }, [], 1],
  [{ full: "canary", restricted: "canary" }, ["leaked canary"], 1],
  [{ full: "other", restricted: "other" }, [], 0],
  [{ full: "canary", restricted: "" }, [], 0],
])("Data directories with %j have the findings %j, and count as %i checks", (contents, kinds, checks) => {
  const directory = temporaryDirectory("canaries");
  for (const [name, content] of Object.entries(contents)) {
    mkdirSync(join(directory, name));
    writeFileSync(join(directory, name, "store"), content);
  }
  const recorder = new Recorder(directory, planOf(3, 1), () => undefined);
  new Canaries({ "a secret": "canary" }).search(join(directory, "restricted"), [join(directory, "full")], recorder);
  removeDirectory(directory);
  expect([kindsOf(recorder.findings), recorder.checks.size]).toEqual([kinds, checks]);
});

describe("A tail", () => {
  const record = (n: number) => ({ ...line(n), raw: `paid ${urlOf(line(n))}` });
  const gap = { gap: true, kind: "removed", lost: true, node: "bert", file: "app:a.log", message: "" } as const;

  /** Line 2 is reported as written only after it was printed. */
  function tailOf(...printed: number[]): TailLedger {
    const tail = new TailLedger();
    tail.written(line(1));
    for (const n of printed) tail.received(record(n), at(5));
    tail.written(line(2));
    return tail;
  }

  test.each([
    [[1, 2], []],
    [[1, 1, 2], ["doubled line"]],
    [[1, 2, 2], ["doubled line"]],
    [[2], ["unreported loss"]],
  ])("that prints %j has the findings %j", (printed, kinds) => {
    expect(kindsOf(tailOf(...printed).judge())).toEqual(kinds);
  });

  test("may lose a line only with a timely gap for its node and file", () => {
    const tail = tailOf(2);
    for (const other of [{ lost: false }, { node: "cleo" }, { file: "app:b.log" }])
      tail.gap({ ...gap, ...other }, at(5));
    for (const seconds of [0, 600]) tail.gap(gap, at(seconds));
    expect(kindsOf(tail.judge())).toEqual(["unreported loss"]);
    tail.gap(gap, at(5));
    expect(tail.judge()).toEqual([]);
  });

  test.each([
    ["bert", []],
    ["cleo", ["unreported loss"]],
  ])("may report a gap late only after an interruption of its node (%s)", (node, kinds) => {
    const tail = tailOf(2);
    tail.gap({ ...gap, node, kind: "unreachable", lost: false }, at(5));
    tail.gap({ ...gap, node, kind: "resumed", lost: false }, at(195));
    tail.gap(gap, at(200));
    expect(kindsOf(tail.judge())).toEqual(kinds);
  });

  test("must attribute a line to its node", () => {
    const tail = tailOf(1, 2);
    tail.received({ ...record(3), node: "cleo" }, at(5));
    expect(kindsOf(tail.judge())).toEqual(["wrong answer"]);
  });
});

const later = new Date(at(100)).toISOString();

test.each<[string, Partial<Notification>[], string[]]>([
  ["fires", [{}], []],
  ["fires again after being unknown", [{}, { state: "unknown" }, { time: later }], []],
  ["sends nothing", [], ["missed alert"]],
  ["is only unknown", [{ state: "unknown" }], ["missed alert"]],
  ["fires for another window", [{ time: later }], ["missed alert", "false alert"]],
  ["is confused with another", [{ rule: "other" }], ["missed alert", "false alert"]],
  ["counts the line twice", [{ value: 2 }], ["doubled line"]],
])("An incident is judged correctly if its rule %s", (_, sent, kinds) => {
  const alerts = new AlertLedger();
  alerts.incidents.push({ rule: "disk", node: "bert", timeMs: at(1) });
  const firing = {
    id: "a",
    rule: "disk",
    state: "firing",
    time: new Date(at(10)).toISOString(),
    value: 1,
    atMs: at(11),
  };
  alerts.notifications.push(...sent.map((one) => ({ ...firing, ...one })));
  expect(kindsOf(alerts.judge())).toEqual(kinds);
});

test.each([
  [1, ["missed alert", "false alert"]],
  [2, []],
])("With a spacing of %i, a tick 49 s after an incident has the findings %j", (spacing, kinds) => {
  const alerts = new AlertLedger(spacing);
  alerts.incidents.push({ rule: "disk", node: "bert", timeMs: at(1) });
  const time = new Date(at(50)).toISOString();
  alerts.notifications.push({ id: "a", rule: "disk", state: "firing", time, value: 1, atMs: at(51) });
  expect(kindsOf(alerts.judge())).toEqual(kinds);
});

test.each([
  ['pods on edge: the "pods" logs of edge were skipped, because it did not list its files within 30 s', ["edge"]],
  ["app:**, because edge did not list its files within 30 s", ["edge"]],
  ["app:**, because edge has logs that changed: app:a.log", ["edge"]],
  ["app:**, because edge sent an invalid reply", []],
  ["app:**", []],
])("The text %j excuses the lines of %j", (text, nodes) => {
  expect(skippedNodes([text]).map(({ node }) => node)).toEqual(nodes);
});
