import { expect, test, vi } from "vitest";
import type { AlertEvent } from "../../../src/job/alert-status.js";
import { ruleWorker } from "../../../src/node/alerts/rule-worker.js";
import { ruleOf } from "../../sim/alert-simulation.js";

const alert = { id: "1", startMs: 0, labels: {}, value: 1 };
const FIRING: AlertEvent = { state: "firing", tickMs: 0, alert };
const UNKNOWN: AlertEvent = { state: "unknown", tickMs: 0, alert };

test.each([
  ["A running rule refreshes all open events", undefined, [FIRING, UNKNOWN]],
  ["The rule of a revoked user refreshes only its unknown state", "ada was revoked", [UNKNOWN]],
])("%s", (_title, revocation, expected) => {
  const refresh = vi.fn();
  ruleWorker({ run: vi.fn() }, { send: vi.fn(), refresh }, () => revocation, { nowMs: () => 0 }).refresh({
    kind: "refresh",
    applied: { rule: ruleOf("a"), file: "", appliedMs: 0 },
    events: [FIRING, UNKNOWN],
    receiver: { name: "pager", kind: "alertmanager", url: "" },
  });
  expect(refresh.mock.calls.map(([, events]) => events)).toEqual([expected]);
});
