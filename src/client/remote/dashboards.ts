/** The dashboards and saved views of a cluster, through the `Dashboards` service of any node. */

import { Metadata } from "@grpc/grpc-js";
import {
  type ApplyDashboardsResponse,
  DashboardsClient,
  type DeleteDashboardResponse,
  type SavedItem,
} from "../../generated/logmr/v1/dashboards.js";
import { isSavedKind, type Saved } from "../../job/dashboard.js";
import type { SavedChange } from "../../job/saved-changes.js";
import { readStream } from "../../transport/grpc/read-stream.js";
import type { SavedStore } from "../dashboards/saved-store.js";
import { withNode } from "./connect.js";
import { replicationNotes } from "./replication-notes.js";
import type { StartCall } from "./service-call.js";

/** Skips the kinds of later releases. */
function savedFromWire(item: SavedItem | undefined): readonly Saved[] {
  if (item === undefined || !isSavedKind(item.kind)) return [];
  const { kind, json, version, changedBy, changedMs } = item;
  return [{ kind, definition: JSON.parse(json), version, ...(changedBy !== undefined && { changedBy }), changedMs }];
}

/** `node` defaults to the user's cluster. */
export function clusterStore(node: string | undefined): SavedStore {
  const call = <Response>(start: (client: DashboardsClient) => StartCall<Response>): Promise<Response> =>
    withNode(node, (roaming) => roaming.service(DashboardsClient, (client, run) => run(start(client))));
  return {
    file: undefined,
    list: () =>
      call<readonly Saved[]>((client) => (options, done) => {
        const items: Saved[] = [];
        const stream = client.listDashboards({}, options);
        readStream(
          stream,
          ({ item }) => items.push(...savedFromWire(item)),
          (error) => done(error, items),
        );
      }),
    async apply(request) {
      const { changes, notes, replication } = await call<ApplyDashboardsResponse>(
        (client) => (options, done) => client.applyDashboards(request, new Metadata(), options, done),
      );
      return {
        changes: changes.flatMap(({ item, action }) =>
          savedFromWire(item).map((saved) => ({ saved, action: action as SavedChange["action"] })),
        ),
        notes: [...notes, ...replicationNotes(replication)],
      };
    },
    async delete({ kind, name, version }) {
      const request = { name, isView: kind === "view", version };
      const { replication } = await call<DeleteDashboardResponse>(
        (client) => (options, done) => client.deleteDashboard(request, new Metadata(), options, done),
      );
      return { notes: replicationNotes(replication) };
    },
  };
}
