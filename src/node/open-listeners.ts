/** Opens a node's gRPC, HTTP and peer-to-peer listeners. */

import { messageOf } from "../base/message-of.js";
import type { Log } from "../ports/log.js";
import type { PeerNetwork } from "../ports/peer-network.js";
import { processClock } from "../runtime/clock.js";
import type { Identity } from "../transport/libp2p/identity.js";
import { GrpcExchange } from "./adapters/grpc/peers/exchange.js";
import { type Audit, writeAudit } from "./adapters/grpc/services/audit-calls.js";
import { type GrpcServer, openGrpcServer } from "./adapters/grpc/services/server.js";
import { openStatusServer, type StatusServer } from "./adapters/http/status-server.js";
import { openPeerNetwork } from "./adapters/libp2p/peer-network.js";
import type { AuditEntry } from "./data-dir/audit-log.js";
import { SingleSignOn } from "./security/sso/single-sign-on.js";
import { TokenRelay } from "./security/token-relay.js";
import type { Trust } from "./security/trust.js";
import type { Listeners } from "./settings/listeners.js";

/** Time allowed for in-flight calls to finish during shutdown. */
const STOP_GRACE_MS = 1_000;

interface ListenerOptions {
  readonly identity: Identity;
  readonly trust: Trust | undefined;
  readonly audit: Audit | undefined;
  readonly log: Log;
}

interface OpenListeners {
  readonly exchange: GrpcExchange;
  readonly grpc: GrpcServer;
  readonly http: StatusServer;
  readonly network: PeerNetwork;
  /** Absent on a node without credentials. */
  readonly sso: SingleSignOn | undefined;
  /** The addresses with their real ports. */
  readonly bound: Readonly<Record<"listen" | "grpc" | "http", string>>;
}

/** Adds a cleanup function to `closers` for each listener. Throws an error that names the flag if a port is in use. */
export async function openListeners(
  listeners: Listeners,
  { identity, trust, audit, log }: ListenerOptions,
  advertisedGrpc: () => string,
  closers: (() => unknown)[],
): Promise<OpenListeners> {
  const exchange = new GrpcExchange(trust);
  closers.push(() => exchange.close());
  const grpc = await explainListenError(
    "grpc",
    listeners.grpc,
    openGrpcServer(listeners.grpc, exchange.server, trust, audit, log),
  );
  closers.push(() => grpc.stop(STOP_GRACE_MS));
  const record = (entry: AuditEntry): void => audit && writeAudit(audit, entry);
  const http = await explainListenError("http", listeners.http, openStatusServer(listeners.http, trust, log, record));
  closers.push(() => http.stop());
  const relay = trust && new TokenRelay(trust, processClock);
  const sso = trust && new SingleSignOn(trust, record);
  const admission = trust && relay && sso && { trust, grpc: advertisedGrpc, redeem: relay.redeem.bind(relay), sso };
  const network = await explainListenError(
    "listen",
    listeners.listen,
    openPeerNetwork(identity, listeners.listen, admission),
  );
  closers.push(() => network.stop());
  const shared = relay && sso ? sso.attach(relay.attach(network)) : network;
  const bound = { listen: network.listen, grpc: grpc.address, http: http.address };
  return { exchange, grpc, http, network: shared, sso, bound };
}

async function explainListenError<Opened>(flag: string, address: string, opened: Promise<Opened>): Promise<Opened> {
  try {
    return await opened;
  } catch (error) {
    const reason = messageOf(error);
    throw new Error(`cannot listen on ${address}; choose another address with --${flag}. ${reason}`, { cause: error });
  }
}
