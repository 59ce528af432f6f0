import { expect, test } from "vitest";
import { AlertLedger } from "../check/soak/alert-ledger.js";
import { CHECKS, VIOLATION_KINDS } from "../check/soak/model.js";
import { planOf, STEADY_NODE } from "../check/soak/plan.js";
import type { Attempt } from "../check/soak/recorder.js";
import { type Outcome, targetsOf } from "../check/soak/report.js";
import { TailLedger } from "../check/soak/tail-ledger.js";
import type { Usage } from "../check/soak/usage.js";

const attempts = (length: number, given: Partial<Attempt> = {}): Attempt[] =>
  Array.from({ length }, () => ({
    kind: "search",
    atMs: 1,
    elapsedMs: 1,
    inBucketOutage: false,
    isAnswered: true,
    isGood: true,
    isComplete: true,
    omitsHealthyNode: false,
    rows: 1,
    ...given,
  }));
const ROLLBACK_MS = 90 * 60_000;
const OTHERS = [
  ...(["job", "dashboard", "doctor"] as const).flatMap((kind) => attempts(1, { kind })),
  ...[-1, ROLLBACK_MS].flatMap((atMs) => attempts(1, { atMs })),
  ...attempts(100, { inBucketOutage: true }),
];
const checks = new Map(CHECKS.map((check) => [check, 1]));
const GOOD = [...attempts(3_000), ...OTHERS];
const plus = (length: number, given: Partial<Attempt>) => ({ attempts: [...GOOD, ...attempts(length, given)] });

function usageWith(last: Partial<Usage>): Usage[] {
  const sizes = { residentBytes: 100, privateBytes: 100, peakBytes: 100, diskBytes: 100, cacheBytes: 1, heapBytes: 1 };
  const middle = {
    ...sizes,
    atMs: 45 * 60_000,
    openFiles: 100,
    entries: {},
    memoryCaches: {},
    youngBytes: 1,
    keptMs: 1,
    cpuSeconds: 1,
  };
  return [middle, { ...middle, atMs: 75 * 60_000, ...last }];
}

test.each<[string, Partial<Outcome>, string[]]>([
  ["3 failed searches", { attempts: [...GOOD, ...attempts(3, { isGood: false })] }, []],
  ["4 failed searches", { attempts: [...GOOD, ...attempts(4, { isGood: false })] }, ["within 20 s"]],
  ["1 failure in a bucket outage", plus(1, { isGood: false, inBucketOutage: true }), []],
  ["2 failures in a bucket outage", plus(2, { isGood: false, inBucketOutage: true }), ["in bucket outages"]],
  ["many incomplete searches", plus(200, { isComplete: false }), ["complete"]],
  ["a slow median", plus(3_100, { elapsedMs: 251 }), ["p50"]],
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
  ["growth", { usage: usageWith({ privateBytes: 109, openFiles: 111, diskBytes: 111 }) }, ["open files", "disk"]],
  ["a large node", { usage: usageWith({ privateBytes: 301e6 }) }, ["memory", "peak"]],
  ["a busy node", { usage: usageWith({ cpuSeconds: 1 + 0.21 * 30 * 60 }) }, ["CPU time"]],
  ["no samples", { usage: [] }, ["memory", "open files", "disk", "peak", "CPU time"]],
])("A full run with %s misses the right targets", (_, given, missed) => {
  const totals = {
    plan: planOf(90, 1),
    startMs: 0,
    lines: 1,
    rotations: 1,
    tail: new TailLedger(),
    alerts: new AlertLedger(),
  };
  const targets = targetsOf({ ...totals, checks, attempts: GOOD, findings: [], usage: usageWith({}), ...given });
  expect(targets.filter(({ verdict }) => verdict !== "met").map(({ name }) => name)).toEqual(
    missed.map((part) => expect.stringContaining(part)),
  );
});

test.each([
  [0, []],
  [10, []],
  [60, ["search answers with every healthy node"]],
])("A short run in which %i of 60 searches omit a healthy node misses %j", (count, missed) => {
  const searches = [...attempts(60 - count), ...attempts(count, { isGood: false, omitsHealthyNode: true })];
  const targets = targetsOf({
    ...{ plan: planOf(3, 1), startMs: 0, lines: 1, rotations: 1, tail: new TailLedger(), alerts: new AlertLedger() },
    ...{ attempts: [...searches, ...OTHERS], findings: [], usage: [], checks },
  });
  expect(targets.filter(({ verdict }) => verdict === "MISSED").map(({ name }) => name)).toEqual(missed);
});

test.each([3, 17, 90])(
  "A plan of %i minutes has every kind of fault, one at a time, and spares one node",
  (minutes) => {
    for (let seed = 0; seed < 20; seed += 1) {
      const { faults, durationMs } = planOf(minutes, seed);
      expect(new Set(faults.map(({ kind }) => kind)).size).toBe(4);
      expect(faults.map(({ target }) => target)).not.toContain(STEADY_NODE);
      for (const [index, fault] of faults.entries())
        expect(fault.afterMs + fault.durationMs).toBeLessThan(faults[index + 1]?.afterMs ?? durationMs);
    }
  },
);
