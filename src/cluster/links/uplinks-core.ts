/**
 * A restricted node's side of the links. It keeps the node linked to up to three full nodes, and finds others when those fail. This is a
 * sans-IO state machine: time and randomness are arguments, and effects are returned.
 */

import { BoundedMap } from "../../base/bounded-map.js";
import { canonicalJson } from "../../base/canonical-json.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { MAX_GATEWAYS } from "../member.js";
import type { Directory, FullNode, GatewayMessage, LinkStatus, OwnStatus } from "./link-messages.js";
import { type Now, OwnClock } from "./own-clock.js";
import type { UplinksEffect, UplinksInput } from "./uplinks-events.js";

/** A node without any link retries sooner. */
const RETRY_MS = { min: 250, unlinked: 2_000, linked: 15_000 };
/**
 * How often the peer-to-peer ports are asked for their addresses and their issuer. Even a healthy node must ask, because a gateway
 * that was removed from the cluster would not say so.
 */
const CONTACT_MS = { unlinked: 2_000, failing: 15_000, healthy: 600_000 };
/** An attempt that takes longer no longer keeps the next candidate waiting. */
const HEAD_START_MS = 1_000;
const TICK_MS = { busy: 250, idle: 5_000 };
const WARNING_MS = 60_000;
const TWIN_MS = 120_000;

/** What is known about one gRPC address. */
interface Candidate {
  /** Whether a link is open or connecting. */
  hasLink: boolean;
  /** The gateway's latest directory. Undefined unless the link is open. */
  directory: Directory | undefined;
  /** The ID of the node that last responded there. */
  gateway: string | undefined;
  failures: number;
  triedAtMs: number;
}

export class UplinksCore {
  /** When the next tick is due, on the monotonic clock. */
  dueMs = 0;
  readonly #process: string;
  readonly #candidates = new Map<string, Candidate>();
  /** The gRPC addresses to which each seed has led. */
  readonly #ofSeeds = new Map<string, readonly string[]>();
  /** Whether each address that is being contacted is a seed. */
  readonly #contacting = new Map<string, boolean>();
  readonly #warnedAtMs = new BoundedMap<string, number>(256);
  readonly #clock = new OwnClock();
  #own: OwnStatus;
  #known: readonly FullNode[];
  #incarnation = 0;
  #twin: { readonly host: string; readonly untilMs: number } | undefined;
  #contactedAtMs = Number.NEGATIVE_INFINITY;
  #hasFailed = false;
  #now: Now = { nowMs: 0, wallMs: 0 };
  #effects: UplinksEffect[] = [];

  /** `process` is unique to this run of the node. `known` are the nodes that an earlier run has remembered. */
  constructor(process: string, own: OwnStatus, known: readonly FullNode[]) {
    this.#process = process;
    this.#own = own;
    this.#known = known;
  }

  /** The directories of the open links, by address. */
  get open(): ReadonlyMap<string, Directory> {
    return new Map(
      [...this.#candidates].flatMap(([address, { directory }]) => (directory ? [[address, directory]] : [])),
    );
  }

  /** Handles one input and returns effects to apply in order. `random` is a fresh number in [0, 1). */
  step(now: Now, random: number, input: UplinksInput): readonly UplinksEffect[] {
    this.#now = now;
    this.#effects = [];
    switch (input.kind) {
      case "tick":
        break;
      case "own":
        this.#own = input.own;
        this.#report();
        break;
      case "seeds":
        this.#contactSome(input.seeds, random);
        break;
      case "contacted":
        this.#ofSeeds.set(this.#contacting.get(input.address) ? input.address : "", input.grpc);
        this.#contacting.delete(input.address);
        if (input.isRenewed) this.#closeAll();
        break;
      case "contact-failed":
        this.#contacting.delete(input.address);
        if (this.open.size === 0) this.#warn(input.address, input.reason, "Cannot connect; retrying");
        break;
      case "message":
        this.#onMessage(input.address, input.message);
        break;
      case "lost":
        this.#onLost(input.address, input.reason);
        break;
    }
    this.#advance();
    return this.#effects;
  }

  /** Does whatever is due. */
  #advance(): void {
    const { nowMs } = this.#now;
    const { open } = this;
    const lacking = Math.min(MAX_GATEWAYS, Math.max(1, this.#known.length)) - open.size;
    this.#connectSome(lacking, open);
    const contactMs = CONTACT_MS[open.size === 0 ? "unlinked" : this.#hasFailed ? "failing" : "healthy"];
    if (nowMs - this.#contactedAtMs >= contactMs) {
      this.#contactedAtMs = nowMs;
      this.#hasFailed = false;
      this.#effects.push({ kind: "find-seeds" });
    }
    if (this.#twin !== undefined && nowMs > this.#twin.untilMs) {
      this.#twin = undefined;
      this.#report();
    }
    // The same gateway is asked each time, because two may disagree.
    const [address] = open.keys();
    if (address !== undefined && this.#clock.beginProbe(this.#now))
      this.#effects.push({ kind: "report", address, status: { ...this.#status(), sentMs: nowMs } });
    this.dueMs = nowMs + (lacking > 0 ? TICK_MS.busy : TICK_MS.idle);
  }

  #connectSome(lacking: number, open: ReadonlyMap<string, Directory>): void {
    const { nowMs } = this.#now;
    const linked = new Set<string | undefined>(Array.from(open.values(), ({ gateway }) => gateway));
    const addresses = new Set([...this.#known.map(({ grpc }) => grpc), ...[...this.#ofSeeds.values()].flat()]);
    for (const [address, { hasLink }] of this.#candidates)
      if (!hasLink && !addresses.has(address)) this.#candidates.delete(address);
    const starting = [...this.#candidates.values()].filter(
      ({ hasLink, directory, triedAtMs }) => hasLink && !directory && nowMs - triedAtMs < HEAD_START_MS,
    );
    const due = [...addresses].filter((address) => {
      const { hasLink, gateway, failures = 0, triedAtMs = -Infinity } = this.#candidates.get(address) ?? {};
      const pauseMs = Math.min(RETRY_MS.min * 2 ** failures, open.size === 0 ? RETRY_MS.unlinked : RETRY_MS.linked);
      const id = this.#known.find(({ grpc }) => grpc === address)?.id ?? gateway;
      return !hasLink && !linked.has(id) && nowMs - triedAtMs >= pauseMs;
    });
    const failuresOf = (address: string): number => this.#candidates.get(address)?.failures ?? 0;
    due.sort((left, right) => failuresOf(left) - failuresOf(right));
    for (const address of due.slice(0, Math.max(0, lacking - starting.length))) {
      const candidate = getOrCreate(this.#candidates, address, newCandidate);
      candidate.hasLink = true;
      candidate.triedAtMs = nowMs;
      this.#effects.push({ kind: "connect", address });
    }
  }

  /** Asks a few seeds, and one known node, in case the seeds are gone. */
  #contactSome(seeds: readonly string[], random: number): void {
    const listens = this.#known.map(({ listen }) => listen);
    for (const address of [...sampleOf(seeds, MAX_GATEWAYS, random), ...sampleOf(listens, 1, random)]) {
      if (this.#contacting.has(address)) continue;
      const isSeed = seeds.includes(address);
      this.#contacting.set(address, isSeed);
      this.#effects.push({ kind: "contact", address, isSeed });
    }
  }

  #onMessage(address: string, message: GatewayMessage): void {
    const candidate = this.#candidates.get(address);
    if (!candidate?.hasLink) return;
    switch (message.kind) {
      case "directory":
        this.#onDirectory(address, candidate, message.directory);
        return;
      case "challenge":
        this.#onChallenge(address, message.incarnation, message.twin);
        return;
      case "accepted":
        candidate.failures = 0;
        this.#effects.push({ kind: "accepted", address });
        return;
      case "retired":
        this.#effects.push({ kind: "retired", retirement: message.retirement });
        return;
      case "clock":
        if (this.#clock.record(this.#now, message.sentMs, message.wallMs)) this.#report();
        return;
    }
  }

  #onDirectory(address: string, candidate: Candidate, directory: Directory): void {
    const others = [...this.open].flatMap(([other, { gateway }]) => (other === address ? [] : gateway));
    const isNew = candidate.directory === undefined;
    candidate.gateway = directory.gateway;
    if (others.length >= MAX_GATEWAYS || others.includes(directory.gateway)) {
      this.#effects.push({ kind: "close", address });
      markFailed(candidate);
      return;
    }
    candidate.directory = directory;
    this.#adoptDirectory(directory);
    if (isNew) this.#report();
  }

  /** The longest directory counts, because a gateway that has lost its disk lists only itself until it has rejoined. */
  #adoptDirectory(latest?: Directory): void {
    const directories = [...(latest ? [latest] : []), ...this.open.values()];
    const [{ nodes } = { nodes: this.#known }] = directories.sort(
      (left, right) => right.nodes.length - left.nodes.length,
    );
    if (canonicalJson(this.#known) !== canonicalJson(nodes)) this.#effects.push({ kind: "remember", nodes });
    this.#known = nodes;
  }

  #onChallenge(address: string, incarnation: number, twin: string): void {
    const isNewTwin = twin !== "" && this.#twin === undefined;
    if (twin !== "") this.#twin = { host: twin, untilMs: this.#now.nowMs + TWIN_MS };
    if (isNewTwin || incarnation >= this.#incarnation) this.#report(incarnation);
    else this.#effects.push({ kind: "report", address, status: this.#status() });
  }

  #onLost(address: string, reason: string): void {
    const candidate = this.#candidates.get(address);
    if (!candidate?.hasLink) return;
    const wasOpen = candidate.directory !== undefined;
    markFailed(candidate);
    this.#hasFailed = true;
    this.#warn(address, reason, wasOpen ? "Lost a link; retrying" : "Cannot link to a full node; retrying");
    if (!wasOpen) return;
    this.#adoptDirectory();
    this.#report();
  }

  /** Sends every gateway a status whose incarnation is higher than `known` and than any earlier one. */
  #report(known = 0): void {
    this.#incarnation = 1 + Math.max(this.#incarnation, this.#own.incarnation, known);
    const status = this.#status();
    for (const address of this.open.keys()) this.#effects.push({ kind: "report", address, status });
  }

  #status(): LinkStatus {
    return {
      ...this.#own,
      incarnation: this.#incarnation,
      process: this.#process,
      gateways: Array.from(this.open.values(), ({ gateway }) => gateway),
      twins: this.#twin ? [this.#twin.host] : [],
      clockSkewMs: this.#clock.skewMs,
    };
  }

  #closeAll(): void {
    for (const [address, { hasLink }] of this.#candidates) if (hasLink) this.#effects.push({ kind: "close", address });
    this.#candidates.clear();
  }

  #warn(address: string, reason: string, message: string): void {
    const key = `${address} ${message}`;
    if (this.#now.nowMs - (this.#warnedAtMs.get(key) ?? -Infinity) < WARNING_MS) return;
    this.#warnedAtMs.set(key, this.#now.nowMs);
    this.#effects.push({ kind: "warn", address, reason, message });
  }
}

const newCandidate = (): Candidate => ({
  hasLink: false,
  directory: undefined,
  gateway: undefined,
  failures: 0,
  triedAtMs: 0,
});

function markFailed(candidate: Candidate): void {
  candidate.hasLink = false;
  candidate.directory = undefined;
  candidate.failures += 1;
}

/** Returns up to `count` consecutive items from a random start. */
function sampleOf(items: readonly string[], count: number, random: number): readonly string[] {
  const start = Math.floor(random * items.length);
  return [...items.slice(start), ...items.slice(0, start)].slice(0, count);
}
