/** The headline metrics. Each is a button that shows that metric in the timeline. */

import { formatBytes, formatCount, formatSeconds, formatShare } from "../figures.js";
import { html, type Markup } from "../markup.js";
import { HOUR } from "../time-slots.js";
import type { Periods } from "../verdict/periods.js";
import { lengthText } from "../verdict/times.js";
import { changeText } from "./panels.js";
import { isWhole } from "./selection.js";
import { addSums, averageTime, type CubeSums, quantile, type Sums } from "./sums.js";
import type { Metric, View } from "./view.js";

interface Figure {
  readonly metric: Metric;
  readonly title: string;
  readonly text: string;
  readonly note?: string;
  /** The current and previous values. */
  readonly compared?: readonly [number, number];
  /** Whether an increase is bad. */
  readonly isBad?: boolean;
  readonly tone?: string;
}

export function figuresView(sums: CubeSums, slots: readonly Sums[], periods: Periods | undefined, view: View): Markup {
  const isOfEnd = periods !== undefined && isWhole(sums.selection, sums.cube);
  // The metrics cover the whole log, but their changes cover only its last period.
  const seconds = isOfEnd && (periods.now[1] - periods.now[0]) * sums.cube.slotSeconds;
  const time = seconds !== false && ` in ${seconds === HOUR ? "1 hour" : lengthText(seconds)}`;
  const items = figuresOf(sums, slots, periods).map(({ metric, title, text, note, compared, isBad, tone = "" }) => {
    const change = compared === undefined ? "" : changeText(...compared);
    const isWorse = isBad === true && compared !== undefined && isMuchMore(...compared);
    return html`<button data-metric="${metric}" aria-pressed="${String(view.metric === metric)}"><span class="l">${title}</span>
<span class="v ${tone}">${text}${note !== undefined && html`<small>${note}</small>`}</span>
<span class="s"><span class="dl ${isWorse ? "bad" : ""}">${change}</span><span class="muted">${change !== "" && time}</span></span></button>`;
  });
  return html`${items}`;
}

/** Tests for an increase that is both statistically significant and above 10%. */
const isMuchMore = (now: number, before: number): boolean =>
  now > before * 1.1 && now - before > 2 * Math.sqrt(now + before);

/** Tests whether two visitor estimates differ by more than the error of sampling a fraction `share`. */
const isSignificant = (now: number, before: number, share: number): boolean =>
  share === 1 || Math.abs(now - before) > 2 * Math.sqrt(((now + before) * (1 - share)) / share);

function figuresOf(sums: CubeSums, slots: readonly Sums[], periods: Periods | undefined): readonly Figure[] {
  const { cube, selection } = sums;
  const range = [selection.from, selection.to] as const;
  const total = addSums(slots, range);
  const now = periods === undefined ? undefined : addSums(slots, periods.now);
  const before = periods === undefined ? undefined : addSums(slots, periods.before);
  const compare = (figure: (sum: Sums) => number): { readonly compared?: readonly [number, number] } =>
    now === undefined || before === undefined ? {} : { compared: [figure(now), figure(before)] };
  const visitors = sums.visitors(range);
  const [who, whoBefore] = [periods?.now, periods?.before].map((time) => time && sums.visitors(time));
  const visitorFigure = (metric: "people" | "bots", title: string): Figure => ({
    metric,
    title,
    text: `${visitors.isEstimate && visitors[metric] > 0 ? "\u2248 " : ""}${formatCount(Math.round(visitors[metric]))}`,
    ...(who && whoBefore && isSignificant(who[metric], whoBefore[metric], cube.who.share)
      ? { compared: [who[metric], whoBefore[metric]] }
      : {}),
  });
  const errorFigure = (metric: "serverErrors" | "clientErrors", title: string): Figure => ({
    metric,
    title,
    text: formatCount(total[metric]),
    note: total[metric] === 0 ? "" : formatShare(total[metric] / total.hits),
    isBad: true,
    ...compare((sum) => sum[metric]),
  });
  const isFailing = total.serverErrors >= total.hits / 100 && total.serverErrors > 0;
  const hasAgents = cube.fields.includes("user_agent");
  return [
    { metric: "hits", title: "Requests", text: formatCount(total.hits), ...compare(({ hits }) => hits) },
    visitorFigure("people", hasAgents ? "People" : "Visitors"),
    ...(hasAgents ? [visitorFigure("bots", "Bots")] : []),
    { ...errorFigure("serverErrors", "Server errors"), tone: isFailing ? "bad" : "" },
    errorFigure("clientErrors", "Client errors"),
    ...(sums.cells("total").bytes === undefined
      ? []
      : [
          { metric: "bytes", title: "Sent", text: formatBytes(total.bytes), ...compare(({ bytes }) => bytes) } as const,
        ]),
    ...responseTime(sums, periods),
  ];
}

function responseTime(sums: CubeSums, periods: Periods | undefined): readonly Figure[] {
  if (sums.cells("route").buckets === undefined) return [];
  const { from, to } = sums.selection;
  const slots = sums.bySlot("route");
  const { times } = addSums(slots, [from, to]);
  const p95 = (range: readonly [number, number]): number => quantile(addSums(slots, range).times, 0.95);
  return [
    {
      metric: "p95",
      title: "Response time, p95",
      text: formatSeconds(quantile(times, 0.95)),
      note: `avg ${formatSeconds(averageTime(times))}`,
      // Use milliseconds, so that the minimum count in `changeText` does not hide the change.
      ...(periods === undefined ? {} : { compared: [1000 * p95(periods.now), 1000 * p95(periods.before)] }),
    },
  ];
}
