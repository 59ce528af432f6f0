/** Finds the first error with which an incident reached each service. Errors that were already there do not count. */

import { groupBy } from "../../base/group-by.js";
import { sqlString, sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS, msOf } from "../../base/time-units.js";
import { visibleTerm } from "../../engine/front/search.js";
import type { Value } from "../../job/result.js";
import { type ErrorKind, isRequestPattern, kindKey } from "../failures/error-kinds.js";
import { DETAIL, exceptionIn, foldLines, MAX_MESSAGE_LENGTH, TITLE } from "../failures/fold-lines.js";
import type { Services } from "../failures/services.js";
import { whereClause } from "../series/buckets.js";
import { binomialEvidence, sum } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import { isoOf, type Measures, textOf } from "../series/timeline.js";
import type { Finding, TimeWindow } from "../series/why-model.js";
import { type Chain, MAX_STEPS, NO_CHAIN } from "./chain-model.js";
import { type Failure, isRelayed, orderFailures } from "./order-failures.js";
import { hasSpans, type Reader, readSpans } from "./spans.js";

const BASELINE_MS = 10 * MINUTE_MS;
/** The first error of the origin may precede the rise by this much. */
const LEAD_MS = MINUTE_MS;
const MIN_GROWTH = 3;
const MIN_EVIDENCE = 4.5;
/** A rare, new error belongs to the incident if at most this many would be as near to the onset by chance. */
const MAX_COINCIDENCES = 0.1;
const MAX_TALLIES = 5000;
const MAX_LINES = 2000;
const MAX_TRACES = 20;
/** The spans of a larger trace would displace those of the others. */
const MAX_FAILURES_PER_TRACE = 200;
const MAX_SERVICES = 30;
/** A labeled ID in the text, including that of a W3C `traceparent`. */
const TRACE_ID =
  /\b(?:traceparent\W{1,3}00-([\da-f]{32})|(?:trace(?:[._-]?id)?|(?:request|req|correlation)[._-]?id)["']?[=:] ?["']?([\w-]{6,64}))/i;

/** The beginning of an incident of errors. */
export interface Outbreak extends TimeWindow, Pick<Measures, "where" | "condition" | "rowCondition" | "identity"> {
  /** The start of the logs, and the end of the previous incident if that is later. */
  readonly startMs: number;
  readonly calmSinceMs: number;
  /** Single records are read up to this time. */
  readonly sampledUntilMs: number;
  readonly kinds: readonly ErrorKind[];
  /** The most by which two clocks may differ. */
  readonly skewMs: number;
}

interface Event extends Failure {
  readonly exception?: string | undefined;
}

/** The first error of a kind, and their number since then. */
interface Risen extends Event {
  readonly count: number;
  readonly isNew: boolean;
}

type Rows = readonly (readonly Value[])[];

/** `scope` selects the errors of the incident, which may be only some of those at the time. */
export async function errorChain(reader: Reader, outbreak: Outbreak, scope: string): Promise<Chain> {
  const { ask, services, spans: columns } = reader;
  const { fromMs, untilMs, where, condition, rowCondition = condition, skewMs, identity } = outbreak;
  const window = { fromMs: Math.max(outbreak.calmSinceMs, fromMs - BASELINE_MS), untilMs };
  const sampled = { fromMs: Math.max(window.fromMs, fromMs - LEAD_MS), untilMs: outbreak.sampledUntilMs };
  const isDetail = `_level IS NULL AND _message ~ ${sqlString(DETAIL.source)}`;
  const tallies = `SELECT ${services.sql}, ${identity.sql}, _time >= ${sqlTime(fromMs)}, count(*), min(_time), min(_offset),
    left(min_by(_message, _offset), ${MAX_MESSAGE_LENGTH}), (${scope}) IS TRUE
    FROM logs ${whereClause(windowSql(window), where, condition)}
    GROUP BY 1, 2, 3, 4, 5, 10 ORDER BY 6 DESC, 7 LIMIT ${MAX_TALLIES}`;
  const lines = `SELECT ${services.sql}, _offset, min(_time), min(${identity.sql}), left(min(_message), ${MAX_MESSAGE_LENGTH}),
    min(${columns.trace ?? "''"}), left(min(_raw), 1000), right(min(_raw), 1000)
    FROM logs ${whereClause(windowSql(sampled), where, `${rowCondition} OR ${isDetail}`)}
    GROUP BY 1, 2, 3, 4 ORDER BY 5, 4, 1 LIMIT ${MAX_LINES}`;
  const { counts, sample } = await ask({ counts: tallies, sample: lines }, window);
  const risen = relatedKinds(counts.table.rows, outbreak, window.fromMs, services);
  const keys = new Set(risen.map(kindKey));
  const failures = eventsOf(sample.table.rows, services, keys);
  const firsts = [...groupBy(risen, ({ service }) => service).values()].slice(0, MAX_SERVICES).map(([first]) => ({
    ...first,
    ...failures.find(({ node, path, offset }) => offset === first.offset && path === first.path && node === first.node),
  }));
  const shared = [...groupBy(failures, ({ trace }) => trace)].flatMap(([trace, own]) =>
    trace !== undefined && own.some(({ service }) => service !== own[0].service) ? { trace, size: own.length } : [],
  );
  const small = shared.filter(({ size }) => size <= MAX_FAILURES_PER_TRACE);
  const ids = (small.length > 0 ? small : shared).slice(0, MAX_TRACES).map(({ trace }) => trace);
  // IDs that were found in the text have only word characters and hyphens.
  const trace = columns.trace ?? `regexp_extract(_raw, ${sqlString(`\\b(?:${ids.join("|")})\\b`)})`;
  const spans = await readSpans({ ...reader, spans: { ...columns, trace } }, ids, sampled);
  const { steps, evidence } = orderFailures(firsts, { failures, spans, skewMs });
  const [origin] = steps;
  if (origin === undefined) return NO_CHAIN;
  return {
    steps: steps.slice(0, MAX_STEPS).map((step) => (hasSpans(columns) ? step : { ...step, trace: undefined })),
    evidence: isRequestPattern(origin.pattern) ? null : evidence,
    newSinceMs: origin.isNew ? origin.timeMs : undefined,
    isRelayed: isRelayed(origin),
    exception: exceptionFinding(origin, failures),
  };
}

/** Errors outside the scope can lead to another service. Within one service, they are only concurrent. */
function relatedKinds(rows: Rows, outbreak: Outbreak, baselineMs: number, services: Services): readonly Risen[] {
  const risen = risenKinds(rows, outbreak, baselineMs, services);
  const scoped = rows.filter((row) => row.at(-1) === true);
  const names = new Set([...risen, ...scoped.map((row) => services.writerOf(row))].map(({ service }) => service));
  return names.size > 1 ? risen : risenKinds(scoped, outbreak, baselineMs, services);
}

/** Returns the kinds that are new or far more frequent. Those that show best when their service failed are first. */
function risenKinds(rows: Rows, outbreak: Outbreak, baselineMs: number, services: Services): readonly Risen[] {
  const { fromMs, untilMs, startMs, kinds } = outbreak;
  const tallies = rows.map((row) => {
    const [pattern, isLater, count, time, offset, text] = row.slice(3);
    const message = firstLine(String(text));
    const first = { timeMs: msOf(time), offset: Number(offset), message, headline: message };
    return { ...services.writerOf(row), ...first, pattern: String(pattern), isLater, count: Number(count) };
  });
  const leadMs = fromMs - Math.min(LEAD_MS, (fromMs - startMs) / 4);
  const firstSeen = new Map(kinds.map((kind) => [kindKey(kind), kind.firstMs]));
  const newKindsPerMs = kinds.filter(({ firstMs }) => firstMs < leadMs).length / Math.max(1, leadMs - startMs);
  tallies.sort((left, right) => left.timeMs - right.timeMs);
  const risen = [...groupBy(tallies, kindKey)].flatMap(([key, own]) => {
    const hasBackground = own[0].timeMs < leadMs;
    const isNew = (firstSeen.get(key) ?? startMs - 1) >= leadMs;
    const later = isNew ? own : own.filter(({ isLater }) => isLater);
    const [first] = later;
    if (first === undefined) return [];
    const [count, all] = [sum(later.map((one) => one.count)), sum(own.map((one) => one.count))];
    const share = (untilMs - fromMs) / (untilMs - (isNew ? startMs : baselineMs));
    const hasRisen =
      count * (1 - share) >= MIN_GROWTH * (all - count) * share && binomialEvidence(count, all, share) >= MIN_EVIDENCE;
    const isTimely = newKindsPerMs * Math.max(LEAD_MS, first.timeMs - fromMs) <= MAX_COINCIDENCES;
    return hasRisen || (isNew && isTimely) ? { ...first, count, isNew, hasBackground } : [];
  });
  const rank = ({ pattern, hasBackground }: Risen): number =>
    2 * Number(isRequestPattern(pattern)) + Number(hasBackground);
  return risen.sort(
    (left, right) => rank(left) - rank(right) || left.timeMs - right.timeMs || left.offset - right.offset,
  );
}

const firstLine = (text: string): string => text.split("\n", 1)[0]?.trim() ?? "";

/** Returns the events that have a line of one of the kinds. That line, usually the first, gives an event its place. */
function eventsOf(rows: Rows, services: Services, kindKeys: ReadonlySet<string>): readonly Event[] {
  const lines = rows.map((row) => {
    const [offset, time, pattern, message, trace, start, end] = row.slice(3);
    const labeled = TRACE_ID.exec(String(start));
    return {
      ...services.writerOf(row),
      offset: Number(offset),
      timeMs: msOf(time),
      pattern: String(pattern),
      message: firstLine(String(message)),
      trace: /\w/.test(textOf(trace) ?? "") ? String(trace) : (labeled?.[1] ?? labeled?.[2]),
      // JSON escapes the line breaks of a stack trace.
      rest: [...new Set([start, end])].flatMap((text) => `${text}`.split(/\n|\\n(?:\\t)?/).slice(1)),
    };
  });
  return foldLines(lines).flatMap((own) => {
    const counted = own.find((line) => kindKeys.has(kindKey(line)));
    if (counted === undefined) return [];
    const headline = own[0].message;
    const thrown = exceptionIn(own.flatMap(({ message, rest }) => [message, ...rest]));
    const details = own.slice(1).flatMap(({ message }) => (DETAIL.test(message) ? message.replace(/ +/, " ") : []));
    const parts = [
      headline,
      ...(thrown === undefined || headline.includes(thrown.type) ? [] : [thrown.text]),
      ...details,
    ];
    const message = parts
      .slice(TITLE.test(headline) && thrown ? 1 : 0)
      .join("; ")
      .slice(0, MAX_MESSAGE_LENGTH);
    return { ...counted, headline, message, exception: thrown?.type, trace: own.find(({ trace }) => trace)?.trace };
  });
}

/** The share is that among the first failures, because no query can count an exception that is on another row. */
function exceptionFinding({ exception, timeMs, isNew }: Risen, failures: readonly Event[]): Finding | undefined {
  if (exception === undefined || !isNew) return undefined;
  const matches = failures.filter((one) => one.exception === exception).length;
  return {
    field: "exception",
    value: exception,
    share: matches / failures.filter((one) => one.exception !== undefined).length,
    baselineShare: 0,
    matches,
    baseline: "before",
    firstSeen: isoOf(timeMs),
    firstMatch: isoOf(timeMs),
    search: visibleTerm(exception),
  };
}
