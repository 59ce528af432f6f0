/** The result of the Query page, as a chart or a table. The URL holds the kind of chart and the comparison. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { durationMs } from "../../../base/duration.js";
import { buildCharts, TOP_LINES } from "../../../charts/build-charts.js";
import { type ChartInput, type ChartKind, type Charts, isTimeChart } from "../../../charts/chart-model.js";
import type { QueryEvent, QueryOutcome } from "../../../service/operations/query.js";
import type { PanelsEvent } from "../../dashboards/model.js";
import { AlertLink } from "../alerts/alert-link.js";
import { messageOf, request } from "../api.js";
import { type ChartContext, KIND_NAMES } from "../charts/chart-context.js";
import { MAX_SERIES, ResultChart } from "../charts/result-chart.js";
import { CompareMenu, comparedShift } from "../charts/time-controls.js";
import { QuietButton } from "../controls.js";
import { AddButton } from "../dashboards/add-dialog.js";
import { Choice, Mark } from "../explore/parts.js";
import { bytes, counted, duration } from "../format.js";
import { href, params, setParams } from "../location.js";
import { Caveats, selectionWords } from "../parts.js";
import { ResultTable } from "../result-table.js";
import { save } from "../save.js";
import { commandLine } from "../status.js";
import { isoOf, zoneOffsetMs } from "../times.js";
import { copy, toast } from "../toast.js";
import { useEvents } from "../use-stream.js";
import { queryOptions } from "./query-runner.js";

const MAX_BARS = 30;
const MAX_MARKER_BYTES = 2 ** 30;

interface ResultProps {
  readonly sql: string;
  readonly outcome: QueryOutcome;
}

/** The options that repeat the query for the same times. */
const fixedOptions = ({ since, until }: QueryOutcome) => {
  const { tz, allowIncomplete, accessLogs } = queryOptions();
  return { since, until, tz, allowIncomplete, accessLogs };
};

export function ShareQuery({ sql, outcome }: ResultProps): JSX.Element {
  const { since, until, inputs } = outcome;
  const link = new URL(href("query", { since, until }, params.value), location.href).href;
  // A query that starts with a comment would be read as an option.
  const command = commandLine(["query", sql.replace(/^-/, " -"), ...selectionWords(fixedOptions(outcome))], inputs);
  return (
    <div class="share-buttons">
      <QuietButton onClick={() => copy(link, "Link")}>Copy link</QuietButton>
      <QuietButton onClick={() => copy(command, "Command")}>Copy command</QuietButton>
    </div>
  );
}

const inputOf = (outcome: QueryOutcome | undefined): ChartInput | undefined =>
  outcome?.chart !== undefined && "shape" in outcome.chart ? outcome.chart : undefined;

/** Runs the query again for the earlier period, if the URL asks for one. */
function useEarlier({ sql, outcome }: ResultProps) {
  const input = inputOf(outcome);
  const { sinceMs, untilMs } = input?.range ?? {};
  // All time has no earlier period, but each interval in it does.
  const canCompare = input !== undefined && (sinceMs !== undefined || input.shape.time !== null);
  const shiftMs = canCompare ? durationMs(comparedShift() ?? "") : undefined;
  const [since, until] = [sinceMs, untilMs].map((ms) => (ms && shiftMs ? isoOf(ms - shiftMs) : undefined));
  const body = { sql, inputs: outcome.inputs, ...fixedOptions(outcome), since, until, chart: true };
  const { events, error, isRunning } = useEvents<QueryEvent>("query/events", shiftMs === undefined ? undefined : body);
  const { result } = events;
  const problem = error ?? (result?.chart && "problem" in result.chart ? result.chart.problem : undefined);
  const table = inputOf(result)?.table;
  return { canCompare, shiftMs: isRunning ? undefined : shiftMs, table, problem, missing: result?.missing };
}

/** Finds where each value of the field `version` first appears. That takes another scan, so large logs get no markers. */
function useMarkers({ inputs, since = "all", until, bytes }: QueryOutcome, isWanted: boolean): ChartContext["markers"] {
  const dashboard = { name: "markers", sources: inputs, markers: "version", panels: [] };
  const isCheap = inputs.length > 0 && bytes <= MAX_MARKER_BYTES;
  const { events } = useEvents<PanelsEvent>(
    "dashboards/panels",
    isWanted && isCheap ? { dashboard, since, until } : undefined,
  );
  return events.markers?.markers ?? [];
}

/** The panel has the query as it was typed, so that only `$time` follows the dashboard's range. */
function panelOf(title = "Result", chart: ChartKind | undefined) {
  return {
    title: title.replace(/^./, (letter) => letter.toUpperCase()),
    sql: (params.value.get("sql") ?? "").trim(),
    tz: queryOptions().tz ?? "UTC",
    ...(chart && { chart }),
  };
}

interface QueryResultProps extends ResultProps {
  readonly elapsedMs: number;
  /** Whether the logs have the field `version`. */
  readonly hasVersions: boolean;
}

export function QueryResult({ sql, outcome, elapsedMs, hasVersions }: QueryResultProps): JSX.Element {
  const { inputs, missing, totalRows } = outcome;
  const input = inputOf(outcome);
  const { canCompare, shiftMs, table, ...compared } = useEarlier({ sql, outcome });
  const asked = (Object.keys(KIND_NAMES) as ChartKind[]).find((kind) => kind === params.value.get("chart"));
  const top = params.value.has("all") || asked === "stat" ? MAX_SERIES : undefined;
  const { kind, kinds, charts, problem } = useMemo((): Charts => {
    if (input === undefined || totalRows === 0) return { kind: "table", kinds: [], charts: [] };
    const earlier = table && shiftMs ? { table, shiftMs } : undefined;
    return buildCharts(
      { ...input, earlier },
      { kind: asked, top, topBars: MAX_BARS, topLines: TOP_LINES, offsetMs: zoneOffsetMs },
    );
  }, [input, table, shiftMs, asked, top]);
  const { sinceMs, untilMs } = input?.range ?? {};
  const range =
    untilMs === undefined || (sinceMs ?? outcome.until) === undefined ? undefined : { sinceMs: sinceMs ?? 0, untilMs };
  const markers = useMarkers(outcome, hasVersions && charts.some(isTimeChart));
  const context: ChartContext | undefined = input && {
    shape: input.shape,
    inputs,
    skipsLines: outcome.unparsed > 0,
    dropsValues: outcome.dropsValues,
    allowsGaps: missing !== undefined,
    zone: params.value.get("zone") ?? undefined,
    search: "",
    range,
    shiftMs,
    markers,
  };
  const noChart = problem ?? (outcome.chart && "problem" in outcome.chart ? outcome.chart.problem : undefined);
  const download = async (): Promise<void> =>
    await save(
      "result.csv",
      await (await request("query", { sql, inputs, ...fixedOptions(outcome), output: "csv" })).blob(),
    );
  const options = Object.fromEntries(kinds.map((one) => [one, KIND_NAMES[one]]));
  return (
    <section class="card query-result column" aria-label="Result">
      <div class="page-tools actions">
        {kinds.length > 1 && (
          <Choice label="Show as" options={options} value={kind} onChange={(chart) => setParams({ chart })} />
        )}
        {kind !== "table" && canCompare && <CompareMenu />}
        <span class="grow muted">{noChart && `No chart: ${noChart}.`}</span>
        <QuietButton onClick={() => void download().catch((error) => toast(messageOf(error)))}>
          Download CSV
        </QuietButton>
        <AlertLink class="btn quiet" sql={sql} inputs={inputs} />
        <AddButton panel={panelOf(charts[0]?.title, kind === asked ? kind : undefined)} inputs={inputs} />
      </div>
      <Notes outcome={outcome} compared={compared} />
      {kind === "table" || context === undefined ? (
        <ResultTable table={outcome} />
      ) : (
        <div class="query-charts column">
          {charts.map((chart) => (
            <ResultChart key={chart.title} chart={chart} context={context} />
          ))}
        </div>
      )}
      <p class="query-foot inline caption" role="status">
        <Mark tone={missing === undefined ? "good" : "error"} />
        <span>
          <b>{counted(totalRows, "row")}</b> from {bytes(outcome.bytes)} in {duration(elapsedMs)}
        </span>
      </p>
    </section>
  );
}

interface NotesProps {
  readonly outcome: QueryOutcome;
  readonly compared: Readonly<Record<"problem" | "missing", string | undefined>>;
}

const Notes = ({ outcome: { missing, unparsed, noteLines }, compared }: NotesProps): JSX.Element => (
  <>
    <Caveats missing={missing} noteLines={noteLines} />
    {unparsed > 0 && (
      <p class="page-note">
        Skipped {counted(unparsed, "line")} that did not parse. To see them, query <code>FROM unparsed()</code>.
      </p>
    )}
    {compared.problem !== undefined && <p class="page-note">The earlier period is not drawn: {compared.problem}</p>}
    {compared.missing !== undefined && <p class="page-note">The earlier period lacks {compared.missing}.</p>}
  </>
);
