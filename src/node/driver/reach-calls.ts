/** Drives the core that checks whether members can reach each other's ports. */

import { getOrCreate } from "../../base/get-or-create.js";
import { parseHostPort } from "../../base/host-port.js";
import type { NodeId } from "../../base/ids.js";
import type { Obstacle, View } from "../../cluster/member.js";
import type { BlockedPort } from "../../cluster/reachability/blocked-port.js";
import type { ReachMessage } from "../../cluster/reachability/reach-messages.js";
import { Reachability, type ReachInput } from "../../cluster/reachability/reachability.js";
import type { MemberCheck } from "../../ports/member-check.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import { ownPortAdvice } from "./own-port-advice.js";
import { encodeControl } from "./wire.js";

export class ReachCalls {
  readonly #ports: DriverPorts;
  readonly #check: MemberCheck | undefined;
  readonly #self: DriverConfig["self"];
  readonly #core: Reachability;
  readonly #onBlocked: (ports: readonly BlockedPort[]) => void;
  readonly #onRerouted: () => void;
  #obstacles: ReadonlyMap<NodeId, Obstacle> = new Map();
  /** Placement is cached per view, so each view is extended only once. */
  #views = new WeakMap<View, View>();

  /** `onBlocked` receives this node's blocked ports whenever they change. */
  constructor(
    ports: DriverPorts,
    { self, protocol }: DriverConfig,
    onBlocked: (ports: readonly BlockedPort[]) => void,
    onRerouted: () => void,
  ) {
    this.#onRerouted = onRerouted;
    this.#ports = ports;
    this.#check = ports.memberCheck;
    this.#self = self;
    this.#core = new Reachability(self.id, protocol);
    this.#onBlocked = onBlocked;
  }

  take(input: ReachInput): void {
    const check = this.#check;
    if (check === undefined) return;
    const { clock, random, peerNetwork } = this.#ports;
    for (const effect of this.#core.step(clock.nowMs(), random.next(), input)) {
      switch (effect.kind) {
        case "check": {
          const { id } = effect.member;
          check.check(
            effect.member,
            (problem, isConnected) => this.take({ kind: "checked", member: id, problem, isConnected }),
            effect.isRoutine,
          );
          break;
        }
        case "send":
          peerNetwork?.send(effect.to, encodeControl({ core: "reach", message: this.#withHost(effect) }));
          break;
        case "obstacles":
          this.#obstacles = effect.obstacles;
          this.#views = new WeakMap();
          check.reroute(effect.obstacles);
          this.#onRerouted();
          break;
        case "blocked":
          this.#logBlocked(effect.ports);
          this.#onBlocked(effect.ports);
          break;
      }
    }
  }

  /** Adds to a view whom this node cannot call. */
  withObstacles(view: View): View {
    return this.#obstacles.size === 0
      ? view
      : getOrCreate(this.#views, view, () => ({ ...view, obstacles: this.#obstacles }));
  }

  /** Adds the peer's source address, which helps to diagnose a wrong advertised address. */
  #withHost({ to, message }: { readonly to: NodeId; readonly message: ReachMessage }): ReachMessage {
    const cameFrom = this.#ports.peerNetwork?.hostOf?.(to);
    const isElsewhere = message.kind === "unreached" && cameFrom !== parseHostPort(message.address).host;
    return isElsewhere && cameFrom !== undefined ? { ...message, cameFrom } : message;
  }

  #logBlocked(ports: readonly BlockedPort[]): void {
    const { log } = this.#ports;
    if (ports.length === 0) log?.info({}, "All members can reach this node again");
    for (const port of ports)
      log?.warn({ ...port }, `Other members cannot reach this node. ${ownPortAdvice(port, this.#self)}`);
  }
}
