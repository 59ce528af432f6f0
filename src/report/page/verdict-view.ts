/** The top of the page: the verdict and what changed. */

import type { TableName } from "../cube/cube.js";
import { formatCount, formatShare } from "../figures.js";
import { html, type Markup } from "../markup.js";
import { CHANGING, type Change, type Finding } from "../verdict/findings.js";
import type { Periods, SlotRange } from "../verdict/periods.js";
import { clockText, dayText, rangeText, yearOf } from "../verdict/times.js";
import { caveatsOf, conclude, noChangesText } from "../verdict/verdict.js";
import { nameView, widthFor } from "./panel-view.js";
import { isWhole } from "./selection.js";
import { addSums, type CubeSums, type Sums } from "./sums.js";

const MAX_FINDINGS = 5;

export function verdictView(
  sums: CubeSums,
  slots: readonly Sums[],
  findings: readonly Finding[],
  changes: readonly Change[],
  periods: Periods | undefined,
): Markup {
  const { selection } = sums;
  const range: SlotRange = [selection.from, selection.to];
  const total = addSums(slots, range);
  const filters = filterTexts(sums);
  const { tone, headline } = conclude(findings, sums.cube.verdict.missing);
  return html`<div class="say"><h1><span class="dot ${tone}" aria-hidden="true"></span>${total.hits === 0 ? "No requests match these filters." : headline}</h1>
<p class="sub">${subject(sums, total, range)}</p>
${filters.length > 0 && html`<p class="pf">Only ${filters.join("; ")}.</p>`}
${caveatsOf(sums.cube.verdict).map((text) => html`<p class="sub">${text}</p>`)}
${findings.length === 0 ? noFindingsView(sums, total) : findingsView(findings)}</div>
<div class="moved"><h2>What changed <span class="muted">${periods?.text}</span>${
    periods?.hasBoth === true &&
    html`<button class="lnk" data-act="compare">${periods.isWeekBefore ? "or the previous period" : "or a week earlier"}</button>`
  }</h2>${changesView(sums, changes, periods)}</div>`;
}

function subject(sums: CubeSums, { hits }: Sums, range: SlotRange): string {
  const { cube, selection } = sums;
  const requests = `${formatCount(hits)} request${hits === 1 ? "" : "s"}`;
  const { people, bots, isEstimate } = sums.visitors(range);
  const about = isEstimate ? "about " : "";
  const number = (count: number, one: string, many: string): string =>
    `${count === 0 ? "no" : about + formatCount(Math.round(count))} ${Math.round(count) === 1 ? one : many}`;
  const who = cube.fields.includes("user_agent")
    ? `${number(people, "person", "people")} and ${number(bots, "bot", "bots")}`
    : number(people, "visitor", "visitors");
  const [from, to] = range.map((slot) => cube.start + slot * cube.slotSeconds);
  const time = isWhole(selection, cube) ? logPeriod(sums) : rangeText(from ?? 0, to ?? 0, cube.slotSeconds > 3600);
  return `${requests} by ${who}, ${time}.`;
}

function logPeriod({ cube: { firstTime, lastTime } }: CubeSums): string {
  const isOneDay = dayText(firstTime) === dayText(lastTime) && lastTime - firstTime < 86_400;
  if (isOneDay) return `${dayText(firstTime)} ${yearOf(firstTime)}, ${clockText(firstTime)} to ${clockText(lastTime)}`;
  const firstYear = yearOf(firstTime) === yearOf(lastTime) ? "" : ` ${yearOf(firstTime)}`;
  return `from ${dayText(firstTime)}${firstYear} ${clockText(firstTime)} to ${dayText(lastTime)} ${yearOf(lastTime)} ${clockText(lastTime)}`;
}

function filterTexts({ selection: { who, classes, section, find } }: CubeSums): readonly string[] {
  const statuses = [...classes].sort().map((digit) => `${digit}xx`);
  return [
    who,
    statuses.length === 0 ? "" : `status ${statuses.join(", ")}`,
    section === "" ? "" : `paths under ${section}`,
    find === "" ? "" : `rows with \u201c${find}\u201d in their name`,
  ].filter((text) => text !== "");
}

function findingsView(findings: readonly Finding[]): Markup {
  const items = findings.slice(0, MAX_FINDINGS).map(({ tone, subject: name, text }, index) => {
    return html`<li><button data-finding="${index}"><b class="${tone}"><bdi>${name}</bdi></b> ${text}</button></li>`;
  });
  return html`<ul class="find-l">${items}</ul>`;
}

function noFindingsView({ cube }: CubeSums, total: Sums): Markup {
  const refused = total.hits === 0 ? 0 : total.clientErrors / total.hits;
  const lines =
    cube.unparsed === 0
      ? `All ${formatCount(cube.lines)} lines were parsed`
      : `${formatCount(cube.unparsed)} of ${formatCount(cube.lines)} lines could not be parsed`;
  return html`<ul class="find-l calm"><li>Server errors: ${formatCount(total.serverErrors)} of ${formatCount(total.hits)} requests</li>
<li>Client errors: ${formatShare(refused)} of requests</li><li>${lines}</li></ul>`;
}

function changesView(sums: CubeSums, changes: readonly Change[], periods: Periods | undefined): Markup {
  if (periods === undefined) {
    const isLog = isWhole(sums.selection, sums.cube);
    const reason = isLog ? noChangesText(null) : "The log has no earlier period of the same length to compare with.";
    return html`<p class="muted">${reason}</p>`;
  }
  if (changes.length === 0) return html`<p class="muted">${noChangesText(periods.text)}</p>`;
  const width = widthFor(
    changes.flatMap(({ before, now }) => [before, now].map(formatCount)),
    "9,999".length,
  );
  const rows = changes.map(({ panel, name, what, before, now }) => {
    const table: TableName = CHANGING.find((changing) => changing.panel === panel)?.table ?? "page";
    return html`<tr><td class="ar" aria-hidden="true">${now > before ? "\u2191" : "\u2193"}</td>
<th scope="row"><button data-goto="${panel}" title="${name}"><span class="lab">${nameView(table, name)}</span></button></th>
<td class="muted w">${what}</td><td${width}>${formatCount(before)}</td><td class="muted">\u2192</td><td${width}><b>${formatCount(now)}</b></td></tr>`;
  });
  return html`<table><tbody>${rows}</tbody></table>`;
}
