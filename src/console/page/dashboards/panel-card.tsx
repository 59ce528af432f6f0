/** One panel, with its title, its menu and the reason if it failed. */

import type { ComponentChildren, JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { buildCharts, TOP_LINES } from "../../../charts/build-charts.js";
import { type Chart, type Charts, isTimeChart } from "../../../charts/chart-model.js";
import { widthText } from "../../../charts/units.js";
import type { Panel } from "../../../job/dashboard.js";
import { MAX_SERIES } from "../../../job/dashboard.js";
import type { MarkersEvent, PanelEvent } from "../../dashboards/model.js";
import { AlertLink } from "../alerts/alert-link.js";
import { messageOf, request } from "../api.js";
import { type ChartContext, linesLink } from "../charts/chart-context.js";
import { LinkButton } from "../controls.js";
import { gapOf } from "../explore/verdict.js";
import { count, listed, visible } from "../format.js";
import { href } from "../location.js";
import { nameFor } from "../names.js";
import { MenuItem, Popover } from "../popover.js";
import { save } from "../save.js";
import { rangeParams } from "../time-range.js";
import { zoneName, zoneOffsetMs, zoneOption } from "../times.js";
import { toast } from "../toast.js";
import { type ChartProps, CountTable, isPartial, PanelChart, PanelText, RowsTable } from "./panel-body.js";
import type { PanelResult } from "./use-panels.js";

const DEFAULT_ROWS = 100;

const isCountTable = ({ chart, by }: Panel): boolean => chart === "table" && by !== undefined;

function chartsOf(panel: Panel, { event, frame }: PanelResult): Charts | undefined {
  if (event === undefined) return undefined;
  const { top, unit, thresholds, per } = panel;
  const isLogarithmic = panel.scale === "log";
  const kind: Panel["chart"] = isLogarithmic ? "line" : panel.chart;
  const options = isCountTable(panel)
    ? ({ kind: "bar", topBars: top ?? DEFAULT_ROWS, unit } as const)
    : { kind, top: top && Math.min(top, MAX_SERIES), topBars: top, topLines: TOP_LINES, unit };
  const built = buildCharts({ ...event, range: frame?.range }, { ...options, offsetMs: zoneOffsetMs });
  const charts = built.charts.map((chart) =>
    isTimeChart(chart) ? { ...chart, thresholds, per, isLogarithmic } : chart,
  );
  return { ...built, charts };
}

/** For example, `per 5 minutes, in pg; not filtered by tenant`. */
function noteOf(panel: Panel, chart: Chart | undefined, { event, frame }: PanelResult): string {
  const [measurement] = event?.shape.measurements ?? [];
  const width = event?.shape.time?.width ?? (frame && event?.shape.time ? { ms: frame.stepMs } : undefined);
  const isRate = measurement?.isAdditive === true && measurement.unit !== "number" && chart?.kind !== "bar";
  const parts = [
    isRate && width
      ? `per ${chart?.kind === "stat" ? widthText(width).replace(" minutes", " min") : widthText(width)}`
      : chart && isTimeChart(chart) && measurement?.title,
    chart &&
      !isTimeChart(chart) &&
      chart.figures.length < chart.totalFigures &&
      `top ${chart.figures.length} of ${count(chart.totalFigures)}`,
    chart && isTimeChart(chart) && chart.isLogarithmic && "log scale",
    panel.tz !== zoneName() && panel.tz,
    panel.sources && `in ${listed(panel.sources)}`,
  ];
  return parts.filter(Boolean).join(", ");
}

async function download({ title, tz = zoneOption() }: Panel, { sql, inputs, range }: PanelEvent): Promise<void> {
  const body = { sql, inputs, ...rangeParams(range), tz, allowIncomplete: true, output: "csv" };
  await save(`${nameFor(title, "panel")}.csv`, await (await request("query", body)).blob());
}

interface PanelCardProps {
  readonly panel: Panel;
  readonly result: PanelResult | undefined;
  readonly markers: MarkersEvent["markers"];
  /** The menu items that change the dashboard. */
  readonly edits: ComponentChildren;
  /** Makes the header the handle for moving the panel. */
  readonly onDragStart: ((event: DragEvent) => void) | undefined;
  onRetry(): void;
}

export function PanelCard({ panel, result, markers, edits, onDragStart, onRetry }: PanelCardProps): JSX.Element {
  const [showsRows, setShowsRows] = useState(false);
  const built = useMemo(() => result && chartsOf(panel, result), [result, JSON.stringify(panel)]);
  const { event, frame, error } = result ?? {};
  const title = visible(panel.title);
  const context: ChartContext | undefined = event && {
    shape: event.shape,
    inputs: event.inputs,
    search: event.search,
    range: frame?.range,
    skipsLines: event.skipsLines,
    dropsValues: event.dropsValues,
    allowsGaps: isPartial(event),
    zone: panel.tz === zoneName() ? undefined : panel.tz,
    shiftMs: event.earlier?.shiftMs,
    markers,
  };
  const note = result ? visible(noteOf(panel, built?.charts[0], result)) : "";
  const icon = (
    <svg width="16" height="16" viewBox="0 0 16 16" role="img" aria-label={`Menu of ${title}`}>
      <path d="M3 8h0M8 8h0M13 8h0" />
    </svg>
  );
  return (
    <>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: the menu moves a panel without dragging */}
      <header class="inline caption" draggable={onDragStart !== undefined} onDragStart={onDragStart}>
        <h2 class="clip" title={title}>
          {title}
        </h2>
        <span class="clip grow" title={note}>
          {note}
        </span>
        {event && <Caveats event={event} />}
        <Popover class="panel-menu" alignsEnd label={icon}>
          {event && context && (
            <>
              <a href={linesLink(context, event.shape.filter)}>Show the lines</a>
              <a
                href={href("query", {
                  sql: event.sql,
                  in: event.inputs,
                  ...rangeParams(event.range),
                  chart: panel.chart,
                  zone: context.zone,
                })}
              >
                Open in Query
              </a>
              <AlertLink sql={event.sql} inputs={event.inputs} />
              {built?.kind !== "table" && (
                <MenuItem onClick={() => setShowsRows(!showsRows)}>Show as a {showsRows ? "chart" : "table"}</MenuItem>
              )}
              <MenuItem onClick={() => void download(panel, event).catch((failure) => toast(messageOf(failure)))}>
                Download CSV
              </MenuItem>
            </>
          )}
          {edits}
          {!event && !edits && <MenuItem onClick={onRetry}>Refresh</MenuItem>}
        </Popover>
      </header>
      {event?.ignoredFields.map((field) => (
        <p key={field} class="panel-remark caption">
          Not filtered by {visible(field)}, because these logs lack that field.
        </p>
      ))}
      {error !== undefined && (
        <div class="panel-failure">
          <pre class="page-problem">{visible(error)}</pre>
          <LinkButton onClick={onRetry}>Try again</LinkButton>
        </div>
      )}
      {result === undefined && <WithoutResult panel={panel} />}
      {event && built && context && <Content {...{ panel, event, built, context, showsRows, title }} />}
    </>
  );
}

const WithoutResult = ({ panel: { text } }: { readonly panel: Panel }): JSX.Element =>
  text === undefined ? <p class="panel-empty muted">Loading…</p> : <PanelText text={text} />;

/** The notes that a command would print, and the mark of a panel that lacks some logs. */
function Caveats({ event }: { readonly event: PanelEvent }): JSX.Element | null {
  const notes = [gapOf(event.coverage), ...event.coverage.noteLines.shown].filter((note) => note !== "");
  if (notes.length === 0) return null;
  return (
    <Popover
      class={isPartial(event) ? "panel-flag is-partial" : "panel-flag"}
      alignsEnd
      label={<span>{isPartial(event) ? "partial" : "note"}</span>}
    >
      {notes.map((note) => (
        <p key={note}>{visible(note)}</p>
      ))}
    </Popover>
  );
}

interface ContentProps extends Omit<ChartProps<Chart>, "chart"> {
  readonly panel: Panel;
  readonly built: Charts;
  readonly showsRows: boolean;
}

function Content({ panel, built: { kind, charts, problem }, showsRows, ...props }: ContentProps): JSX.Element {
  const { event, title } = props;
  const [first] = charts;
  const hasZeros =
    event.shape.labels.length === 0 &&
    first !== undefined &&
    event.shape.measurements.every((one) => one.isZeroIfMissing);
  if (event.table.rows.length === 0 && !hasZeros)
    return <p class="panel-empty muted">No lines match in this time range.</p>;
  if (showsRows || kind === "table") {
    return (
      <>
        {panel.chart !== undefined && panel.chart !== "table" && problem && (
          <p class="panel-remark caption">No chart: {problem}.</p>
        )}
        <RowsTable table={event.table} top={showsRows ? 1000 : (panel.top ?? DEFAULT_ROWS)} title={title} />
      </>
    );
  }
  if (isCountTable(panel) && first !== undefined && !isTimeChart(first))
    return <CountTable chart={first} by={panel.by ?? ""} {...props} />;
  const drawn = charts.map((chart) => (
    <div class="panel-chart column" key={chart.title}>
      {charts.length > 1 && chart.kind !== "stat" && <p class="panel-remark caption">{visible(chart.title)}</p>}
      <PanelChart chart={chart} {...props} title={charts.length > 1 ? chart.title : title} />
    </div>
  ));
  return <>{drawn}</>;
}
