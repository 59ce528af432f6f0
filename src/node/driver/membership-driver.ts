/** Drives the membership core: passes it the input that the cluster gate admits, and applies its effects. */

import type { NodeId } from "../../base/ids.js";
import { take } from "../../base/take.js";
import type { GateInput } from "../../cluster/identity/cluster-gate.js";
import type { Retirement, View } from "../../cluster/member.js";
import { fullView } from "../../cluster/member.js";
import { type Epoch, staying } from "../../cluster/membership/epoch.js";
import { Membership } from "../../cluster/membership/membership.js";
import type { MembershipEffect } from "../../cluster/membership/membership-events.js";
import { workViewOf } from "../../cluster/work-view.js";
import type { AbsentMember } from "../../job/absent-member.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import { GateDriver } from "./gate-driver.js";
import type { Inbox } from "./inbox.js";
import { MemberStore } from "./member-store.js";
import { encodeControl } from "./wire.js";

/** Receives the effects that concern other parts of the driver. */
export interface MembershipListener {
  onView(view: View, joined: boolean): void;
  onCaughtUp(numbers: readonly number[]): void;
}

export class MembershipDriver {
  readonly #ports: DriverPorts;
  readonly #config: DriverConfig;
  readonly #inbox: Inbox;
  readonly #listener: MembershipListener;
  readonly #store: MemberStore;
  /** Callers waiting for a retirement. */
  readonly #retirers = new Map<number, (copies: number) => void>();
  #gate: GateDriver;
  #core: Membership;
  #seeds: readonly string[];
  #quietFromMs = 0;
  /** Set once this node is retired. */
  #retirement: Retirement | undefined;

  constructor(ports: DriverPorts, config: DriverConfig, inbox: Inbox, listener: MembershipListener) {
    this.#ports = ports;
    this.#config = config;
    this.#inbox = inbox;
    this.#listener = listener;
    this.#store = new MemberStore(ports.store, config.epoch);
    this.#gate = new GateDriver(ports, config, () => this.#core.view);
    this.#seeds = config.seeds;
    this.#core = new Membership({ ...config.self, cluster: this.#gate.cluster }, config.seeds, config.protocol);
  }

  /** The state of the core. A new epoch replaces the core, so do not keep the result. */
  get state(): Omit<Membership, "step"> {
    return this.#core;
  }

  /** The cluster ID: 20 hex digits. */
  get cluster(): string {
    return this.#gate.cluster;
  }

  /** Whether only probes need ticks: the view has long been unchanged and has no suspect. */
  isQuiet(nowMs: number): boolean {
    return nowMs >= this.#quietFromMs;
  }

  /** Resumes from the stored member list. */
  start(): void {
    const stored = this.#store.load();
    if (stored !== undefined) this.#inbox.membership({ kind: "remembered", ...stored });
    else if (this.#config.mayHavePeers === true) this.#inbox.membership({ kind: "await-peers" });
    this.#inbox.membership({ kind: "tick" });
  }

  /** Announces this node's shutdown. */
  leave(): void {
    const { backWithinMs, protocol } = this.#config;
    const retired = this.#retirement && { retired: this.#retirement };
    this.#inbox.membership({ kind: "leave", returnMs: backWithinMs ?? protocol.returnMs, ...retired });
  }

  /** Rebuilds the membership for a new issuer, as after a restart. */
  begin(epoch: Epoch): void {
    const { self, members } = this.#core.view;
    const own = members.find(({ id }) => id === self) ?? this.#config.self;
    this.#store.begin(epoch);
    this.#gate = new GateDriver(this.#ports, this.#config, () => this.#core.view);
    // No seeds, so that the node counts as joined and continues with the remaining members.
    this.#core = new Membership({ ...own, incarnation: this.#config.self.incarnation }, [], this.#config.protocol);
    this.#inbox.membership({ kind: "remembered", members: staying(members, epoch), absentMs: new Map() });
    this.join(this.#seeds);
  }

  join(seeds: readonly string[]): void {
    this.#seeds = seeds;
    this.#inbox.membership({ kind: "seeds", seeds });
  }

  /** `caller` is a unique call ID. `done` receives the number of nodes that stored the retirement. */
  retire(caller: number, member: NodeId, done: (copies: number) => void): void {
    this.#retirers.set(caller, done);
    const atMs = this.#ports.clock.wallMs();
    this.#inbox.membership({ kind: "retire", caller, member, by: this.#config.self.name, atMs });
  }

  absentMs(member: NodeId): number {
    return this.#core.absentMs.get(member) ?? 0;
  }

  /** Describes a member that a submission is waiting for. */
  absentMember(id: NodeId): AbsentMember {
    const { members, awaited } = this.#core.view;
    const member = members.find((known) => known.id === id);
    const returnMs = awaited?.has(id) === true ? (member?.away?.returnMs ?? this.#config.protocol.returnMs) : undefined;
    return { name: member?.name ?? id, absentMs: this.absentMs(id), returnMs };
  }

  take(nowMs: number, input: GateInput): void {
    this.#gate.take(nowMs, input, (passed) => {
      for (const effect of this.#core.step(nowMs, this.#ports.random.next(), passed)) this.#run(effect);
    });
  }

  #onView(view: View, joined: boolean): void {
    const hasSuspect = view.members.some(({ state }) => state === "suspect");
    const settledAtMs = this.#ports.clock.nowMs() + this.#config.protocol.viewLagMs;
    this.#quietFromMs = hasSuspect ? Number.POSITIVE_INFINITY : settledAtMs;
    this.#listener.onView(view, joined);
  }

  #run(effect: MembershipEffect): void {
    const { peerNetwork } = this.#ports;
    switch (effect.kind) {
      case "dial":
        if (this.#gate.mayDial(effect.address)) peerNetwork?.dial(effect.address);
        return;
      case "hang-up":
        peerNetwork?.hangUp(effect.peer);
        return;
      case "check-connection":
        peerNetwork?.checkConnection?.(effect.peer, fullView(this.#core.view).members);
        return;
      case "send":
        peerNetwork?.send(effect.to, encodeControl({ core: "membership", message: effect.message }));
        return;
      case "publish":
        peerNetwork?.publish(encodeControl({ core: "membership", message: effect.message }));
        return;
      case "view-changed":
        this.#onView(effect.view, effect.joined);
        return;
      case "placement-changed":
        this.#inbox.reduction({ kind: "view", view: workViewOf(effect.view) });
        return;
      case "remember": {
        const { onDisk } = effect;
        this.#store.save(effect.members, this.#core.absentMs, (isDurable) => {
          if (isDurable && onDisk !== undefined) this.#inbox.membership({ kind: "on-disk", ...onDisk });
        });
        return;
      }
      case "retired":
        take(this.#retirers, effect.caller)?.(effect.copies);
        return;
      case "caught-up":
        this.#listener.onCaughtUp(effect.numbers);
        return;
      case "retire-self":
        if (this.#retirement === undefined) this.#config.onRetired?.(effect.retirement);
        this.#retirement = effect.retirement;
        return;
    }
  }
}
