/** Reads the beginning of an incident of errors, and orders the services that it reached. Errors that were already there do not count. */

import { groupBy, groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import { maskMessage } from "../../engine/front/formats.js";
import { fieldTerm, visibleTerm } from "../../engine/front/search.js";
import type { ResultTable } from "../../job/result.js";
import { failedCallIn, isUnanswered, mayReportOutageSql } from "../calls/failed-calls.js";
import { lifeEventsOf, lifeEventsSql, undatedStarts } from "../calls/lifecycle.js";
import { Topology } from "../calls/topology.js";
import type { UndatedLine } from "../calls/undated-lines.js";
import { isRequestPattern, kindKey } from "../failures/error-kinds.js";
import { DETAIL, foldLines, MAX_MESSAGE_LENGTH } from "../failures/fold-lines.js";
import type { Services } from "../failures/services.js";
import type { Answers } from "../run-named.js";
import { whereClause } from "../series/buckets.js";
import { IDENTITY_SQL } from "../series/identity.js";
import { totalCount } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import { bucketSql, isoOf, textOf } from "../series/timeline.js";
import type { Finding, TimeWindow } from "../series/why-model.js";
import {
  type Chain,
  type Failure,
  type FailureEvent,
  MAX_STEPS,
  NO_CHAIN,
  type Outbreak,
  type Step,
  type Suspect,
} from "./chain-model.js";
import { endsSql, eventOf, firstLine, type Row } from "./failure-events.js";
import { type Scene, suspectsOf } from "./follow-calls.js";
import { groupFailures } from "./group-failures.js";
import { withLastWords } from "./last-words.js";
import { orderSuspects } from "./origin-rules.js";
import { needsActivity, quietOrigin } from "./quiet-origins.js";
import { readActivity } from "./read-activity.js";
import { isHiddenFailure, remarksOf } from "./remarks.js";
import { restartedService } from "./restarts.js";
import { type Kind, kindsOf, LEAD_MS, type Tally, talliedWindow, talliesOf, talliesSql } from "./risen-kinds.js";
import { hasSpans, type Reader, readSpans, type Span } from "./spans.js";
import { unrelatedFault } from "./unrelated-faults.js";

const MAX_LINES = 2000;
const MAX_TRACES = 20;
/** The spans of a larger trace would displace those of the others. */
const MAX_FAILURES_PER_TRACE = 200;
/** A labeled ID in the text, including that of a W3C `traceparent`. */
const TRACE_ID =
  /\b(?:traceparent\W{1,3}00-([\da-f]{32})|(?:trace(?:[._-]?id)?|(?:request|req|correlation)[._-]?id)["']?[=:] ?["']?([\w-]{6,64}))/i;

/** The period whose single records are read. */
const sampledWindow = ({ calmSinceMs, fromMs, sampledUntilMs }: Outbreak): TimeWindow => ({
  fromMs: Math.max(calmSinceMs, fromMs - LEAD_MS),
  untilMs: sampledUntilMs,
});

/** The first round of {@link errorChain}. The messages of the new errors predict whether it will need the activity, too. */
export async function readScene(reader: Reader, outbreak: Outbreak, scope: string, sinceMs: number) {
  const { life, ...queries } = sceneQueries(reader, outbreak, scope, sinceMs);
  const symptoms = outbreak.kinds
    .filter(({ firstMs }) => firstMs >= outbreak.fromMs - LEAD_MS && firstMs < outbreak.untilMs)
    .map(({ message, pattern }) => ({ message, call: failedCallIn(message), isRequest: isRequestPattern(pattern) }));
  const [recent, lifeAnswer] = await Promise.all([
    reader.ask(queries, talliedWindow(outbreak)),
    reader.ask(life, { fromMs: sinceMs, untilMs: outbreak.untilMs + LEAD_MS }),
    needsActivity(symptoms) && readActivity(reader, outbreak),
  ]);
  return { ...recent, life: lifeAnswer };
}

/** `scope` selects the errors of the incident, and `sinceMs` is how far back the starts of servers are sought. */
export async function errorChain(reader: Reader, outbreak: Outbreak, scope: string, sinceMs: number): Promise<Chain> {
  const { services, spans: columns } = reader;
  const [answers, undated] = await Promise.all([readScene(reader, outbreak, scope, sinceMs), outbreak.undatedLines()]);
  const { scene, events, unrelated } = sceneOf(answers, outbreak, services, undated);
  // These queries share the scan for bystanders.
  const [spans, activity] = await Promise.all([
    sharedSpans(reader, events, sampledWindow(outbreak)),
    needsActivity(scene.failures) ? readActivity(reader, outbreak) : undefined,
  ]);
  const clues = { failures: events, spans, skewMs: outbreak.skewMs, services };
  const {
    steps: [first, ...others],
    evidence,
  } = orderSuspects(suspectsOf(scene), clues);
  if (first === undefined) return NO_CHAIN;
  const origin = await withLastWords(first, scene, reader);
  const loud = [origin, ...others.filter(({ reported }) => evidence === null || reported === undefined)];
  const [top] = scene.failures.filter(({ isRequest }) => !isRequest).sort((left, right) => right.count - left.count);
  const listed = (steps: readonly Step[]): readonly Step[] =>
    steps.slice(0, MAX_STEPS).map((step) => (hasSpans(columns) ? step : { ...step, trace: undefined }));
  const doubt = doubtAbout(origin);
  const chain: Chain = {
    steps: listed(loud),
    evidence: origin.isRequest ? null : doubt !== undefined && evidence !== null ? "weak" : evidence,
    doubt,
    newSinceMs: origin.isNew ? origin.timeMs : undefined,
    exception: exceptionFinding(origin, events),
    callee: calleeFinding(origin, scene.failures),
    topError: top && { service: top.service, message: top.message, count: top.count },
    start: origin.start,
    unrelated,
    restarted: outbreak.listsKinds && !outbreak.lost ? restartedService(scene, outbreak.observedUntilMs) : undefined,
  };
  const quiet = activity && quietOrigin(origin, scene, activity);
  if (quiet === undefined) return chain;
  return {
    ...chain,
    steps: listed([quiet.step, ...affectedBy(quiet.step, loud)]),
    evidence: quiet.doubt === undefined ? "activity" : "weak",
    doubt: quiet.doubt,
    callee: quiet.finding,
    start: undefined,
    flood: quiet.values && { values: quiet.values, without: chain },
  };
}

/** A step that only stood for a silent callee gives way to the record of its caller. */
function affectedBy(origin: Step, steps: readonly Suspect[]): readonly Step[] {
  const logged = steps.flatMap((step): readonly Step[] => (step.reported ? step.callers : [step]));
  return groupsOf(logged, ({ service }) => service).flatMap(([first]) =>
    first.service === origin.service ? [] : first,
  );
}

/** The origin is uncertain if it waited for a callee that could not be examined. */
const doubtAbout = ({ call, isServer }: Suspect): string | undefined =>
  call !== undefined && !isServer && isUnanswered(call)
    ? "its error reports a failed call, and these logs do not show the callee"
    : undefined;

type SceneQueries = Readonly<Record<"errors" | "others" | "life" | "lines", string>>;

function sceneQueries({ services, spans }: Reader, outbreak: Outbreak, scope: string, sinceMs: number): SceneQueries {
  const sampled = sampledWindow(outbreak);
  const { fromMs, untilMs, where, condition, rowCondition = condition } = outbreak;
  const isDetail = `_level IS NULL AND _message ~ ${sqlString(DETAIL.source)}`;
  const isOther = `(${rowCondition} OR _level IN ('trace', 'debug') OR contains(_pattern, '<path>')) IS NOT TRUE`;
  // In a storm, one record of each kind per second is enough, and bounds the memory.
  const key = outbreak.sampledErrors > MAX_LINES ? bucketSql(1000) : "_offset";
  const first = (sql: string): string => `min_by(${sql}, _offset)`;
  return {
    errors: talliesSql(outbreak, services, { condition, kind: IDENTITY_SQL, scope }),
    others: talliesSql(outbreak, services, { condition: isOther, kind: IDENTITY_SQL, scope: "true" }),
    life: lifeEventsSql(services, sinceMs, { fromMs: fromMs - 2 * LEAD_MS, untilMs: untilMs + LEAD_MS }, where),
    lines: `SELECT ${services.sql}, min(_offset), min(_time), ${IDENTITY_SQL}, left(${first("_message")}, ${MAX_MESSAGE_LENGTH}),
      ${first(spans.trace ?? "''")}, ${endsSql(first("_raw"))}, ${key}
      FROM records() ${whereClause(windowSql(sampled), where, `${rowCondition} OR ${isDetail} OR ${mayReportOutageSql(sampled)}`)}
      GROUP BY 1, 2, 3, 6, 10 ORDER BY 5, 4, 1 LIMIT ${MAX_LINES}`,
  };
}

function sceneOf(
  answers: Answers<SceneQueries>,
  outbreak: Outbreak,
  services: Services,
  undated: readonly UndatedLine[],
): Pick<Chain, "unrelated"> & { readonly scene: Scene; readonly events: readonly FailureEvent[] } {
  const { fromMs, startMs, lost } = outbreak;
  const [errors, others] = [talliesOf(answers.errors.table, services), talliesOf(answers.others.table, services)];
  const life = lifeEventsOf(answers.life.table, services);
  const topology = new Topology(services, [...undatedStarts(undated), ...life], [...errors, ...others]);
  const lower = kindsOf(others, outbreak);
  const hidden = outbreak.matchesErrors ? lower.filter((kind) => isHiddenFailure(kind, topology)) : [];
  const risen = relatedKinds(errors, outbreak);
  const events = eventsOf(
    answers.lines.table,
    services,
    new Set([...risen, ...hidden].map(({ tallies }) => kindKey(tallies[0]))),
  );
  const found = groupFailures([...risen, ...hidden], events, { services, topology });
  const isKnown = ({ service, call, isRequest }: Failure): boolean =>
    service === lost?.service && !isRequest && call !== undefined;
  const failures = lost === undefined || found.some(isKnown) ? found : [lost, ...found];
  const remarks = remarksOf([...kindsOf(errors, outbreak), ...lower]);
  const scene: Scene = {
    services,
    topology,
    failures,
    remarks,
    life,
    undated,
    activity: [...errors, ...others],
    settledMs: Math.min(startMs + LEAD_MS, (startMs + fromMs) / 2),
  };
  const tallies = risen.flatMap((kind) => kind.tallies);
  return { scene, events, unrelated: unrelatedFault(scene, tallies, events) };
}

/** Errors outside the scope can lead to another service. Within one service, they are only concurrent. */
function relatedKinds(tallies: readonly Tally[], outbreak: Outbreak): readonly Kind[] {
  const risenIn = (some: readonly Tally[]): readonly Kind[] =>
    kindsOf(some, outbreak).filter(({ hasRisen, isTimely }) => hasRisen || isTimely);
  const [risen, scoped] = [risenIn(tallies), tallies.filter(({ isInScope }) => isInScope)];
  const names = new Set([...risen.map((kind) => kind.tallies[0]), ...scoped].map(({ service }) => service));
  return names.size > 1 ? risen : risenIn(scoped);
}

/** Returns the events that have a line of one of the kinds. */
function eventsOf({ rows }: ResultTable, services: Services, kindKeys: ReadonlySet<string>): readonly FailureEvent[] {
  const lines = rows.map((row): Row => {
    const [offset, time, pattern, message, trace, raw] = row.slice(3);
    const labeled = TRACE_ID.exec(String(raw).slice(0, 1000));
    return {
      ...services.writerOf(row),
      offset: Number(offset),
      timeMs: msOf(time),
      pattern: String(pattern),
      message: firstLine(String(message)),
      trace: /\w/.test(textOf(trace) ?? "") ? String(trace) : (labeled?.[1] ?? labeled?.[2]),
      raw: String(raw),
    };
  });
  return foldLines(lines).flatMap((own) => {
    const counted = own.find((line) => kindKeys.has(kindKey(line)));
    return counted === undefined ? [] : eventOf(own, counted);
  });
}

/** Reads some of the traces in which several services failed. */
function sharedSpans(reader: Reader, events: readonly FailureEvent[], window: TimeWindow): Promise<readonly Span[]> {
  const shared = [...groupBy(events, ({ trace }) => trace)].flatMap(([trace, own]) =>
    trace !== undefined && own.some(({ service }) => service !== own[0].service) ? { trace, size: own.length } : [],
  );
  const small = shared.filter(({ size }) => size <= MAX_FAILURES_PER_TRACE);
  const ids = (small.length > 0 ? small : shared).slice(0, MAX_TRACES).map(({ trace }) => trace);
  // IDs that were found in the text have only word characters and hyphens.
  const trace = reader.spans.trace ?? `regexp_extract(_raw, ${sqlString(`\\b(?:${ids.join("|")})\\b`)})`;
  return readSpans({ ...reader, spans: { ...reader.spans, trace } }, ids, window);
}

/** The share is that among the first failures, because no query can count an exception that is on another row. */
function exceptionFinding({ exception, timeMs, isNew }: Failure, events: readonly FailureEvent[]): Finding | undefined {
  const matches = events.filter((one) => one.exception === exception).length;
  if (exception === undefined || !isNew || matches === 0) return undefined;
  const share = matches / events.filter((one) => one.exception !== undefined).length;
  return { field: "exception", value: exception, share, matches, ...newSince(timeMs), search: visibleTerm(exception) };
}

/** The share is that among the errors that rose, without the requests that only repeat them. */
function calleeFinding(origin: Suspect, failures: readonly Failure[]): Finding | undefined {
  const { service: value, reported, callers, timeMs, isNew } = origin;
  const [caller] = callers;
  if (reported === undefined || caller === undefined) return undefined;
  const all = failures.filter((one) => !one.isRequest || callers.includes(one));
  const [matches = 0, total = 1] = [callers, all].map((some) => totalCount(some));
  const times = { ...newSince(timeMs), ...(!isNew && { firstSeen: null }) };
  // A record may spell an address in another way, so the search is for the wording of the caller.
  const search = fieldTerm("_pattern", caller.exception ? maskMessage(caller.headline) : caller.pattern);
  return { field: "callee", value, share: matches / total, matches, ...times, search };
}

const newSince = (timeMs: number) =>
  ({ baselineShare: 0, baseline: "before", firstSeen: isoOf(timeMs), firstMatch: isoOf(timeMs) }) as const;
