/** The interactive page of a message log, filtered by time, level and text. */

import { isWholeTime, LEVELS, type LogCells, type LogSelection, selectedReport } from "../logs/log-cells.js";
import { html, type Markup } from "../markup.js";
import { panelSection, summaryList } from "../plain-panels.js";
import type { PanelRow } from "../report-model.js";
import { wallTimeText } from "../verdict/times.js";
import { commandOf } from "./commands.js";
import { decoded } from "./decode.js";
import { isEmbedded, openLines, showAddress } from "./embedding.js";
import { rowLinesSql } from "./log-lines.js";
import { timeRangeOf } from "./selection.js";

const TYPING_MS = 120;
/** Indexed like `LEVELS`. */
const LEVEL_NAMES = ["Others", "Warnings", "Errors"] as const;

class LogPage {
  readonly #cells: LogCells;
  readonly #main: HTMLElement;
  #selection: { -readonly [Key in keyof LogSelection]: LogSelection[Key] };

  constructor(main: HTMLElement, cells: LogCells) {
    this.#cells = cells;
    this.#main = main;
    this.#selection = this.#fromAddress();
    this.#part("dl").insertAdjacentHTML("beforebegin", filtersView(cells).text);
    for (const finding of main.querySelectorAll("[data-time]")) {
      finding.insertAdjacentHTML("beforeend", "<button>Show this time</button>");
    }
    main.addEventListener("click", ({ target }) => this.#click(target));
    main.addEventListener("change", ({ target }) => this.#choose(target));
    let typing: ReturnType<typeof setTimeout> | undefined;
    this.#part("[type=search]").addEventListener("input", () => {
      clearTimeout(typing);
      typing = setTimeout(() => this.#change({ find: this.#find.value.trim().toLowerCase() }), TYPING_MS);
    });
    addEventListener("keydown", (event) => this.#press(event));
    this.#listenToChart();
    this.#find.value = this.#selection.find;
    this.#draw();
  }

  get #find(): HTMLInputElement {
    return this.#part<HTMLInputElement>("[type=search]");
  }

  #part<Part extends HTMLElement = HTMLElement>(selector: string): Part {
    const found = this.#main.querySelector<Part>(selector);
    if (found === null) throw new Error(`the page has no ${selector}`);
    return found;
  }

  #change(changed: Partial<LogSelection>): void {
    Object.assign(this.#selection, changed);
    this.#draw();
  }

  #clear(): void {
    this.#find.value = "";
    this.#change({ from: 0, to: this.#cells.times.length, levels: new Set(), find: "" });
  }

  #click(target: EventTarget | null): void {
    const button = target instanceof Element ? target.closest("button") : null;
    if (button === null) return;
    if (button.dataset["lines"] !== undefined) {
      this.#listLines(button, button.dataset["lines"]);
      return;
    }
    const time = button.closest<HTMLElement>("[data-time]")?.dataset["time"];
    if (time !== undefined) {
      this.#selectTime(time.split(" ").map(Number));
      return;
    }
    const { level } = button.dataset;
    if (level === undefined) {
      this.#clear();
      return;
    }
    const levels = new Set(this.#selection.levels);
    if (!levels.delete(Number(level))) levels.add(Number(level));
    this.#change({ levels });
  }

  /** Opens the lines in the console, or copies their command. */
  #listLines(button: HTMLElement, sql: string): void {
    const { inputs = "", arguments: files = inputs, range = "" } = this.#cells.command ?? {};
    const command = commandOf({ arguments: files, range }, sql);
    // The clipboard API is unavailable over plain HTTP.
    const show = (): void => void prompt("Command to copy:", command);
    if (isEmbedded()) openLines(sql);
    else if (navigator.clipboard === undefined) show();
    else navigator.clipboard.writeText(command).then(() => button.classList.add("copied"), show);
  }

  /** Selects the bars that cover a period, given in wall-clock seconds. */
  #selectTime([from = 0, to = 0]: readonly number[]): void {
    const { start, width, times } = this.#cells;
    const first = Math.min(times.length - 1, Math.max(0, Math.floor((from - start) / width)));
    this.#change({ from: first, to: Math.min(times.length, Math.max(first + 1, Math.ceil((to - start) / width))) });
  }

  /** Sets the start or end of the time range, moving the other end if necessary. */
  #choose(target: EventTarget | null): void {
    if (!(target instanceof HTMLSelectElement)) return;
    const { from, to } = this.#selection;
    const index = Number(target.value);
    this.#change(
      target.name === "from"
        ? { from: index, to: Math.max(to, index + 1) }
        : { from: Math.min(from, index), to: index + 1 },
    );
  }

  #press(event: KeyboardEvent): void {
    const { target } = event;
    const isTyping = target instanceof Element && /^(INPUT|SELECT)$/.test(target.tagName);
    if (event.key === "Escape") this.#clear();
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "/") {
      event.preventDefault();
      this.#find.focus();
    }
    if (event.key === "e") this.#change({ levels: new Set(this.#selection.levels.size > 0 ? [] : [2]) });
  }

  /** Dragging over the bars selects their time range. */
  #listenToChart(): void {
    const barAt = ({ target, clientX }: PointerEvent): number | undefined => {
      const chart = target instanceof Element ? target.closest("#levels svg") : null;
      if (chart === null) return undefined;
      const { left, width } = chart.getBoundingClientRect();
      const { from, to } = this.#selection;
      return Math.min(to - 1, Math.max(from, from + Math.floor(((clientX - left) / width) * (to - from))));
    };
    let first: number | undefined;
    this.#main.addEventListener("pointerdown", (event) => {
      first = event.button === 0 ? barAt(event) : undefined;
      if (first !== undefined) event.preventDefault();
    });
    this.#main.addEventListener("pointerup", (event) => {
      const last = barAt(event);
      if (first !== undefined && last !== undefined) {
        this.#change({ from: Math.min(first, last), to: Math.max(first, last) + 1 });
      }
      first = undefined;
    });
  }

  #draw(): void {
    const [cells, selection] = [this.#cells, this.#selection];
    const isWhole = isWholeTime(selection, cells) && selection.levels.size === 0 && selection.find === "";
    const { summary, panels, trends, members } = selectedReport(cells, selection);
    const actionOf = (row: PanelRow): string => {
      const member = members.get(row);
      const sql = member && rowLinesSql(cells, selection, member);
      const label = isEmbedded() ? "Show its lines" : "Copy the command that lists its lines";
      return sql === undefined
        ? ""
        : html`<button class="lines" data-lines="${sql}" title="${label}" aria-label="${label}"></button>`.text;
    };
    const drawn = panels
      .filter(({ rows }) => rows.length > 0)
      .map((panel) => panelSection(panel, summary, trends, actionOf));
    const nothing = html`<section><p>No lines match these filters.</p></section>`.text;
    this.#part("dl").innerHTML = summaryList(summary);
    this.#part(".panels").innerHTML =
      summary.records === 0 ? nothing : drawn.join("\n") + commandsView(cells, selection).text;
    for (const button of this.#main.querySelectorAll<HTMLElement>("[data-level]")) {
      button.setAttribute("aria-pressed", String(selection.levels.has(Number(button.dataset["level"]))));
    }
    for (const select of this.#main.querySelectorAll("select")) {
      select.value = String(select.name === "from" ? selection.from : selection.to - 1);
    }
    this.#part("[data-clear]").hidden = isWhole;
    showAddress(this.#address());
  }

  #address(): string {
    const { from, to, levels, find } = this.#selection;
    const parts = new URLSearchParams();
    if (!isWholeTime(this.#selection, this.#cells)) parts.set("time", `${from}-${to}`);
    if (levels.size > 0) parts.set("level", [...levels].sort().join(""));
    if (find !== "") parts.set("find", find);
    return `#${parts}`;
  }

  #fromAddress(): LogSelection {
    const parts = new URLSearchParams(location.hash.slice(1));
    const levels = [...(parts.get("level") ?? "")].map(Number).filter((level) => LEVELS[level] !== undefined);
    return { ...timeRangeOf(parts, this.#cells.times.length), levels: new Set(levels), find: parts.get("find") ?? "" };
  }
}

/** Shows the commands that continue from the selected time and levels. */
function commandsView(cells: LogCells, selection: LogSelection): Markup {
  const { command, start, width, summary } = cells;
  if (command === undefined) return html``;
  const timeOf = (bar: number): string => wallTimeText(start + bar * width).replace(" ", "T");
  const selected = ` --since ${timeOf(selection.from)} --until ${timeOf(selection.to)} --tz=${summary.timeZone ?? "UTC"}`;
  const range = isWholeTime(selection, cells) ? (command.range ?? "") : selected;
  const levels = selection.levels.has(1) && !selection.levels.has(2) ? "warn" : "(error OR fatal)";
  return html`<section class="commands"><h2>Continue in a terminal</h2>
Find what the errors have in common <code>logmr why ${command.inputs}${command.range}</code>
List the message templates <code>logmr patterns ${command.inputs}${range}</code>
Read the lines <code>logmr search 'level:${levels}' ${command.inputs}${range}</code></section>`;
}

function filtersView({ times }: LogCells): Markup {
  const options = times.map((label, index) => html`<option value="${index}">${label}</option>`);
  const levels = [2, 1, 0].map(
    (level) => html`<button data-level="${level}" aria-pressed="false">${LEVEL_NAMES[level]}</button>`,
  );
  return html`<div class="filters" role="region" aria-label="Filters">
${times.length > 1 && html`<label>from <select name="from">${options}</select></label><label>to <select name="to">${options}</select></label>`}
<span role="group" aria-label="Levels">${levels}</span>
<input type="search" placeholder="Find in all tables" aria-label="Find in all tables">
<button data-clear hidden>Clear filters</button></div>`;
}

const [main, data] = [document.querySelector("main"), document.getElementById("cells")];
if (main !== null && data !== null) {
  new LogPage(main, await decoded(data.textContent ?? ""));
  document.documentElement.dataset["ready"] = "true";
}
