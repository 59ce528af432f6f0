/** Opens a node's gRPC, HTTP and peer-to-peer listeners. */

import { isLoopback, parseHostPort } from "../base/host-port.js";
import { messageOf } from "../base/message-of.js";
import type { ExchangeServer } from "../generated/logmr/v1/exchange.js";
import { SEMANTICS_VERSION } from "../job/manifest.js";
import type { Log } from "../ports/log.js";
import { processClock } from "../runtime/clock.js";
import { addressesOfHost, interfaceWith, isWildcard } from "../runtime/host-addresses.js";
import type { Identity } from "../transport/libp2p/identity.js";
import { GrpcExchange } from "./adapters/grpc/peers/exchange.js";
import { MemberCheckOverTcp } from "./adapters/grpc/peers/member-check.js";
import { type Audit, writeAudit } from "./adapters/grpc/services/audit-calls.js";
import type { Gate } from "./adapters/grpc/services/gate.js";
import { openGrpcServer } from "./adapters/grpc/services/server.js";
import { openStatusServer } from "./adapters/http/status-server.js";
import { openPeerNetwork } from "./adapters/libp2p/peer-network.js";
import type { TwinHandler } from "./adapters/libp2p/twin-streams.js";
import { Gateway } from "./adapters/links/gateway/gateway.js";
import { LinkRouter } from "./adapters/links/gateway/link-router.js";
import { linkService } from "./adapters/links/gateway/link-service.js";
import { SegmentService } from "./adapters/links/gateway/segment-service.js";
import { guardedExchange } from "./adapters/links/guard/guarded-exchange.js";
import { GuardedServices } from "./adapters/links/guard/guarded-services.js";
import { Inspector } from "./adapters/links/guard/inspector.js";
import type { Connections } from "./connections.js";
import type { AuditEntry } from "./data-dir/audit-log.js";
import { PodAdmission } from "./kubernetes/pod-admission.js";
import { openKubernetesApi } from "./kubernetes/start-kubernetes.js";
import { type LocalUsers, openLocalUsers } from "./security/local-users.js";
import { SingleSignOn } from "./security/sso/single-sign-on.js";
import { TokenRelay } from "./security/token-relay.js";
import type { Trust } from "./security/trust.js";
import type { KubernetesSettings } from "./settings/kubernetes-settings.js";
import type { Listeners } from "./settings/listeners.js";
import { chooseHost, ownInterfaces } from "./settings/own-host.js";
import { withVersionEnvelope } from "./version-envelope.js";

/** Time allowed for in-flight calls to finish during shutdown. */
const STOP_GRACE_MS = 1_000;

interface ListenerOptions {
  readonly identity: Identity;
  readonly trust: Trust | undefined;
  readonly audit: Audit | undefined;
  readonly log: Log;
  readonly kubernetes?: KubernetesSettings | undefined;
  readonly insecure: boolean;
}

/** Returns undefined, with a warning, if the system cannot name the user behind a connection. */
async function limitToLocalUsers(listeners: Listeners, log: Log): Promise<LocalUsers | undefined> {
  const users = await explainListenError("grpc", listeners, openLocalUsers(parseHostPort(listeners.grpc).host));
  const problem = "This system does not name the user behind a connection, so all its users can read this node's logs";
  if (users === undefined) log.warn({}, `${problem}; to prevent that, start the node with --new-cluster`);
  return users;
}

function openPodAdmission(
  settings: KubernetesSettings,
  log: Log,
  closers: (() => unknown)[],
): PodAdmission | undefined {
  const stopping = new AbortController();
  closers.push(() => stopping.abort());
  return settings.enrolls && new PodAdmission(settings.enrolls, openKubernetesApi(settings, stopping.signal), log);
}

/** Adds a cleanup function to `closers` for each listener. Throws an error that names the flag if a port is in use. */
export async function openListeners(
  listeners: Listeners,
  { identity, trust, audit, log, kubernetes, insecure }: ListenerOptions,
  advertisedGrpc: () => string,
  closers: (() => unknown)[],
): Promise<Connections> {
  const localUsers = trust === undefined && !insecure ? await limitToLocalUsers(listeners, log) : undefined;
  const exchange = new GrpcExchange(trust, localUsers);
  closers.push(() => exchange.close());
  const gateway = new Gateway(log);
  const segments = new SegmentService(gateway);
  trust?.onRenewed(() => gateway.take({ kind: "close-all", reason: "the cluster has a new issuer" }));
  let twins: TwinHandler | undefined;
  const who: ExchangeServer["who"] = (call, callback) => {
    exchange.server.who(call, callback);
    if (call.request.twin !== undefined) twins?.meet(call.request.twin);
  };
  const links = trust && ((gate: Gate) => linkService(gateway, segments, gate));
  const grpc = await explainListenError(
    "grpc",
    listeners,
    openGrpcServer(listeners.grpc, { ...exchange.server, who }, trust, { audit, log, links, localUsers }),
  );
  closers.push(
    () => grpc.stop(STOP_GRACE_MS),
    () => gateway.stop(),
  );
  const record = (entry: AuditEntry): void => audit && writeAudit(audit, entry);
  const http = await explainListenError("http", listeners, openStatusServer(listeners.http, trust, log, record));
  closers.push(() => http.stop());
  const relay = trust && new TokenRelay(trust, processClock);
  const sso = trust && new SingleSignOn(trust, record);
  const pods = kubernetes && openPodAdmission(kubernetes, log, closers);
  const admission = trust &&
    relay &&
    sso && { trust, grpc: advertisedGrpc, redeem: relay.redeem.bind(relay), sso, roster: gateway, pods };
  const network = await explainListenError(
    "listen",
    listeners,
    openPeerNetwork(identity, listeners.listen, admission, localUsers),
  );
  closers.push(() => network.stop());
  const enveloped = withVersionEnvelope(network, SEMANTICS_VERSION);
  const shared = relay && sso ? sso.attach(relay.attach(enveloped)) : enveloped;
  const bound = { listen: network.listen, grpc: grpc.address, http: http.address };
  const serveTwins = (handler: TwinHandler): void => {
    twins = handler;
    network.serveTwins(handler);
  };
  return {
    ...{ dialer: exchange.dialer, network: shared, sso, bound, serveTwins },
    memberCheck: new MemberCheckOverTcp(trust, exchange),
    exchangeWith: (ports, onMissed) => {
      const router = new LinkRouter(gateway, (member) => exchange.channelTo(member), onMissed);
      const inspector = new Inspector({ ...ports, send: (...call) => router.send(...call) });
      segments.inspector = inspector;
      exchange.dialer.restricted = new GuardedServices(inspector);
      return guardedExchange(exchange, inspector);
    },
    configure: ({ keep }) => {
      segments.configure(keep);
      return keep;
    },
    serve: async ({ driver, served, metrics }) => {
      const clusterMs = (): number => processClock.wallMs() - (served.clocks?.skewMs.get(identity.id) ?? 0);
      if (trust !== undefined) gateway.start(driver, clusterMs);
      if (pods !== undefined) pods.node = driver;
      grpc.serve(served);
      http.serve(metrics, driver);
    },
    reportNotServing: () => grpc.reportNotServing(),
  };
}

export async function explainListenError<Opened>(
  flag: keyof Listeners,
  all: Listeners,
  opened: Promise<Opened>,
): Promise<Opened> {
  try {
    return await opened;
  } catch (cause) {
    const { host } = parseHostPort(all[flag]);
    const problem = await hostProblem(host);
    // The other listeners inherit the host of --listen.
    const blamed =
      problem !== undefined && all.listen !== "" && host === parseHostPort(all.listen).host ? "listen" : flag;
    const reason = problem ?? messageOf(cause);
    throw new Error(`cannot listen on ${all[blamed]}; choose another address with --${blamed}. ${reason}`, { cause });
  }
}

async function hostProblem(host: string): Promise<string | undefined> {
  const addresses = await addressesOfHost(host);
  if (addresses.length === 0) return `The name ${host} does not resolve.`;
  if (addresses.some((address) => isWildcard(address) || isLoopback(address) || interfaceWith(address)))
    return undefined;
  const problem = `This machine does not have the address ${addresses.join(" or ")}; its main address is ${chooseHost(ownInterfaces())}.`;
  return `${problem} Behind NAT, listen on that address and pass --advertise ${host}.`;
}
