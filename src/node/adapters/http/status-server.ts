/** The node's HTTP server, for health checks, metrics and service discovery. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { TLSSocket } from "node:tls";
import { formatHostPort, parseHostPort } from "../../../base/host-port.js";
import { messageOf } from "../../../base/message-of.js";
import type { View } from "../../../cluster/member.js";
import { fullView } from "../../../cluster/member.js";
import { blockedText } from "../../../cluster/reachability/blocked-port.js";
import { secureContextOf } from "../../../credentials/secure-context.js";
import type { Log } from "../../../ports/log.js";
import { serveRequests } from "../../../runtime/http-requests.js";
import { type AuditEntry, refusedEntry } from "../../data-dir/audit-log.js";
import type { NodeService } from "../../node-service.js";
import { callersOf, type PeerCertificate } from "../../security/callers.js";
import { type Permit, permitFor, RIGHTS } from "../../security/rights.js";
import type { Trust } from "../../security/trust.js";
import type { NodeMetrics } from "../metrics/node-metrics.js";

export interface StatusServer {
  /** The bound address, with the actual port. */
  readonly address: string;
  /** Starts reporting on the node. Until then, every path except `/livez` responds with 503. */
  serve(metrics: NodeMetrics, node: Serving["node"]): void;
  stop(): Promise<void>;
}

interface Serving {
  readonly metrics: NodeMetrics;
  readonly node: Pick<NodeService, "view" | "isReady">;
}

/**
 * Listens on `listen` (`HOST:PORT`; port 0 picks a free port). Without `trust`, accepts any client. Throws if the
 * address cannot be bound.
 */
export async function openStatusServer(
  listen: string,
  trust?: Trust,
  log?: Log,
  audit?: (entry: AuditEntry) => void,
): Promise<StatusServer> {
  let serving: Serving | undefined;
  const callers = callersOf(trust);
  const server = listener(trust);
  const { host, port } = parseHostPort(listen);
  await once(server.listen(port, host), "listening");
  serveRequests(server, {
    async respond(request, response) {
      const path = pathOf(request);
      const certificate = certificateOf(request);
      const caller = callers.callerOf(certificate);
      const from = formatHostPort({ host: request.socket.remoteAddress ?? "", port: request.socket.remotePort ?? 0 });
      await respond(request.method, path, serving, response, "problem" in caller ? undefined : permitFor(caller, path));
      // Strangers could otherwise fill the audit log.
      if (certificate !== undefined && response.statusCode === 401)
        audit?.(refusedEntry(`GET ${path}`, from, "UNAUTHENTICATED"));
    },
    respondWithError(response, error) {
      log?.error({ path: pathOf(response.req), reason: messageOf(error) }, "An HTTP request failed unexpectedly");
      send(response, 500, "the request failed unexpectedly; see the node's log\n");
    },
  });
  const bound = server.address();
  return {
    address: formatHostPort({ host, port: typeof bound === "object" && bound !== null ? bound.port : port }),
    serve: (metrics, node) => {
      serving = { metrics, node };
      metrics.follow(callers);
    },
    stop: () => {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

/** Drops the query string, because scrapers may add parameters. */
const pathOf = (request: IncomingMessage): string => request.url?.split("?", 1)[0] ?? "";

/** A secured node requests a client certificate but does not require one, because health probes have none. */
function listener(trust: Trust | undefined): Server {
  if (trust === undefined) return createServer();
  const server = createSecureServer({
    ...secureContextOf(trust.credential),
    requestCert: true,
    rejectUnauthorized: false,
  });
  trust.onRenewed(() => {
    server.setSecureContext(secureContextOf(trust.credential));
    server.closeAllConnections();
  });
  return server;
}

/** Returns the client's certificate only if the cluster's issuer signed it. A closed socket has none. */
function certificateOf({ socket }: IncomingMessage): PeerCertificate | undefined {
  return socket instanceof TLSSocket && socket.authorized ? (socket.getPeerCertificate() ?? undefined) : undefined;
}

function send(response: ServerResponse, code: number, text: string, type = "text/plain; charset=utf-8"): void {
  response.writeHead(code, { "content-type": type, "x-content-type-options": "nosniff" });
  response.end(text);
}

const NOT_FOUND = "not found; the available paths are /healthz, /livez, /readyz, /metrics and /targets\n";

/** A caller without a permit sees only whether the node is up. Every other path needs a row in `RIGHTS`. */
async function respond(
  method: string | undefined,
  path: string,
  serving: Serving | undefined,
  response: ServerResponse,
  permit: Permit | undefined,
): Promise<void> {
  const isAllowed = permit !== undefined;
  const end = (code: number, text: string, type?: string): void => send(response, code, text, type);
  if (method !== "GET" && method !== "HEAD") end(405, "only GET and HEAD are allowed\n");
  else if (path === "/livez") end(200, "ok\n");
  else if (serving === undefined) end(503, "starting\n");
  else if (path === "/healthz") end(200, isAllowed ? healthOf(serving.node.view()) : "ok\n");
  else if (path === "/readyz") {
    const isReady = serving.node.isReady();
    end(isReady ? 200 : 503, isReady ? "ok\n" : isAllowed ? "waiting to join the cluster\n" : "not ready\n");
  } else if (!Object.hasOwn(RIGHTS, path) || path.lastIndexOf("/") > 0) end(404, NOT_FOUND);
  else if (permit === undefined) {
    end(401, "metrics require a certificate from this cluster; get one with logmr login\n");
  } else if (path === "/targets") {
    end(200, `${JSON.stringify(scrapeTargets(fullView(serving.node.view())))}\n`, "application/json");
  } else if (path === "/metrics") {
    const { metrics } = serving;
    end(200, await metrics.text(permit.sources, permit.mask), metrics.contentType);
  } else end(404, NOT_FOUND);
}

/**
 * Lists the members for https://prometheus.io/docs/prometheus/latest/http_sd/. Dead members are included, so that
 * Prometheus reports them as down.
 */
const scrapeTargets = ({ members }: View): readonly object[] =>
  members
    .filter(({ state }) => state !== "left")
    .map(({ http, id, name, zone, ephemeral = false }) => ({
      targets: [http],
      labels: {
        __meta_logmr_id: id,
        __meta_logmr_name: name,
        __meta_logmr_zone: zone,
        __meta_logmr_ephemeral: String(ephemeral),
      },
    }));

/** Blocked ports are listed but do not fail the check, because restarting the node would not fix them. */
function healthOf({ self, members }: View): string {
  const blocked = members.find(({ id }) => id === self)?.blocked ?? [];
  return ["ok", ...blocked.map((port) => blockedText(port, members)), ""].join("\n");
}
