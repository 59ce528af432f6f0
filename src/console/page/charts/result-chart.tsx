/** The charts of a result, each with its caption and legend. */

import type { JSX } from "preact";
import { TOP_LINES, TOP_SERIES } from "../../../charts/build-charts.js";
import { type Chart, type FigureChart, isTimeChart, type TimeChart } from "../../../charts/chart-model.js";
import { valueText, widthText } from "../../../charts/units.js";
import { LinkButton } from "../controls.js";
import { count, listed, visible } from "../format.js";
import { params, setParams } from "../location.js";
import { zoneName } from "../times.js";
import type { ChartContext } from "./chart-context.js";
import { Bars, Stat } from "./figures.js";
import { SeriesTable, useHiding } from "./legends.js";
import { shiftText, ZoomOut } from "./time-controls.js";
import { TimePlot } from "./time-plot.js";

/** More colors could not be told apart. */
export const MAX_SERIES = 18;

interface Props<Drawn extends Chart> {
  readonly chart: Drawn;
  readonly context: ChartContext;
}

export const ResultChart = ({ chart, context }: Props<Chart>): JSX.Element =>
  isTimeChart(chart) ? <OverTime chart={chart} context={context} /> : <ByLabel chart={chart} context={context} />;

function OverTime({ chart, context }: Props<TimeChart>): JSX.Element {
  const hiding = useHiding();
  const { title, series, rest, unit } = chart;
  const total = series.filter(({ color }) => color !== "rest").length + rest.names.length;
  const usual = chart.kind === "line" ? TOP_LINES : TOP_SERIES;
  const intro = rest.isSummed ? "The others are" : `Not drawn, at most ${valueText(rest.peak, unit)}:`;
  const isCompared = series.some(({ earlier }) => earlier !== null);
  return (
    <figure class="column">
      <figcaption class="actions caption">
        <b>{visible(title)}</b>
        <span class="grow">per {widthText(chart.width)}</span>
        {context.shiftMs !== undefined && (
          <span>
            {isCompared ? <i class="series-key is-earlier" /> : "Nothing to compare "}
            {shiftText(context.shiftMs)}
          </span>
        )}
        <ZoomOut />
        <span>{zoneName()}</span>
      </figcaption>
      <TimePlot chart={chart} context={context} hidden={hiding.hidden} title={title} isTall />
      <SeriesTable chart={chart} hiding={hiding} shiftMs={context.shiftMs} />
      {(rest.names.length > 0 || (params.value.has("all") && total > usual)) && (
        <p class="query-more">
          {rest.names.length > 0 && <span>{`${intro} ${visible(listed(rest.names))}`}</span>}
          <MoreSeries total={total} usual={usual} />
        </p>
      )}
    </figure>
  );
}

function MoreSeries({ total, usual }: Readonly<Record<"total" | "usual", number>>): JSX.Element {
  const showsAll = params.value.has("all");
  const more = total > MAX_SERIES ? `the top ${MAX_SERIES}` : `all ${total}`;
  return (
    <LinkButton onClick={() => setParams({ all: showsAll ? "" : "1" }, { replace: true })}>
      Draw {showsAll ? `only ${usual}` : more}
    </LinkButton>
  );
}

function ByLabel({ chart, context }: Props<FigureChart>): JSX.Element {
  const { kind, title, figures, totalFigures } = chart;
  return (
    <figure class="column">
      <figcaption class="actions caption">
        <b>{visible(title)}</b>
        {figures.length < totalFigures && `${figures.length} of ${count(totalFigures)}`}
      </figcaption>
      {kind === "bar" ? (
        <Bars chart={chart} context={context} />
      ) : (
        <div class="query-stats">
          {figures.map((figure) => (
            <div class="card" key={figure}>
              <p class="clip muted">{visible(figure.name)}</p>
              <Stat chart={chart} context={context} figure={figure} />
            </div>
          ))}
        </div>
      )}
    </figure>
  );
}
