/** The node's gRPC server: its own three services, the standard health service, reflection. */

import { logVerbosity, Server, ServerCredentials, setLogVerbosity } from "@grpc/grpc-js";
import { HealthImplementation } from "grpc-health-check";
import { formatHostPort, parseHostPort } from "../../../base/host-port.js";
import { ClusterService } from "../../../generated/logmr/v1/cluster.js";
import { type ExchangeServer, ExchangeService } from "../../../generated/logmr/v1/exchange.js";
import { JobsService } from "../../../generated/logmr/v1/jobs.js";
import type { Trust } from "../../security/trust.js";
import type { Audit } from "./audit-calls.js";
import { CallerCheck } from "./caller-check.js";
import { SERVER_OPTIONS } from "./channel.js";
import { clusterService, type ServedNode } from "./cluster-service.js";
import { jobsService } from "./jobs-service.js";
import { pullManyResponseToBytes, pullResponseToBytes } from "./pull-messages.js";
import { addReflection } from "./reflection.js";
import { NodeServerCredentials } from "./secure-channel.js";

const SERVICES = ["logmr.v1.Jobs", "logmr.v1.Cluster", "logmr.v1.Exchange"];

/** Open calls may end within this time when connections by an old issuer are closed. */
const DRAIN_MS = 500;

export interface GrpcServer {
  /** Where it listens, with the port that it got. */
  readonly address: string;
  /** Adds the services that a node's clients call; before it, only the exchange is served. */
  serve(served: ServedNode): void;
  /** Tells whoever asks for its health that new calls are for other nodes; it still answers them. */
  turnAway(): void;
  /** Ends open calls after a grace of `graceMs`, then closes. */
  stop(graceMs: number): Promise<void>;
}

/** Opens the listener at `listen` (`HOST:PORT`, port 0 picks one), for everybody without `trust`. Throws when the address cannot be listened on. */
export async function openGrpcServer(
  listen: string,
  exchange: ExchangeServer,
  trust?: Trust,
  audit?: Audit,
): Promise<GrpcServer> {
  // What fails is thrown; the library would write it to stderr besides, as no line of our log.
  if (process.env.GRPC_VERBOSITY === undefined) setLogVerbosity(logVerbosity.NONE);
  const callers = new CallerCheck(trust, audit);
  const server = new Server({ ...SERVER_OPTIONS, interceptors: callers.interceptors });
  const health = new HealthImplementation({ "": "NOT_SERVING" });
  const setHealth = (state: "SERVING" | "NOT_SERVING"): void => {
    for (const service of ["", ...SERVICES]) health.setStatus(service, state);
  };
  const pull = { ...ExchangeService.pull, responseSerialize: pullResponseToBytes };
  const pullMany = { ...ExchangeService.pullMany, responseSerialize: pullManyResponseToBytes };
  server.addService({ ...ExchangeService, pull, pullMany }, exchange);
  health.addToServer(server);
  addReflection(server);
  const port = await bind(
    server,
    listen,
    trust ? new NodeServerCredentials(trust) : ServerCredentials.createInsecure(),
  );
  const address = formatHostPort({ host: parseHostPort(listen).host, port });
  trust?.onRenewed(() => server.drain(address, DRAIN_MS));
  return {
    address,
    serve: (served) => {
      addNodeServices(server, callers, served);
      setHealth("SERVING");
    },
    turnAway: () => setHealth("NOT_SERVING"),
    stop: (graceMs) => {
      setHealth("NOT_SERVING");
      return stopServer(server, graceMs);
    },
  };
}

/** What a node's clients call. */
export function addNodeServices(server: Server, callers: CallerCheck, served: ServedNode): void {
  server.addService(JobsService, jobsService(served.node, callers));
  server.addService(ClusterService, clusterService(served, callers));
}

/** Ends open calls after a grace of `graceMs`, then closes. */
export function stopServer(server: Server, graceMs: number): Promise<void> {
  return new Promise((resolve) => {
    // Connections on which nothing arrives any more would keep it for as long as TCP tries: a quarter of an hour.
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

/** Returns the port that it got; 0 for a socket. */
export function bind(server: Server, address: string, credentials: ServerCredentials): Promise<number> {
  return new Promise((resolve, reject) => {
    server.bindAsync(address, credentials, (error, port) => {
      if (error === null) resolve(port);
      else reject(error);
    });
  });
}
