/** The `logmr.v1.Dashboards` service. */

import type { DashboardsServer, SavedItem } from "../../../../generated/logmr/v1/dashboards.js";
import type { Saved } from "../../../../job/dashboard.js";
import { respondWith } from "../../../../wire/frames.js";
import type { NodeDashboards } from "../../../alerts/node-dashboards.js";
import { answer, onlyReplication } from "./alerts-service.js";
import type { Gate } from "./gate.js";

const itemToWire = ({ kind, definition, version, changedBy, changedMs = 0 }: Saved): SavedItem => ({
  kind,
  name: definition.name,
  json: JSON.stringify(definition),
  version,
  changedBy,
  changedMs,
});

export const dashboardsService = (dashboards: NodeDashboards, gate: Gate): DashboardsServer => ({
  applyDashboards: (call, callback) =>
    answer(dashboards.apply(call.request, gate.permit(call)), callback, ({ changes, notes }, replication) => ({
      replication,
      changes: changes.map(({ saved, action }) => ({ name: saved.definition.name, action, item: itemToWire(saved) })),
      notes: [...notes],
    })),
  listDashboards: (call) => {
    const items = dashboards.list(gate.permit(call)).map((saved) => ({ item: itemToWire(saved) }));
    respondWith(call, items);
  },
  deleteDashboard: (call, callback) => {
    const { name, isView, version } = call.request;
    const request = { kind: isView ? "view" : "dashboard", name, version } as const;
    return answer(dashboards.delete(request, gate.permit(call)), callback, onlyReplication);
  },
});
