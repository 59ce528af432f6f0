/** The charts without a time axis: one bar per label, and one large number. */

import type { JSX } from "preact";
import type { Figure, FigureChart } from "../../../charts/chart-model.js";
import { changeOf, valueText } from "../../../charts/units.js";
import { visible } from "../format.js";
import { spanOf } from "../times.js";
import { type ChartContext, linesLink } from "./chart-context.js";
import { cssColor } from "./colors.js";
import { Value } from "./readings.js";
import { Sparkline } from "./sparkline.js";
import { shiftText } from "./time-controls.js";

export function Change({ value, earlier }: Pick<Figure, "value" | "earlier">): JSX.Element | null {
  const change = changeOf(value, earlier);
  return change === undefined ? null : <span class={change.isLarge ? "change is-large" : "change"}>{change.text}</span>;
}

interface FiguresProps {
  readonly chart: FigureChart;
  readonly context: ChartContext;
}

export function Bars({ chart: { figures, unit }, context }: FiguresProps): JSX.Element {
  const highest = Math.max(...figures.map(({ value }) => Math.abs(value ?? 0))) || 1;
  return (
    <ul class="label-bars">
      {figures.map(({ name, value, earlier, color, filter }) => (
        <li key={name}>
          <a href={linesLink(context, filter)} class={`is-${color}`} title={name}>
            <span class="clip" style={{ backgroundSize: `${(100 * Math.abs(value ?? 0)) / highest}% 100%` }}>
              {visible(name)}
            </span>
            <span>
              <Value value={value} unit={unit} /> <Change value={value} earlier={earlier} />
            </span>
          </a>
        </li>
      ))}
    </ul>
  );
}

interface StatProps extends FiguresProps {
  readonly figure: Figure;
  /** Whether some logs are missing, so that the true value of a count is at least the one shown. */
  readonly isLowerBound?: boolean;
}

export function Stat({ chart: { unit, span }, context, figure, isLowerBound = false }: StatProps): JSX.Element {
  const { value, earlier, filter } = figure;
  const sign = isLowerBound ? "≥ " : "";
  const period = span === null ? "" : spanOf(span, context.range);
  return (
    <div class="stat-figure inline">
      <div>
        <p>
          <a href={linesLink(context, filter, span)} title={period && `From ${period}`}>
            {sign}
            <Value value={value} unit={unit} />
          </a>
          {!isLowerBound && <Change value={value} earlier={earlier} />}
        </p>
        <small>{earlier === null ? period : `${sign}${valueText(earlier, unit)} ${shiftText(context.shiftMs)}`}</small>
      </div>
      {figure.history.length > 1 && <Sparkline values={figure.history} color={cssColor(figure.color)} />}
    </div>
  );
}
