/** Event handlers for the page's buttons and inputs. */

import { download } from "./download.js";
import { openLines } from "./embedding.js";
import { moreRows } from "./panel-view.js";
import { PANELS } from "./panels.js";
import type { ReportPage } from "./report-page.js";
import { clearSelection } from "./selection.js";
import type { Metric, Sorting } from "./view.js";

const TOAST_MS = 1800;
const TYPING_MS = 120;

export function listenToClicks(page: ReportPage): void {
  const { root } = page;
  root.addEventListener("click", (event) => {
    const button = event.target instanceof Element ? event.target.closest<HTMLElement>("button") : null;
    if (button === null) return;
    for (const [name, value = ""] of Object.entries(button.dataset)) {
      (ACTIONS[name] ?? CHANGES[name])?.(page, value);
      if (name in CHANGES) page.draw();
    }
  });
  root.addEventListener("change", ({ target }) => {
    if (!(target instanceof HTMLSelectElement)) return;
    if (target.dataset["filter"] === "section") selectSection(page, target.selectedIndex);
    if (target.dataset["filter"] === "time") selectSlots(page, target.value);
    page.draw();
  });
  let typing: ReturnType<typeof setTimeout> | undefined;
  root.addEventListener("input", ({ target }) => {
    if (!(target instanceof HTMLInputElement)) return;
    clearTimeout(typing);
    typing = setTimeout(() => {
      page.selection.find = target.value.trim().toLowerCase();
      page.draw();
    }, TYPING_MS);
  });
}

/**
 * Takes an index into `cube.sections`, because escaping alters names with nonprinting characters. Index 0 means all
 * paths.
 */
function selectSection({ selection, cube }: ReportPage, position: number): void {
  selection.section = position === 0 ? "" : (cube.sections[position] ?? "");
}

/** `value` is a range such as `12-24`, or empty for the whole log. */
function selectSlots({ selection, cube }: ReportPage, value: string): void {
  const [from = 0, to = cube.slotCount] = value === "" ? [] : value.split("-").map(Number);
  Object.assign(selection, { from, to });
}

/** Handlers of buttons, keyed by the name of the `data-` attribute. */
type Handlers = Readonly<Record<string, (page: ReportPage, value: string) => void>>;

/** These change the selection or the view. The page is then drawn again. */
const CHANGES: Handlers = {
  class: ({ selection: { classes } }, digit) => {
    if (!classes.delete(Number(digit))) classes.add(Number(digit));
  },
  metric: ({ view }, metric) => {
    view.metric = view.metric === metric ? "hits" : (metric as Metric);
  },
  tab: ({ view }, value) => {
    const [id = "", tab] = value.split(":");
    view.tabs.set(id, Number(tab));
    view.open.delete(id);
  },
  sort: ({ view }, value) => {
    const [id = "", name] = value.split(":");
    const by = name as Sorting["by"];
    const before = view.sorting.get(id) ?? { by: PANELS.find((panel) => panel.id === id)?.sortBy, isDescending: true };
    view.sorting.set(id, { by, isDescending: before.by === by ? !before.isDescending : by !== "name" });
  },
  more: ({ view }, id) => {
    const shown = view.shown.get(id) ?? PANELS.find((panel) => panel.id === id)?.rows ?? 5;
    view.shown.set(id, shown + moreRows(shown));
  },
  fewer: ({ view }, id) => view.shown.delete(id),
  command: ({ view: { commands } }, id) => {
    if (!commands.delete(id)) commands.add(id);
  },
  open: ({ view: { open } }, value) => {
    const [id = "", position] = value.split(":");
    if (open.get(id) === Number(position)) open.delete(id);
    else open.set(id, Number(position));
  },
  section: (page, position) => selectSection(page, Number(position)),
};

const ACTIONS: Handlers = {
  copy: (page, text) => {
    const done = (): void => toast(page, "Copied. Paste it into a terminal.");
    const refused = (): void => toast(page, "Copy failed: the browser denied clipboard access.");
    // The clipboard API is unavailable over plain HTTP.
    if (navigator.clipboard === undefined) refused();
    else navigator.clipboard.writeText(text).then(done, refused);
  },
  lines: (_page, sql) => openLines(sql),
  save: (page, value) => {
    const [id = "", form = ""] = value.split(":");
    const { name, rows } = download(page, id, form);
    toast(page, `${name} has ${rows} rows.`);
  },
  who: (page, who) => chooseWho(page, who === "bots" ? "bots" : "people"),
  goto: goTo,
  finding: (page, index) => {
    const finding = page.findings[Number(index)];
    if (finding === undefined) return;
    if (finding.time !== undefined) {
      const { start, slotSeconds, slotCount } = page.cube;
      const from = Math.floor((finding.time[0] - start) / slotSeconds);
      const to = Math.ceil((finding.time[1] - start) / slotSeconds);
      const available = Math.max(1, Math.round((to - from) / 2));
      Object.assign(page.selection, { from: Math.max(0, from - available), to: Math.min(slotCount, to + available) });
      page.draw();
    }
    goTo(page, finding.panel);
  },
  act: (page, name) => {
    if (name === "print") print();
    if (name === "theme") changeTheme();
    if (name === "clear") clear(page);
    if (name === "compare") {
      page.view.isNear = !page.view.isNear;
      page.draw();
    }
  },
};

export function chooseWho(page: ReportPage, who: "people" | "bots"): void {
  page.selection.who = page.selection.who === who ? "" : who;
  page.draw();
}

export function clear(page: ReportPage): void {
  clearSelection(page.selection, page.cube);
  page.draw();
}

function goTo({ root }: ReportPage, panel: string): void {
  const behavior = matchMedia("(prefers-reduced-motion: reduce)").matches ? "auto" : "smooth";
  root.querySelector(`#panel-${panel}`)?.scrollIntoView({ behavior, block: "center" });
}

function changeTheme(): void {
  const { dataset } = document.documentElement;
  const isDark =
    (dataset["theme"] ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light")) === "dark";
  dataset["theme"] = isDark ? "light" : "dark";
}

function toast(page: ReportPage, text: string): void {
  const element = page.part(".toast");
  element.textContent = text;
  element.classList.add("on");
  setTimeout(() => element.classList.remove("on"), TOAST_MS);
}
