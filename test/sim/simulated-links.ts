/** The links of a simulated cluster: the production gateway and uplinks drivers, over simulated streams. */

import type { NodeId } from "../../src/base/ids.js";
import { Lifetime } from "../../src/base/lifetime.js";
import { type GatewayMessage, type LinkStatus, SILENCE_MS } from "../../src/cluster/links/link-messages.js";
import { memberIn } from "../../src/cluster/member.js";
import { GatewayDriver, type GatewayLink } from "../../src/node/driver/gateway-driver.js";
import {
  type Contact,
  ownStatusOf,
  type UplinkEnd,
  type UplinkHandlers,
  UplinksDriver,
} from "../../src/node/driver/uplinks-driver.js";
import type { Cancel } from "../../src/ports/clock.js";
import type { ExchangeHandlers } from "../../src/ports/exchange.js";
import type { Store } from "../../src/ports/store.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { addressOf, EPOCH_MS, type SimulatedNode } from "./simulated-node.js";
import { StreamEnd, type StreamWorld } from "./simulated-stream.js";
import type { Trace } from "./trace.js";

const CONNECT_TIMEOUT_MS = 10_000;
const SOURCES = ["web"];

/** Runs on the restricted node. Each function that it passes to `reply` runs on the caller. Returns a function that withdraws the call. */
export type Serve = (handlers: ExchangeHandlers, reply: (frame: () => void) => void) => Cancel | undefined;

export interface CallEvents {
  onFrame(frame: () => void): void;
  /** The route has failed. */
  onBroken(): void;
}

/** A gateway's end of a link. */
export class SimulatedLink implements GatewayLink {
  /** The process at the other end. */
  readonly machine: SimulatedNode;
  readonly lifetime = new Lifetime();
  readonly #near: StreamEnd;
  readonly #far: RemoteEnd;

  constructor(near: StreamEnd, far: RemoteEnd) {
    this.machine = far.end.node;
    this.#near = near;
    this.#far = far;
    near.onClosed = this.lifetime.end;
  }

  send(message: GatewayMessage): void {
    this.#near.send(() => this.#far.handlers.onMessage(message));
  }

  close(_cause: string, reason: string): void {
    this.#near.close(reason);
    this.lifetime.end();
  }

  call(serve: Serve, { onFrame, onBroken }: CallEvents): Cancel {
    const [near, { end, lifetime: remote, server }] = [this.#near, this.#far];
    const [open, served] = [new Lifetime(), new Lifetime(remote)];
    const stopTimer = near.node.process.clock().setTimer(SILENCE_MS, () => this.close("", "no answer in time"));
    this.lifetime.own(open.endWith<void>(onBroken));
    this.lifetime.own(stopTimer);
    near.send(() => {
      end.send(stopTimer);
      const withdraw = serve(server, (frame) => end.send(open.guard(() => onFrame(frame))));
      if (withdraw !== undefined) served.own(withdraw);
    });
    return () => {
      open.end();
      near.send(served.end);
    };
  }
}

interface RemoteEnd {
  readonly end: StreamEnd;
  readonly handlers: UplinkHandlers;
  readonly server: ExchangeHandlers;
  /** Ends when the restricted node knows that the link has closed. */
  readonly lifetime: Lifetime;
}

export class SimulatedLinks {
  readonly world: StreamWorld;
  /** Those of the running nodes. */
  readonly gateways = new Map<SimulatedNode, GatewayDriver<SimulatedLink>>();
  readonly #uplinks = new Map<SimulatedNode, UplinksDriver<UplinkEnd>>();
  readonly #fullNodes = new Map<string, SimulatedNode>();
  readonly #enrolled = new Set<NodeId>();
  readonly #servers: ExchangeServers;
  readonly #trace: Trace;

  constructor(world: Omit<StreamWorld, "ends">, servers: ExchangeServers, trace: Trace) {
    this.world = { ...world, ends: new Set() };
    this.#servers = servers;
    this.#trace = trace;
  }

  /** Takes an ID, or either address. Returns undefined if that node has never started. */
  fullNodeAt(address: string): SimulatedNode | undefined {
    return this.#fullNodes.get(address.replace(/:\d+$/, ""));
  }

  startGateway(node: SimulatedNode): void {
    const gateway = new GatewayDriver<SimulatedLink>(node.process.clock());
    this.#fullNodes.set(node.id, node);
    this.gateways.set(node, gateway);
    if (node.driver !== undefined) gateway.start(node.driver, () => EPOCH_MS + this.world.time.nowMs);
  }

  startUplinks(node: SimulatedNode, store: Store, seed: NodeId): void {
    const clock = node.process.clock();
    const ports = {
      clock,
      store,
      random: this.world.random,
      findSeeds: (done) => void clock.setTimer(0, () => done([addressOf(seed)])),
      contact: (address, _isSeed, done) => this.#contact(node, address, done),
      connect: (address, handlers) => this.#connect(node, address, handlers),
      onAccepted: () => this.#trace.event(`${node.id} is accepted`),
      onRetired: () => node.leave(),
    } satisfies ConstructorParameters<typeof UplinksDriver<UplinkEnd>>[0];
    if (node.driver === undefined) return;
    const own = ownStatusOf(node.driver.view(), false);
    this.#uplinks.set(node, new UplinksDriver(ports, `${node.id} ${node.lives}`, own));
  }

  /** Membership has published the restricted node's own record. */
  reportChange(node: SimulatedNode): void {
    if (node.driver !== undefined) this.#uplinks.get(node)?.update(ownStatusOf(node.driver.view(), false));
  }

  /** The kernel closes the streams of a process that has ended. */
  crashed(node: SimulatedNode): void {
    this.gateways.delete(node);
    this.#uplinks.delete(node);
    for (const end of this.world.ends) if (end.node === node) end.close("the connection was reset");
  }

  /** Call it before the crash. */
  cutPower(node: SimulatedNode): void {
    for (const end of this.world.ends) if (end.node === node) end.vanish();
  }

  /** Calls `done` on the client: with the server, or with the reason why no connection was opened. */
  dial(
    client: SimulatedNode,
    address: string,
    timeoutMs: number,
    done: (server: SimulatedNode | string) => void,
  ): void {
    const { network } = this.world;
    const [clock, server] = [client.process.clock(), this.fullNodeAt(address)];
    const port = address.endsWith(":7400") ? "gossip" : "gRPC";
    if (server !== undefined && !network.canConnect(client.id, server.id, port))
      clock.setTimer(network.isRejected(client.id, server.id, port) ? 1 : timeoutMs, () => done("no connection"));
    else
      clock.setTimer(server === undefined ? 1 : 3 * network.delayBetween(client.id, server.id), () =>
        done(server?.isUp ? server : "refused"),
      );
  }

  /** The first contact stands for the enrollment. */
  #contact(node: SimulatedNode, address: string, done: (contact: Contact) => void): void {
    this.dial(node, address, CONNECT_TIMEOUT_MS, (server) => {
      if (typeof server === "string") return done(server);
      if (!server.isReachable) return done("timed out");
      const [gateway, { identity: id }] = [this.gateways.get(server), node];
      const view = gateway?.currentView;
      if (view !== undefined && !this.#enrolled.has(id) && memberIn(view, id) === undefined)
        gateway?.enroll({ id, name: id, sources: SOURCES }, SOURCES);
      this.#enrolled.add(id);
      const isRenewed = server.issuer > node.issuer;
      node.issuer = Math.max(node.issuer, server.issuer);
      done({ grpc: [`${server.id}:7401`], isRenewed });
    });
  }

  #connect(node: SimulatedNode, address: string, handlers: UplinkHandlers): UplinkEnd {
    const lifetime = new Lifetime();
    let report = (_status: LinkStatus): void => undefined;
    const attach = (server: SimulatedNode | string): void => {
      if (typeof server === "string") return void handlers.onLost(server);
      const [gateway, served] = [this.gateways.get(server), this.#servers.get(node.id)];
      if (gateway === undefined || served === undefined || server.issuer !== node.issuer)
        return void handlers.onLost("the certificate was refused");
      if (server.semantics !== node.semantics) return void handlers.onLost("the gate refuses another version");
      const [end, near] = StreamEnd.pair(this.world, node, server);
      const link = new SimulatedLink(near, { end, handlers, server: served, lifetime });
      end.onClosed = (reason) => {
        this.#trace.event(`${node.id} loses its link to ${server.id}: ${reason}`);
        handlers.onLost(reason);
      };
      lifetime.own(() => end.close("the link was closed"));
      link.lifetime.own(() => gateway.take({ kind: "closed", link }));
      const id = node.identity;
      end.send(() => gateway.take({ kind: "opened", link, node: { id, name: id, sources: SOURCES } }));
      report = (status) => end.send(() => gateway.take({ kind: "status", link, status, host: node.id }));
    };
    this.dial(node, address, CONNECT_TIMEOUT_MS, lifetime.guard(attach));
    return { report: (status) => report(status), close: lifetime.end };
  }
}
