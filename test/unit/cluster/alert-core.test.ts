import { expect, test } from "vitest";
import { AlertCore } from "../../../src/cluster/alerts/alert-core.js";
import { notificationsEntry } from "../../../src/cluster/alerts/entries.js";
import { isPending } from "../../../src/cluster/alerts/notifications.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { ruleOf } from "../../sim/alert-simulation.js";
import { viewOf } from "./cluster-cores.js";

const ALERTS = 300;

/** A single node whose rule `hosts` has many pending notifications. It evaluates one of its two rules at a time. */
function busyNode() {
  const pending = Array.from({ length: ALERTS }, (_, host) => ({
    event: { state: "firing", tickMs: 0, alert: { id: `${host}`, labels: { host: `${host}` }, value: 1, startMs: 0 } },
    deliveries: [{ receiver: "hook", outcome: "pending" }],
  }));
  const entryOf = (kind, name, value) => ({ kind, name, epoch: 1, version: 1, value });
  const stored = [
    entryOf("receiver", "hook", { name: "hook", kind: "webhook", url: "" }),
    ...["hosts", "other"].map((name) =>
      entryOf("rule", name, { rule: ruleOf(name, { sources: [`${name}:**`] }), file: "", appliedMs: 0 }),
    ),
    notificationsEntry("hosts", 1, pending),
  ];
  const core = new AlertCore(stored, protocolWith({ alertEvaluations: 1 }));
  const context = { nowMs: 0, wallMs: 60_000, spreadMs: 0, view: viewOf("a", "a"), isReady: true };
  /** Returns the effects of an input by their kind. */
  const step = (input) => {
    const effects = core.step(context, input);
    return (kind) => effects.filter((effect) => effect.kind === kind);
  };
  return {
    step,
    reportSent: ({ delivery }) => step({ kind: "attempted", delivery, result: { outcome: "sent" } }),
    countPending: () => core.table.get("notifications", "hosts").value.filter(isPending).length,
  };
}

test("The outcomes of many notifications are written once per tick, however fast the disk is", () => {
  const { step, reportSent, countPending } = busyNode();
  const [first, ...others] = step({ kind: "tick" })("notify");
  expect(reportSent(first)("store")).toHaveLength(0);
  expect(step({ kind: "tick" })("store")).toHaveLength(1);
  for (const other of others) reportSent(other);
  step({ kind: "stored", isDurable: true });
  expect(countPending()).toBe(ALERTS - 1);
  expect(step({ kind: "tick" })("notify")).toHaveLength(0);
  expect(countPending()).toBe(0);
});

test("Collected outcomes do not delay the next evaluation", () => {
  const { step, reportSent } = busyNode();
  const started = step({ kind: "tick" });
  const [{ group, tickMs }] = started("evaluate");
  reportSent(started("notify")[0]);
  const observed = [{ latest: { tickMs, value: 0, breaches: [] }, earlier: [] }];
  expect(step({ kind: "evaluated", group, observed, sources: [] })("evaluate")).toHaveLength(1);
});
