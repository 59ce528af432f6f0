/**
 * The route for the first screen: the newest lines of a search, and then its counts, from one snapshot.
 *
 * For a large input, the newest part is counted first and then recounted with the rest. That repeats some work, but every
 * round is exact, and no top values have to be merged.
 */

import { rangeCondition } from "../../analysis/search/matches.js";
import { durationsOf } from "../../analysis/series/fields.js";
import { IDENTITY_SQL } from "../../analysis/series/identity.js";
import { definedOnly } from "../../base/defined-only.js";
import { DAY_MS, msOf } from "../../base/time-units.js";
import type { ClientOptions, Snapshot } from "../../client/query-client.js";
import { fieldNotes } from "../../client/search/field-notes.js";
import { MatchQuery } from "../../client/search/match-query.js";
import { checkSearch, parseSearch, type Search } from "../../engine/front/search.js";
import { QueryError } from "../../engine/front/sql.js";
import type { ResultTable } from "../../job/result.js";
import { progressObserver } from "../../service/operations/query.js";
import { flag, integer, SELECTION, text } from "../../service/parameters.js";
import { type Emit, eventRoute, LIGHT_PAGE } from "../../service/route.js";
import { countLines } from "./counts.js";
import { type FacetColumn, facetColumns } from "./facet-columns.js";
import { coverageOf, pageOfLines, previewOfLines, tableFields } from "./lines.js";
import type { Counts, CountsEvent, Interval, Relaxation, SearchEvent, StartEvent } from "./model.js";
import { withRange } from "./resolve-range.js";
import { gridOf } from "./time-grid.js";

export const SEARCH = { ...SELECTION, text: text("The search, as for logmr search. The default matches every line.") };
export const LIMIT = integer("The number of lines. The default is 200.", 0, 5000);
export const DEFAULT_LIMIT = 200;
export const WITH_FIELDS = flag("Add the values of its fields to each line.");

/** If a range has more bytes than this, its newest part is counted first. */
const LARGE_BYTES = 512 * 1024 * 1024;
const GROWTH = 8;
const PROGRESS_INTERVAL_MS = 250;
const MAX_RELAXED_TERMS = 8;

export const searchRoute = eventRoute({
  ...LIGHT_PAGE,
  name: "explore/search",
  summary: "Stream the newest matches of a search, and then their counts by time, level and field.",
  body: {
    ...SEARCH,
    since: text("A time, an age such as 1h (the default), or all."),
    fit: flag("Narrow the range to the lines of local files that fill less than half of it."),
    limit: LIMIT,
    withFields: WITH_FIELDS,
  },
  async run({ text = "", limit = DEFAULT_LIMIT, withFields, ...body }, { options }, emit: Emit<SearchEvent>) {
    const { since, until, tz, fit } = body;
    try {
      const search = parseSearch(text);
      checkSearch(search);
      const lines = search.terms.length === 0 ? limit + 1 : undefined;
      await withRange(
        { ...options, observer: progressObserver(emit, PROGRESS_INTERVAL_MS) },
        { since, until, tz, text, fit, lines },
        async (snapshot, { recentMs, ...resolved }) => {
          const query = new MatchQuery(snapshot, {
            search,
            ...resolved.range,
            columns: withFields ? tableFields(snapshot) : undefined,
          });

          const hasTimes = snapshot.fields.has("_time");
          const start: StartEvent = { type: "start", ...resolved, hasTimes, paths: snapshot.paths };
          await emitLines(query, start, { limit, recentMs }, emit);
          const { columns, bytes } = await describeRange(snapshot, resolved.range);
          const durations = durationsOf(columns).map(({ name }) => name);
          const numbers = columns.flatMap(({ name, type }) => (type === "i64" || type === "f64" ? name : []));
          await emit({ type: "columns", names: columns.map(({ name }) => name), durations, numbers });
          const span = resolved.range ?? (hasTimes ? await spanOfMatches(query) : null);
          const facets = await facetColumns(snapshot, columns, search);
          const counts = await emitCounts(query, { span, bytes }, facets, emit);
          if (counts.lines === 0)
            await emit({ type: "relaxations", relaxations: await relax(options, snapshot, search, start) });
        },
      );
    } catch (error) {
      const mistake = error instanceof QueryError && error.source === text ? error : undefined;
      if (mistake === undefined) throw error;
      await emit({ type: "mistake", position: mistake.position, message: mistake.message.split("\n")[0] ?? "" });
    }
  },
});

/** The page keeps its previous result until `start`, so that event waits for the first lines. */
async function emitLines(
  query: MatchQuery,
  start: StartEvent,
  { limit, recentMs }: { readonly limit: number; readonly recentMs: number | undefined },
  emit: Emit<SearchEvent>,
): Promise<void> {
  let hasStarted = false;
  query.onArrived = (records) => {
    const arrived = previewOfLines(query, records, limit);
    if (arrived.lines.length === 0) return;
    if (!hasStarted) void emit(start);
    hasStarted = true;
    void emit({ type: "preview", of: arrived });
  };
  const page = limit === 0 ? undefined : await pageOfLines(query, limit, recentMs);
  query.onArrived = undefined;
  if (!hasStarted) await emit(start);
  if (page !== undefined) await emit(page);
}

/** Returns the columns of the logs, and the stored bytes that a scan of the range would read. */
async function describeRange(
  snapshot: Snapshot,
  range: Interval | null,
): Promise<{ readonly columns: ResultTable["columns"]; readonly bytes: number }> {
  const seek = range === null || snapshot.bytes <= LARGE_BYTES ? undefined : { sinceMs: range.sinceMs };
  const { table, stats } = await snapshot.query({ sql: "SELECT * FROM records() LIMIT 0", ...definedOnly({ seek }) });
  return { columns: table.columns, bytes: snapshot.bytes - stats.skippedBytes };
}

async function emitCounts(
  query: MatchQuery,
  { span, bytes }: { readonly span: Interval | null; readonly bytes: number },
  columns: readonly FacetColumn[],
  emit: Emit<SearchEvent>,
): Promise<Counts> {
  const { snapshot, request } = query;
  const eventOf = (
    counts: Counts,
    { coverage, predicate }: Pick<MatchQuery, "coverage" | "predicate">,
  ): CountsEvent => {
    return { type: "counts", counts, coverage: coverageOf(coverage), condition: predicate, identity: IDENTITY_SQL };
  };
  if (span !== null && bytes > LARGE_BYTES) {
    const { startMs, stepMs, buckets } = gridOf(span);
    const first = Math.max(2, Math.floor((buckets * LARGE_BYTES) / GROWTH / bytes));
    // Each round includes the previous one, which adds a seventh to the work.
    for (let count = first; count * 2 < buckets; count *= GROWTH) {
      const partialSinceMs = startMs + (buckets - count) * stepMs;
      const part = new MatchQuery(snapshot, { ...request, sinceMs: partialSinceMs, untilMs: span.untilMs });
      await emit(eventOf({ ...(await countLines(part, span, columns)), partialSinceMs }, part));
    }
  }
  const counts = await countLines(query, span, columns, (arrived) => {
    void emit({ type: "preview", of: eventOf(arrived, query) });
  });
  const advice = await fieldNotes({ ...request, snapshot }, request.search, counts.lines > 0);
  const notes = [...query.coverage.notes, ...advice];
  await emit(eventOf(counts, { coverage: { ...query.coverage, notes }, predicate: query.predicate }));
  return counts;
}

async function spanOfMatches(query: MatchQuery): Promise<Interval | null> {
  const selection = { columns: "min(_time), max(_time)", condition: "", clauses: "", seek: {} };
  const [[first, last] = []] = await query.stream(selection, async ({ table }) => [...table.rows]);
  return typeof first === "bigint" && typeof last === "bigint"
    ? { sinceMs: msOf(first), untilMs: msOf(last) + 1 }
    : null;
}

/** Counts the matches without each term, and in a longer range. Omits the changes that find nothing. */
async function relax(
  options: ClientOptions,
  snapshot: Snapshot,
  search: Search,
  { range }: StartEvent,
): Promise<readonly Relaxation[]> {
  const shorter = search.terms.slice(0, MAX_RELAXED_TERMS).map((term) => {
    return { term: term.text, text: search.terms.flatMap((other) => (other === term ? [] : other.text)).join(" ") };
  });
  const count = async (
    logs: Snapshot,
    searches: readonly Search[],
    interval: Partial<Interval>,
  ): Promise<readonly number[]> => {
    const common = { columns: "count(*)", condition: rangeCondition(interval), clauses: "" };
    const also = searches.map((other) => ({ ...common, search: other }));
    const selection = { ...common, also, seek: definedOnly({ sinceMs: interval.sinceMs }) };
    const results = await new MatchQuery(logs, { search }).stream(selection, async (result) => result.also);
    return results.map(({ table }) => Number(table.rows[0]?.[0]));
  };
  const counts = await count(
    snapshot,
    shorter.map(({ text }) => parseSearch(text)),
    range ?? {},
  );
  const found: Relaxation[] = shorter.map((change, index) => ({ ...change, lines: counts[index] ?? 0 }));
  if (range !== null) {
    // The snapshot has only a part of a journal.
    const isLarge = snapshot.bytes > LARGE_BYTES || snapshot.traits.hasJournal;
    const since = range.untilMs - range.sinceMs < DAY_MS && isLarge ? "24h" : "all";
    const [lines = 0] = await withRange(options, { since }, (longer, resolved) =>
      count(longer, [search], resolved.range ?? {}),
    );
    found.push({ since, lines });
  }
  return found.filter(({ lines }) => lines > 0);
}
