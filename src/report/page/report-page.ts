/** The interactive page. It rerenders from the cube whenever the selection or the view changes. */

import type { Cube } from "../cube/cube.js";
import { formatBytes, formatCount, formatShare } from "../figures.js";
import { html, type Markup } from "../markup.js";
import { DAY, HOUR } from "../time-slots.js";
import { changesOf, type Finding, findingsOf } from "../verdict/findings.js";
import { type Periods, periodsOf } from "../verdict/periods.js";
import { dayText, lengthText, rangeText } from "../verdict/times.js";
import type { Verdict } from "../verdict/verdict.js";
import { commandOf, UNPARSED_SQL } from "./commands.js";
import { showAddress } from "./embedding.js";
import { figuresView } from "./figures-view.js";
import { hasHeatMap, heatMapView } from "./heat-map.js";
import { drawer, moreView, panelHead, panelView } from "./panel-view.js";
import { panelsOf } from "./panels.js";
import { addressOf, hasFilters, isFiltered, isWhole, type Selection, selectionOf } from "./selection.js";
import { CubeSums, type Sums } from "./sums.js";
import { slotText, timelineView } from "./timeline-view.js";
import { memberChanges, trafficOf } from "./traffic.js";
import { verdictView } from "./verdict-view.js";
import { newView, type View } from "./view.js";

const UNPARSED_ROWS = 5;
/** Width of the timeline on A4 paper. CSS scales it to other paper sizes. */
const PAPER_PIXELS = 670;

export class ReportPage {
  readonly root: HTMLElement;
  readonly cube: Cube;
  readonly selection: Selection;
  readonly view: View = newView();
  readonly sums: CubeSums;
  findings: readonly Finding[] = [];
  periods: Periods | undefined;
  slots: readonly Sums[] = [];

  constructor(root: HTMLElement, cube: Cube) {
    this.root = root;
    this.cube = cube;
    this.selection = selectionOf(location.hash, cube);
    this.sums = new CubeSums(cube, this.selection);
    root.classList.add("rep");
    root.innerHTML = frameView(cube).text;
    this.draw();
    let width = 0;
    new ResizeObserver(() => {
      const now = this.part(".plot").clientWidth;
      if (now !== width) this.drawTimeline();
      width = now;
    }).observe(this.part(".plot"));
    addEventListener("hashchange", () => {
      Object.assign(this.selection, selectionOf(location.hash, cube));
      this.part<HTMLInputElement>("[data-filter=find]").value = this.selection.find;
      this.draw();
    });
    addEventListener("beforeprint", () => this.drawTimeline(PAPER_PIXELS));
    addEventListener("afterprint", () => this.drawTimeline());
  }

  part<Part extends HTMLElement = HTMLElement>(selector: string): Part {
    const found = this.root.querySelector<Part>(selector);
    if (found === null) throw new Error(`the page has no ${selector}`);
    return found;
  }

  /** Renders the page, preserving the scroll position and focus. */
  draw(): void {
    const { sums, view, cube, selection } = this;
    const focused = focusedIn(this.root);
    const index = scrollY;
    this.slots = sums.bySlot("total");
    const selected = isWhole(selection, cube) ? undefined : ([selection.from, selection.to] as const);
    const isTooShort = selected === undefined && cube.verdict.compared === null;
    this.periods = isTooShort ? undefined : periodsOf(cube, selected, view.isNear);
    const { findings, changes } = this.#verdict(this.periods);
    this.findings = findings;
    this.#fill(".hero", verdictView(sums, this.slots, this.findings, changes, this.periods));
    this.#fill(".kpis", figuresView(sums, this.slots, this.periods, view));
    this.#fill(".legend", legendView(this));
    this.drawTimeline();
    this.#drawFilters();
    this.#fill(".panels", html`${panelRows(this)}`);
    scrollTo(0, index);
    if (focused !== undefined) this.root.querySelector<HTMLElement>(focused)?.focus({ preventScroll: true });
    showAddress(addressOf(selection, cube));
  }

  drawTimeline(width = this.part(".plot").clientWidth): void {
    const plot = this.part(".plot");
    if (width === 0) return;
    this.#fill(".plot", timelineView(this.sums, this.slots, this.periods, this.view, width));
    plot.setAttribute("aria-valuenow", String(this.selection.from));
    plot.setAttribute("aria-valuetext", selectedText(this));
  }

  #drawFilters(): void {
    const { selection, cube } = this;
    const time = this.part<HTMLSelectElement>("[data-filter=time]");
    const options = timeOptions(this).map(([value, text]) => html`<option value="${value}">${text}</option>`);
    time.innerHTML = html`${options}`.text;
    time.value = isWhole(selection, cube) ? "" : `${selection.from}-${selection.to}`;
    time.classList.toggle("on", time.value !== "");
    const section = this.part<HTMLSelectElement>("[data-filter=section]");
    section.selectedIndex = Math.max(0, cube.sections.indexOf(selection.section));
    section.classList.toggle("on", selection.section !== "");
    const find = this.part<HTMLInputElement>("[data-filter=find]");
    if (document.activeElement !== find) find.value = selection.find;
    for (const button of this.root.querySelectorAll<HTMLElement>("[data-class]")) {
      button.setAttribute("aria-pressed", String(selection.classes.has(Number(button.dataset["class"]))));
    }
    for (const button of this.root.querySelectorAll<HTMLElement>("[data-who]")) {
      button.setAttribute("aria-pressed", String(selection.who === button.dataset["who"]));
    }
    this.part("[data-act=clear]").hidden = !isFiltered(selection, cube);
  }

  /** The unfiltered verdict is precomputed, because the cube may lack rare members. */
  #verdict(periods: Periods | undefined): Pick<Verdict, "findings" | "changes"> {
    const { sums, selection, cube, view } = this;
    if (!view.isNear && isWhole(selection, cube) && !hasFilters(selection)) return cube.verdict;
    const traffic = trafficOf(sums, periods);
    const { now, before } = traffic;
    const hits = { now: now.hits, before: before?.hits ?? 0 };
    return {
      findings: findingsOf(traffic),
      changes: periods === undefined ? [] : changesOf(memberChanges(sums, periods), hits),
    };
  }

  #fill(selector: string, content: Markup): void {
    this.part(selector).innerHTML = content.text;
  }
}

/** Returns a selector that finds the focused element after rerendering, if there is one. */
function focusedIn(root: HTMLElement): string | undefined {
  const { activeElement: element } = document;
  if (element === null || !root.contains(element)) return undefined;
  // "Show more" and "Show fewer" replace each other.
  const panel = element.getAttribute("data-more") ?? element.getAttribute("data-fewer");
  if (panel !== null) return `#panel-${panel} footer button`;
  const names = [...element.attributes].filter(({ name }) => name.startsWith("data-") && name !== "data-copy");
  return names.map(({ name, value }) => `[${name}="${CSS.escape(value)}"]`).join("") || undefined;
}

function frameView(cube: Cube): Markup {
  const classes = [2, 3, 4, 5].map((digit) => html`<button data-class="${digit}">${digit}xx</button>`);
  const sections = cube.sections.slice(1).map((section) => html`<option value="${section}">${section}</option>`);
  const hasAgents = cube.fields.includes("user_agent");
  return html`<header class="top"><span class="mark">logmr</span><span class="file"><b><bdi>${cube.name}</bdi></b>
<span class="muted">${formatBytes(cube.logBytes)}, ${formatCount(cube.lines)} lines</span></span><span class="grow"></span>
<button class="btn quiet" data-act="print">Print</button><button class="btn quiet" data-act="theme">Light or dark</button></header>
<section class="hero" aria-live="polite"></section>
<div class="filters" role="region" aria-label="Filters"><label><span class="sr">Time</span><select class="field" data-filter="time"></select></label>
<span class="seg" role="group" aria-label="Status">${classes}</span>
${hasAgents && html`<span class="seg" role="group" aria-label="Visitors"><button data-who="people">People</button><button data-who="bots">Bots</button></span>`}
${sections.length > 0 ? html`<label><span class="sr">Path</span><select class="field path" data-filter="section"><option value="">All paths</option>${sections}</select></label>` : html`<select hidden data-filter="section"></select>`}
<span class="find"><input class="field" type="search" data-filter="find" placeholder="Find in all tables" aria-label="Find in all tables"><kbd aria-hidden="true">/</kbd></span>
<button class="btn quiet" data-act="clear" hidden>Clear filters</button></div>
<section class="card traffic" aria-label="Traffic"><div class="kpis" role="group" aria-label="What the timeline shows"></div><div class="legend"></div>
<div class="plot" tabindex="0" role="slider" aria-label="Time range. Arrow keys move it, with Shift they widen it, Escape shows the whole log." aria-valuemin="0" aria-valuemax="${cube.slotCount}" aria-valuenow="0"></div></section>
<div class="panels"></div>${footView(cube)}<div class="tip" hidden></div><div class="toast" role="status"></div>`;
}

/** Fields that a log may lack, with a description for the footer. */
const MISSING: readonly (readonly [field: string, text: string])[] = [
  ["request_time", "response times (nginx: $request_time, Apache: %D)"],
  ["bytes", "sizes"],
  ["user_agent", "user agents"],
  ["referer", "referrers"],
];

function footView(cube: Cube): Markup {
  const missing = MISSING.filter(([field]) => !cube.fields.includes(field)).map(([, text]) => text);
  const keys: readonly (readonly [string, string])[] = [
    ["/", "find"],
    ["[ ]", "earlier, later"],
    ["P", "people"],
    ["B", "bots"],
    ["E", "errors"],
    ["Esc", "clear"],
  ];
  return html`<footer class="end muted"><p>${missing.length > 0 && `This log has no ${missing.join(" or ")}. `}
${cube.who.share < 1 && `Visitor counts for a selection are estimated from a ${formatShare(cube.who.share)} sample. `}
A visitor is one address with one user agent on one day. Times are in ${cube.timeZone ?? "UTC"}.${cube.where !== undefined && ` Includes only requests where ${cube.where}.`}</p>
<p>${keys.map(([key, text]) => html`<kbd>${key}</kbd>${text} `)}</p></footer>`;
}

const selectedText = ({ cube, selection }: ReportPage): string =>
  isWhole(selection, cube) ? "the whole log" : slotsText(cube, selection.from, selection.to);

const slotsText = (cube: Cube, from: number, to: number): string =>
  rangeText(cube.start + from * cube.slotSeconds, cube.start + to * cube.slotSeconds, cube.slotSeconds >= DAY);

/** Returns the time presets: the whole log, recent periods, each day and the current selection. */
function timeOptions({ cube, selection }: ReportPage): readonly (readonly [value: string, text: string])[] {
  const { slotCount, slotSeconds, start } = cube;
  const options: [string, string][] = [["", "Whole log"]];
  for (const seconds of [7 * DAY, DAY, 6 * HOUR, HOUR, HOUR / 4]) {
    const slots = seconds / slotSeconds;
    const isUseful = Number.isInteger(slots) && slots >= 1 && slots < slotCount * 0.75;
    if (isUseful) options.push([`${slotCount - slots}-${slotCount}`, `Last ${lengthText(seconds)}`]);
  }
  const MAX_DAYS = 16;
  const length = slotCount * slotSeconds;
  if (slotSeconds <= HOUR && length > DAY && length < MAX_DAYS * DAY) {
    for (let day = Math.floor(start / DAY) * DAY; day < start + length; day += DAY) {
      const slots = [day, day + DAY].map((time) => Math.min(slotCount, Math.max(0, (time - start) / slotSeconds)));
      options.push([slots.join("-"), dayText(day)]);
    }
  }
  const chosen = `${selection.from}-${selection.to}`;
  if (!isWhole(selection, cube) && options.every(([value]) => value !== chosen)) {
    options.push([chosen, slotsText(cube, selection.from, selection.to)]);
  }
  return options;
}

const METRIC_TITLES = {
  hits: "Requests",
  people: "Visitors",
  bots: "Bots",
  serverErrors: "Server errors",
  clientErrors: "Client errors",
  bytes: "Sent",
  p95: "Response time, p95,",
} as const;

function legendView({ view, cube, periods, selection }: ReportPage): Markup {
  const key = (style: string, text: string): Markup => html`<span><i class="${style}"></i>${text}</span>`;
  const isSplit = view.metric === "hits" && cube.fields.includes("user_agent");
  return html`<span class="muted">${METRIC_TITLES[view.metric]} ${slotText(cube.slotSeconds)}</span>
${isSplit && [key("f-a", "by people"), key("f-b", "by bots")]}
${periods !== undefined && view.metric !== "p95" && key("ln", periods.isWeekBefore ? "a week earlier" : "previous period")}
${key("f-4", "client errors")}${key("f-5", "server errors")}
${isWhole(selection, cube) && html`<span class="grow"></span><span class="hint muted">Drag to select a time range</span>`}`;
}

/** Lays out the panels in grid rows. */
function panelRows(page: ReportPage): readonly Markup[] {
  const { sums, view, cube, periods } = page;
  const panels = panelsOf(sums).map((panel) => ({
    width: panel.width,
    content: panelView(panel, sums, view, periods),
  }));
  const isLong = hasHeatMap(cube);
  const others = [
    ...(isLong ? [{ width: 7, content: heatMapView(sums, view) }] : []),
    { width: isLong ? 5 : 12, content: unparsedView(page) },
  ];
  const all = [...panels, ...others];
  const widths = filledRows(all.map(({ width }) => width));
  return all.map(({ content }, index) => html`<div style="--w:${widths[index] ?? 12}">${content}</div>`);
}

/** Widens the last panel of each row to fill all 12 columns. */
function filledRows(widths: readonly number[]): readonly number[] {
  let taken = 0;
  return widths.map((width, index) => {
    taken = taken + width > 12 ? width : taken + width;
    const isLast = taken + (widths[index + 1] ?? 12) > 12;
    return isLast ? width + 12 - taken : width;
  });
}

function unparsedView({ cube, view }: ReportPage): Markup {
  const { unparsed, unparsedLines, lines } = cube;
  const shown = unparsedLines.slice(0, view.shown.get("unparsed") ?? UNPARSED_ROWS);
  const remark =
    unparsed === 0 ? "" : `${formatCount(unparsed)} of ${formatCount(lines)}; filters don\u2019t apply here`;
  const content =
    unparsed === 0
      ? html`<p class="empty">All ${formatCount(lines)} lines were parsed.</p>`
      : html`<ol class="raw">${shown.map((line) => html`<li><bdi>${line}</bdi></li>`)}</ol>`;
  return html`<section class="card panel" id="panel-unparsed" aria-label="Unparsed lines">
${panelHead("unparsed", "Unparsed lines", remark, view)}
${view.commands.has("unparsed") && drawer("unparsed", commandOf({ arguments: cube.arguments }, UNPARSED_SQL))}${content}
${moreView("unparsed", unparsedLines.length, shown.length, UNPARSED_ROWS)}</section>`;
}
