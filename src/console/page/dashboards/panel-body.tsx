/** The content of a panel that has loaded: its charts, or a table. */

import type { JSX } from "preact";
import {
  type Chart,
  type ChartTable,
  type FigureChart,
  isTimeChart,
  type TimeChart,
} from "../../../charts/chart-model.js";
import { valueText } from "../../../charts/units.js";
import { EXCEPTION_COLUMNS } from "../../../job/exception-columns.js";
import type { PanelEvent } from "../../dashboards/model.js";
import { type ChartContext, linesLink } from "../charts/chart-context.js";
import { Bars, Stat } from "../charts/figures.js";
import { KeysRow, useHiding } from "../charts/legends.js";
import { Value } from "../charts/readings.js";
import { TimePlot } from "../charts/time-plot.js";
import { Template } from "../explore/parts.js";
import { count, listed, visible } from "../format.js";
import { Grid, Head } from "../parts.js";
import { Popover } from "../popover.js";
import { ResultTable } from "../result-table.js";
import { stampOf } from "../times.js";

const MAX_NAMED_REST = 20;

export interface ChartProps<Drawn extends Chart> {
  readonly chart: Drawn;
  readonly context: ChartContext;
  readonly event: PanelEvent;
  readonly title: string;
}

export const isPartial = ({ coverage }: PanelEvent): boolean =>
  coverage.missing.length + coverage.absentNodes.length > 0;

export function PanelChart({ chart, ...props }: ChartProps<Chart>): JSX.Element {
  if (isTimeChart(chart)) return <OverTime chart={chart} {...props} />;
  if (chart.kind === "bar") return <Bars chart={chart} context={props.context} />;
  const isLowerBound = isPartial(props.event) && chart.unit === "count";
  const isNamed =
    chart.totalFigures > 1 || props.event.shape.labels.length > 0 || props.event.shape.measurements.length > 1;
  const stats = chart.figures.map((figure) => (
    <div key={figure.name}>
      {isNamed && <p class="clip muted">{visible(figure.name)}</p>}
      <Stat {...{ chart, figure, isLowerBound }} context={props.context} />
    </div>
  ));
  return <div class="panel-stats">{stats}</div>;
}

function OverTime({ chart, context, event, title }: ChartProps<TimeChart>): JSX.Element {
  const hiding = useHiding();
  const { rest, unit } = chart;
  const { absentNodes, keptUntil } = event.coverage;
  const isByNode = event.shape.labels.some(({ field }) => field === "_node");
  return (
    <>
      <TimePlot chart={chart} context={context} hidden={hiding.hidden} title={title} />
      <KeysRow chart={chart} hiding={hiding}>
        {!rest.isSummed && rest.names.length > 0 && (
          <Popover class="link inline" alignsEnd label={`${count(rest.names.length)} more`}>
            <p>Not drawn, at most {valueText(rest.peak, unit)}:</p>
            <ul>
              {rest.names.slice(0, MAX_NAMED_REST).map((name) => (
                <li key={name}>
                  <span class="clip">{visible(name)}</span>
                </li>
              ))}
            </ul>
          </Popover>
        )}
        {isByNode && absentNodes.length > 0 && (
          <span class="bad">
            {visible(listed(absentNodes))} {absentNodes.length === 1 ? "is" : "are"} {keptUntil ? "down" : "missing"}
          </span>
        )}
      </KeysRow>
    </>
  );
}

/** Punctuation at the end belongs to the sentence. */
const WEB_ADDRESS = /(https?:\/\/[^\s<>"]*[^\s<>".,;:!?)])/;

export function PanelText({ text }: { readonly text: string }): JSX.Element {
  const link = (address: string): JSX.Element => (
    <a href={address} target="_blank" rel="noreferrer">
      {address}
    </a>
  );
  const parts = visible(text).split(WEB_ADDRESS);
  return <p class="panel-text">{parts.map((part, index) => (index % 2 ? link(part) : part))}</p>;
}

/** The fields whose values are templates. */
const TEMPLATE_HEADINGS: ReadonlyMap<string, string> = new Map([
  ["pattern", "Pattern"],
  [EXCEPTION_COLUMNS.signature, "Exception"],
]);

/** The counts of a search by one field. Each row leads to its lines. */
export function CountTable({
  chart,
  context,
  title,
  by,
}: Omit<ChartProps<FigureChart>, "event"> & { readonly by: string }): JSX.Element {
  return (
    <Grid label={`Rows of ${title}`}>
      <Head names={[">Lines", visible(TEMPLATE_HEADINGS.get(by) ?? by)]} />
      <tbody>
        {chart.figures.map(({ name, value, filter }) => (
          <tr key={name}>
            <td class="right">
              <Value value={value} unit={chart.unit} />
            </td>
            <td class="wide mono">
              <a href={linesLink(context, filter)} title={name}>
                {TEMPLATE_HEADINGS.has(by) ? <Template pattern={name} /> : visible(name)}
              </a>
            </td>
          </tr>
        ))}
      </tbody>
    </Grid>
  );
}

export function RowsTable({
  table: { columns, rows },
  top,
  title,
}: {
  readonly table: ChartTable;
  readonly top: number;
  readonly title: string;
}): JSX.Element {
  const shown = rows.slice(0, top).map((row) =>
    row.map((cell, index) => {
      const isTime = typeof cell === "number" && columns[index]?.type === "timestamp";
      return isTime ? stampOf(cell).replace(".000", "") : cell === null ? null : String(cell);
    }),
  );
  return <ResultTable table={{ columns, rows: shown, totalRows: rows.length }} label={`Rows of ${title}`} />;
}
