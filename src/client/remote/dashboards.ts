/** The dashboards and saved views of a cluster, through the `Dashboards` service of any node. */

import { DashboardsService, type SavedItem } from "../../generated/logmr/v1/dashboards.js";
import { isSavedKind, type Saved } from "../../job/dashboard.js";
import type { SavedChange } from "../../job/saved-changes.js";
import { stubOf } from "../../transport/grpc/call-method.js";
import type { SavedStore } from "../dashboards/saved-store.js";
import { withNode } from "./connect.js";
import { replicationNotes } from "./replication-notes.js";

/** Skips the kinds of later releases. */
function savedFromWire(item: SavedItem | undefined): readonly Saved[] {
  if (item === undefined || !isSavedKind(item.kind)) return [];
  const { kind, json, version, changedBy, changedMs } = item;
  return [{ kind, definition: JSON.parse(json), version, ...(changedBy !== undefined && { changedBy }), changedMs }];
}

/** `node` defaults to the user's cluster. */
export function clusterStore(node: string | undefined): SavedStore {
  const calls = stubOf(DashboardsService, (method, request) =>
    withNode(node, (client) => client.call(method, request)),
  );
  return {
    file: undefined,
    list: async () => (await calls.listDashboards({})).flatMap(({ item }) => savedFromWire(item)),
    async apply(request) {
      const { changes, notes, replication } = await calls.applyDashboards(request);
      return {
        changes: changes.flatMap(({ item, action }) =>
          savedFromWire(item).map((saved) => ({ saved, action: action as SavedChange["action"] })),
        ),
        notes: [...notes, ...replicationNotes(replication)],
      };
    },
    async delete({ kind, name, version }) {
      const request = { name, isView: kind === "view", version };
      const { replication } = await calls.deleteDashboard(request);
      return { notes: replicationNotes(replication) };
    },
  };
}
