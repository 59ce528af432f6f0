/** One command of a user: it opens a snapshot on a random node, runs a few queries, and fails over like the real client. */

import { SEMANTICS_VERSION } from "../../src/job/manifest.js";
import { jobIdOf } from "../../src/job/request.js";
import type { RandomStream } from "../support/random-stream.js";
import { InvariantError } from "./invariants.js";
import type { SimulatedCluster } from "./simulated-cluster.js";
import type { SimulatedNode } from "./simulated-node.js";
import {
  type Connection,
  LISTING_SQL,
  type QueryOutcome,
  SimulatedSnapshot,
  searchRequest,
} from "./simulated-snapshot.js";
import { SnapshotOracle } from "./snapshot-oracle.js";

/** A search accepts guessed fields, a page does not, and a report runs jobs. Only a lenient one may be incomplete. */
export const COMMANDS = ["search", "search", "page", "report", "lenient report"] as const;
export type Command = (typeof COMMANDS)[number];

export const REPORT_DEADLINE_MS = 10_000;
const RETRY_MS = 500;
const MAX_FAILOVERS = 12;

export class SearchClient {
  readonly name: string;
  readonly command: Command;
  /** When the current query or opening began. Undefined between two of them. */
  waitingSinceMs: number | undefined;
  /** How it ended, such as `COMPLETED` or the code of a refusal, and the details. */
  end: { readonly code: string; readonly message: string } | undefined;
  readonly #cluster: SimulatedCluster;
  readonly #random: RandomStream;
  readonly #snapshot: SimulatedSnapshot;
  readonly #oracle: SnapshotOracle;
  node: SimulatedNode;
  #queriesLeft: number;
  #failovers = 0;
  #progress = { job: "", bytes: 0, atMs: 0 };

  constructor(cluster: SimulatedCluster, name: string, command: Command, node?: SimulatedNode) {
    this.name = name;
    this.command = command;
    this.#cluster = cluster;
    this.#random = cluster.stream(name);
    this.#oracle = new SnapshotOracle(cluster.sources, cluster.time.nowMs);
    this.node = node ?? this.#pickNode();
    this.#queriesLeft = this.#random.integer(1, 3);
    const { dropsHolders: _, ...report } = {
      ...searchRequest(LISTING_SQL),
      allowIncomplete: command !== "report",
      deadlineMs: REPORT_DEADLINE_MS,
    };
    this.#snapshot = new SimulatedSnapshot(
      this.#connection,
      name,
      command === "search",
      command.endsWith("report") ? report : undefined,
    );
    this.#begin("open");
  }

  /** Returns when the client's node last showed more bytes of its job as done. Each call takes a sample. */
  sampleProgressMs(): number {
    const { jobKey } = this.#snapshot;
    const job = jobKey === undefined ? "" : jobIdOf(jobKey, undefined);
    const bytes = this.node.driver?.jobs().find(({ id }) => id === job)?.bytesDone ?? 0;
    if (bytes > (job === this.#progress.job ? this.#progress.bytes : 0))
      this.#progress = { job, bytes, atMs: this.#cluster.time.nowMs };
    return this.#progress.atMs;
  }

  #pickNode(): SimulatedNode {
    return this.#random.pick(this.#cluster.remaining.filter(({ semantics }) => semantics === SEMANTICS_VERSION));
  }

  readonly #connection: Connection = (call, done) => {
    const { time, sources, trace } = this.#cluster;
    const node = this.node;
    const isRunning = node.process.life();
    let state: "pending" | "answered" | "abandoned" = "pending";
    const watch = (): void => {
      if (state === "answered") return;
      if (state === "pending" && isRunning()) return void time.schedule(RETRY_MS, watch);
      this.#failovers += 1;
      this.node = this.#pickNode();
      if (this.#failovers > MAX_FAILOVERS) this.end = { code: "no-node", message: "" };
      else this.#connection(call, done);
    };
    time.schedule(RETRY_MS, watch);
    trace.event(`${this.name} calls ${node.id}: ${this.#snapshot.machine.state}`);
    node.process.guard(() => {
      const members = node.driver?.view().members ?? [];
      for (const file of sources.files)
        if (!members.some(({ id }) => id === file.node)) this.#oracle.unknown.add(file.node);
      call(node, (reply) => {
        if (state !== "pending") throw new InvariantError(`${node.id} answered a call of ${this.name} twice`);
        state = reply === "elsewhere" ? "abandoned" : "answered";
        if (reply !== "elsewhere") time.schedule(1, () => done(reply));
      });
    })();
  };

  #begin(action: "open" | "query"): void {
    this.waitingSinceMs = this.#cluster.time.nowMs;
    this.#snapshot[action]((outcome) => {
      this.waitingSinceMs = undefined;
      this.#take(outcome);
    });
  }

  #take(outcome: QueryOutcome): void {
    const { time, tally, trace } = this.#cluster;
    const { machine } = this.#snapshot;
    trace.event(`${this.name} is ${machine.state}: ${outcome.kind}`);
    tally.add(`${machine.state} snapshots`);
    if (outcome.kind === "refused") this.end = outcome;
    if (outcome.kind === "rewrite") machine.dropGuess();
    if (outcome.kind === "result") {
      const { status, table } = outcome.job;
      if (table !== undefined) this.#oracle.check(status, table);
      tally.add(`${status.state} ${outcome.way === "job" ? "jobs of snapshots" : "small queries"}`);
      this.#queriesLeft -= 1;
      if (table === undefined || this.#queriesLeft === 0)
        this.end = { code: status.state, message: status.error ?? status.absentHolders.join() };
    }
    if (this.end === undefined) time.schedule(this.#random.pick([1, 1, 50, 1500]), () => this.#begin("query"));
  }
}
