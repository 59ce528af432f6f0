/** The exchange over the simulated network. Each call consists of messages, any of which can be lost. */

import type { NodeId } from "../../src/base/ids.js";
import type { Member, Obstacle } from "../../src/cluster/member.js";
import type { Cancel } from "../../src/ports/clock.js";
import type { Exchange, ExchangeHandlers, PullEvents, PullRequest } from "../../src/ports/exchange.js";
import type { HolderRequest } from "../../src/ports/holder-requests.js";
import type { MemberCheck } from "../../src/ports/member-check.js";
import type { DescribeRequest } from "../../src/ports/source-catalog.js";
import type { SimulatedNetwork } from "./simulated-network.js";
import type { SimulatedProcess } from "./simulated-process.js";
import type { SimulatedTime } from "./simulated-time.js";

const REFUSED_MS = 1;
const CONNECT_TIMEOUT_MS = 5000;
/** The keepalive timeout of production servers, after which a lost puller is always detected. */
const KEEPALIVE_MS = 20_000;
/** A production channel detects a frozen server after 7 s, and the planner's second call fails after 4 s. This is their mean. */
const CHANNEL_KEEPALIVE_MS = 5500;
const PING_MS = 1000;

/** The handlers of all nodes, by address. */
export type ExchangeServers = Map<NodeId, ExchangeHandlers>;

export class SimulatedExchange implements Exchange, MemberCheck {
  readonly #self: NodeId;
  readonly #time: SimulatedTime;
  readonly #network: SimulatedNetwork;
  readonly #process: SimulatedProcess;
  readonly #servers: ExchangeServers;
  #obstacles: ReadonlyMap<NodeId, Obstacle> = new Map();
  /** Pulls of this generation that have neither ended nor been withdrawn. */
  openPulls = 0;

  constructor(
    self: NodeId,
    time: SimulatedTime,
    network: SimulatedNetwork,
    process: SimulatedProcess,
    servers: ExchangeServers,
  ) {
    this.#self = self;
    this.#time = time;
    this.#network = network;
    this.#process = process;
    this.#servers = servers;
  }

  start(handlers: ExchangeHandlers): void {
    this.#servers.set(this.#self, handlers);
  }

  check({ id, grpc, listen }: Member, done: Parameters<MemberCheck["check"]>[1]): void {
    const reply = this.#process.guard(done);
    const isClosed = (port: "gRPC" | "gossip"): boolean => !this.#network.canConnect(this.#self, id, port);
    const port =
      isClosed("gRPC") || !this.#network.isUp(id)
        ? ({ port: "gRPC", address: grpc } as const)
        : ({ port: "peer-to-peer", address: listen } as const);
    if (this.#network.isRejected(this.#self, id, "gRPC"))
      this.#time.schedule(REFUSED_MS, () => reply({ ...port, why: "refused" }));
    else if (isClosed("gRPC") || isClosed("gossip"))
      this.#time.schedule(CONNECT_TIMEOUT_MS, () => reply({ ...port, why: "timeout" }));
    else this.#time.schedule(REFUSED_MS, () => reply(port.port === "gRPC" ? { ...port, why: "refused" } : undefined));
  }

  reroute(obstacles: ReadonlyMap<NodeId, Obstacle>): void {
    this.#obstacles = obstacles;
  }

  /** Delivers a message of one of this node's calls, in either direction. */
  #transmit(from: NodeId, to: NodeId, deliver: () => void): void {
    const network = this.#network;
    const peer = from === this.#self ? to : from;
    const relay = this.#obstacles.get(peer)?.relay?.id;
    if (network.isBlocked(this.#self, relay ?? peer, "gRPC")) return;
    if (relay === undefined) network.transmit(from, to, deliver);
    else if (!network.isBlocked(relay, peer, "gRPC"))
      network.transmit(from, relay, () => network.transmit(relay, to, deliver));
  }

  pull(from: { readonly id: NodeId }, request: PullRequest, events: PullEvents): Cancel {
    let isOver = false;
    let stop: Cancel = () => undefined;
    this.openPulls += 1;
    const close = (): void => {
      isOver = true;
      this.openPulls -= 1;
    };
    const isPulling = this.#process.life();
    let lostSinceMs: number | undefined;
    const isLost = (): boolean => {
      if (isPulling() && !isOver) return false;
      lostSinceMs ??= this.#time.nowMs;
      return this.#time.nowMs - lostSinceMs >= KEEPALIVE_MS;
    };
    // Bind the callback now, so that a response to an old generation cannot reach the next one.
    const receive = this.#process.guard((deliver: () => void) => {
      if (!isOver) deliver();
    });
    const result = (deliver: () => void): void => {
      this.#transmit(from.id, this.#self, () => receive(deliver));
    };
    const end = (deliver: () => void): void =>
      result(() => {
        close();
        deliver();
      });
    let isServed = false;
    let isWithdrawn = false;
    this.#call(
      from.id,
      (server) => {
        if (isServed || isWithdrawn) return;
        isServed = true;
        // Only the generation that serves the pull is notified that the puller has gone.
        const withdraw = server.onPull(request, {
          progress: (progress) => {
            if (isLost()) this.#time.schedule(0, () => stop());
            else result(() => events.onProgress(progress));
          },
          partial: (partial, origin) => end(() => events.onPartial(partial, origin)),
          places: (finished, isFound) => end(() => events.onLocations?.(finished, isFound)),
          fail: (failure, detail) => end(() => events.onFailure(failure, detail)),
        });
        stop = this.#network.guard(from.id, withdraw);
      },
      () => {
        if (isOver) return;
        close();
        events.onFailure("unreachable", `${from.id} refused the connection`);
      },
    );
    return () => {
      if (isOver) return;
      close();
      this.#transmit(this.#self, from.id, () => {
        isWithdrawn = true;
        stop();
      });
    };
  }

  replicate(to: { readonly id: NodeId }, record: Uint8Array, done: Parameters<Exchange["replicate"]>[2]): void {
    const finish = this.#once(done);
    this.#call(
      to.id,
      (server) => server.onReplicate(record, (durable) => this.#transmit(to.id, this.#self, () => finish(durable))),
      () => finish("unreachable"),
    );
  }

  fetchRecord(
    from: { readonly id: NodeId },
    jobId: Parameters<Exchange["fetchRecord"]>[1],
    done: Parameters<Exchange["fetchRecord"]>[2],
  ): void {
    const finish = this.#once(done);
    this.#call(
      from.id,
      (server) => server.onFetchRecord(jobId, (record) => this.#transmit(from.id, this.#self, () => finish(record))),
      () => finish("unreachable"),
    );
  }

  describe(from: { readonly id: NodeId }, request: DescribeRequest, done: Parameters<Exchange["describe"]>[2]): void {
    const finish = this.#once(done);
    this.#time.schedule(CHANNEL_KEEPALIVE_MS, () => finish("interrupted"));
    this.#call(
      from.id,
      (server) =>
        server.onDescribe(request, (files) =>
          this.#transmit(from.id, this.#self, () => finish(files === "forbidden" ? "malformed" : files)),
        ),
      () => finish("unreachable"),
    );
  }

  ask(holder: { readonly id: NodeId }, request: HolderRequest, events: Parameters<Exchange["ask"]>[2]): Cancel {
    let [isOver, isServed, heardMs] = [false, false, this.#time.nowMs];
    let stop: Cancel = () => undefined;
    const receive = this.#process.guard((deliver: () => void) => {
      heardMs = this.#time.nowMs;
      if (!isOver) deliver();
    });
    const end: typeof events.reply = (reply) => {
      if (isOver) return;
      isOver = true;
      events.reply(reply);
    };
    const keepAlive = this.#process.guard(() => {
      if (this.#time.nowMs >= heardMs + CHANNEL_KEEPALIVE_MS) end("interrupted");
      else if (!isOver) this.#time.schedule(heardMs + CHANNEL_KEEPALIVE_MS - this.#time.nowMs, keepAlive);
    });
    this.#time.schedule(CHANNEL_KEEPALIVE_MS, keepAlive);
    const respond = (deliver: () => void): void => this.#transmit(holder.id, this.#self, () => receive(deliver));
    this.#call(
      holder.id,
      (server) => {
        if (isServed) return;
        isServed = true;
        const withdraw = server.onAsk(request, {
          heartbeat: () => respond(events.heartbeat),
          reply: (reply) => respond(() => end(reply)),
        });
        stop = this.#network.guard(holder.id, withdraw);
        // Such a holder may send no heartbeat, but its connection still answers pings.
        const pong: () => void = this.#network.guard(holder.id, () => {
          if (isOver) return;
          respond(() => undefined);
          this.#time.schedule(PING_MS, pong);
        });
        if (request.omitsLate) this.#time.schedule(PING_MS, pong);
      },
      () => end("unreachable"),
    );
    return () => {
      if (isOver) return;
      isOver = true;
      this.#transmit(this.#self, holder.id, () => {
        isServed = true;
        stop();
      });
    };
  }

  /** A reachable host without the process refuses immediately. Otherwise, the call is delivered or silently lost. */
  #call(to: NodeId, serve: (server: ExchangeHandlers) => void, onRefused: () => void): void {
    if (this.#network.isBlocked(this.#self, to, "gRPC") && !this.#obstacles.has(to))
      this.#time.schedule(this.#network.rejects ? REFUSED_MS : CHANNEL_KEEPALIVE_MS, this.#process.guard(onRefused));
    else if (this.#network.isReachable(this.#self, to) && !this.#network.isUp(to)) {
      this.#time.schedule(REFUSED_MS, this.#process.guard(onRefused));
      return;
    }
    this.#transmit(this.#self, to, () => {
      const server = this.#servers.get(to);
      if (server !== undefined) serve(server);
    });
  }

  #once<Outcome>(done: (outcome: Outcome) => void): (outcome: Outcome) => void {
    let isOver = false;
    return this.#process.guard((outcome: Outcome) => {
      if (isOver) return;
      isOver = true;
      done(outcome);
    });
  }
}
