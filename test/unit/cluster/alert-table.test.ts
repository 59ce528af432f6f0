import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { AlertTable } from "../../../src/cluster/alerts/alert-table.js";
import { type Entry, keyOf } from "../../../src/cluster/alerts/entries.js";
import { mergeNotifications, type Notification } from "../../../src/cluster/alerts/notifications.js";
import {
  applyRules,
  deleteReceiver,
  deleteRule,
  type Editor,
  type Planned,
  silenceRule,
} from "../../../src/cluster/alerts/rule-changes.js";
import type { AlertRule } from "../../../src/job/alert-rule.js";
import { ADMIN, ruleOf } from "../../sim/alert-simulation.js";

const user = (name: string, ...sources: readonly string[]): Editor => ({
  applier: { name, sources, count: 0, issuer: "" },
  isAdmin: false,
});

const apply = (table: AlertTable, rules: readonly AlertRule[], editor = ADMIN, wallMs = 0) =>
  applyRules(table, { rules, receivers: [], file: "rules.yaml" }, editor, wallMs);

function merged(table: AlertTable, planned: Planned | { readonly message: string }): readonly Entry[] {
  if (!("entries" in planned)) throw new Error(planned.message);
  table.merge(planned.entries);
  return planned.entries;
}

test("Replicas that have received the same changes are equal, whatever the order and the clocks", () => {
  const step = fc.record({ at: fc.nat(2), from: fc.nat(2), action: fc.nat(3), wallMs: fc.nat(5) });
  const converges = fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
    const tables = [new AlertTable(), new AlertTable(), new AlertTable()];
    for (const { at, from, action, wallMs } of steps) {
      const table = tables[at] ?? new AlertTable();
      const planned = [
        { entries: tables[from]?.all() ?? [] },
        apply(table, [ruleOf("a", { forMs: from })], ADMIN, wallMs),
        deleteRule(table, "a", ADMIN, wallMs),
        silenceRule(table, { name: "a", durationMs: from }, ADMIN, wallMs),
      ][action];
      if (planned !== undefined && "entries" in planned) table.merge(planned.entries);
    }
    const snapshots = tables.map((table) => table.all());
    const contents = tables.map((table) => {
      for (const entries of snapshots) table.merge(entries);
      return new Map(table.all().map((entry) => [keyOf(entry), entry]));
    });
    for (const content of contents) expect(content).toEqual(contents[0]);
  });
  fc.assert(converges, { seed: 1 });
});

test("A deletion wins over a concurrent update with a later time", () => {
  const [one, other] = [new AlertTable(), new AlertTable()];
  other.merge(merged(one, apply(one, [ruleOf("a")])));
  merged(one, deleteRule(one, "a", ADMIN, 1));
  one.merge(merged(other, apply(other, [ruleOf("a", { forMs: 1 })], ADMIN, 1e12)));
  expect(one.rules()).toEqual([]);
});

describe("With a rule of ada over web", () => {
  const table = new AlertTable();
  const ada = user("ada", "web");
  const receivers = [{ name: "hook", kind: "webhook", url: "" } as const];
  merged(table, applyRules(table, { rules: [], receivers, file: "" }, ADMIN, 0));
  merged(table, apply(table, [ruleOf("a")], ada));
  const silence = (editor: Editor) => silenceRule(table, { name: "a", durationMs: 1 }, editor, 0);
  const many = Array.from({ length: 1000 }, (_, index) => ruleOf(`rule-${index}`));

  test.each([
    ["bob cannot replace it", apply(table, [ruleOf("a")], user("bob", "web")), "forbidden"],
    ["bob cannot delete it", deleteRule(table, "a", user("bob", "web"), 0), "forbidden"],
    ["bob can silence it", silence(user("bob", "web")), undefined],
    ["a user without the source cannot find it", silence(user("eve", "app")), "not-found"],
    ["ada can delete it", deleteRule(table, "a", ada, 0), undefined],
    [
      "ada cannot replace it after losing web",
      apply(table, [ruleOf("a", { sources: ["app"] })], user("ada", "app")),
      "forbidden",
    ],
    ["an admin can delete it", deleteRule(table, "a", ADMIN, 0), undefined],
    ["its receiver cannot be deleted", deleteReceiver(table, "hook", ADMIN, 0), "in-use"],
    ["1000 more rules are too many", apply(table, many), "too-many"],
  ])("%s", (_title, outcome, code) => {
    expect("code" in outcome ? outcome.code : undefined).toBe(code);
  });

  test("applying it again changes nothing, unless the user differs", () => {
    expect(apply(table, [ruleOf("a")], ada, 5)).toEqual({
      entries: [table.rule("a")],
      changes: [{ kind: "rule", name: "a", action: "unchanged" }],
    });
    expect(apply(table, [ruleOf("a")])).toMatchObject({ changes: [{ action: "updated" }] });
  });
});

test.each([
  ["an admin", ["pods"], ADMIN, "forbidden"],
  ["an admin", ["pods:*_api/**"], ADMIN, "forbidden"],
  ["an admin", ["pods:shop_*/**", "web"], ADMIN, undefined],
  ["its owner", ["pods"], user("ada", "pods:shop_*/**"), undefined],
])("If %s gives a limited user's rule the sources %j, it is never widened", (_who, sources, editor, code) => {
  const table = new AlertTable();
  merged(table, apply(table, [ruleOf("a", { sources: ["pods"] })], user("ada", "pods:shop_*/**")));
  const outcome = apply(table, [ruleOf("a", { sources })], editor);
  expect("code" in outcome ? outcome.code : undefined).toBe(code);
});

test("The history keeps open and undelivered episodes, and the last 20 others", () => {
  const notification = (tickMs: number, state: "firing" | "resolved", outcome: "sent" | "pending"): Notification => ({
    event: { state, tickMs, alert: { id: String(tickMs), startMs: tickMs, labels: {}, value: 1 } },
    deliveries: [{ receiver: "hook", outcome }],
  });
  const old = [notification(0, "firing", "sent"), notification(1, "resolved", "pending")];
  const settled = Array.from({ length: 30 }, (_, index) => notification(index + 2, "resolved", "sent"));
  expect(mergeNotifications(settled, old)).toEqual([...old, ...settled.slice(10)]);
});
