/** Keeps a restricted node linked to up to three full nodes, and finds others when those fail. */

import { randomUUID } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { isDeepStrictEqual } from "node:util";
import { status } from "@grpc/grpc-js";
import { BoundedMap } from "../../../../base/bounded-map.js";
import { getOrCreate } from "../../../../base/get-or-create.js";
import { parseHostPort } from "../../../../base/host-port.js";
import { decodeJson, encodeJson } from "../../../../base/json-bytes.js";
import { messageOf } from "../../../../base/message-of.js";
import { orElse } from "../../../../base/or-else.js";
import { MAX_GATEWAYS, type Retirement } from "../../../../cluster/member.js";
import type { Credential } from "../../../../credentials/certificates.js";
import { AdmissionError } from "../../../../credentials/handshake.js";
import type { FullNode, LinkChallenge, LinkDirectory } from "../../../../generated/logmr/v1/link.js";
import type { Log } from "../../../../ports/log.js";
import type { Store } from "../../../../ports/store.js";
import { monotonicMs, processRandom } from "../../../../runtime/clock.js";
import { grpcCandidates } from "../../../../transport/grpc/node-address.js";
import type { Enrollment } from "../../../security/enrollment.js";
import type { LinkStatus } from "../link-protocol.js";
import { Uplink, type UplinkEvents } from "./uplink.js";

/** Key in the store of the full nodes, so that the node finds them after its seeds are gone. */
const DIRECTORY_STATE_KEY = "gateways";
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

export interface UplinksOptions {
  readonly enrollment: Pick<Enrollment, "credential" | "contact">;
  readonly seeds: () => Promise<readonly string[]>;
  readonly store: Pick<Store, "getState" | "putState">;
  readonly log: Log;
  readonly describe: () => Omit<LinkStatus, "process" | "gateways" | "twins">;
  readonly onCall: UplinkEvents["onCall"];
  readonly onRetired: (retirement: Retirement) => void;
  /** The cluster has a new issuer that omits this node. */
  readonly onRemoved: (reason: string) => void;
}

/** What is known about one gRPC address. */
interface Candidate {
  link?: Uplink | undefined;
  gateway?: string;
  failures: number;
  triedAtMs: number;
}

export class Uplinks {
  /** Resolves when a gateway first lists this node as alive. */
  readonly accepted: Promise<unknown>;
  readonly #events = new EventEmitter();
  readonly #options: UplinksOptions;
  readonly #process = randomUUID();
  readonly #candidates = new Map<string, Candidate>();
  /** The gRPC addresses to which each seed has led. */
  readonly #ofSeeds = new Map<string, readonly string[]>();
  readonly #contacting = new Set<string>();
  readonly #warnedAtMs = new BoundedMap<string, number>(256);
  #known: readonly FullNode[];
  #credential: Credential;
  #incarnation = 0;
  #twin: { readonly host: string; readonly untilMs: number } | undefined;
  #contactedAtMs = -Infinity;
  #hasFailed = false;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(options: UplinksOptions) {
    this.#options = options;
    this.#credential = options.enrollment.credential;
    this.#known = orElse(
      () => decodeJson(options.store.getState(DIRECTORY_STATE_KEY) ?? new Uint8Array()) as FullNode[],
      [],
    );
    this.accepted = once(this.#events, "accepted");
    this.#tick();
  }

  get open(): readonly Uplink[] {
    return [...this.#candidates.values()].flatMap(({ link }) => (link?.directory ? link : []));
  }

  /** Sends every gateway a status whose incarnation is higher than `known` and than any earlier one. */
  report(known = 0): void {
    const own = this.#options.describe();
    this.#incarnation = 1 + Math.max(this.#incarnation, own.incarnation, known);
    for (const link of this.open) link.report(this.#statusOf(own));
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#closeAll();
  }

  #statusOf(own = this.#options.describe()): LinkStatus {
    const gateways = this.open.flatMap(({ directory }) => directory?.gateway ?? []);
    return {
      ...own,
      incarnation: this.#incarnation,
      process: this.#process,
      gateways,
      twins: this.#twin ? [this.#twin.host] : [],
    };
  }

  #closeAll(): void {
    for (const { link } of this.#candidates.values()) link?.close();
    this.#candidates.clear();
  }

  #tick(): void {
    clearTimeout(this.#timer);
    if (this.#isStopped) return;
    const [nowMs, { open }] = [monotonicMs(), this];
    const linked = new Set(open.map(({ directory }) => directory?.gateway));
    const addresses = new Set([...this.#known.map(({ grpc }) => grpc), ...[...this.#ofSeeds.values()].flat()]);
    for (const [address, { link }] of this.#candidates)
      if (link === undefined && !addresses.has(address)) this.#candidates.delete(address);
    const starting = [...this.#candidates.values()].filter(
      ({ link, triedAtMs }) => link && !link.directory && nowMs - triedAtMs < HEAD_START_MS,
    );
    const lacking = Math.min(MAX_GATEWAYS, Math.max(1, this.#known.length)) - open.length;
    const due = [...addresses].filter((address) => {
      const { link, gateway, failures = 0, triedAtMs = -Infinity } = this.#candidates.get(address) ?? {};
      const pauseMs = Math.min(RETRY_MS.min * 2 ** failures, open.length === 0 ? RETRY_MS.unlinked : RETRY_MS.linked);
      const id = this.#known.find(({ grpc }) => grpc === address)?.id ?? gateway;
      return link === undefined && !linked.has(id) && nowMs - triedAtMs >= pauseMs;
    });
    due.sort(
      (left, right) => (this.#candidates.get(left)?.failures ?? 0) - (this.#candidates.get(right)?.failures ?? 0),
    );
    for (const address of due.slice(0, Math.max(0, lacking - starting.length))) this.#connect(address);
    if (
      nowMs - this.#contactedAtMs >=
      CONTACT_MS[open.length === 0 ? "unlinked" : this.#hasFailed ? "failing" : "healthy"]
    )
      void this.#contactAll();
    if (this.#twin !== undefined && nowMs > this.#twin.untilMs) {
      this.#twin = undefined;
      this.report();
    }
    this.#timer = setTimeout(() => this.#tick(), lacking > 0 ? TICK_MS.busy : TICK_MS.idle);
  }

  /** Asks a few seeds, and one known node, in case the seeds are gone. */
  async #contactAll(): Promise<void> {
    [this.#contactedAtMs, this.#hasFailed] = [monotonicMs(), false];
    const seeds = await this.#options.seeds().catch((): readonly string[] => []);
    const listens = this.#known.map(({ listen }) => listen);
    for (const address of [...sampleOf(seeds, MAX_GATEWAYS), ...sampleOf(listens, 1)]) {
      if (this.#contacting.has(address)) continue;
      this.#contacting.add(address);
      void this.#contact(address, seeds.includes(address)).finally(() => this.#contacting.delete(address));
    }
  }

  async #contact(address: string, isSeed: boolean): Promise<void> {
    const { enrollment, log, onRemoved } = this.#options;
    try {
      const grpc = await enrollment.contact(address);
      // A seed may be a forwarded port or a load balancer.
      const isDirect = !isSeed || parseHostPort(grpc).host === parseHostPort(address).host;
      this.#ofSeeds.set(isSeed ? address : "", isDirect ? [grpc] : [grpc, ...grpcCandidates(address, grpc)]);
      if (enrollment.credential !== this.#credential) {
        log.warn({}, "The cluster has a new issuer; linking again with a new certificate");
        this.#credential = enrollment.credential;
        this.#closeAll();
      }
      this.#tick();
    } catch (error) {
      if (error instanceof AdmissionError) onRemoved(error.message);
      else if (this.open.length === 0) this.#warn(address, messageOf(error), "Cannot connect; retrying");
    }
  }

  #connect(address: string): void {
    const candidate = getOrCreate(this.#candidates, address, (): Candidate => ({ failures: 0, triedAtMs: 0 }));
    const link = new Uplink(address, this.#credential, {
      onCall: this.#options.onCall,
      onEvent: (event) => {
        if (event.$case === "directory") this.#onDirectory(candidate, link, event.value);
        else if (event.$case === "challenge") this.#onChallenge(link, event.value);
        else if (event.$case === "retired")
          this.#options.onRetired({ by: event.value.by, atMs: Number(event.value.atMs) });
        else {
          candidate.failures = 0;
          this.#options.log.info({ address }, "Linked to a full node");
          this.#events.emit("accepted");
        }
      },
      onLost: (error) => {
        Object.assign(candidate, { link: undefined, failures: candidate.failures + 1 });
        this.#hasFailed = true;
        const reason =
          error?.code === status.CANCELLED && !link.directory
            ? "no response; allow outgoing connections to this port"
            : error?.details;
        this.#warn(
          address,
          reason ?? "it closed the link",
          link.directory ? "Lost a link; retrying" : "Cannot link to a full node; retrying",
        );
        if (link.directory) this.report();
        this.#tick();
      },
    });
    Object.assign(candidate, { link, triedAtMs: monotonicMs() });
  }

  #onDirectory(candidate: Candidate, link: Uplink, directory: LinkDirectory): void {
    const others = this.open.filter((other) => other !== link);
    const isNew = link.directory === undefined;
    candidate.gateway = directory.gateway;
    if (others.length >= MAX_GATEWAYS || others.some((other) => other.directory?.gateway === directory.gateway)) {
      link.close();
      Object.assign(candidate, { link: undefined, failures: candidate.failures + 1 });
      return;
    }
    link.directory = directory;
    if (!isDeepStrictEqual(this.#known, directory.nodes))
      this.#options.store.putState(DIRECTORY_STATE_KEY, encodeJson(directory.nodes));
    this.#known = directory.nodes;
    if (isNew) this.report();
    this.#tick();
  }

  #onChallenge(link: Uplink, { incarnation, twin }: LinkChallenge): void {
    const isNewTwin = twin !== "" && this.#twin === undefined;
    if (twin !== "") this.#twin = { host: twin, untilMs: monotonicMs() + TWIN_MS };
    if (isNewTwin || incarnation >= this.#incarnation) this.report(incarnation);
    else link.report(this.#statusOf());
  }

  #warn(address: string, reason: string, message: string): void {
    const key = `${address} ${message}`;
    if (this.#isStopped || monotonicMs() - (this.#warnedAtMs.get(key) ?? -Infinity) < WARNING_MS) return;
    this.#warnedAtMs.set(key, monotonicMs());
    this.#options.log.warn({ address, reason }, message);
  }
}

/** Returns up to `count` consecutive items from a random start. */
function sampleOf(items: readonly string[], count: number): readonly string[] {
  const start = Math.floor(processRandom.next() * items.length);
  return [...items.slice(start), ...items.slice(0, start)].slice(0, count);
}
