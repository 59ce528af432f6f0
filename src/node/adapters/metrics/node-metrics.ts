/**
 * The node's Prometheus metrics. `metered-ports.ts` updates the counters and histograms. Gauges, such as members and
 * jobs, are read from the node on each scrape.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import { addCacheSizes, type CacheSizes, cacheSizes } from "../../../base/cache.js";
import { type DiskSpace, freeShareOf } from "../../../base/disk-space.js";
import { SKIP_STEP_NAMES, skippedBytesOf } from "../../../base/skip-steps.js";
import { isRetired, type MemberState, PROTOCOL_VERSION } from "../../../cluster/member.js";
import { EXPIRY_WARNING_MS } from "../../../credentials/expiry.js";
import { SEMANTICS_VERSION } from "../../../job/manifest.js";
import type { Mask } from "../../../job/masks.js";
import { JOB_STATES } from "../../../job/status.js";
import { includesSource, type Sources } from "../../../job/submitter.js";
import type { KeptCatalog } from "../../../keep/kept-catalog.js";
import type { PullFailure } from "../../../ports/exchange.js";
import type { NodeAlerts } from "../../alerts/node-alerts.js";
import type { ClockSkew } from "../../clock-skew.js";
import type { LogMetrics } from "../../log-metrics/log-metrics.js";
import type { NodeService } from "../../node-service.js";
import type { Callers } from "../../security/callers.js";
import type { QueryLoad } from "../../small/small-service.js";
import { alertMetrics } from "./alert-metrics.js";
import { keepMetrics } from "./keep-metrics.js";
import { metricHealth, seriesText } from "./log-series.js";
import { collectProcessMetrics, withUntypedTotals } from "./process-metrics.js";

/** The node methods that each scrape calls. */
type ObservedNode = Pick<NodeService, "view" | "jobCounts" | "backlog" | "scannedBytes">;

export interface DiskFigures extends DiskSpace {
  /** File sizes of the job store and the vertex cache. */
  readonly storeBytes: Readonly<Record<"records" | "vertices", number>>;
}

const WORK = ["scan", "merge", "finish"] as const;
export type Work = (typeof WORK)[number];

/** A failure of a job's own code is counted as `failed`. */
type CountedFailure = Exclude<PullFailure, "code-failed">;

const PULL_FAILURES = {
  "unknown-job": true,
  "not-holder": true,
  declined: true,
  "input-changed": true,
  failed: true,
  unreachable: true,
} as const satisfies Record<CountedFailure, true>;

/** `partial`, `places` for a value too large to send inline, or the reason for a failure. */
const PULL_OUTCOMES = ["partial", "places", ...(Object.keys(PULL_FAILURES) as CountedFailure[])] as const;
export type PullOutcome = (typeof PULL_OUTCOMES)[number];

/** How a peer's pull was served: `found` in the cache, `computed` on demand, with `places`, or `failed`. */
const SERVED_OUTCOMES = ["found", "computed", "places", "failed"] as const;

const MEMBER_STATES: readonly MemberState[] = ["alive", "suspect", "dead", "left"];

/** In seconds. Scanning a span takes tenths of a second, and merging a large root can take minutes. */
const WORK_BUCKETS = [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300];

/** A scrape reports the previous sizes of the caches if a thread is busy for longer. */
const THREAD_REPLY_MS = 500;

export class NodeMetrics {
  readonly #registry = new Registry();
  readonly #registers = [this.#registry];
  readonly #disk: () => DiskFigures;
  readonly #kept: Pick<KeptCatalog, "statuses"> | undefined;
  readonly #fromLogs: Pick<LogMetrics, "scrape"> | undefined;
  readonly #startMs = Date.now();
  #node: ObservedNode | undefined;
  #clocks: Pick<ClockSkew, "maxOffsetMs"> | undefined;
  #alerts: Pick<NodeAlerts, "states"> | undefined;
  #queries: { load(): QueryLoad } | undefined;
  #threadCaches: () => Promise<CacheSizes> = async () => ({});
  #callers: Pick<Callers, "expirations"> | undefined;

  readonly lines = this.#counter("logmr_scanned_lines_total", "Lines read by this node.");
  readonly unparsedLines = this.#counter("logmr_unparsed_lines_total", "Lines read by this node that did not parse.");
  readonly quarantinedRanges = this.#counter(
    "logmr_quarantined_ranges_total",
    "File ranges that scans skipped because reading them crashed the process.",
  );
  readonly work = this.#histogram<"kind">(
    "logmr_work_duration_seconds",
    "Duration of scan, merge and finish tasks, including time in the queue.",
    ["kind"],
  );
  readonly bucketMerges = this.#counter(
    "logmr_bucket_merges_total",
    "Merges of one hash bucket that this node started, by the number of buckets in their job.",
    ["buckets"],
  );
  readonly workFailures = this.#counter("logmr_work_failures_total", "Scan, merge and finish tasks that failed.", [
    "kind",
  ]);
  readonly pulls = this.#histogram(
    "logmr_pull_duration_seconds",
    "Duration of requests for partial results from other nodes. Failed requests are retried on another node.",
    ["outcome"],
  );
  readonly pullsServed = this.#counter(
    "logmr_pulls_served_total",
    "Requests from other nodes for partial results, by outcome. A cache hit is counted as found.",
    ["outcome"],
  );
  readonly smallQueries = this.#counter(
    "logmr_small_queries_total",
    "Small queries that clients and rules sent to this node, by outcome: result, job, refused or canceled.",
    ["outcome"],
  );
  readonly smallRequests = this.#counter(
    "logmr_small_requests_served_total",
    "Requests of small queries that other nodes sent to this node.",
  );
  readonly receivedBytes = this.#counter(
    "logmr_received_bytes_total",
    "Bytes of partial results received from other nodes.",
  );
  readonly sentBytes = this.#counter("logmr_sent_bytes_total", "Bytes of partial results sent to other nodes.");

  constructor(
    version: string,
    disk: () => DiskFigures,
    kept?: Pick<KeptCatalog, "statuses">,
    fromLogs?: Pick<LogMetrics, "scrape">,
  ) {
    this.#fromLogs = fromLogs;
    this.#disk = disk;
    this.#kept = kept;
    collectProcessMetrics(this.#registry);
    const info = this.#gauge("logmr_build_info", "Always 1; the versions are labels.", [
      "version",
      "protocol_version",
      "semantics_version",
    ]);
    info.set({ version, protocol_version: PROTOCOL_VERSION, semantics_version: SEMANTICS_VERSION }, 1);
    this.#collectMembersAndJobs();
    this.#collectLoad();
    this.#collectDisk();
    this.#collectCaches();
    this.#initializeSeries();
  }

  /** Initializes every series to zero, because `rate` misses the event that creates a series. */
  #initializeSeries(): void {
    for (const kind of WORK) {
      this.work.zero({ kind });
      this.workFailures.inc({ kind }, 0);
    }
    for (const outcome of PULL_OUTCOMES) this.pulls.zero({ outcome });
    for (const outcome of ["result", "job", "refused", "canceled"]) this.smallQueries.inc({ outcome }, 0);
    for (const outcome of SERVED_OUTCOMES) this.pullsServed.inc({ outcome }, 0);
  }

  /** Starts reporting the node's gauges. */
  serve(node: ObservedNode, clocks?: Pick<ClockSkew, "maxOffsetMs">, alerts?: Pick<NodeAlerts, "states">): void {
    this.#alerts = alerts;
    this.#clocks = clocks;
    this.#node = node;
  }

  /** Starts reporting the caches of the main thread, and those that `ofThreads` returns. */
  watchCaches(ofThreads: () => Promise<CacheSizes>): void {
    this.#threadCaches = ofThreads;
  }

  /** Starts reporting the queues of small queries. */
  watchQueries(queries: { load(): QueryLoad }): void {
    this.#queries = queries;
  }

  /** Starts reporting expiring certificates. */
  follow(callers: Pick<Callers, "expirations">): void {
    this.#callers = callers;
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  /** Returns the metrics in the Prometheus text format, with those of the permitted sources and their alert rules. */
  async text(permitted: Sources = "all", mask?: Mask): Promise<string> {
    const rules = alertMetrics(this.#alerts?.states(permitted, mask) ?? []);
    const statuses = (this.#kept?.statuses ?? []).filter(({ source }) => includesSource(permitted, source));
    // Their labels and values come from the original text.
    const fromLogs = mask === undefined ? (this.#fromLogs?.scrape(permitted) ?? []) : [];
    const registries = [
      this.#registry,
      rules,
      keepMetrics(statuses, this.#startMs, Date.now()),
      metricHealth(fromLogs),
    ];
    return (
      await Promise.all([
        ...registries.map((registry) => registry.metrics().then(withUntypedTotals)),
        ...fromLogs.map(seriesText),
      ])
    ).join("\n");
  }

  #collectMembersAndJobs(): void {
    const members = "Cluster members as seen by this node, by state.";
    this.#gauge("logmr_members", members, ["state"], (node, gauge) => {
      const seen = node.view().members.filter((member) => !isRetired(member));
      for (const state of MEMBER_STATES) gauge.set({ state }, seen.filter((member) => member.state === state).length);
    });
    const blocked = "Ports of this node that other members cannot connect to.";
    this.#gauge("logmr_blocked_ports", blocked, [], (node, gauge) => {
      const { self, members: seen } = node.view();
      gauge.set(seen.find(({ id }) => id === self)?.blocked?.length ?? 0);
    });
    const skew = "Largest difference between this node's clock and that of another member.";
    this.#gauge("logmr_clock_skew_seconds", skew, [], (_node, gauge) =>
      gauge.set((this.#clocks?.maxOffsetMs ?? 0) / 1000),
    );
    this.#gauge("logmr_jobs", "Jobs on this node, by state.", ["state"], (node, gauge) => {
      const counts = node.jobCounts();
      for (const state of JOB_STATES) gauge.set({ state }, counts.get(state) ?? 0);
    });
    this.#gauge(
      "logmr_oldest_running_job_seconds",
      "Time since the oldest running job was submitted, or 0 if none is running.",
      [],
      (node, gauge) => {
        const { oldestSubmitMs = Date.now() } = node.backlog();
        gauge.set(Math.max(0, Date.now() - oldestSubmitMs) / 1000);
      },
    );
    this.#gauge(
      "logmr_jobs_lacking_copies",
      "Jobs stored on this node that have too few replicas.",
      [],
      (node, gauge) => gauge.set(node.backlog().underReplicatedJobs),
    );
    const expiry = "Time until a user certificate presented to this node expires, if less than 14 days.";
    this.#gauge("logmr_certificate_seconds", expiry, ["name"], (_node, gauge) => {
      gauge.reset();
      for (const [name, expiresAtMs] of this.#callers?.expirations ?? []) {
        const leftMs = expiresAtMs - Date.now();
        if (leftMs < EXPIRY_WARNING_MS) gauge.set({ name }, leftMs / 1000);
      }
    });
    this.#gauge("logmr_queued_bytes", "Bytes of input waiting for a thread.", [], (node, gauge) =>
      gauge.set(node.backlog().queuedBytes),
    );
    new Counter({
      name: "logmr_scanned_bytes_total",
      help: "Bytes of input scanned by this node.",
      registers: this.#registers,
      collect: this.#whenServing((node, counter: Counter) => {
        counter.reset();
        counter.inc(Math.round(node.scannedBytes()));
      }),
    });
    new Counter({
      name: "logmr_skipped_bytes_total",
      help: "Bytes of input that this node did not have to scan or parse, by the step that skipped them.",
      labelNames: ["step"],
      registers: this.#registers,
      collect: this.#whenServing((_node, counter: Counter) => {
        counter.reset();
        for (const step of SKIP_STEP_NAMES) counter.inc({ step }, skippedBytesOf(step));
      }),
    });
  }

  #collectLoad(): void {
    const waiting =
      "Work that waits for a slot, by kind: the queries of clients, or the tasks of searches on this holder.";
    this.#gauge("logmr_waiting_work", waiting, ["kind"], (_node, gauge) => {
      for (const kind of ["queries", "tasks"] as const) gauge.set({ kind }, this.#queries?.load().waiting[kind] ?? 0);
    });
    const degraded = "Members that are running but report lag, as seen by this node.";
    this.#gauge("logmr_degraded_members", degraded, [], (node, gauge) =>
      gauge.set(
        node.view().members.filter(({ state, demoted }) => demoted && state !== "dead" && state !== "left").length,
      ),
    );
    const totals = [
      ["logmr_refused_queries_total", "Queries that this node refused for overload.", "refusedTotal"],
      ["logmr_late_holders_total", "Holders that the queries of this node omitted for being late.", "omittedTotal"],
    ] as const;
    for (const [name, help, total] of totals) {
      const collect = this.#whenServing((_node, counter: Counter) => {
        counter.reset();
        counter.inc(this.#queries?.load()[total] ?? 0);
      });
      new Counter({ name, help, registers: this.#registers, collect });
    }
  }

  #collectCaches(): void {
    let ofThreads: CacheSizes = {};
    const refresh = async (): Promise<void> => {
      ofThreads = await this.#threadCaches();
    };
    new Gauge({
      name: "logmr_cache_bytes",
      help: "Estimated memory of each in-memory cache.",
      labelNames: ["cache"],
      registers: this.#registers,
      async collect() {
        await Promise.race([refresh(), sleep(THREAD_REPLY_MS, undefined, { ref: false })]);
        this.reset();
        for (const [cache, bytes] of Object.entries(addCacheSizes([cacheSizes(), ofThreads])))
          this.set({ cache }, bytes);
      },
    });
  }

  #collectDisk(): void {
    const disk = this.#disk;
    new Gauge({
      name: "logmr_disk_bytes",
      help: "Free and total space on the disk that holds the data directory.",
      labelNames: ["kind"],
      registers: this.#registers,
      collect() {
        const { freeBytes, totalBytes } = disk();
        this.set({ kind: "free" }, freeBytes);
        this.set({ kind: "total" }, totalBytes);
      },
    });
    new Gauge({
      name: "logmr_disk_free_ratio",
      help: "Free share of the data directory's disk, as in df and --keep-min-free.",
      registers: this.#registers,
      collect() {
        this.set(freeShareOf(disk()));
      },
    });
    new Gauge({
      name: "logmr_store_bytes",
      help: "Size of the job store (records) and the query cache (vertices).",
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

  /** Adapts `collect` to prom-client, which passes the metric as `this`. */
  #whenServing<Metric>(collect: (node: ObservedNode, metric: Metric) => void): (this: Metric) => void {
    const nodeOf = (): ObservedNode | undefined => this.#node;
    return function (this: Metric): void {
      const node = nodeOf();
      if (node !== undefined) collect(node, this);
    };
  }
}
