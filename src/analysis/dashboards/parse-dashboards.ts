/** Parses and writes a dashboards file, which `docs/dashboards.md` describes. */

import { isScalar, stringify } from "yaml";
import { definedOnly } from "../../base/defined-only.js";
import { type OnWarning, YamlFile } from "../../base/yaml-file.js";
import { suggestion } from "../../engine/front/display.js";
import { checkSearch, parseSearch } from "../../engine/front/search.js";
import { parseInterval, parseInZone, timeZoneNamed } from "../../engine/front/time.js";
import {
  type Dashboard,
  type Item,
  MAX_SERIES,
  PANEL_CHARTS,
  PANEL_SCALES,
  PANEL_UNITS,
  type Panel,
  type View,
} from "../../job/dashboard.js";
import { MAX_SAVED_ITEMS } from "../../job/saved-changes.js";
import { Mapping, namedItems } from "../yaml-mapping.js";
import { checkPanelSql, sourceOfPanelSql } from "./panel-sql.js";

export interface ParseOptions {
  /** Whether `sources` must be those of a cluster. Otherwise, they may be files. */
  readonly isCluster?: boolean;
  /** False to accept invalid SQL and searches, so that only their panels fail. */
  readonly checksQueries?: boolean;
  readonly onWarning?: OnWarning;
}

const MAX_FILE_CHARACTERS = 1024 * 1024;
/** The size of one dashboard or view as JSON. */
const MAX_ITEM_BYTES = 32 * 1024;
/** With their comparisons and the variables, the panels fit the 100 queries of one job. */
const MAX_PANELS = 40;
const MAX_VARIABLES = 10;
const MAX_SOURCES = 64;
const MAX_COLUMNS = 100;
const MAX_TOP = 1000;
const MAX_THRESHOLDS = 5;
const GRID_COLUMNS = 12;

const DASHBOARD_KEYS = ["name", "panels", "title", "sources", "since", "variables", "markers"];
const QUERY_KEYS = ["search", "by", "sql", "tz", "sources", "chart", "top", "unit", "thresholds", "per", "scale"];
const PANEL_KEYS = ["title", ...QUERY_KEYS, "text", "width", "id"];
const VIEW_KEYS = ["name", "search", "title", "sources", "since", "until", "columns", "sort"];
const SOURCE = /^[A-Za-z0-9][\w.-]{0,63}(?::.*)?$/;
/** The forms of `--since` other than an age or a date. */
const OTHER_TIME =
  /^(?:now|\d{9,12}(?:\.\d+)?|(?:today|yesterday)|(?:(?:today|yesterday) +)?\d\d?:\d\d[\d:.]*(?:Z|[+-]\d\d:?\d\d)?)$/;

/** Returns the dashboards and then the views. Throws a YamlError with the line of the first mistake. */
export function parseDashboards(path: string, text: string, options: ParseOptions = {}): readonly Item[] {
  const isTooLarge = text.length > MAX_FILE_CHARACTERS;
  const yaml = new YamlFile(path, isTooLarge ? "" : text, options.onWarning);
  if (isTooLarge) throw yaml.mistake(0, "a dashboards file can have at most 1 MiB");
  if (yaml.contents === null || (isScalar(yaml.contents) && yaml.contents.value === null)) return [];
  const file = new Mapping(yaml, yaml.contents, "a dashboards file", ["dashboards", "views"]);
  const sized = (mapping: Mapping, item: Item): Item => {
    if (new TextEncoder().encode(JSON.stringify(item.definition)).length <= MAX_ITEM_BYTES) return item;
    throw mapping.mistake("name", `this ${item.kind} is larger than ${MAX_ITEM_BYTES / 1024} KiB; shorten or split it`);
  };
  return [
    ...namedItems(file, "dashboards", "a dashboard", DASHBOARD_KEYS, MAX_SAVED_ITEMS).map((mapping) =>
      sized(mapping, { kind: "dashboard", definition: parseDashboard(mapping, options) }),
    ),
    ...namedItems(file, "views", "a view", VIEW_KEYS, MAX_SAVED_ITEMS).map((mapping) =>
      sized(mapping, { kind: "view", definition: parseView(mapping, options) }),
    ),
  ];
}

/** Returns a file with these items. A definition need not be valid. */
export function dashboardsYaml(items: readonly (Pick<Item, "kind"> & { readonly definition: object })[]): string {
  const [dashboards, views] = ["dashboard", "view"].map((kind) => {
    const definitions = items.flatMap((item) => (item.kind === kind ? [item.definition] : []));
    return definitions.length === 0 ? undefined : definitions;
  });
  return items.length === 0 ? "" : stringify({ dashboards, views }, YAML_STYLE);
}

/** Long queries stay on one line. */
export const YAML_STYLE = {
  lineWidth: 0,
  singleQuote: true,
  aliasDuplicateObjects: false,
  flowCollectionPadding: false,
};

function parseDashboard(dashboard: Mapping, options: ParseOptions): Dashboard {
  const nodes = dashboard.list("panels");
  const surplus = nodes[MAX_PANELS];
  if (surplus !== undefined) {
    throw dashboard.yaml.mistake(surplus, `a dashboard can have at most ${MAX_PANELS} panels; split it`);
  }
  return {
    name: dashboard.required("name"),
    ...definedOnly({
      title: optionalText(dashboard, "title"),
      sources: sourcesOf(dashboard, options),
      since: timeOf(dashboard, "since"),
      variables: namesOf(dashboard, "variables", MAX_VARIABLES),
      markers: optionalText(dashboard, "markers"),
    }),
    panels: nodes.map((node) => parsePanel(new Mapping(dashboard.yaml, node, "a panel", PANEL_KEYS), options)),
  };
}

function parsePanel(panel: Mapping, options: ParseOptions): Panel {
  const title = panel.required("title");
  const size = definedOnly({ width: integerOf(panel, "width", GRID_COLUMNS), id: optionalText(panel, "id") });
  if (panel.get("text") !== undefined) {
    const surplus = QUERY_KEYS.find((key) => panel.get(key) !== undefined);
    if (surplus !== undefined) throw panel.mistake(surplus, `a panel with "text" has no query; remove "${surplus}"`);
    return { title, text: panel.required("text"), ...size };
  }
  const [sql, by] = [panel.get("sql") && panel.required("sql"), optionalText(panel, "by")];
  const search = searchOf(panel, options) ?? (by === undefined ? undefined : "");
  if (sql === undefined && search === undefined)
    throw panel.mistake("title", 'a panel needs "search", "sql" or "text"');
  if (sql !== undefined && search !== undefined) {
    throw panel.get("search") === undefined
      ? panel.mistake("by", '"by" needs "search"; in SQL, select the field and write GROUP BY ALL')
      : panel.mistake("sql", 'a panel has "search" or "sql", but not both');
  }
  const sources = sourcesOf(panel, options);
  if (sql !== undefined && options.checksQueries !== false) {
    panel.checkQuery("sql", () => checkPanelSql(sql));
    const named = sourceOfPanelSql(sql);
    if (named !== undefined) checkSources(panel, "sql", [named], options);
    const plain = (source: string): string => source.replace(/:(?:\*\*)?$/, "");
    if (named !== undefined && sources?.some((source) => plain(source) !== plain(named))) {
      throw panel.mistake("sources", `the SQL reads ${named} instead; remove "sources", or write FROM logs`);
    }
  }
  const tz = optionalText(panel, "tz");
  if (tz !== undefined && timeZoneNamed(tz) === undefined)
    throw panel.mistake("tz", `"tz" is "${tz}"; expected a time zone such as Europe/Berlin or UTC`);
  const chart = choiceOf(panel, "chart", PANEL_CHARTS);
  if ((chart === "line" || chart === "bars") && (integerOf(panel, "top", MAX_TOP) ?? 0) > MAX_SERIES)
    panel.yaml.warn(panel.yaml.keyOf(panel.node, "top"), `a chart over time shows at most ${MAX_SERIES} series`);
  if (chart === "table" && by === undefined && optionalText(panel, "unit") !== undefined)
    panel.yaml.warn(panel.yaml.keyOf(panel.node, "unit"), '"unit" has no effect on a table without "by"');
  return {
    title,
    ...definedOnly({ sources, search, by, sql, tz, chart }),
    ...definedOnly({ top: integerOf(panel, "top", MAX_TOP), unit: choiceOf(panel, "unit", PANEL_UNITS) }),
    ...axisOf(panel, chart),
    ...size,
  };
}

function axisOf(panel: Mapping, chart: Panel["chart"]): Pick<Panel, "thresholds" | "per" | "scale"> {
  const scale = choiceOf(panel, "scale", PANEL_SCALES);
  if (scale === "log" && chart !== undefined && chart !== "line")
    throw panel.mistake("scale", 'a logarithmic scale needs "chart: line"');
  const mistake = (problem: string): Error => panel.mistake("thresholds", problem);
  const thresholds = panel.list("thresholds").map((node) => {
    const text = panel.yaml.text(node).trim();
    const value = text === "" ? Number.NaN : Number(text);
    if (!Number.isFinite(value)) throw mistake(`"${text}" is not a number; write thresholds such as [250, 1000]`);
    if (scale === "log" && value <= 0) throw mistake("a threshold on a logarithmic scale must be above 0");
    return value;
  });
  if (thresholds.length > MAX_THRESHOLDS) throw mistake(`a panel can have at most ${MAX_THRESHOLDS} thresholds`);
  if (thresholds.length > 0 && chart !== undefined && chart !== "line" && chart !== "bars")
    throw mistake('thresholds need "chart: line" or "chart: bars"');
  const per = optionalText(panel, "per");
  if (per !== undefined && thresholds.length === 0) throw panel.mistake("per", '"per" needs "thresholds"');
  if (per !== undefined && !(/[a-z]$/i.test(per) && (parseInterval(per) ?? 0n) > 0n))
    throw panel.mistake("per", `"per" is "${per}"; expected an interval such as 1s, 1m or 1h`);
  return definedOnly({ thresholds: thresholds.length > 0 ? [...new Set(thresholds)] : undefined, per, scale });
}

const parseView = (view: Mapping, options: ParseOptions): View => ({
  name: view.required("name"),
  ...definedOnly({
    title: optionalText(view, "title"),
    sources: sourcesOf(view, options),
    search: searchOf(view, options) || undefined,
    since: timeOf(view, "since"),
    until: timeOf(view, "until"),
    columns: namesOf(view, "columns", MAX_COLUMNS),
    sort: optionalText(view, "sort"),
  }),
});

const optionalText = (mapping: Mapping, key: string): string | undefined => mapping.text(key) || undefined;

function searchOf(mapping: Mapping, { checksQueries = true }: ParseOptions): string | undefined {
  const search = mapping.text("search");
  if (search !== undefined && checksQueries) mapping.checkQuery("search", () => checkSearch(parseSearch(search)));
  return search;
}

/** Accepts a list, or names separated by commas. */
function namesOf(mapping: Mapping, key: string, limit: number): readonly string[] | undefined {
  const texts = mapping.list(key).map((node) => mapping.yaml.text(node));
  // A comma in braces belongs to a glob.
  const parts = isScalar(mapping.get(key)) ? texts.flatMap((text) => text.split(/,(?![^{]*})/)) : texts;
  const names = [...new Set(parts.flatMap((part) => part.trim() || []))];
  if (names.length > limit) throw mapping.mistake(key, `"${key}" can have at most ${limit} names`);
  return names.length === 0 ? undefined : names;
}

function sourcesOf(mapping: Mapping, options: ParseOptions): readonly string[] | undefined {
  const sources = namesOf(mapping, "sources", MAX_SOURCES);
  checkSources(mapping, "sources", sources ?? [], options);
  return sources;
}

function checkSources(mapping: Mapping, key: string, sources: readonly string[], { isCluster }: ParseOptions): void {
  const invalid = isCluster === true ? sources.find((source) => !SOURCE.test(source)) : undefined;
  if (invalid === undefined) return;
  throw mapping.mistake(key, `"${invalid}" is not a source; write its name, such as web or web:access*.log`);
}

function timeOf(mapping: Mapping, key: "since" | "until"): string | undefined {
  const text = optionalText(mapping, key);
  if (text === undefined || OTHER_TIME.test(text) || (key === "since" && text === "all")) return text;
  const age = text.includes(":") ? undefined : parseInterval(text.replace(/^-| ago$/g, ""));
  if ((age !== undefined && age > 0n) || parseInZone(text, undefined) !== undefined) return text;
  throw mapping.mistake(key, `"${key}" is "${text}"; expected an age such as 30m, 6h or 7d, or a time`);
}

function choiceOf<Value extends string>(mapping: Mapping, key: string, values: readonly Value[]): Value | undefined {
  const text = optionalText(mapping, key);
  const value = values.find((candidate) => candidate === text?.toLowerCase());
  if (text === undefined || value !== undefined) return value;
  throw mapping.mistake(key, `"${key}" is "${text}"${suggestion(text, values) || `; use one of ${values.join(", ")}`}`);
}

function integerOf(mapping: Mapping, key: string, maximum: number): number | undefined {
  const text = optionalText(mapping, key);
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= maximum) return Number(text);
  throw mapping.mistake(key, `"${key}" is "${text}"; expected a whole number from 1 to ${maximum}`);
}
