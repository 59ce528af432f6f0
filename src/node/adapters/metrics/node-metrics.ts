/**
 * What `/metrics` tells of a node, in the names and units that Prometheus recommends. Counters and times come from the ports
 * that `metered-ports.ts` wraps; what has a state, such as members and jobs, is asked of the node at each scrape.
 */

import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import { isRetired, type MemberState, PROTOCOL_VERSION } from "../../../cluster/member.js";
import { SEMANTICS_VERSION } from "../../../job/manifest.js";
import { JOB_STATES } from "../../../job/status.js";
import type { PullFailure } from "../../../ports/exchange.js";
import type { ClockSkew } from "../../clock-skew.js";
import type { NodeService } from "../../node-service.js";
import { type Callers, ENDS_SOON_MS } from "../../security/callers.js";

/** What a node is asked at each scrape. */
type ObservedNode = Pick<NodeService, "view" | "jobCounts" | "backlog" | "scannedBytes">;

/** Sizes on disk, in bytes. */
export interface DiskFigures {
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** Of the files of job records and of finished vertices. */
  readonly storeBytes: Readonly<Record<"records" | "vertices", number>>;
}

const WORK = ["scan", "merge", "finish"] as const;
export type Work = (typeof WORK)[number];

const PULL_FAILURES = {
  "unknown-job": true,
  "not-holder": true,
  declined: true,
  "input-changed": true,
  failed: true,
  unreachable: true,
} as const satisfies Record<PullFailure, true>;

/** How a pull of a vertex ended: `partial`, `places` of a value that is too large to send, or why there was none. */
const PULL_OUTCOMES = ["partial", "places", ...(Object.keys(PULL_FAILURES) as PullFailure[])] as const;
export type PullOutcome = (typeof PULL_OUTCOMES)[number];

/** How a request of another node for a vertex was answered: `found` in the store, `computed` for it, or not at all. */
const SERVED_OUTCOMES = ["found", "computed", "places", "failed"] as const;

const MEMBER_STATES: readonly MemberState[] = ["alive", "suspect", "dead", "left"];

/** Seconds: a span takes tenths of a second to scan, a root of many groups minutes to merge. */
const WORK_BUCKETS = [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300];

export class NodeMetrics {
  readonly #registry = new Registry();
  readonly #registers = [this.#registry];
  readonly #disk: () => DiskFigures;
  #node: ObservedNode | undefined;
  #clocks: Pick<ClockSkew, "maxOffsetMs"> | undefined;
  #callers: Pick<Callers, "ends"> | undefined;

  readonly lines = this.#counter("logmr_scanned_lines_total", "Lines that this node has read.");
  readonly unparsedLines = this.#counter(
    "logmr_unparsed_lines_total",
    "Lines that this node has read and that are no rows of their format.",
  );
  readonly quarantinedRanges = this.#counter(
    "logmr_quarantined_ranges_total",
    "Ranges of files that scans left out because no process survived reading them.",
  );
  readonly work = this.#histogram<"kind">(
    "logmr_work_duration_seconds",
    "Time from the moment that work is given to the threads until it is done: scan, merge, or finish of an answer.",
    ["kind"],
  );
  readonly workFailures = this.#counter("logmr_work_failures_total", "Work of the threads that failed.", ["kind"]);
  readonly pulls = this.#histogram(
    "logmr_pull_duration_seconds",
    "Time that pulls of results from other nodes took. What is not a partial is asked for elsewhere.",
    ["outcome"],
  );
  readonly pullsServed = this.#counter(
    "logmr_pulls_served_total",
    "Results that other nodes asked for, by whether they were in the store.",
    ["outcome"],
  );
  readonly receivedBytes = this.#counter("logmr_received_bytes_total", "Bytes of results from other nodes.");
  readonly sentBytes = this.#counter("logmr_sent_bytes_total", "Bytes of results sent to other nodes.");

  constructor(version: string, disk: () => DiskFigures) {
    this.#disk = disk;
    collectDefaultMetrics({ register: this.#registry });
    const info = this.#gauge("logmr_build_info", "Always 1; the versions are labels.", [
      "version",
      "protocol_version",
      "semantics_version",
    ]);
    info.set({ version, protocol_version: PROTOCOL_VERSION, semantics_version: SEMANTICS_VERSION }, 1);
    this.#collectMembersAndJobs();
    this.#collectDisk();
    this.#beginAtZero();
  }

  /** A series that begins with its first event hides that event from `rate`. */
  #beginAtZero(): void {
    for (const kind of WORK) {
      this.work.zero({ kind });
      this.workFailures.inc({ kind }, 0);
    }
    for (const outcome of PULL_OUTCOMES) this.pulls.zero({ outcome });
    for (const outcome of SERVED_OUTCOMES) this.pullsServed.inc({ outcome }, 0);
  }

  /** From now on it tells of this node too. */
  serve(node: ObservedNode, clocks?: Pick<ClockSkew, "maxOffsetMs">): void {
    this.#clocks = clocks;
    this.#node = node;
  }

  /** From now on it tells whose certificates end soon. */
  follow(callers: Pick<Callers, "ends">): void {
    this.#callers = callers;
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  /** In the text format that Prometheus reads. */
  text(): Promise<string> {
    return this.#registry.metrics();
  }

  #collectMembersAndJobs(): void {
    const members = "Members of the cluster as this node sees it, by state.";
    this.#gauge("logmr_members", members, ["state"], (node, gauge) => {
      const seen = node.view().members.filter((member) => !isRetired(member));
      for (const state of MEMBER_STATES) gauge.set({ state }, seen.filter((member) => member.state === state).length);
    });
    const blocked = "Ports of this node that other members cannot open connections to.";
    this.#gauge("logmr_blocked_ports", blocked, [], (node, gauge) => {
      const { self, members: seen } = node.view();
      gauge.set(seen.find(({ id }) => id === self)?.blocked?.length ?? 0);
    });
    const skew = "Largest difference between this node's clock and that of another member.";
    this.#gauge("logmr_clock_skew_seconds", skew, [], (_node, gauge) =>
      gauge.set((this.#clocks?.maxOffsetMs ?? 0) / 1000),
    );
    this.#gauge("logmr_jobs", "Jobs that this node remembers, by state.", ["state"], (node, gauge) => {
      const counts = node.jobCounts();
      for (const state of JOB_STATES) gauge.set({ state }, counts.get(state) ?? 0);
    });
    this.#gauge(
      "logmr_oldest_running_job_seconds",
      "Time since the oldest running job was submitted; 0 without one.",
      [],
      (node, gauge) => {
        const { oldestSubmitMs = Date.now() } = node.backlog();
        gauge.set(Math.max(0, Date.now() - oldestSubmitMs) / 1000);
      },
    );
    this.#gauge(
      "logmr_jobs_lacking_copies",
      "Jobs that this node keeps and that have fewer durable copies than they should.",
      [],
      (node, gauge) => gauge.set(node.backlog().lackingCopies),
    );
    const ending = "Time until a certificate ends that somebody has shown here, for those that end within 14 days.";
    this.#gauge("logmr_certificate_seconds", ending, ["name"], (_node, gauge) => {
      gauge.reset();
      for (const [name, endsMs] of this.#callers?.ends ?? []) {
        const leftMs = endsMs - Date.now();
        if (leftMs < ENDS_SOON_MS) gauge.set({ name }, leftMs / 1000);
      }
    });
    this.#gauge("logmr_queued_bytes", "Bytes of input that wait for a thread of this node.", [], (node, gauge) =>
      gauge.set(node.backlog().queuedBytes),
    );
    new Counter({
      name: "logmr_scanned_bytes_total",
      help: "Bytes of input that this node has scanned since it started.",
      registers: this.#registers,
      collect: this.#whenServing((node, counter: Counter) => {
        counter.reset();
        counter.inc(Math.round(node.scannedBytes()));
      }),
    });
  }

  #collectDisk(): void {
    const disk = this.#disk;
    new Gauge({
      name: "logmr_disk_bytes",
      help: "The disk with the data directory: what is free for this node, and its size.",
      labelNames: ["kind"],
      registers: this.#registers,
      collect() {
        const { freeBytes, totalBytes } = disk();
        this.set({ kind: "free" }, freeBytes);
        this.set({ kind: "total" }, totalBytes);
      },
    });
    new Gauge({
      name: "logmr_store_bytes",
      help: "Size of the files that hold job records and finished vertices.",
      labelNames: ["content"],
      registers: this.#registers,
      collect() {
        const { storeBytes } = disk();
        for (const [content, bytes] of Object.entries(storeBytes)) this.set({ content }, bytes);
      },
    });
  }

  #counter<Label extends string = never>(name: string, help: string, labelNames: Label[] = []): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: this.#registers });
  }

  #histogram<Label extends string>(name: string, help: string, labelNames: Label[]): Histogram<Label> {
    return new Histogram({ name, help, labelNames, buckets: WORK_BUCKETS, registers: this.#registers });
  }

  #gauge<Label extends string>(
    name: string,
    help: string,
    labelNames: Label[],
    collect?: (node: ObservedNode, gauge: Gauge<Label>) => void,
  ): Gauge<Label> {
    const follow = collect === undefined ? {} : { collect: this.#whenServing(collect) };
    return new Gauge({ name, help, labelNames, registers: this.#registers, ...follow });
  }

  /** What prom-client calls at each scrape, with the metric as `this`. */
  #whenServing<Metric>(collect: (node: ObservedNode, metric: Metric) => void): (this: Metric) => void {
    const nodeOf = (): ObservedNode | undefined => this.#node;
    return function (this: Metric): void {
      const node = nodeOf();
      if (node !== undefined) collect(node, this);
    };
  }
}
