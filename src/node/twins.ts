/**
 * Handles twins: other processes with this node's identity, which come from a copy of its data directory. Twins would
 * hide each other's files, so the one that started later exits. The other one lists it in its member record, until the
 * twin's machine joins with an identity of its own.
 */

import { hostname } from "node:os";
import { isHostPort, parseHostPort } from "../base/host-port.js";
import { nameList } from "../base/name-list.js";
import { fullView, generationOf, MAX_TWINS, type NodeDescription, type View } from "../cluster/member.js";
import type { NodeProcess } from "../generated/logmr/v1/exchange.js";
import { type Note, noteOf } from "../job/note.js";
import { monotonicMs } from "../runtime/clock.js";
import { identityAt } from "./adapters/grpc/peers/node-identity.js";
import { PROCESS_START } from "./adapters/grpc/peers/process-start.js";
import type { TwinHandler } from "./adapters/libp2p/twin-streams.js";
import type { NodeDriver } from "./driver/node-driver.js";
import type { DataDir } from "./open-data-dir.js";
import { ConfigError } from "./settings/config.js";

/** Store keys for this node's first and previous gRPC addresses. */
const FIRST_ADDRESS = "first-address";
const LAST_ADDRESS = "address";
/** Minimum time between checks of one address. Stale records of this node's old addresses circulate for a while. */
const RECHECK_MS = 60_000;
const REVIEW_INTERVAL_MS = 1_000;
const MAX_TRACKED_TWINS = 1_024;
/** Peers reject a member record with a longer text. */
const MAX_ADDRESS_LENGTH = 256;

interface TwinOptions extends Pick<DataDir, "store" | "trust" | "log"> {
  readonly self: NodeDescription;
  readonly dataDir: string;
  readonly node: Pick<NodeDriver, "view" | "updateDescription">;
  /** Called if this process must exit. */
  readonly onUnusable: (error: ConfigError) => void;
}

export class Twins implements TwinHandler {
  readonly #options: TwinOptions;
  readonly #checkedAtMs = new Map<string, number>();
  /** For the gRPC address of each twin, the name that it would get with a new identity, or "" if that is unknown. */
  readonly #twins = new Map<string, string>();
  #hasMoved = true;
  #mayBeCopy = false;
  #review: NodeJS.Timeout | undefined;

  constructor(options: TwinOptions) {
    this.#options = options;
  }

  /** Checks the node's previous address. Returns a function that stops the timer. */
  start(): () => void {
    const { store, self } = this.#options;
    const stored = store.getState(LAST_ADDRESS);
    const last = stored && Buffer.from(stored).toString();
    store.putState(LAST_ADDRESS, Buffer.from(self.grpc));
    const first = store.getState(FIRST_ADDRESS) ?? Buffer.from(last ?? self.grpc);
    this.#mayBeCopy = Buffer.from(first).toString() !== self.grpc;
    store.putState(FIRST_ADDRESS, Buffer.from(first));
    this.#hasMoved = last !== self.grpc;
    // A restricted node has no address.
    if (last !== undefined && isHostPort(last)) void this.#probe(last);
    return () => clearTimeout(this.#review);
  }

  describe(): NodeProcess {
    const { id, grpc } = this.#options.self;
    return { id, grpc, start: PROCESS_START.id, runningMs: monotonicMs() - PROCESS_START.atMs, hostname: hostname() };
  }

  /** A twin's uptime has grown since it was measured, so the two never both exit. */
  meet(twin: NodeProcess): void {
    const { self, dataDir, onUnusable } = this.#options;
    if (twin.id !== self.id || twin.start === PROCESS_START.id) return;
    if (twin.runningMs <= this.describe().runningMs) {
      this.#report(twin.grpc, twin.hostname);
      return;
    }
    const problem = `${self.name} is already running at ${twin.grpc} with this identity; either ${dataDir} or that node's data directory is a copy`;
    onUnusable(new ConfigError("copied-data-dir", `${problem}. Start the copy once with --new-identity`));
  }

  /** Checks a record that has this node's ID and another address. */
  check({ grpc, incarnation }: NodeDescription): void {
    const { self } = this.#options;
    if (!isHostPort(grpc)) return;
    // Another machine has run since this data directory last did, here. A backup that is restored elsewhere has moved.
    const isFork = !this.#hasMoved && generationOf(incarnation) >= generationOf(self.incarnation);
    if (isFork && parseHostPort(grpc).host !== parseHostPort(self.grpc).host) this.#report(grpc, "");
    void this.#probe(grpc);
  }

  async #probe(grpc: string): Promise<void> {
    const nowMs = monotonicMs();
    if (nowMs - (this.#checkedAtMs.get(grpc) ?? Number.NEGATIVE_INFINITY) < RECHECK_MS) return;
    this.#checkedAtMs.set(grpc, nowMs);
    const answer = await identityAt(grpc, this.#options.trust?.credential, this.describe());
    if (answer === undefined || answer.start === "") return;
    this.meet({ ...answer, runningMs: Number(answer.runningMs), grpc, hostname: "" });
  }

  #report(grpc: string, machine: string): void {
    const { node, log } = this.#options;
    if (this.#twins.has(grpc) || this.#twins.size >= MAX_TRACKED_TWINS || grpc.length > MAX_ADDRESS_LENGTH) return;
    const isTaken = node.view().members.some(({ id, name }) => id !== this.#options.self.id && name === machine);
    this.#twins.set(grpc, isTaken ? "" : machine);
    log.error({ grpc }, "Another machine has this node's identity; start the copy once with --new-identity");
    this.#update(true);
  }

  #update(isAdded: boolean): void {
    const { node, self } = this.#options;
    const before = this.#twins.size;
    const others = fullView(node.view()).members.filter(({ id, state }) => id !== self.id && state === "alive");
    const [addresses, names] = [new Set(others.map(({ grpc }) => grpc)), new Set(others.map(({ name }) => name))];
    for (const [grpc, name] of this.#twins) if (addresses.has(grpc) || names.has(name)) this.#twins.delete(grpc);
    if (isAdded || this.#twins.size < before)
      node.updateDescription({ twins: [...this.#twins.keys()].slice(0, MAX_TWINS), mayBeCopy: this.#mayBeCopy });
    clearTimeout(this.#review);
    if (this.#twins.size > 0) this.#review = setTimeout(() => this.#update(false), REVIEW_INTERVAL_MS).unref();
  }
}

/** Returns the notes to attach to query results. */
export const twinNotes = ({ members }: View): readonly Note[] =>
  members.flatMap(({ name, grpc, state, twins = [] }) => {
    if (twins.length === 0 || state === "left") return [];
    const problem = `The identity of ${name} (${grpc}) was also used at ${nameList(twins)}, whose logs are missing.`;
    return noteOf("duplicate-identity", `${problem} Start the copy once with --new-identity.`);
  });
