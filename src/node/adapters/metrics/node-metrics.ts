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

/** The value of a metric, or its value for each value of its label. */
type Samples = number | readonly (readonly [label: string, value: number])[];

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
    const info = new Gauge({
      name: "logmr_build_info",
      help: "Always 1; the versions are labels.",
      labelNames: ["version", "protocol_version", "semantics_version"],
      registers: this.#registers,
    });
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
    this.#ofNode("logmr_members{state}", "Cluster members as seen by this node, by state.", (node) => {
      const seen = node.view().members.filter((member) => !isRetired(member));
      return MEMBER_STATES.map((state) => [state, seen.filter((member) => member.state === state).length]);
    });
    this.#ofNode("logmr_blocked_ports", "Ports of this node that other members cannot connect to.", (node) => {
      const { self, members } = node.view();
      return members.find(({ id }) => id === self)?.blocked?.length ?? 0;
    });
    const skew = "Largest difference between this node's clock and that of another member.";
    this.#ofNode("logmr_clock_skew_seconds", skew, () => (this.#clocks?.maxOffsetMs ?? 0) / 1000);
    this.#ofNode("logmr_jobs{state}", "Jobs on this node, by state.", (node) => {
      const counts = node.jobCounts();
      return JOB_STATES.map((state) => [state, counts.get(state) ?? 0]);
    });
    const oldest = "Time since the oldest running job was submitted, or 0 if none is running.";
    this.#ofNode("logmr_oldest_running_job_seconds", oldest, (node) => {
      const { oldestSubmitMs = Date.now() } = node.backlog();
      return Math.max(0, Date.now() - oldestSubmitMs) / 1000;
    });
    const lacking = "Jobs stored on this node that have too few replicas.";
    this.#ofNode("logmr_jobs_lacking_copies", lacking, (node) => node.backlog().underReplicatedJobs);
    const expiry = "Time until a user certificate presented to this node expires, if less than 14 days.";
    this.#ofNode("logmr_certificate_seconds{name}", expiry, () =>
      [...(this.#callers?.expirations ?? [])]
        .filter(([, expiresAtMs]) => expiresAtMs - Date.now() < EXPIRY_WARNING_MS)
        .map(([name, expiresAtMs]) => [name, (expiresAtMs - Date.now()) / 1000]),
    );
    this.#ofNode("logmr_queued_bytes", "Bytes of input waiting for a thread.", (node) => node.backlog().queuedBytes);
    const scanned = "Bytes of input scanned by this node.";
    this.#ofNode("logmr_scanned_bytes_total", scanned, (node) => Math.round(node.scannedBytes()));
    const skipped = "Bytes of input that this node did not have to scan or parse, by the step that skipped them.";
    this.#ofNode("logmr_skipped_bytes_total{step}", skipped, () =>
      SKIP_STEP_NAMES.map((step) => [step, skippedBytesOf(step)]),
    );
  }

  #collectLoad(): void {
    const waiting =
      "Work that waits for a slot, by kind: the queries of clients, or the tasks of searches on this holder.";
    this.#ofNode("logmr_waiting_work{kind}", waiting, () =>
      (["queries", "tasks"] as const).map((kind) => [kind, this.#queries?.load().waiting[kind] ?? 0]),
    );
    this.#ofNode("logmr_degraded_members", "Members that are running but report lag, as seen by this node.", (node) => {
      const running = node.view().members.filter(({ state }) => state !== "dead" && state !== "left");
      return running.filter(({ demoted }) => demoted).length;
    });
    const refused = "Queries that this node refused for overload.";
    this.#ofNode("logmr_refused_queries_total", refused, () => this.#queries?.load().refusedTotal ?? 0);
    const late = "Holders that the queries of this node omitted for being late.";
    this.#ofNode("logmr_late_holders_total", late, () => this.#queries?.load().omittedTotal ?? 0);
  }

  #collectCaches(): void {
    let ofThreads: CacheSizes = {};
    const refresh = async (): Promise<void> => {
      ofThreads = await this.#threadCaches();
    };
    this.#scraped("logmr_cache_bytes{cache}", "Estimated memory of each in-memory cache.", async () => {
      await Promise.race([refresh(), sleep(THREAD_REPLY_MS, undefined, { ref: false })]);
      return Object.entries(addCacheSizes([cacheSizes(), ofThreads]));
    });
  }

  #collectDisk(): void {
    this.#scraped("logmr_disk_bytes{kind}", "Free and total space on the disk that holds the data directory.", () => {
      const { freeBytes, totalBytes } = this.#disk();
      return Object.entries({ free: freeBytes, total: totalBytes });
    });
    const free = "Free share of the data directory's disk, as in df and --keep-min-free.";
    this.#scraped("logmr_disk_free_ratio", free, () => freeShareOf(this.#disk()));
    const stored = "Size of the job store (records) and the query cache (vertices).";
    this.#scraped("logmr_store_bytes{content}", stored, () => Object.entries(this.#disk().storeBytes));
  }

  #counter<Label extends string = never>(name: string, help: string, labelNames: Label[] = []): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: this.#registers });
  }

  #histogram<Label extends string>(name: string, help: string, labelNames: Label[]): Histogram<Label> {
    return new Histogram({ name, help, labelNames, buckets: WORK_BUCKETS, registers: this.#registers });
  }

  /** Like {@link #scraped}, once the node is running. */
  #ofNode(selector: string, help: string, read: (node: ObservedNode) => Samples): void {
    this.#scraped(selector, help, () => this.#node && read(this.#node));
  }

  /** Defines a metric that each scrape reads, such as `logmr_jobs{state}`. It is a counter if its name ends in `_total`. */
  #scraped(selector: string, help: string, read: () => Samples | Promise<Samples> | undefined): void {
    const [name = "", ...labelNames] = selector.match(/\w+/g) ?? [];
    const collect = async (): Promise<void> => {
      const samples = await read();
      if (samples === undefined) return;
      metric.reset();
      if (typeof samples === "number") metric.inc(samples);
      else for (const [value, sample] of samples) metric.labels(value).inc(sample);
    };
    const options = { name, help, labelNames, registers: this.#registers, collect };
    const metric = name.endsWith("_total") ? new Counter(options) : new Gauge(options);
  }
}
