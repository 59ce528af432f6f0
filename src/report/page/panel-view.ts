/** Renders a panel: its table, its command and the details of a row. */

import type { TableName } from "../cube/cube.js";
import { formatCount } from "../figures.js";
import { html, type Markup } from "../markup.js";
import type { Periods } from "../verdict/periods.js";
import { dayText } from "../verdict/times.js";
import { commandOf, linesSql, listingSql } from "./commands.js";
import { isEmbedded } from "./embedding.js";
import { type Column, firstTabOf, noteOf, type Panel, type Row, rowsOf } from "./panels.js";
import type { CubeSums, Sums } from "./sums.js";
import type { Sorting, View } from "./view.js";

interface Listed {
  readonly panel: Panel;
  /** Index of the active tab. */
  readonly tab: number;
  readonly table: TableName;
  readonly rows: readonly Row[];
  readonly sorting: Sorting;
  readonly columns: readonly Column[];
}

/** `find` must be lowercase. */
const has = (text: string, find: string): boolean => text.toLowerCase().includes(find);

const byName = (one: Row, other: Row): number => ((one.name ?? "") < (other.name ?? "") ? -1 : 1);

/** Returns a panel's current rows, sorted. */
export function listedIn(panel: Panel, sums: CubeSums, view: View, periods: Periods | undefined): Listed {
  const tab = view.tabs.get(panel.id) ?? Math.max(0, firstTabOf(panel, sums));
  const { table } = panel.tabs[tab] ?? panel.tabs[0];
  const sorting = view.sorting.get(panel.id) ?? { by: panel.sortBy, isDescending: true };
  const { find } = sums.selection;
  const rows = rowsOf(sums, table, periods)
    .filter((row) => panel.keeps?.(row) ?? true)
    .filter(({ name }) => find === "" || (name !== undefined && (has(name, find) || has(noteOf(table, name), find))));
  const direction = sorting.isDescending ? -1 : 1;
  const compare = (one: Row, other: Row): number => {
    if (sorting.by === "name") return direction * byName(one, other);
    return direction * (one.figures[sorting.by] - other.figures[sorting.by]) || other.figures.hits - one.figures.hits;
  };
  const columns = panel.columns.filter(({ figure }) => {
    if (figure === "change") return periods !== undefined;
    return figure !== "bytes" || sums.cells("total").bytes !== undefined;
  });
  const isLast = ({ name }: Row): number => (name === undefined ? 1 : 0);
  return {
    panel,
    tab,
    table,
    rows: [...rows].sort((one, other) => isLast(one) - isLast(other) || compare(one, other) || byName(one, other)),
    sorting,
    columns,
  };
}

export function panelView(panel: Panel, sums: CubeSums, view: View, periods: Periods | undefined): Markup {
  const listed = listedIn(panel, sums, view, periods);
  const { rows } = listed;
  const shown = rows.slice(0, view.shown.get(panel.id) ?? panel.rows);
  const distinct = rows.reduce((sum, { name, others }) => sum + (name === undefined ? others : 1), 0);
  const remark = [
    shown.length < distinct ? `${shown.length} of ${formatCount(distinct)}` : formatCount(distinct),
    panel.remark ?? "",
  ].filter((part) => part !== "");
  const { find } = sums.selection;
  const empty = find === "" ? panel.empty : `No names contain \u201c${find}\u201d.`;
  return html`<section class="card panel" id="panel-${panel.id}" aria-label="${panel.title}">
${panelHead(panel.id, panel.title, rows.length === 0 ? "" : remark.join(", "), view, tabsView(listed))}
${view.commands.has(panel.id) && drawer(panel.id, commandOf(sums.cube, sqlOf(listed, sums, shown.length)))}
${rows.length === 0 ? html`<p class="empty">${empty}</p>` : tableView(listed, shown, sums, view)}
${moreView(panel.id, rows.length, shown.length, panel.rows)}</section>`;
}

export function panelHead(id: string, title: string, remark: string, view: View, tabs?: Markup): Markup {
  return html`<header><h2>${title}</h2><span class="note">${remark}</span><span class="grow"></span>${tabs}
<button class="tool" data-command="${id}" aria-expanded="${String(view.commands.has(id))}" aria-label="SQL \u00b7 CSV: ${title}">SQL \u00b7 CSV</button></header>`;
}

function tabsView({ panel: { id, title, tabs }, tab: pressed }: Listed): Markup | undefined {
  if (tabs.length === 1) return undefined;
  const buttons = tabs.map((tab, index) => {
    const isPressed = pressed === index;
    return html`<button data-tab="${id}:${index}" aria-pressed="${String(isPressed)}">${tab.title}</button>`;
  });
  return html`<span class="tabs" role="group" aria-label="${title} views">${buttons}</span>`;
}

export function drawer(id: string, command: string): Markup {
  return html`<div class="drawer"><div class="code" tabindex="0" role="region" aria-label="The command behind this panel">${command}</div>
<div class="acts"><button class="btn primary" data-copy="${command}">Copy command</button>
<button class="btn" data-save="${id}:csv">Download CSV</button><button class="btn" data-save="${id}:json">Download JSON</button></div></div>`;
}

export function moreView(id: string, all: number, shown: number, first: number): Markup | undefined {
  if (all > shown)
    return html`<footer><button data-more="${id}">Show ${Math.min(all - shown, moreRows(shown))} more</button></footer>`;
  return shown > first ? html`<footer><button data-fewer="${id}">Show fewer</button></footer>` : undefined;
}

/** Returns the number of rows that "Show more" adds. */
export const moreRows = (shown: number): number => (shown < 50 ? 20 : 100);

const SORT_SQL: Readonly<Partial<Record<Sorting["by"], string>>> = {
  hits: "count(*)",
  clientErrors: "refused",
  serverErrors: "failed",
  errors: "count_if(status >= 400)",
  errorShare: "rate",
  visitors: "visitors",
  bytes: "sent",
  average: "average",
  p95: "p95",
  longest: "longest",
  name: "1",
};

function sqlOf({ panel, table, sorting, columns }: Listed, sums: CubeSums, limit: number): string {
  const { sql, where, names } = sums.cells(table);
  const direction = sorting.isDescending ? " DESC" : "";
  const ties = sorting.by === "name" ? "" : sorting.by === "hits" ? ", 1" : ", count(*) DESC, 1";
  return listingSql(sums.cube, sums.selection, {
    label: panel.label,
    sql,
    where,
    columns: columns.flatMap((column) => column.sql?.(sums) ?? []),
    alsoFound: names.filter((name) => has(noteOf(table, name), sums.selection.find)),
    having: panel.having,
    orderBy: `${SORT_SQL[sorting.by] ?? "count(*)"}${direction}${ties}`,
    limit: Math.max(1, limit),
  });
}

const HEADING_STYLES: Readonly<Partial<Record<Sorting["by"], string>>> = { change: "chg", bytes: "size" };

/** The default column width fits `999,999`. */
const USUAL_DIGITS = 7;
const DIGIT_PIXELS = 8;

/** Returns a width attribute if any value is longer than `usual` characters. */
export function widthFor(texts: readonly string[], usual: number): Markup | undefined {
  const longest = Math.max(0, ...texts.map(({ length }) => length));
  return longest > usual ? html` style="width:${(longest + 2) * DIGIT_PIXELS}px"` : undefined;
}

function tableView(listed: Listed, shown: readonly Row[], sums: CubeSums, view: View): Markup {
  const { panel, columns, sorting } = listed;
  const heading = (by: Sorting["by"], title: string, style: string, width?: Markup): Markup => {
    const order = sorting.by !== by ? "none" : sorting.isDescending ? "descending" : "ascending";
    return html`<th scope="col" class="${style}"${width} aria-sort="${order}"><button data-sort="${panel.id}:${by}">${title}</button></th>`;
  };
  const label = `${panel.label.charAt(0).toUpperCase()}${panel.label.slice(1)}`;
  const heads = columns.map(({ figure, title, text }) => {
    const texts = shown.map((row) => text(row.figures[figure], row, sums));
    return heading(
      figure,
      title,
      HEADING_STYLES[figure] ?? "",
      figure === "bytes" ? undefined : widthFor(texts, USUAL_DIGITS),
    );
  });
  const measure = sorting.by === "name" || sorting.by === "change" ? panel.sortBy : sorting.by;
  const highest = Math.max(...shown.map(({ figures }) => figures[measure]));
  const rows = shown.map((row) => {
    const isOpen = view.open.get(panel.id) === row.place;
    const width = highest === 0 ? 0 : (100 * row.figures[measure]) / highest;
    return [rowView(listed, row, sums, { isOpen, width }), isOpen && detailView(listed, row, sums)];
  });
  return html`<table><thead><tr>${heading("name", label, "l")}${heads}</tr></thead><tbody>${rows}</tbody></table>`;
}

function rowView(
  { panel, table, columns }: Listed,
  row: Row,
  sums: CubeSums,
  { isOpen, width }: { readonly isOpen: boolean; readonly width: number },
): Markup {
  const cells = columns.map(({ figure, text, tone }) => {
    const value = row.figures[figure];
    const style = tone !== undefined && value > 0 ? tone : figure === "change" ? "chg" : "";
    return html`<td class="${style}">${text(value, row, sums)}</td>`;
  });
  const tone = row.name === undefined ? "no" : toneOf(panel.id, table, row);
  const label =
    row.name === undefined
      ? html`<span class="lab muted">${formatCount(row.others)} others</span>`
      : html`<button class="lab" data-open="${panel.id}:${row.place}" aria-expanded="${String(isOpen)}" title="${row.name}">${nameView(table, row.name)}</button>`;
  return html`<tr><th scope="row"><i class="bar ${tone}" style="width:${width.toFixed(1)}%"></i>${label}</th>${cells}</tr>`;
}

function toneOf(panel: string, table: TableName, { name = "", figures }: Row): string {
  if (panel === "errors") return figures.serverErrors > figures.clientErrors ? "bad" : "warn";
  return table === "status" ? toneOfStatus(name) : "";
}

const toneOfStatus = (code: string): string => (code.startsWith("5") ? "bad" : code.startsWith("4") ? "warn" : "");

/** Longer names are elided in the middle, because the end of a path is the most informative part. */
const LONGEST_NAME = 44;
const KEPT_END = 14;

export function nameView(table: TableName, name: string): Markup {
  if (table === "status") return html`<b class="st ${toneOfStatus(name)}">${name}</b> ${noteOf(table, name)}`;
  if (table === "country") return html`<b class="st">${name}</b> ${noteOf(table, name)}`;
  if (name.length < LONGEST_NAME) return html`<bdi dir="ltr" class="n1">${name}</bdi>`;
  return html`<bdi dir="ltr" class="n1">${name.slice(0, -KEPT_END)}</bdi><bdi dir="ltr" class="n2">${name.slice(-KEPT_END)}</bdi>`;
}

const DETAIL_WIDTH = 1000;
const DETAIL_HEIGHT = 40;

function detailView({ panel, table, columns }: Listed, { name = "", place }: Row, sums: CubeSums): Markup {
  const { cube, selection } = sums;
  const slots = sums.bySlot(table, place);
  const highest = Math.max(1, ...slots.map(({ hits }) => hits));
  const width = DETAIL_WIDTH / slots.length;
  const bars = (style: string, countOf: (sum: Sums) => number): Markup => {
    const path = slots.map(countOf).map((value, slot) => {
      const height = ((value / highest) * DETAIL_HEIGHT).toFixed(1);
      const bar = (width * 0.8).toFixed(1);
      return value === 0 ? "" : `M${(slot * width).toFixed(1)} ${DETAIL_HEIGHT}h${bar}v-${height}h-${bar}z`;
    });
    return html`<path d="${path.join("")}" class="${style}"/>`;
  };
  const ends = [cube.start, cube.start + cube.slotCount * cube.slotSeconds - 1].map(dayText).join(" \u2013 ");
  const sql = linesSql(cube, selection, sums.cells(table), name, panel.counts);
  const section = cube.sections.find((one) => one !== "/" && one === name.slice(0, name.lastIndexOf("/") + 1));
  return html`<tr class="det"><td colspan="${columns.length + 1}"><div class="detail"><bdi class="full">${name}</bdi>
<svg viewBox="0 0 ${DETAIL_WIDTH} ${DETAIL_HEIGHT}" preserveAspectRatio="none" role="img" aria-label="Requests over time">
${bars("f-a", ({ hits }) => hits)}${bars("f-5", (slot) => slot.clientErrors + slot.serverErrors)}</svg>
<span class="muted">${ends}; errors in red</span>
<div class="acts">${isEmbedded() && html`<button class="btn primary" data-lines="${sql}">Show its lines</button>`}
<button class="btn" data-copy="${commandOf(cube, sql)}">Copy the command that lists its lines</button>
${section !== undefined && html`<button class="btn" data-section="${cube.sections.indexOf(section)}">Only ${section}</button>`}</div></div></td></tr>`;
}
