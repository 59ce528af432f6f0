/** Drives the uplinks core of a restricted node over any kind of link. */

import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import { Lifetime } from "../../base/lifetime.js";
import { orElse } from "../../base/or-else.js";
import { selfIn } from "../../cluster/links/gateway-core.js";
import {
  type Directory,
  type FullNode,
  type GatewayMessage,
  type LinkStatus,
  MAX_REPORTED_THREADS,
  type OwnStatus,
} from "../../cluster/links/link-messages.js";
import { UplinksCore } from "../../cluster/links/uplinks-core.js";
import type { UplinksEffect, UplinksInput } from "../../cluster/links/uplinks-events.js";
import type { Retirement, View } from "../../cluster/member.js";
import type { Clock, Random } from "../../ports/clock.js";
import type { Log } from "../../ports/log.js";
import type { Store } from "../../ports/store.js";
import { DueTimer } from "./due-timer.js";

/** Key in the store of the full nodes. */
const DIRECTORY_STATE_KEY = "gateways";

export interface UplinkEnd {
  report(status: LinkStatus): void;
  close(): void;
}

export interface UplinkHandlers {
  onMessage(message: GatewayMessage): void;
  /** Called at most once. */
  onLost(reason: string): void;
}

/** A string is the reason for a failure. See the input `contacted`. */
export type Contact = { readonly grpc: readonly string[]; readonly isRenewed: boolean } | string;

/** None of the functions calls back before it has returned. */
export interface UplinksPorts<Link extends UplinkEnd> {
  readonly clock: Clock;
  readonly random: Random;
  readonly store: Pick<Store, "getState" | "putState">;
  readonly log?: Log;
  findSeeds(done: (seeds: readonly string[]) => void): void;
  contact(address: string, isSeed: boolean, done: (contact: Contact) => void): void;
  connect(address: string, handlers: UplinkHandlers): Link;
  /** A gateway lists this node as alive. */
  onAccepted(): void;
  onRetired(retirement: Retirement): void;
}

export class UplinksDriver<Link extends UplinkEnd> {
  readonly #ports: UplinksPorts<Link>;
  readonly #core: UplinksCore;
  readonly #timer: DueTimer;
  /** By address. The end of a lifetime closes its link. */
  readonly #links = new Map<string, { readonly link: Link; readonly lifetime: Lifetime }>();
  #isStopped = false;

  /** Starts linking. `process` is unique to this run of the node. */
  constructor(ports: UplinksPorts<Link>, process: string, own: OwnStatus) {
    const stored = ports.store.getState(DIRECTORY_STATE_KEY) ?? new Uint8Array();
    const known = orElse(() => decodeJson(stored) as FullNode[], []);
    this.#ports = ports;
    this.#core = new UplinksCore(process, own, known);
    this.#timer = new DueTimer(ports.clock, () => this.#take({ kind: "tick" }));
    this.#take({ kind: "tick" });
  }

  /** The links whose gateways have responded. */
  get open(): readonly { readonly link: Link; readonly directory: Directory }[] {
    return [...this.#core.open].flatMap(([address, directory]) => {
      const link = this.#links.get(address)?.link;
      return link === undefined ? [] : { link, directory };
    });
  }

  /** Reports a change of the node's own record. */
  update(own: OwnStatus): void {
    this.#take({ kind: "own", own });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer.cancel();
    for (const { lifetime } of this.#links.values()) lifetime.end();
  }

  #take(input: UplinksInput): void {
    if (this.#isStopped) return;
    const { clock, random } = this.#ports;
    const now = { nowMs: clock.nowMs(), wallMs: clock.wallMs() };
    for (const effect of this.#core.step(now, random.next(), input)) this.#run(effect);
    if (!this.#isStopped) this.#timer.set(this.#core.dueMs);
  }

  #run(effect: UplinksEffect): void {
    const ports = this.#ports;
    switch (effect.kind) {
      case "find-seeds":
        ports.findSeeds((seeds) => this.#take({ kind: "seeds", seeds }));
        return;
      case "contact":
        ports.contact(effect.address, effect.isSeed, (contact) => this.#onContact(effect.address, contact));
        return;
      case "connect":
        this.#connect(effect.address);
        return;
      case "close":
        this.#links.get(effect.address)?.lifetime.end();
        return;
      case "report":
        this.#links.get(effect.address)?.link.report(effect.status);
        return;
      case "remember":
        ports.store.putState(DIRECTORY_STATE_KEY, encodeJson(effect.nodes));
        return;
      case "accepted":
        ports.log?.info({ address: effect.address }, "Linked to a full node");
        ports.onAccepted();
        return;
      case "retired":
        ports.onRetired(effect.retirement);
        return;
      case "warn":
        ports.log?.warn({ address: effect.address, reason: effect.reason }, effect.message);
        return;
    }
  }

  #onContact(address: string, contact: Contact): void {
    if (typeof contact === "string") this.#take({ kind: "contact-failed", address, reason: contact });
    else this.#take({ kind: "contacted", address, ...contact });
  }

  #connect(address: string): void {
    const lifetime = new Lifetime();
    const link = this.#ports.connect(address, {
      onMessage: lifetime.guard((message: GatewayMessage) => this.#take({ kind: "message", address, message })),
      onLost: lifetime.endWith((reason: string) => this.#take({ kind: "lost", address, reason })),
    });
    this.#links.set(address, { link, lifetime });
    lifetime.own(() => {
      this.#links.delete(address);
      link.close();
    });
  }
}

/** `isInCluster` is true for `--keep-in cluster`. */
export function ownStatusOf(view: View, isInCluster: boolean): OwnStatus {
  const self = selfIn(view);
  const { incarnation, zone, version = "", away } = self;
  const threads = Math.min(self.threads, MAX_REPORTED_THREADS);
  const sources = self.sources.map(({ name, isJournal = false, keptIn }) => ({
    name,
    isJournal,
    isKeptInCluster: isInCluster && keptIn !== undefined,
  }));
  return { incarnation, threads, zone, version, sources, returnMs: away?.returnMs };
}
