/** The node's gRPC server: the logmr services, the standard health service, and reflection. */

import { promisify } from "node:util";
import { logVerbosity, type Server, ServerCredentials, setLogVerbosity } from "@grpc/grpc-js";
import { HealthImplementation } from "grpc-health-check";
import { formatHostPort, parseHostPort } from "../../../../base/host-port.js";
import { AlertsService } from "../../../../generated/logmr/v1/alerts.js";
import { ClusterService } from "../../../../generated/logmr/v1/cluster.js";
import { DashboardsService } from "../../../../generated/logmr/v1/dashboards.js";
import { type ExchangeServer, ExchangeService } from "../../../../generated/logmr/v1/exchange.js";
import { JobsService } from "../../../../generated/logmr/v1/jobs.js";
import { type LinkServer, LinkService } from "../../../../generated/logmr/v1/link.js";
import { TailService } from "../../../../generated/logmr/v1/tail.js";
import type { Log } from "../../../../ports/log.js";
import { GuardedServer } from "../../../../transport/grpc/guarded-server.js";
import { closeSilentConnections } from "../../../../transport/grpc/silent-connections.js";
import type { LocalUsers } from "../../../security/local-users.js";
import type { Trust } from "../../../security/trust.js";
import { pullResponseToBytes } from "../peers/pull-messages.js";
import { alertsService } from "./alerts-service.js";
import type { Audit } from "./audit-calls.js";
import { clusterService, type ServedNode } from "./cluster-service.js";
import { dashboardsService } from "./dashboards-service.js";
import { Gate } from "./gate.js";
import { jobsService } from "./jobs-service.js";
import { OtherUsers } from "./other-users.js";
import { queryHandler } from "./query-call.js";
import { addReflection } from "./reflection.js";
import { NodeServerCredentials } from "./server-credentials.js";
import { tailService } from "./tail-service.js";

const SERVICES = [
  "logmr.v1.Jobs",
  "logmr.v1.Cluster",
  "logmr.v1.Exchange",
  "logmr.v1.Tail",
  "logmr.v1.Alerts",
  "logmr.v1.Dashboards",
];

/** Time allowed for in-flight calls to finish when the issuer changes. */
const DRAIN_MS = 500;

export interface GrpcServer {
  /** The bound address, with the actual port. */
  readonly address: string;
  /** Adds the client services. Until then, only the exchange is available. */
  serve(served: ServedNode): void;
  /** Reports NOT_SERVING to health checks, but keeps serving calls. */
  reportNotServing(): void;
  /** Waits up to `graceMs` for in-flight calls, then closes. */
  stop(graceMs: number): Promise<void>;
}

interface ServerOptions {
  readonly audit?: Audit | undefined;
  readonly log?: Log;
  readonly links?: ((gate: Gate) => LinkServer) | undefined;
  readonly localUsers?: LocalUsers | undefined;
}

/**
 * Listens on `listen` (`HOST:PORT`; port 0 picks a free port). Without `trust` or `localUsers`, accepts any client. Throws
 * if the address cannot be bound.
 */
export async function openGrpcServer(
  listen: string,
  exchange: ExchangeServer,
  trust?: Trust,
  { audit, log, links, localUsers }: ServerOptions = {},
): Promise<GrpcServer> {
  // Errors are thrown anyway, and the library's own output would break the log format on stderr.
  if (process.env.GRPC_VERBOSITY === undefined) setLogVerbosity(logVerbosity.NONE);
  const gate = new Gate(trust, audit);
  const otherUsers = localUsers && new OtherUsers(localUsers);
  const server = new GuardedServer(otherUsers ? [otherUsers.refuse, ...gate.interceptors] : gate.interceptors, log);
  const health = new HealthImplementation({ "": "NOT_SERVING" });
  const setHealth = (state: "SERVING" | "NOT_SERVING"): void => {
    for (const service of ["", ...SERVICES]) health.setStatus(service, state);
  };
  const pull = { ...ExchangeService.pull, responseSerialize: pullResponseToBytes };
  server.addService({ ...ExchangeService, pull }, exchange);
  if (links !== undefined) server.addService(LinkService, links(gate));
  health.addToServer(server);
  addReflection(server);
  const port = await bind(
    server,
    listen,
    trust ? new NodeServerCredentials(trust) : ServerCredentials.createInsecure(),
  );
  const address = formatHostPort({ host: parseHostPort(listen).host, port });
  const stopSweeping = closeSilentConnections(port);
  trust?.onRenewed(() => server.drain(address, DRAIN_MS));
  return {
    address,
    serve: (served) => {
      addNodeServices(server, gate, served);
      setHealth("SERVING");
    },
    reportNotServing: () => setHealth("NOT_SERVING"),
    stop: (graceMs) => {
      setHealth("NOT_SERVING");
      stopSweeping();
      otherUsers?.close();
      return stopServer(server, graceMs);
    },
  };
}

/** Adds the services that clients call. */
export function addNodeServices(server: Server, gate: Gate, served: ServedNode): void {
  gate.guard(served.node, served.tails.trust);
  server.addService(JobsService, {
    ...jobsService(served.node, served.small, gate),
    query: queryHandler(served.small, gate),
  });
  server.addService(ClusterService, clusterService(served, gate));
  server.addService(TailService, tailService(served.node, served.tails, gate));
  server.addService(AlertsService, alertsService(served.alerts, gate));
  server.addService(DashboardsService, dashboardsService(served.alerts.dashboards, gate));
}

/** Waits up to `graceMs` for in-flight calls, then closes. */
export function stopServer(server: Server, graceMs: number): Promise<void> {
  return new Promise((resolve) => {
    // Dead connections would otherwise delay shutdown until TCP times out after 15 minutes.
    const force = setTimeout(() => {
      server.forceShutdown();
      resolve();
    }, graceMs);
    server.tryShutdown(() => {
      clearTimeout(force);
      resolve();
    });
  });
}

/** Returns the bound port, or 0 for a Unix socket. */
export function bind(server: Server, address: string, credentials: ServerCredentials): Promise<number> {
  return promisify(server.bindAsync.bind(server))(address, credentials);
}
