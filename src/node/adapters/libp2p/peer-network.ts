/**
 * Control traffic over libp2p (TCP, Noise and yamux), with one gossip topic and one direct protocol (see
 * `control-streams.ts`). The membership core handles discovery and redialing, so libp2p's discovery, peer exchange and
 * keep-alive tags are disabled.
 */

import { loopbackAliasOf } from "../../../runtime/host-addresses.js";
import { StaleConnections } from "./stale-connections.js";
import { introduceTwins, serveTwinStream, TWIN_PROTOCOL, type TwinHandler } from "./twin-streams.js";
import "../../../transport/libp2p/with-resolvers.js";
import { setTimeout } from "node:timers/promises";
import { type GossipSub, gossipsub, StrictSign } from "@chainsafe/libp2p-gossipsub";
import { identify } from "@libp2p/identify";
import type { Connection, DialTarget, Libp2p, Stream } from "@libp2p/interface";
import { ping } from "@libp2p/ping";
import { tcp } from "@libp2p/tcp";
import { createLibp2p } from "libp2p";
import { formatHostPort, isLoopback, parseHostPort } from "../../../base/host-port.js";
import { type NodeId, nodeId } from "../../../base/ids.js";
import { issuerHash } from "../../../credentials/cluster-file.js";
import {
  DIALED_SELF,
  type PeerAddress,
  type PeerNetwork,
  type PeerNetworkHandlers,
} from "../../../ports/peer-network.js";
import { hostPortOf, resolveMultiaddrs } from "../../../transport/libp2p/addresses.js";
import { coalescingNoise } from "../../../transport/libp2p/coalesced-writes.js";
import { dialProblem, LACKS_CREDENTIALS } from "../../../transport/libp2p/dial-problem.js";
import { FrameDecoder } from "../../../transport/libp2p/framing.js";
import type { Identity } from "../../../transport/libp2p/identity.js";
import { memberEncrypter } from "../../../transport/libp2p/member-encrypter.js";
import { type Admission, admit } from "../../security/admission.js";
import type { LocalUsers } from "../../security/local-users.js";
import type { Trust } from "../../security/trust.js";
import { CONTROL_PROTOCOL, ControlStreams } from "./control-streams.js";
import { LocalUserGater } from "./local-user-gater.js";
import { safeYamux } from "./safe-yamux.js";

const TOPIC = "/logmr/1/gossip";

/**
 * Each issuer has its own topic. Gossipsub relays recent messages, so a removed node's messages could otherwise arrive
 * through a remaining member.
 */
const topicOf = (trust: Trust | undefined): string =>
  trust === undefined ? TOPIC : `${TOPIC}/${issuerHash(trust.file.issuer)}`;

/** Gossip carries only hints. Data goes through the exchange. */
const MAX_GOSSIP_BYTES = 64 * 1024;

/**
 * Maximum size of a gossipsub RPC. An RPC adds a signature to each message, and a reply to IWANT carries all messages
 * that the peer missed. Gossipsub stops reading from a peer that exceeds this limit.
 */
const MAX_GOSSIP_RPC_BYTES = 512 * MAX_GOSSIP_BYTES;

const CONNECT_TIMEOUT_MS = 5_000;

/**
 * A connection that is not admitted within this time is closed. A handshake has several round trips through two event loops.
 * If those are overloaded, abandoning it wastes the work so far, and the retry adds to the load.
 */
const HANDSHAKE_TIMEOUT_MS = 20_000;

/** A burst of reconnections exhausts libp2p's defaults of 32 and 64. */
const MAX_STREAMS = 256;

/** Many nodes may join at once from a few addresses. libp2p's default allows only 5 connections per second each. */
const INBOUND_CONNECTIONS_PER_SECOND = 1_000;

/**
 * A small mesh. The publisher already sends to all its peers, and lost messages are offered again within seconds. With
 * the default of 6 to 12, each node would receive every message that many times.
 */
const MESH = { D: 2, Dlo: 1, Dhi: 3, Dout: 0, Dscore: 1, Dlazy: 2 } as const;

/**
 * How long message ids are cached, at 0.2 kB each. Messages are offered for six seconds, and later duplicates are
 * harmless because merging is idempotent.
 */
const SEEN_MS = 30_000;

/** How often recent messages are offered to peers. Each offer costs both event loops about a millisecond. */
const HEARTBEAT_MS = 2_000;

/** Members are trusted, so a slow one is not penalized. Scores then need not decay every second, which saves wake-ups. */
const SCORE_DECAY = { decayInterval: 10_000, behaviourPenaltyWeight: 0 } as const;

/**
 * The members form a full mesh, which libp2p's default would limit to 300. A thousand connections take about 130 MiB,
 * and one file descriptor each.
 */
const MAX_CONNECTIONS = 4_096;

/** TCP keepalive, because firewalls drop connections that are idle for a few minutes. */
const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelay: 60_000 };

/** Connections to unresponsive peers are left open until the process exits. */
const STOP_TIMEOUT_MS = 1_000;

type Node = Libp2p<{ identify: unknown; ping: unknown; gossip: GossipSub }>;

/**
 * Listens on `listen` (`HOST:PORT`; port 0 picks a free port). Without `admission` or `localUsers`, accepts any peer. Throws
 * if the address cannot be bound.
 */
export async function openPeerNetwork(
  identity: Identity,
  listen: string,
  admission?: Admission,
  localUsers?: LocalUsers,
): Promise<Libp2pPeerNetwork> {
  const gater = localUsers && new LocalUserGater(localUsers);
  const addresses = (await resolveMultiaddrs(listen)).slice(0, 1).map((address) => address.toString());
  const node = await createLibp2p({
    privateKey: identity.privateKey,
    addresses: { listen: addresses },
    transports: [tcp({ dialOpts: KEEP_ALIVE, listenOpts: KEEP_ALIVE })],
    connectionEncrypters: [
      admission === undefined ? coalescingNoise() : memberEncrypter((channel) => admit(admission, channel)),
    ],
    streamMuxers: [safeYamux()],
    ...(gater && { connectionGater: gater }),
    connectionManager: {
      maxConnections: MAX_CONNECTIONS,
      addressDialTimeout: HANDSHAKE_TIMEOUT_MS,
      inboundConnectionThreshold: INBOUND_CONNECTIONS_PER_SECOND,
      maxIncomingPendingConnections: 1_000,
      inboundUpgradeTimeout: HANDSHAKE_TIMEOUT_MS,
      reconnectRetries: 0,
    },
    // SWIM detects dead peers and closes their connections. Pinging 1000 connections would take a tenth of a core.
    connectionMonitor: { enabled: false },
    services: {
      // Gossipsub ignores a peer that has not been identified.
      identify: identify({ timeout: HANDSHAKE_TIMEOUT_MS }),
      ping: ping(),
      gossip: gossipsub({
        allowPublishToZeroTopicPeers: true,
        globalSignaturePolicy: StrictSign,
        doPX: false,
        emitSelf: false,
        heartbeatInterval: HEARTBEAT_MS,
        seenTTL: SEEN_MS,
        // Declining a duplicate costs as much as receiving it.
        idontwantMinDataSize: MAX_GOSSIP_RPC_BYTES,
        ...MESH,
        // By default gossipsub treats many peers on one IP address as a Sybil attack. Behind NAT they are normal.
        scoreParams: { IPColocationFactorWeight: 0, ...SCORE_DECAY },
        maxInboundDataLength: MAX_GOSSIP_RPC_BYTES,
        maxInboundStreams: MAX_STREAMS,
        maxOutboundStreams: MAX_STREAMS,
      }),
    },
  }).catch((error: unknown) => {
    throw listenError(error);
  });
  gater?.listenOn(node.getMultiaddrs());
  const bound = listenAddressOf(node, listen);
  const network = new Libp2pPeerNetwork(identity.id, node, bound, topicOf(admission?.trust), gater);
  admission?.trust.onRenewed(() => {
    for (const connection of node.getConnections()) connection.abort(new Error("the cluster has a new issuer"));
    network.changeTopic(topicOf(admission.trust));
  });
  return network;
}

/** Extracts the cause from libp2p's listen error, which also contains configuration advice and a stack trace. */
function listenError(error: unknown): unknown {
  const reason = error instanceof Error ? /: Error: (.+)/.exec(error.message)?.[1] : undefined;
  return reason === undefined ? error : new Error(reason, { cause: error });
}

function listenAddressOf(node: Node, listen: string): string {
  const port = node
    .getMultiaddrs()
    .map((address) => /\/tcp\/(\d+)/.exec(address.toString())?.[1])
    .find((found) => found !== undefined);
  const requested = parseHostPort(listen);
  return formatHostPort({ host: requested.host, port: port === undefined ? requested.port : Number(port) });
}

/** An address that does not answer fails sooner than a slow handshake. */
function connect(node: Node, target: DialTarget): Promise<Connection> {
  const controller = new AbortController();
  const abortAfter = (delayMs: number): NodeJS.Timeout =>
    globalThis.setTimeout(() => controller.abort(new Error("the connection timed out")), delayMs).unref();
  const timers = { connect: abortAfter(CONNECT_TIMEOUT_MS), handshake: abortAfter(HANDSHAKE_TIMEOUT_MS) };
  const onProgress = ({ type }: { readonly type: string }): void => {
    if (type === "upgrader:encrypt-outbound-connection" || type === "dial-queue:already-in-dial-queue")
      clearTimeout(timers.connect);
  };
  return node.dial(target, { signal: controller.signal, onProgress }).finally(() => {
    for (const timer of Object.values(timers)) clearTimeout(timer);
  });
}

export class Libp2pPeerNetwork implements PeerNetwork {
  readonly self: NodeId;
  /** The bound address, with the actual port. */
  readonly listen: string;
  readonly #node: Node;
  readonly #gater: LocalUserGater | undefined;
  readonly #connections = new Map<string, Connection>();
  readonly #streams: ControlStreams;
  readonly #stale = new StaleConnections(
    (peer) => this.#openConnection(peer),
    (peer) => this.hangUp(peer),
  );
  #topic: string;
  #handlers: PeerNetworkHandlers | undefined;
  #stopped = false;

  constructor(self: NodeId, node: Node, listen: string, topic: string, gater: LocalUserGater | undefined) {
    this.self = self;
    this.listen = listen;
    this.#node = node;
    this.#topic = topic;
    this.#gater = gater;
    this.#streams = new ControlStreams((peer) => this.#openConnection(peer));
  }

  start(handlers: PeerNetworkHandlers): void {
    this.#handlers = handlers;
    const node = this.#node;
    const gossip = node.services.gossip;
    gossip.subscribe(this.#topic);
    gossip.addEventListener("message", ({ detail }) => {
      if (detail.type !== "signed" || detail.topic !== this.#topic || this.#stopped) return;
      handlers.onGossip(nodeId(detail.from.toString()), detail.data);
    });
    const receive = (stream: Stream, connection: Connection) => this.#receive(stream, connection);
    const options = { maxInboundStreams: MAX_STREAMS, maxOutboundStreams: MAX_STREAMS };
    node.handle(CONTROL_PROTOCOL, receive, options).catch(() => undefined);
    node.addEventListener("peer:connect", ({ detail }) => {
      if (!this.#stopped) handlers.onConnected(nodeId(detail.toString()));
    });
    node.addEventListener("peer:disconnect", ({ detail }) => {
      this.#streams.close(detail.toString());
      if (!this.#stopped) handlers.onDisconnected(nodeId(detail.toString()));
    });
    for (const peer of node.getPeers()) handlers.onConnected(nodeId(peer.toString()));
    node.addEventListener("connection:open", ({ detail }) => this.#compareWithOldest(detail));
    for (const connection of node.getConnections()) this.#compareWithOldest(connection);
  }

  /** Lets peers compare this process with others that have its identity. */
  serveTwins(handler: TwinHandler): void {
    this.#node.handle(TWIN_PROTOCOL, (stream) => serveTwinStream(stream, handler)).catch(() => undefined);
  }

  checkConnection(peer: NodeId, members: readonly PeerAddress[]): void {
    void this.#stale.check(peer, members);
  }

  /** A second connection usually means that both peers dialed at once. */
  #compareWithOldest(connection: Connection): void {
    const oldest = this.#node.getConnections(connection.remotePeer).find(({ status }) => status === "open");
    if (oldest === undefined || oldest === connection) return;
    void this.#stale.compare(oldest, connection);
    // Nothing was sent to the second process, so it must connect again if it is the one that remains.
    const reconnect = (): void => connection.abort(new Error("another process had this identity"));
    void introduceTwins(oldest, connection, () => oldest.addEventListener("close", reconnect));
  }

  /** Switches to a new topic and ignores gossip on the old one. */
  changeTopic(topic: string): void {
    const { gossip } = this.#node.services;
    if (this.#handlers !== undefined) {
      gossip.unsubscribe(this.#topic);
      gossip.subscribe(topic);
    }
    this.#topic = topic;
  }

  dial(address: string): void {
    this.#dialAll(address).catch((error: unknown) => {
      if (!this.#stopped) this.#handlers?.onDialFailed(address, dialProblem(error));
    });
  }

  hangUp(peer: NodeId): void {
    for (const connection of this.#node.getConnections()) {
      if (connection.remotePeer.toString() === peer) connection.abort(new Error("the member is dead"));
    }
  }

  hostOf(peer: NodeId): string | undefined {
    const address = this.#openConnection(peer)?.remoteAddr;
    return address && hostPortOf(address)?.host;
  }

  send(to: NodeId, message: Uint8Array): void {
    if (!this.#stopped) this.#streams.send(to, message);
  }

  publish(message: Uint8Array): void {
    if (this.#stopped || message.length > MAX_GOSSIP_BYTES) return;
    this.#node.services.gossip.publish(this.#topic, message).catch(() => undefined);
  }

  /** Closes all connections. No events are delivered afterward. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.race([this.#node.stop(), setTimeout(STOP_TIMEOUT_MS, undefined, { ref: false })]);
  }

  /** Dials all addresses of the host concurrently. Throws if none of them connects. */
  async #dialAll(address: string): Promise<void> {
    const targets = await resolveMultiaddrs(address);
    const known = new Map(this.#node.getConnections().map((connection) => [bareAddress(connection), connection]));
    const attempts = targets.map(async (target) => {
      const connection = known.get(target.toString()) ?? (await connect(this.#node, target));
      // The peer may already be connected inbound, so report which address leads to it.
      if (!this.#stopped && connection.status === "open") {
        this.#handlers?.onConnected(nodeId(connection.remotePeer.toString()), address);
      }
    });
    try {
      await Promise.any(attempts);
    } catch (error) {
      const { host, port } = parseHostPort(address);
      // This machine's own name in a list of seeds, while the node listens on another interface.
      if (port === parseHostPort(this.listen).port && !isLoopback(parseHostPort(this.listen).host)) {
        if ((await loopbackAliasOf(host)) !== undefined) throw new Error(DIALED_SELF);
      }
      const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [];
      if (!errors.some((each) => dialProblem(each) === LACKS_CREDENTIALS)) this.#gater?.explainFailedDial(targets);
      throw errors.find((each) => dialProblem(each) !== DIALED_SELF) ?? errors[0] ?? error;
    }
  }

  /** Cached, because every message needs it, and a large cluster has hundreds of connections. */
  #openConnection(peer: string): Connection | undefined {
    const known = this.#connections.get(peer);
    if (known?.status === "open") return known;
    this.#connections.clear();
    for (const connection of this.#node.getConnections().toReversed())
      if (connection.status === "open") this.#connections.set(connection.remotePeer.toString(), connection);
    return this.#connections.get(peer);
  }

  #receive(stream: Stream, connection: Connection): void {
    const from = nodeId(connection.remotePeer.toString());
    const decoder = new FrameDecoder();
    stream.inactivityTimeout = 2 ** 31 - 1;
    stream.addEventListener("message", ({ data }) => {
      // Data received before the connection was aborted may be delivered afterward.
      if (this.#stopped || connection.status === "aborted") return;
      try {
        for (const message of decoder.push(data.subarray())) this.#handlers?.onMessage(from, message);
      } catch (error) {
        stream.abort(error instanceof Error ? error : new Error(String(error)));
      }
    });
    // The stream is one-way, so close this side when the sender closes.
    stream.addEventListener("remoteCloseWrite", () => {
      stream.close().catch(() => undefined);
    });
  }
}

/** Returns the remote multiaddr without the peer id. */
const bareAddress = (connection: Connection): string => connection.remoteAddr.toString().replace(/\/p2p\/.*$/, "");
