import { expect, test } from "vitest";
import { AlertLedger } from "../check/soak/alert-ledger.js";
import type { Outcome as SearchOutcome } from "../check/soak/console-search.js";
import { DoctorLedger } from "../check/soak/doctor-ledger.js";
import { CHECKS, VIOLATION_KINDS } from "../check/soak/model.js";
import type { Outcome } from "../check/soak/outcome.js";
import type { Phase } from "../check/soak/overload-phases.js";
import { DEFAULT_SCALE, MIN_NODES, type Plan, planOf, STEADY_NODE, zoneOf } from "../check/soak/plan.js";
import type { Attempt } from "../check/soak/recorder.js";
import { scaleFigures } from "../check/soak/report.js";
import type { Sample } from "../check/soak/sampler.js";
import { TailLedger } from "../check/soak/tail-ledger.js";
import { targetsOf } from "../check/soak/targets.js";
import { timelineOf } from "../check/soak/timeline.js";
import type { Usage } from "../check/soak/usage.js";

const attempts = (length: number, given: Partial<Attempt> = {}): Attempt[] =>
  Array.from({ length }, () => ({
    kind: "search",
    atMs: 1,
    elapsedMs: 1,
    generatorMs: 1,
    isOpenEnded: true,
    inBucketOutage: false,
    inOverload: false,
    isAnswered: true,
    isGood: true,
    isComplete: true,
    omitsHealthyNode: false,
    rows: 1,
    ...given,
  }));
const MINUTE_MS = 60_000;
const ROLLBACK_MS = planOf(90, 1).durationMs;
const OTHERS = [
  ...(["job", "dashboard", "doctor"] as const).flatMap((kind) => attempts(1, { kind })),
  ...[-1, ROLLBACK_MS].flatMap((atMs) => attempts(1, { atMs })),
  ...attempts(100, { inBucketOutage: true }),
];
const checks = new Map(CHECKS.map((check) => [check, 1]));
const GOOD = [...attempts(3_000), ...OTHERS];
const plus = (length: number, given: Partial<Attempt>) => ({ attempts: [...GOOD, ...attempts(length, given)] });

function sampleAt(minute: number, { diskBytes = 100, ...given }: Partial<Usage & { diskBytes: number }> = {}): Sample {
  const sizes = { privateBytes: 100, peakBytes: 100, cacheBytes: 1, heapBytes: 1, youngBytes: 1, keptBytes: 1 };
  const counts = { cpuSeconds: 1, readBytes: 1, scannedBytes: 1, smallQueries: 1, promotedQueries: 1, jobs: 1 };
  const loop = { meanDelayMs: 1, maxDelayMs: 1, heapBytes: 1 };
  return {
    atMs: minute * MINUTE_MS,
    node: { ...sizes, ...counts, openFiles: 100, memoryCaches: {}, keptMs: 1, ...given },
    entries: { store: { bytes: diskBytes, files: 1 }, "audit.log": { bytes: minute * 1e6, files: 1 } },
    ...{ logs: { bytes: 1, files: 1 }, threads: { main: 6 * minute }, processes: {} },
    ...{ largestNodeBytes: 100, machine: { busy: 1, stolen: 0, cores: 2 } },
    ...{ generator: loop, client: loop, bucketBytes: 1, fixedTaskMs: 1 },
  };
}

const endingWith = (last: Parameters<typeof sampleAt>[1]): Partial<Outcome> => ({
  samples: [sampleAt(45), sampleAt(75, last)],
});

/** The node is large and busy only from minute 50 to 52. */
const SPIKE = [
  ...[45, 49].map((minute) => sampleAt(minute)),
  sampleAt(51, { privateBytes: 500e6, cpuSeconds: 500 }),
  ...[53, 75].map((minute) => sampleAt(minute, { cpuSeconds: 1_000 })),
];

function overloadWith(outcomes: readonly SearchOutcome[], given: Partial<Phase>, starved?: string): Partial<Outcome> {
  const searches = outcomes.map((outcome) => ({ startMs: 0, endMs: 6_000, outcome }));
  const peak = { searches, lateGoodput: 1, ruleDelayMs: 1, ...given };
  return { overloads: [{ starved, capacity: 1, peak, recovery: peak }] };
}

const outcomeOf = (given: Partial<Outcome>): Outcome => ({
  ...{ plan: planOf(90, 1), startMs: 0, lines: 1, rotations: 1, checks, attempts: GOOD, findings: [] },
  ...{ tail: new TailLedger(), alerts: new AlertLedger(), doctor: new DoctorLedger([]) },
  ...{ samples: [sampleAt(45), sampleAt(75)], overloads: [], overloadPeriods: [] },
  ...given,
});

test.each<[string, Partial<Outcome>, string[]]>([
  ["3 failed searches", { attempts: [...GOOD, ...attempts(3, { isGood: false })] }, []],
  ["4 failed searches", { attempts: [...GOOD, ...attempts(4, { isGood: false })] }, ["within 20 s"]],
  ["1 failure in a bucket outage", plus(1, { isGood: false, inBucketOutage: true }), []],
  ["2 failures in a bucket outage", plus(2, { isGood: false, inBucketOutage: true }), ["in bucket outages"]],
  ["many incomplete searches", plus(200, { isComplete: false }), ["complete"]],
  ["a median at its bar", plus(3_100, { elapsedMs: 400, generatorMs: 900 }), []],
  ["a slow median", plus(3_100, { elapsedMs: 401 }), ["p50"]],
  ["late searches in a surge", plus(3_100, { elapsedMs: 30_000, isGood: false, inOverload: true }), []],
  ["a slow tail", plus(40, { elapsedMs: 8_001 }), ["p99"]],
  ["a slow rollback", plus(40, { elapsedMs: 30_000, isGood: false, atMs: ROLLBACK_MS }), []],
  ["a rollback without answers", plus(2, { isAnswered: false, atMs: ROLLBACK_MS }), ["rollback"]],
  ["a wrong answer in the rollback", { findings: [{ kind: "wrong answer", atMs: ROLLBACK_MS, text: "" }] }, ["wrong"]],
  ["too few searches", { attempts: [...attempts(2_999), ...OTHERS] }, ["searches"]],
  ["only searches", { attempts: attempts(3_000) }, ["job", "dashboard", "doctor", "upgrade", "rollback", "in bucket"]],
  ["a doubled line", { findings: [{ kind: "doubled line", atMs: 1, text: "" }] }, ["doubled line"]],
  ...VIOLATION_KINDS.map((kind): [string, Partial<Outcome>, string[]] => [
    `one ${kind} during the upgrade`,
    { findings: [{ kind, atMs: -1, text: "" }] },
    [kind],
  ]),
  ...CHECKS.map((check): [string, Partial<Outcome>, string[]] => [
    `no ${check}`,
    { checks: new Map(checks).set(check, 0) },
    [check],
  ]),
  ["growth", endingWith({ privateBytes: 109, openFiles: 111, diskBytes: 111 }), ["open files", "disk"]],
  ["a large node", endingWith({ privateBytes: 321e6 }), ["memory", "peak"]],
  ["a busy node", endingWith({ cpuSeconds: 1 + 0.23 * 30 * 60 }), ["CPU time"]],
  ["a spike", { samples: SPIKE }, ["peak", "CPU time"]],
  ["a spike in a surge", { samples: SPIKE, overloadPeriods: [{ fromMs: 50 * MINUTE_MS, toMs: 52 * MINUTE_MS }] }, []],
  [
    "a wrong answer in a surge",
    { findings: [{ kind: "wrong answer", atMs: 2, text: "" }], overloadPeriods: [{ fromMs: 1, toMs: 3 }] },
    ["wrong"],
  ],
  ["a surge without refusals", overloadWith(["complete"], {}), []],
  ["a collapse", overloadWith(["timed out"], { lateGoodput: 0.7 }), ["goodput", "timeouts"]],
  ["slow refusals and rules", overloadWith(["refused"], { ruleDelayMs: 16_000 }), ["refusals", "rules"]],
  ["a starved node that is named", overloadWith(["incomplete"], { ruleDelayMs: 16_000 }, "bert"), []],
  ["a starved node that blocks searches", overloadWith(["complete", "timed out"], {}, "bert"), ["starvation"]],
  ["no samples", { samples: [] }, ["memory", "open files", "disk", "peak", "CPU time"]],
])("A full run with %s misses the right targets", (_, given, missed) => {
  const targets = targetsOf(outcomeOf(given));
  expect(targets.filter(({ verdict }) => verdict !== "met").map(({ name }) => name)).toEqual(
    missed.map((part) => expect.stringContaining(part)),
  );
});

test.each<[number, number, Partial<Attempt>, string[]]>([
  [0.84, 100, {}, ["p50"]],
  [0.86, 100, {}, []],
  [0.86, 401e6, {}, ["any node"]],
  [0.86, 100, { elapsedMs: 20_001, inOverload: true }, ["answered or refused", "complete within", "last third"]],
])(
  "A full run with slow searches, on cores that are %d busy, with %d bytes and %j, misses %j",
  (share, bytes, late, missed) => {
    const samples = [1, 9, 45, 75].map((minute) => ({
      ...sampleAt(minute),
      largestNodeBytes: bytes,
      machine: { busy: 2 * share * 60 * Math.min(minute, 9), stolen: 0, cores: 2 },
    }));
    const slow = [
      ...attempts(3_000, { elapsedMs: 900 }),
      ...attempts(10_000, { elapsedMs: 900, atMs: ROLLBACK_MS - 1, ...late }),
    ];
    const targets = targetsOf(outcomeOf({ samples, attempts: [...slow, ...OTHERS] }));
    expect(targets.filter(({ verdict }) => verdict === "MISSED").map(({ name }) => name)).toEqual(
      missed.map((part) => expect.stringContaining(part)),
    );
  },
);

test.each([
  [0, []],
  [10, []],
  [60, ["search answers with every healthy node"]],
])("A short run in which %i of 60 searches omit a healthy node misses %j", (count, missed) => {
  const searches = [...attempts(60 - count), ...attempts(count, { isGood: false, omitsHealthyNode: true })];
  const targets = targetsOf(outcomeOf({ plan: planOf(3, 1), attempts: [...searches, ...OTHERS], samples: [] }));
  expect(targets.filter(({ verdict }) => verdict === "MISSED").map(({ name }) => name)).toEqual(missed);
});

test("The timeline has the latency and the CPU time of each ten minutes, without the overloads", () => {
  const searches = [
    ...attempts(3, { atMs: 5 * MINUTE_MS, elapsedMs: 200 }),
    ...attempts(3, { atMs: 15 * MINUTE_MS, elapsedMs: 600 }),
    ...attempts(9, { atMs: 16 * MINUTE_MS, elapsedMs: 9_000, inOverload: true }),
  ];
  const samples = [
    sampleAt(1),
    sampleAt(2, { cpuSeconds: 13 }),
    sampleAt(17, { cpuSeconds: 900 }),
    sampleAt(18, { cpuSeconds: 930 }),
  ];
  const overloadPeriods = [{ fromMs: 16 * MINUTE_MS, toMs: 16.5 * MINUTE_MS }];
  const rows = timelineOf(outcomeOf({ attempts: searches, samples, overloadPeriods })).map((row) => row.slice(0, 4));
  expect(rows).toContainEqual(["outside overloads, from minute", "0", "10", "20"]);
  expect(rows).toContainEqual(["latency: p50, ms", "200", "600", "-"]);
  expect(rows).toContainEqual(["anna: CPU, % of a core", "20", "50", "-"]);
  expect(rows).toContainEqual(["anna: CPU of thread main, % of a core", "10", "10", "-"]);
});

test("The overloads of a full run are added to its 90 minutes and its 40 faults", () => {
  const { faults, durationMs } = planOf(90, 1);
  const overloads = faults.filter((fault) => fault.kind === "overload");
  expect(overloads.map(({ starved }) => starved !== undefined)).toEqual([false, true, false]);
  expect(faults.length - overloads.length).toBe(40);
  expect(durationMs - overloads.reduce((sum, overload) => sum + overload.durationMs, 0)).toBe(90 * MINUTE_MS);
});

test.each([3, 17, 90])(
  "A plan of %i minutes has every kind of fault, one at a time, and spares one node",
  (minutes) => {
    for (let seed = 0; seed < 20; seed += 1) {
      const { faults, durationMs } = planOf(minutes, seed);
      expect(new Set(faults.map(({ kind }) => kind)).size).toBe(5);
      expect(faults.map(({ target, starved }) => target ?? starved)).not.toContain(STEADY_NODE);
      for (const [index, fault] of faults.entries())
        expect(fault.afterMs + fault.durationMs).toBeLessThan(faults[index + 1]?.afterMs ?? durationMs);
    }
  },
);

const SMALL = { nodes: MIN_NODES, linesPerSecond: 40, searchesPerMinute: 38, spacing: 1 };

test.each([3, 20, 90])("A plan of %i minutes for a small cluster keeps every fault, on its own nodes", (minutes) => {
  for (let seed = 0; seed < 20; seed += 1) {
    const [small, large] = [planOf(minutes, seed, SMALL), planOf(minutes, seed, DEFAULT_SCALE)];
    const timesOf = ({ faults }: Plan) => faults.map(({ kind, afterMs, durationMs }) => [kind, afterMs, durationMs]);
    expect(timesOf(small)).toEqual(timesOf(large));
    const affected = small.faults.flatMap(({ source, target, starved }) => [source, target, starved]);
    expect(["bert", "cleo", "bucket", undefined]).toEqual(expect.arrayContaining(affected));
    for (const block of small.faults.filter(({ kind }) => kind === "block"))
      expect(block.source).not.toBe(block.target);
  }
});

test("The full nodes of the smallest cluster have two offsets from UTC, and neither is zero", () => {
  const noon = new Date("2026-01-15T12:00:00Z");
  const clocks = planOf(3, 1, SMALL).nodes.map((_, index) =>
    noon.toLocaleTimeString("en-GB", { timeZone: zoneOf(index) }),
  );
  expect(clocks).toEqual(["17:30:00", "07:00:00", "17:30:00"]);
});

test("The report states the load, and how busy the cores were in the first ten minutes without the overloads", () => {
  const busySeconds = { 0: 0, 4: 264, 6: 504, 10: 768, 20: 1_968 };
  const samples = Object.entries(busySeconds).map(([minute, busy]) => ({
    ...sampleAt(Number(minute)),
    machine: { busy, stolen: 0, cores: 2 },
  }));
  const overloadPeriods = [{ fromMs: 4.5 * MINUTE_MS, toMs: 5.5 * MINUTE_MS }];
  const valuesOf = (given: Partial<Outcome>) => scaleFigures(outcomeOf(given)).map(([, value]) => value);
  expect(valuesOf({ plan: planOf(20, 1, SMALL), samples, overloadPeriods })).toEqual([
    "3, 1",
    "Asia/Kolkata, America/New_York",
    "40",
    "38",
    "1",
    "55.0% of 2 cores",
  ]);
  expect(valuesOf({ samples: [] }).at(-1)).toBe("not sampled");
});
