import fc from "fast-check";
import { expect, test } from "vitest";
import { AlertTable } from "../../../src/cluster/alerts/alert-table.js";
import { dueSteps, type Notification } from "../../../src/cluster/alerts/notifications.js";
import { applyRules, deleteRule, type Planned, silenceRule } from "../../../src/cluster/alerts/rule-changes.js";
import { addSilence, endSilence } from "../../../src/cluster/alerts/silence-changes.js";
import { MAX_SILENCES, withLabel } from "../../../src/cluster/alerts/silences.js";
import type { Labels } from "../../../src/job/alert-rule.js";
import { ADMIN, ruleOf } from "../../sim/alert-simulation.js";

const LABELS: readonly Labels[] = [{}, { host: "a" }, { host: "b" }, { host: "a", route: "/" }];
/** For each of the labels as a silence, the indexes of the alerts that it holds back. */
const COVERED = [[0, 1, 2, 3], [1, 3], [2], [3]];
const REQUEST = { name: "a", labels: { host: "a" }, durationMs: 10 };

function commit(table: AlertTable, planned: Planned | { readonly message: string }): void {
  if (!("entries" in planned)) throw new Error(planned.message);
  table.merge(planned.entries);
}

function withRule(table = new AlertTable()): AlertTable {
  commit(table, applyRules(table, { rules: [ruleOf("a")], receivers: [], file: "rules.yaml" }, ADMIN, 0));
  return table;
}

test("Each replica holds back exactly what the changes that reached it say", () => {
  const action = fc.constantFrom("add", "end", "sync");
  const step = fc.record({ action, at: fc.nat(2), pick: fc.nat(11), delay: fc.nat(5), length: fc.nat(15) });
  const agrees = fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), (steps) => {
    const tables = [withRule(), withRule(), withRule()];
    const facts: { id: string; scope: number; ticks: number[]; added: Set<number>; ended: Set<number> }[] = [];
    for (const [now, { action, at, pick, delay, length }] of steps.entries()) {
      const table = tables[at] ?? withRule();
      const target = facts[pick % facts.length];
      if (action === "add") {
        const request = { name: "a", labels: LABELS[pick % 4] ?? {}, fromMs: now + delay, durationMs: length + 1 };
        const planned = addSilence(table, request, ADMIN, now);
        if ("code" in planned) throw new Error(planned.message);
        commit(table, planned);
        const ticks = Array.from({ length: length + 1 }, (_, index) => now + delay + index);
        facts.push({ id: planned.silence.id, scope: pick % 4, ticks, added: new Set([at]), ended: new Set() });
      } else if (action === "sync") {
        table.merge(JSON.parse(JSON.stringify(tables[pick % 3]?.all())));
        for (const seen of facts.flatMap(({ added, ended }) => [added, ended])) if (seen.has(pick % 3)) seen.add(at);
      } else if (target?.added.has(at)) {
        commit(table, endSilence(table, { name: "a", id: target.id }, ADMIN));
        target.ended.add(at);
      }
      const active = facts.filter(({ added, ended, ticks }) => added.has(at) && !ended.has(at) && ticks.includes(now));
      const expected = LABELS.map((_, alert) => active.some(({ scope }) => COVERED[scope]?.includes(alert)));
      expect(LABELS.map((labels) => table.silenceOf("a", now, labels) !== undefined)).toEqual(expected);
      // This is the only kind of silence that version 0.3 reads.
      expect(table.get("silence", "a")).toBeUndefined();
    }
    const all = tables.flatMap((table) => table.all());
    for (const table of tables) table.merge(all);
    for (const table of tables) expect(table.get("silences", "a")).toEqual(tables[0]?.get("silences", "a"));
  });
  fc.assert(agrees, { seed: 1 });
});

test("Only the matching notifications wait, until the silence is over", () => {
  const table = withRule();
  commit(table, addSilence(table, REQUEST, ADMIN, 0));
  const pending = LABELS.map((labels, index): Notification => {
    const alert = { id: String(index), labels, value: 1 } as Notification["event"]["alert"];
    return { event: { state: "firing", tickMs: 0, alert }, deliveries: [{ receiver: "chat", outcome: "pending" }] };
  });
  const sentAt = (ms: number): readonly string[] =>
    dueSteps(pending, (labels) => table.silenceOf("a", ms, labels) !== undefined).map(({ event }) => event.alert.id);
  expect(sentAt(9)).toEqual(["0", "2"]);
  expect(sentAt(10)).toEqual(["0", "1", "2", "3"]);
});

test("Ending the rule's silence keeps labeled and future ones, and deleting the rule does not", () => {
  const table = withRule();
  commit(table, addSilence(table, REQUEST, ADMIN, 0));
  for (const fromMs of [1, 20]) commit(table, addSilence(table, { ...REQUEST, labels: {}, fromMs }, ADMIN, 0));
  commit(table, silenceRule(table, { name: "a", durationMs: 0 }, ADMIN, 2));
  expect(table.silenceOf("a", 2)).toBeUndefined();
  expect(table.silenceOf("a", 2, REQUEST.labels)?.untilMs).toBe(10);
  expect(table.silenceOf("a", 20)?.untilMs).toBe(30);
  commit(table, deleteRule(table, "a", ADMIN, 3));
  expect(withRule(table).silenceOf("a", 20)).toBeUndefined();
});

test("Invalid and surplus silences are refused", () => {
  const table = withRule();
  for (const wrong of [{ durationMs: 0 }, { fromMs: Number.NaN }, { fromMs: -10 }, { fromMs: 1e12 }])
    expect(addSilence(table, { ...REQUEST, ...wrong }, ADMIN, 0)).toMatchObject({ code: "invalid-argument" });
  for (const text of ["host", "=a", "route!=/", "host=b"]) expect(withLabel({ host: "a" }, text)).toBeTypeOf("string");
  for (let count = 0; count < MAX_SILENCES; count++) commit(table, addSilence(table, REQUEST, ADMIN, 0));
  expect(addSilence(table, REQUEST, ADMIN, 9)).toMatchObject({ code: "too-many" });
  expect(addSilence(table, REQUEST, ADMIN, 10)).toHaveProperty("silence");
});

test.each<[Labels, boolean]>([
  [{ "k8s.pod": "b", env: "prod" }, true],
  [{ env: "prod", exported_env: "blue" }, true],
  [{ env: "blue" }, true],
  [{ alertname: "a", k8s_pod: "b", env: "prod" }, true],
  [{ "k8s.pod": "c", env: "prod" }, false],
  [{ "k8s.pod": "b", env: "test" }, false],
])("A silence of %j matches the labels that receivers see: %s", (labels, isSilenced) => {
  const table = new AlertTable();
  const rules = [{ ...ruleOf("a"), labels: { env: "prod" } }];
  commit(table, applyRules(table, { rules, receivers: [], file: "rules.yaml" }, ADMIN, 0));
  commit(table, addSilence(table, { ...REQUEST, labels }, ADMIN, 0));
  expect(table.silenceOf("a", 1, { "k8s.pod": "b", env: "blue" }) !== undefined).toBe(isSilenced);
});
