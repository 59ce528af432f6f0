/** Drives the gateway core of a full node over any kind of link. */

import { type CloseCause, GatewayCore, type GatewayInput, selfIn } from "../../cluster/links/gateway-core.js";
import type { CertifiedNode, GatewayMessage } from "../../cluster/links/link-messages.js";
import { enrolledRecord } from "../../cluster/links/restricted-records.js";
import type { View } from "../../cluster/member.js";
import type { Clock } from "../../ports/clock.js";
import { DueTimer } from "./due-timer.js";
import type { NodeDriver } from "./node-driver.js";

/** Both methods do nothing once the link has closed. */
export interface GatewayLink {
  send(message: GatewayMessage): void;
  close(cause: CloseCause, reason: string): void;
}

export type GatewayNode = Pick<NodeDriver, "view" | "isJoining" | "updateLinks">;

export class GatewayDriver<Link extends GatewayLink> {
  readonly #core = new GatewayCore<Link>();
  readonly #clock: Clock;
  readonly #timer: DueTimer;
  /** Undefined unless the node is running. `clusterMs` returns the cluster's Unix time. */
  #running: { readonly node: GatewayNode; readonly clusterMs: () => number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#timer = new DueTimer(clock, () => this.take({ kind: "tick" }));
  }

  start(node: GatewayNode, clusterMs: () => number): void {
    this.#running = { node, clusterMs };
    this.take({ kind: "tick" });
  }

  stop(): void {
    this.#running = undefined;
    this.#timer.cancel();
    this.take({ kind: "close-all", reason: "the node is shutting down" });
  }

  /** Undefined until the node has a member list, and after it has stopped. */
  get currentView(): View | undefined {
    const node = this.#running?.node;
    return node === undefined || node.isJoining() ? undefined : node.view();
  }

  /** Like {@link currentView}, but throws instead. */
  get view(): View {
    const view = this.currentView;
    if (view === undefined) throw new Error("the node is starting or shutting down");
    return view;
  }

  linkOf(id: string): Link | undefined {
    return this.#core.linkOf(id);
  }

  /** Lists a node before its first link. Throws like {@link view}. */
  enroll(node: CertifiedNode, offered: readonly string[]): void {
    this.#running?.node.updateLinks({ records: [enrolledRecord(node, offered, selfIn(this.view))], unlinked: [] });
  }

  take(input: GatewayInput<Link>): void {
    const running = this.#running;
    if (running !== undefined && input.kind === "status" && input.status.sentMs !== undefined)
      input.link.send({ kind: "clock", sentMs: input.status.sentMs, wallMs: running.clusterMs() });
    for (const effect of this.#core.step(this.#clock.nowMs(), this.currentView, input)) {
      if (effect.kind === "send") effect.link.send(effect.message);
      else if (effect.kind === "close") effect.link.close(effect.cause, effect.reason);
      else running?.node.updateLinks({ records: effect.records, unlinked: effect.unlinked });
    }
    if (this.#running !== undefined) this.#timer.set(this.#core.dueMs);
  }
}
