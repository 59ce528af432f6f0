import { expect, test } from "vitest";
import { AlertCore } from "../../../src/cluster/alerts/alert-core.js";
import { notificationsEntry } from "../../../src/cluster/alerts/entries.js";
import { isPending } from "../../../src/cluster/alerts/notifications.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { ruleOf } from "../../sim/alert-simulation.js";
import { viewOf } from "./cluster-cores.js";

const ALERTS = 300;

test("The outcomes of many notifications are written once per tick, however fast the disk is", () => {
  const pending = Array.from({ length: ALERTS }, (_, host) => ({
    event: { state: "firing", tickMs: 0, alert: { id: `${host}`, labels: { host: `${host}` }, value: 1, startMs: 0 } },
    deliveries: [{ receiver: "hook", outcome: "pending" }],
  }));
  const stored = [
    { kind: "receiver", name: "hook", epoch: 1, version: 1, value: { name: "hook", kind: "webhook", url: "" } },
    { kind: "rule", name: "hosts", epoch: 1, version: 1, value: { rule: ruleOf("hosts"), file: "", appliedMs: 0 } },
    notificationsEntry("hosts", 1, pending),
  ];
  const core = new AlertCore(stored, protocolWith());
  const context = { nowMs: 0, wallMs: 0, spreadMs: 0, view: viewOf("a", "a"), isReady: true };
  const effectsOf = (input, kind) => core.step(context, input).filter((effect) => effect.kind === kind);
  const report = ({ delivery }) => effectsOf({ kind: "attempted", delivery, result: { outcome: "sent" } }, "store");
  const countPending = () => core.table.get("notifications", "hosts").value.filter(isPending).length;

  const [first, ...others] = effectsOf({ kind: "tick" }, "notify");
  expect(report(first)).toHaveLength(0);
  expect(effectsOf({ kind: "tick" }, "store")).toHaveLength(1);
  expect(others.flatMap(report)).toHaveLength(0);
  core.step(context, { kind: "stored", isDurable: true });
  expect(countPending()).toBe(ALERTS - 1);
  expect(effectsOf({ kind: "tick" }, "notify")).toHaveLength(0);
  expect(countPending()).toBe(0);
});
