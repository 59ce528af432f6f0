/** Shows the latency of searches per period, with everything that could explain a drift. It leaves out the overloads. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import { median } from "../../bench/local/measure.js";
import { percentilesOf } from "../../bench/local/percentiles.js";
import { attemptsOf, calmIntervals, dataOf, type Interval, type Outcome, rateOf } from "./outcome.js";
import { STEADY_NODE } from "./plan.js";
import type { Attempt } from "./recorder.js";
import type { Sample } from "./sampler.js";

/** A run that is too short for this many periods has shorter ones. */
const MIN_PERIODS = 9;
const MAX_PERIOD_MINUTES = 10;

interface Span {
  /** The answered searches outside bucket outages. */
  readonly searches: readonly Attempt[];
  readonly intervals: readonly Interval[];
}

type Measure = (span: Span) => number;
type Row = readonly [name: string, measure: Measure];
type Reading = (sample: Sample) => number;

const valuesOf = ({ intervals }: Span, read: Reading): readonly number[] => intervals.map(([, after]) => read(after));

function medianOf(read: Reading): Measure {
  return (span) => median(valuesOf(span, read));
}

function maxOf(read: Reading): Measure {
  return (span) => Math.max(...valuesOf(span, read));
}

function perSecond(read: Reading): Measure {
  return ({ intervals }) => rateOf(intervals, read);
}

const percentOfCore = (read: Reading): Measure => perSecond((sample) => 100 * read(sample));

function latency(rank: "p50" | "p99", isIncluded: (search: Attempt) => boolean = () => true): Measure {
  return ({ searches }) => percentilesOf(searches.filter(isIncluded).map(({ elapsedMs }) => elapsedMs))[rank];
}

const SEARCH_ROWS: readonly Row[] = [
  ["searches answered", ({ searches }) => searches.length],
  ["latency: p50, ms", latency("p50")],
  ["latency: p99, ms", latency("p99")],
  ["latency: p50 of open-ended ranges, ms", latency("p50", ({ isOpenEnded }) => isOpenEnded)],
  ["latency: p50 of past ranges, ms", latency("p50", ({ isOpenEnded }) => !isOpenEnded)],
  [
    "latency: p50 as the generator sees it, ms",
    ({ searches }) => median(searches.map(({ generatorMs }) => generatorMs)),
  ],
];

const eventLoopRows = (name: "generator" | "client"): readonly Row[] => [
  [`${name}: event-loop delay, typical ms`, medianOf((sample) => sample[name].meanDelayMs)],
  [`${name}: event-loop delay, max ms`, maxOf((sample) => sample[name].maxDelayMs)],
  [`${name}: heap, MB`, medianOf((sample) => sample[name].heapBytes / 1e6)],
];

const namesIn = (samples: readonly Sample[], field: "processes" | "threads" | "entries"): readonly string[] => [
  ...new Set(samples.flatMap((sample) => Object.keys(sample[field]))),
];

const machineRows = (samples: readonly Sample[]): readonly Row[] => [
  ["machine: a fixed task, µs", medianOf(({ fixedTaskMs }) => 1000 * fixedTaskMs)],
  ["machine: busy, % of a core", percentOfCore(({ machine }) => machine.busy)],
  ["machine: stolen, % of a core", percentOfCore(({ machine }) => machine.stolen)],
  ...namesIn(samples, "processes").map(
    (name): Row => [`CPU of ${name}, % of a core`, percentOfCore(({ processes }) => processes[name] ?? 0)],
  ),
  ["logs: MB", medianOf(({ logs }) => logs.bytes / 1e6)],
  ["logs: files", medianOf(({ logs }) => logs.files)],
  ["bucket: traffic, kB/s", perSecond(({ bucketBytes }) => bucketBytes / 1000)],
];

const nodeRows = (samples: readonly Sample[]): readonly Row[] => [
  ["CPU, % of a core", percentOfCore(({ node }) => node.cpuSeconds)],
  ...namesIn(samples, "threads").map(
    (name): Row => [`CPU of thread ${name}, % of a core`, percentOfCore(({ threads }) => threads[name] ?? 0)],
  ),
  ["memory without mapped files, median MB", medianOf(({ node }) => node.privateBytes / 1e6)],
  ["memory without mapped files, peak MB", maxOf(({ node }) => node.privateBytes / 1e6)],
  ["heap of the main thread, MB", medianOf(({ node }) => node.heapBytes / 1e6)],
  ["read, kB/s", perSecond(({ node }) => node.readBytes / 1000)],
  ["scanned, kB/s", perSecond(({ node }) => node.scannedBytes / 1000)],
  ["small queries per minute", perSecond(({ node }) => 60 * node.smallQueries)],
  ["small queries that became jobs, per minute", perSecond(({ node }) => 60 * node.promotedQueries)],
  ["stored jobs", medianOf(({ node }) => node.jobs)],
  ["kept segments, MB", medianOf(({ node }) => node.keptBytes / 1e6)],
  ["data directory: files", medianOf((sample) => dataOf(sample).files)],
  ...namesIn(samples, "entries")
    .filter((name) => samples.some(({ entries }) => (entries[name]?.bytes ?? 0) >= 100_000))
    .map((name): Row => [`${name}, MB`, medianOf(({ entries }) => (entries[name]?.bytes ?? 0) / 1e6)]),
];

function numberText(value: number): string {
  if (!Number.isFinite(value)) return "-";
  return value.toFixed(Number.isInteger(value) || value >= 100 ? 0 : 1);
}

/** Returns a table with a column per period, whose first row is the header. */
export function timelineOf(outcome: Outcome): readonly (readonly string[])[] {
  const { plan, startMs, samples } = outcome;
  const minutes = Math.min(MAX_PERIOD_MINUTES, Math.ceil(plan.minutes / MIN_PERIODS));
  const periodOf = ({ atMs }: Attempt | Sample): number => Math.floor((atMs - startMs) / (minutes * MINUTE_MS));
  const searches = attemptsOf(outcome, "search").filter(({ isAnswered }) => isAnswered);
  const intervals = calmIntervals(outcome);
  const spans = Array.from(
    { length: Math.ceil(plan.durationMs / (minutes * MINUTE_MS)) },
    (_, index): Span => ({
      searches: searches.filter((search) => periodOf(search) === index),
      intervals: intervals.filter(([, after]) => periodOf(after) === index),
    }),
  );
  const rows = [
    ...SEARCH_ROWS,
    ...eventLoopRows("generator"),
    ...eventLoopRows("client"),
    ...machineRows(samples),
    ...nodeRows(samples).map(([name, measure]): Row => [`${STEADY_NODE}: ${name}`, measure]),
  ];
  return [
    ["outside overloads, from minute", ...spans.map((_, index) => `${index * minutes}`)],
    ...rows.map(([name, measure]) => [name, ...spans.map((span) => numberText(measure(span)))]),
  ];
}
