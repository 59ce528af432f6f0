/** The routes that read the matches of a search with a fixed time range: a page, a download, and the response times. */

import { IS_ERROR } from "../../analysis/error-conditions.js";
import { allOf, rangeCondition } from "../../analysis/search/matches.js";
import { durationsOf } from "../../analysis/series/fields.js";
import { sqlName, sqlString } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { ClientOptions, Snapshot } from "../../client/query-client.js";
import { parseCursor } from "../../client/search/cursor.js";
import { MatchQuery } from "../../client/search/match-query.js";
import { searchLabel, withReachableLogs } from "../../client/search/search-logs.js";
import { type TimeFlags, timesOf } from "../../client/time-range.js";
import { parseSearch, type RecordPosition } from "../../engine/front/search.js";
import { extentOf } from "../../job/extent.js";
import type { Value } from "../../job/result.js";
import { movedFile } from "../../service/operations/moved-record.js";
import { sendTable } from "../../service/operations/tables.js";
import { choice, flag, required, text, texts } from "../../service/parameters.js";
import { type Emit, eventRoute, LIGHT_PAGE, route } from "../../service/route.js";
import { optionsOf } from "../../service/scope.js";
import { coverageOf, pageOfLines, tableFields } from "./lines.js";
import type { DurationsEvent, LinesEvent, Percentiles } from "./model.js";
import { DEFAULT_LIMIT, LIMIT, SEARCH, WITH_FIELDS } from "./search-route.js";
import { allMatches, columnsOfLogs, NEWEST_FIRST, orderBy, sortedPage, sqlOfMatches } from "./sorted-lines.js";
import { gridOf } from "./time-grid.js";

const SORT = text("A column, after - for descending order. The default is -_time.");
const OUTPUTS = ["csv", "ndjson", "text"] as const;

const withLogs = <Output>(
  options: ClientOptions,
  text: string,
  times: TimeFlags,
  use: (snapshot: Snapshot) => Promise<Output>,
): Promise<Output> =>
  withReachableLogs({ ...options, extent: extentOf(timesOf(times, undefined, "")) }, searchLabel("explore", text), use);

/** The zone only serves to parse the times, so that all results are in UTC. */
function queryOf(
  snapshot: Snapshot,
  text: string,
  times: TimeFlags,
  more: Partial<MatchQuery["request"]> = {},
): MatchQuery {
  const { timeZone: _, ...range } = timesOf(times, undefined, "");
  return new MatchQuery(snapshot, { search: parseSearch(text), ...range, ...more });
}

/** After a rotation, the cursor's record has another file name, so `page` may repeat the lines of that time. */
async function rotatedCursor(
  snapshot: Snapshot,
  cursor: RecordPosition,
  page: LinesEvent,
): Promise<RecordPosition | undefined> {
  const [first] = page.lines;
  const timeMs = cursor.time === null ? null : msOf(cursor.time);
  if (first === undefined || first.timeMs !== timeMs || timeMs === null) return undefined;
  const file = await movedFile(snapshot, { ...cursor, timeMs });
  return file === undefined ? undefined : { ...cursor, file };
}

export const linesRoute = eventRoute({
  ...LIGHT_PAGE,
  name: "explore/lines",
  summary: "Return a page of the matches of a search.",
  body: {
    ...SEARCH,
    limit: LIMIT,
    sort: SORT,
    cursor: text("Continues after the page that returned this cursor."),
    near: text("A time after since, from which there are probably enough matches. Trying it first reads less."),
    withFields: WITH_FIELDS,
    withTotal: flag("Count all matches."),
  },
  run: ({ text = "", sort = NEWEST_FIRST, cursor, near, ...body }, { options }, emit: Emit<LinesEvent>) =>
    withLogs(options, text, body, async (snapshot) => {
      const [limit, columns] = [body.limit || DEFAULT_LIMIT, body.withFields ? tableFields(snapshot) : undefined];
      const query = queryOf(snapshot, text, body, { columns });
      if (sort !== NEWEST_FIRST) return await emit(await sortedPage(query, sort, limit, cursor));
      const pageAfter = async (position: RecordPosition | undefined): Promise<LinesEvent> => {
        const pageSince = (since: string | undefined): Promise<LinesEvent> =>
          pageOfLines(queryOf(snapshot, text, { ...body, since }, { columns, cursor: position }), limit);
        const nearest = near === undefined ? undefined : await pageSince(near);
        return nearest?.cursor ? nearest : await pageSince(body.since);
      };
      const position = cursor === undefined ? undefined : parseCursor(cursor);
      const first = await pageAfter(position);
      const rotated = position && (await rotatedCursor(snapshot, position, first));
      const page = rotated === undefined ? first : await pageAfter(rotated);
      if (!body.withTotal) return await emit(page);
      const { total, condition } = await allMatches(query);
      const { missing, absentNodes, keptUntil } = coverageOf(query.coverage);
      await emit({
        ...page,
        total,
        sql: await sqlOfMatches(query, condition, sort),
        coverage: { ...page.coverage, missing, absentNodes, ...(keptUntil && { keptUntil }) },
      });
    }),
});

export const downloadRoute = route({
  name: "explore/download",
  summary: "Stream all matches of a search. The header Logmr-Missing is set if some input was unavailable.",
  body: {
    ...SEARCH,
    sort: SORT,
    columns: texts("The fields that CSV has between the level and the message."),
    output: choice("csv (the default), ndjson with all fields, or text with the original lines.", OUTPUTS),
  },
  outputs: OUTPUTS,
  async run({ text = "", sort = NEWEST_FIRST, columns = [], output = "csv", ...body }, scope, reply) {
    await withLogs(await optionsOf(scope, body.inputs), text, body, async (snapshot) => {
      const query = queryOf(snapshot, text, body);
      const { condition, seek } = await allMatches(query);
      const undated = query.coverage.notes.filter(({ code }) => code === "undated-matches");
      const first = ["_time", "_level", ...(snapshot.traits.hasNodes ? ["_node"] : [])];
      const selected = {
        csv: [...new Set([...first, ...columns, "_message"])].map(sqlName),
        ndjson: [...first, "_file", "_message", "*", "_raw"],
        text: ["_raw"],
      };
      const selection = {
        columns: selected[output].join(", "),
        condition,
        seek,
        clauses: await orderBy(snapshot, sort),
      };
      await query.stream(selection, (result) =>
        sendTable(reply, output, { ...result, status: query.coverage.status, notes: undated }),
      );
    });
  },
});

export const durationsRoute = eventRoute({
  ...LIGHT_PAGE,
  name: "explore/durations",
  summary: "Return the 95th percentile of the matches' durations over time, in total and for some routes.",
  body: {
    ...SEARCH,
    since: required(text("The start of the histogram.")),
    until: required(text("The end of the histogram.")),
    field: required(text("The field with the duration.")),
    routeField: text("The field with the route."),
    routes: texts("The values of routeField that get a series."),
    withoutErrors: flag("Omit the requests that failed."),
  },
  run: (
    { text = "", field, routeField, routes = [], withoutErrors, ...times },
    { options },
    emit: Emit<DurationsEvent>,
  ) =>
    withLogs(options, text, times, async (snapshot) => {
      const duration = durationsOf(await columnsOfLogs(snapshot)).find(({ name }) => name === field);
      if (duration === undefined)
        throw new CommandError(EXIT.usage, `the field ${JSON.stringify(field)} is not a duration`);
      const query = queryOf(snapshot, text, times);
      const { search, sinceMs = 0, untilMs = 0 } = query.request;
      if (sinceMs >= untilMs) throw new CommandError(EXIT.usage, "the time range must start before it ends");
      const { startMs, stepMs, buckets } = gridOf({ sinceMs, untilMs });
      const columns = `floor((epoch_ms(_time) - ${startMs}) / ${stepMs}), approx_quantile(${duration.sql}, 0.95)`;
      const condition = allOf(rangeCondition(query.request), withoutErrors ? `(${IS_ERROR}) IS NOT TRUE` : "");
      const name = `CAST(${sqlName(routeField ?? "")} AS VARCHAR)`;
      const byRoute = {
        search,
        columns: `${columns}, ${name}`,
        condition: allOf(condition, `${name} IN (${routes.map(sqlString).join(", ")})`),
        clauses: "GROUP BY 1, 3",
      };
      const also = routeField === undefined || routes.length === 0 ? [] : [byRoute];
      const seriesOf = (rows: Iterable<readonly Value[]>): Percentiles => {
        const byBucket = new Map(Array.from(rows, ([bucket, ms]) => [Number(bucket), ms === null ? null : Number(ms)]));
        return Array.from({ length: buckets }, (_, bucket) => byBucket.get(bucket) ?? null);
      };
      await query.stream(
        { columns, condition, clauses: "GROUP BY 1", seek: { sinceMs }, also },
        ({ table, also: [other] }) => {
          const ofRoute = (value: string): Percentiles =>
            seriesOf(other?.table.rows.filter((row) => row[2] === value) ?? []);
          const series = routes.map((value) => ({ value, percentiles: ofRoute(value) }));
          const [all, coverage] = [seriesOf(table.rows), coverageOf(query.coverage)];
          return emit({ type: "durations", startMs, stepMs, all, routes: series, coverage });
        },
      );
    }),
});
