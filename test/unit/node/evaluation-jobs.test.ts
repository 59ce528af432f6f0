import { describe, expect, test, vi } from "vitest";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";
import type { RunRuleQuery } from "../../../src/analysis/rules/rule-query.js";
import type { Member } from "../../../src/cluster/member.js";
import { advanceRule, type Observation } from "../../../src/job/alert-status.js";
import { NO_COUNTERS } from "../../../src/job/result.js";
import type { JobStatus } from "../../../src/job/status.js";
import { isEvaluation } from "../../../src/job/submitter.js";
import { EvaluationJobs, type Occasion } from "../../../src/node/alerts/evaluation-jobs.js";
import { EvidenceCache } from "../../../src/node/alerts/notify/evidence-cache.js";
import { ruleWorker } from "../../../src/node/alerts/rule-worker.js";
import type { NodeService } from "../../../src/node/node-service.js";
import type { SmallOutcome, SmallRequest } from "../../../src/node/small/small-service.js";
import type { Clock } from "../../../src/ports/clock.js";
import { SimulatedTime } from "../../sim/simulated-time.js";
import { minute, ruleOf } from "../analysis/rule-logs.js";
import { memberOf } from "../cluster/cluster-cores.js";

const APPLIER = { name: "ada", sources: ["web"], count: 0, issuer: "" };
const OCCASION: Occasion = { applier: APPLIER, tickMs: minute(5), everyMs: 60_000 };
const QUERY = { sql: "SELECT count(*)", inputs: ["web:"] };

interface Asked extends SmallRequest {
  readonly done: (outcome: SmallOutcome) => void;
  isCanceled: boolean;
}

const settle = (): Promise<void> => new Promise(setImmediate);

/** A node `a` whose queries end when the test says so. `other` describes the member `b`. */
function setUp(other: Partial<Member> = {}) {
  const time = new SimulatedTime();
  const clock: Clock = { nowMs: () => time.nowMs, wallMs: () => 0, setTimer: (ms, fire) => time.schedule(ms, fire) };
  const [self, second] = ["a", "b"].map((name) => memberOf(name));
  const node = {
    view: () => ({ self: self?.id, members: [self, { ...second, ...other }] }),
    absentMs: () => time.nowMs,
    submit: vi.fn(),
    result: vi.fn(() => () => undefined),
    cancel: vi.fn(),
  };
  const asked: Asked[] = [];
  const run = (request: SmallRequest, done: Asked["done"]): (() => void) => {
    const call = { ...request, done, isCanceled: false };
    asked.push(call);
    return () => (call.isCanceled = true);
  };
  const jobs = new EvaluationJobs(
    () => node as unknown as NodeService,
    () => ({ run }),
  );
  return { time, clock, node, asked, jobs };
}

const absenceOfB = (cause) => ({ source: "web", node: memberOf("b").id, cause });
const because = (cause) => withoutB({ absences: [absenceOfB(cause)] });

/** An empty result without the logs of `b`. */
const withoutB = (more: Partial<JobStatus> = {}): SmallOutcome => ({
  kind: "result",
  table: { columns: [], rows: [], counters: NO_COUNTERS },
  status: {
    state: "INCOMPLETE",
    missing: ["web:**"],
    absentHolders: ["b"],
    absences: [absenceOfB("timed-out")],
    holdersTotal: 2,
    submitted: null,
    ended: null,
    sources: ["web"],
    typedNotes: [],
    ...more,
  } as JobStatus,
});

describe("A rule with allow-missing", () => {
  const FIRING: Observation = { tickMs: minute(4), value: 9, breaches: [{ labels: {}, value: 9 }] };

  test.each<[string, Partial<Member>, number, SmallOutcome, boolean]>([
    ["a dead node", { state: "dead" }, 20_000, withoutB(), true],
    ["a node that refuses slowly", {}, 5_000, because("unreachable"), true],
    ["a node that times out at once", {}, 10, because("timed-out"), false],
    ["a node that was declared dead", { state: "dead" }, 20_000, because("declared-dead"), true],
    ["a node that has refuted its death", {}, 20_000, because("declared-dead"), false],
    ["a node of another version", { semanticsVersion: 1, demoted: true }, 10, because("not-asked"), true],
    ["a lagging node that was just declared dead", { state: "dead", demoted: true }, 10, withoutB(), false],
    ["a lagging node that has stayed dead", { state: "dead", demoted: true }, 20_000, withoutB(), true],
    ["a live node that missed the deadline", {}, 60_000, withoutB(), false],
    ["a suspect that the job has dropped", { state: "suspect" }, 5_000, withoutB(), false],
    [
      "a slow holder of a shared source",
      { sources: [{ name: "web", shared: true }] },
      10,
      withoutB({ absentHolders: ["b or c"], absences: [{ source: "web", node: null, cause: "stalled" }] }),
      false,
    ],
    ["any result, after a refusal", {}, 10, { kind: "refused", refusal: { code: "full", message: "busy" } }, false],
  ])("without %s", async (_, other, elapsedMs, outcome, changes) => {
    const { time, asked, jobs } = setUp(other);
    const [silence, errors] = [{ below: 1 }, { above: 5 }].map((keys) => ruleOf({ ...keys, "allow-missing": 1 }));
    if (silence === undefined || errors === undefined) throw new Error("no rules");
    const observed = evaluateRules([silence, errors], minute(5), (query) => jobs.run(query, OCCASION));
    await settle();
    time.runUntil(elapsedMs);
    asked[0]?.done(outcome);
    const [ofSilence, ofErrors] = (await observed) as [Observation, Observation];
    const events = [
      ...advanceRule(silence, undefined, ofSilence).events,
      ...advanceRule(errors, advanceRule(errors, undefined, FIRING).status, ofErrors).events,
    ];
    expect(events.map(({ state }) => state)).toEqual(changes ? ["firing", "resolved"] : []);
  });
});

test("An abandoned evaluation leaves the queue, withdraws its queries and reports nothing", async () => {
  const { clock, asked, jobs } = setUp();
  const worker = ruleWorker(jobs, { send: vi.fn(), refresh: vi.fn() }, () => undefined, clock);
  const rules = Array.from({ length: 12 }, (_, index) => ruleOf({ sql: `SELECT path WHERE code = ${index}` }));
  const events = { onBackfilling: vi.fn(), onDone: vi.fn() };
  const missedMs = rules.map(() => [minute(4)]);
  const task = { kind: "evaluate", group: "", rules, applier: undefined, tickMs: minute(5), missedMs } as const;
  const lateChecks = rules.map(() => ({ firstMs: minute(5), counts: [], startMs: 0 }));
  const cancel = worker.evaluate({ ...task, appliedMs: rules.map(() => 0), lateChecks }, events);
  await settle();
  cancel();
  await settle();
  expect(asked.map(({ isCanceled }) => isCanceled)).toEqual(Array(8).fill(true));
  expect(events.onDone).not.toHaveBeenCalled();
  for (const _ of rules) void jobs.run(QUERY, OCCASION);
  expect(asked).toHaveLength(16);
});

describe("The evidence for a notification", () => {
  const rule = ruleOf({ search: "timeout", above: 5 });
  const event = { state: "firing", tickMs: minute(5), alert: { id: "1", startMs: 0, labels: {}, value: 9 } } as const;

  /** Sends a notification while evaluations occupy all their slots. Returns the query for its samples. */
  async function collect() {
    const { time, clock, node, asked, jobs } = setUp();
    const cache = new EvidenceCache(clock, { info: vi.fn(), warn: vi.fn(), error: vi.fn() });
    const sent = vi.fn();
    const send = async (_rule: unknown, _event: unknown, _receiver: unknown, run: RunRuleQuery): Promise<boolean> => {
      sent(await cache.get(rule, event, run));
      return true;
    };
    for (let count = 0; count < 8; count += 1) void jobs.run(QUERY, OCCASION);
    const applied = { rule, file: "", appliedMs: 0, applier: APPLIER };
    const receiver = { name: "hook", kind: "webhook", url: "" } as const;
    const worker = ruleWorker(jobs, { send, refresh: vi.fn() }, () => undefined, clock);
    worker.notify({ kind: "notify", delivery: "", applied, event, receiver }, vi.fn());
    await settle();
    return { time, node, sent, query: asked[8] as Asked };
  }

  test("is a search with the rights of the rule, and is withdrawn at its deadline", async () => {
    const { time, sent, query } = await collect();
    expect(query.request?.submitter?.sources).toEqual(["web"]);
    expect(isEvaluation(query.request ?? {})).toBe(false);
    time.runUntil(5_000);
    await settle();
    expect([query.isCanceled, sent.mock.calls]).toEqual([true, [[{}]]]);
  });

  test("is omitted at once if it is refused", async () => {
    const { sent, query } = await collect();
    query.done({ kind: "refused", refusal: { code: "full", message: "busy" } });
    await settle();
    expect(sent.mock.calls).toEqual([[{}]]);
  });

  test.each([0, 6_000])("cancels its job, which is accepted after %i ms", async (acceptedMs) => {
    const { time, node, sent, query } = await collect();
    query.done({ kind: "job" });
    await settle();
    time.schedule(acceptedMs, () => node.submit.mock.calls[0]?.[2]({ jobId: "job", copies: 1 }));
    for (const atMs of [1_000, 5_000, 6_000]) {
      time.runUntil(atMs);
      await settle();
      expect(sent).toHaveBeenCalledTimes(atMs < 5_000 ? 0 : 1);
    }
    expect(node.cancel.mock.calls.map(([id]) => id)).toEqual(["job"]);
  });
});
