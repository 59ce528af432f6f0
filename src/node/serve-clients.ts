/** Offers a running node's services: on its listeners or links, and on its admin socket. */

import type { DiskSpace } from "../base/disk-space.js";
import type { NodeDescription } from "../cluster/member.js";
import type { Protocol } from "../cluster/protocol.js";
import { openAdminServer } from "./adapters/grpc/services/admin-server.js";
import { adminService, restrictedNodeError } from "./adapters/grpc/services/admin-service.js";
import { cacheClearer } from "./adapters/grpc/services/clear-cache.js";
import type { ServedNode } from "./adapters/grpc/services/cluster-service.js";
import { healthCollector } from "./adapters/grpc/services/collect-health.js";
import { forgetter } from "./adapters/grpc/services/forget.js";
import type { NodeAlerts } from "./alerts/node-alerts.js";
import type { ClockSkew } from "./clock-skew.js";
import type { Connections, Running } from "./connections.js";
import type { MemoryBudget } from "./memory-budget.js";
import type { Catalogs } from "./open-catalogs.js";
import type { DataDir } from "./open-data-dir.js";
import type { NodeParts } from "./own-health.js";
import type { NodeConfig } from "./settings/config.js";

interface ServingParts
  extends DataDir,
    Omit<Catalogs, "catalog">,
    Omit<Running, "served">,
    Pick<ServedNode, "finder" | "revocations"> {
  readonly small: ServedNode["small"] & NodeParts["small"];
  readonly config: NodeConfig;
  readonly self: NodeDescription;
  readonly connections: Connections;
  readonly protocol: Protocol;
  readonly alerts: NodeAlerts;
  readonly clocks: ClockSkew;
  readonly memory: Pick<MemoryBudget, "isExceeded">;
}

/** Adds a cleanup function to `closers` for each thing that it opens. */
export async function serveClients(parts: ServingParts, closers: (() => unknown)[]): Promise<void> {
  const {
    config,
    driver: node,
    connections,
    trust,
    feeds,
    kept,
    small,
    finder,
    revocations,
    alerts,
    clocks,
    log,
  } = parts;
  const { dialer, sso, isUnlinked } = connections;
  const diskUse = (): DiskSpace => parts.store.diskUse();
  const stopping = new AbortController();
  const clearCache = cacheClearer(node, parts, dialer, log);
  const served: ServedNode = {
    ...{ node, small, finder, revocations, alerts, clocks, diskUse, clearCache, isUnlinked },
    tails: { feeds, trust, dialer, stopping: stopping.signal, memory: parts.memory },
    forget: forgetter({ ...parts, node, dialer, catalog: kept, clearCaches: clearCache }),
    health: healthCollector({ ...parts, node, diskUse }, dialer),
  };
  parts.metrics.serve(node, clocks, alerts);
  const serving = connections.serve({ ...parts, served });
  const admin = adminService(trust, parts.self.listen, () => node.view(), sso, parts.enrollment && restrictedNodeError);
  closers.push(await openAdminServer(config.dataDir, served, admin, log, parts.audit), () => stopping.abort());
  await serving;
}
