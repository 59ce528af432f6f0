/** A chart of the matches from an aggregate, a field and a grouping. The URL holds all three. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { machineOf } from "../../../analysis/series/dimensions.js";
import { buildCharts, TOP_LINES } from "../../../charts/build-charts.js";
import type { Charts } from "../../../charts/chart-model.js";
import type { SearchSelection } from "../../../charts/line-selection.js";
import type { QueryEvent, QueryOutcome } from "../../../service/operations/query.js";
import { AGGREGATES, type Aggregate, chartSql, fieldsFor } from "../../explore/chart-query.js";
import type { ChartContext } from "../charts/chart-context.js";
import { MAX_SERIES, ResultChart } from "../charts/result-chart.js";
import { type Options, Select } from "../controls.js";
import { visible } from "../format.js";
import { href, params, setParams } from "../location.js";
import { Caveats, Problem } from "../parts.js";
import { zoneOffsetMs, zoneOption } from "../times.js";
import { useEvents } from "../use-stream.js";
import { Pending } from "./parts.js";
import type { SearchResult } from "./use-search.js";
import type { Table } from "./use-table.js";
import { gapOf } from "./verdict.js";

const optionsOf = (names: readonly string[]): Options =>
  [...new Set(names)].map((name) => [name, visible(name) || "nothing"] as const);

/** Returns the choices in the URL with their SQL, once the search has been counted. */
function chartQueryOf({ columns, counts, start, isCounted }: SearchResult, condition: string | undefined) {
  if (!isCounted || condition === undefined || columns === undefined || counts === undefined) return undefined;
  const url = params.value;
  const aggregate = (Object.keys(AGGREGATES) as Aggregate[]).find((key) => key === url.get("show")) ?? "count";
  const fields = fieldsFor(aggregate, columns);
  const field = fields.find((name) => name === url.get("of")) ?? fields[0] ?? "";
  const origins = counts.counts.facets.flatMap(({ column }) => (/^_\w+$/.test(column) ? column : []));
  const by = url.get("by") ?? "";
  const isReady = aggregate === "count" || field !== "";
  const hasTimes = start?.hasTimes === true;
  // As in `why`, the machine of a local file is its directory.
  const machine = columns.names.includes("node")
    ? undefined
    : machineOf((start?.paths ?? []).map((path) => ({ path, node: null })));
  const bySql = by === "node" ? machine?.sql : undefined;
  const sql = isReady ? chartSql({ aggregate, field, by, bySql }, columns, condition, hasTimes) : undefined;
  return {
    aggregate,
    field,
    by,
    fields,
    groupings: ["", ...(machine ? ["node"] : []), ...origins, ...columns.names, by],
    sql,
  };
}

export function ChartTab({ result, table }: { readonly result: SearchResult; readonly table: Table }): JSX.Element {
  const [query, search] = [chartQueryOf(result, table.condition), table.search];
  if (query === undefined || search === undefined) return <Pending request={result} doing="Counting" />;
  const { aggregate, field, by, fields, groupings, sql } = query;
  const { inputs, since = "all", until } = search;
  const gaps = result.counts && gapOf(result.counts.coverage) ? "1" : undefined;
  const choose = (name: string) => (value: string) => setParams({ [name]: value });
  return (
    <>
      <div class="subhead actions chart-menus">
        <Select label="Show" value={aggregate} options={Object.entries(AGGREGATES)} onChange={choose("show")} />
        {aggregate !== "count" && (
          <Select label="Of" value={field} options={optionsOf(fields)} onChange={choose("of")} />
        )}
        <Select label="By" value={by} options={optionsOf(groupings)} onChange={choose("by")} />
        <span class="grow" />
        {sql !== undefined && (
          <a class="btn" href={href("query", { sql, in: inputs, since, until, gaps })}>
            Open in Query
          </a>
        )}
      </div>
      {sql === undefined ? (
        <p class="aside">These logs have no field for this aggregate.</p>
      ) : (
        <Drawn sql={sql} search={search} />
      )}
    </>
  );
}

function chartsOf({ chart, totalRows }: QueryOutcome, top: number | undefined): Pick<Charts, "charts" | "problem"> {
  if (chart === undefined || totalRows === 0) return { charts: [], problem: "no lines match" };
  if ("problem" in chart) return { charts: [], problem: chart.problem };
  // The links keep the search itself, so its SQL need not be translated back.
  const shape = { ...chart.shape, filter: { terms: [], isExact: true } };
  return buildCharts({ ...chart, shape }, { top, topLines: TOP_LINES, topBars: MAX_SERIES, offsetMs: zoneOffsetMs });
}

interface DrawnProps {
  readonly sql: string;
  readonly search: SearchSelection;
}

function Drawn({ sql, search: { text, ...selection } }: DrawnProps): JSX.Element {
  const body = { sql, ...selection, tz: zoneOption(), allowIncomplete: true, chart: true };
  const { events, error } = useEvents<QueryEvent>("query/events", body);
  const outcome = events.result;
  const top = params.value.has("all") ? MAX_SERIES : undefined;
  const built = useMemo(() => outcome && chartsOf(outcome, top), [outcome, top]);
  if (error !== undefined) return <Problem text={error} />;
  if (outcome === undefined || built === undefined) return <p class="aside">Reading…</p>;
  const { inputs, since, until } = selection;
  const range = since && until ? { sinceMs: Date.parse(since), untilMs: Date.parse(until) } : undefined;
  const shape = outcome.chart && "shape" in outcome.chart ? outcome.chart.shape : undefined;
  const allowsGaps = outcome.missing !== undefined;
  const context: ChartContext | undefined = shape && {
    shape,
    inputs,
    search: text,
    range,
    dropsValues: outcome.dropsValues,
    allowsGaps,
    shiftMs: undefined,
    markers: [],
  };
  return (
    <div class="query-charts column">
      <Caveats missing={outcome.missing} noteLines={outcome.noteLines} />
      {built.problem !== undefined && <p class="aside">No chart: {built.problem}.</p>}
      {context && built.charts.map((chart) => <ResultChart key={chart.title} chart={chart} context={context} />)}
    </div>
  );
}
