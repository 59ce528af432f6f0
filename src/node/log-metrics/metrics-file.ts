/** Reads and validates the file of `--metrics`. */

import { readFileSync } from "node:fs";
import type { Node } from "yaml";
import { Mapping } from "../../analysis/yaml-mapping.js";
import { messageOf } from "../../base/message-of.js";
import { YamlError, YamlFile } from "../../base/yaml-file.js";
import { checkSearch, parseSearch } from "../../engine/front/search.js";
import { checkFunctions, QueryError } from "../../engine/front/sql.js";
import type { DeclaredSource } from "../../sources/catalog/node-catalog.js";
import { JOURNAL } from "../../sources/journal/journal-name.js";
import type { MetricQuery } from "../../tail/metric-query.js";
import { ConfigError, type NodeConfig } from "../settings/config.js";

export interface MetricInput {
  readonly source: string;
  readonly glob: string;
  /** The directory or journal of the source. Positions are not valid for another one. */
  readonly location: string;
}

export interface MetricDefinition extends MetricQuery {
  readonly help: string;
  readonly inputs: readonly MetricInput[];
}

const KEYS = ["name", "sources", "search", "labels", "value", "buckets", "help"];
const LIMITS = { metrics: 100, labels: 16, buckets: 50 };
const NAME = /^[A-Za-z_]\w{0,199}$/;
const NAME_RULE = "use up to 200 letters, digits and underscores, starting with a letter";
/** The node's own metrics, and those that Prometheus adds to each scrape. */
const RESERVED_NAME = /^(?:(?:logmr|process|nodejs|scrape|_)_|up$)/;
const RESERVED_LABEL = /^(?:__|(?:le|quantile|overflow)$)/;

/** Returns no definitions without `--metrics`. Throws a {@link ConfigError}, which has the line of a mistake. */
export function readMetricsFile({
  metricsFile,
  sources,
}: Pick<NodeConfig, "metricsFile" | "sources">): readonly MetricDefinition[] {
  if (metricsFile === undefined) return [];
  try {
    return parseMetrics(new YamlFile(metricsFile, readFileSync(metricsFile, "utf8")), sources);
  } catch (error) {
    if (error instanceof YamlError || error instanceof QueryError) throw new ConfigError("bad-value", error.message);
    throw new ConfigError("unreadable", `cannot read the metrics file ${metricsFile}: ${messageOf(error)}`);
  }
}

function parseMetrics(yaml: YamlFile, sources: readonly DeclaredSource[]): readonly MetricDefinition[] {
  const items =
    yaml.contents === null ? [] : yaml.items(yaml.contents, 'expected a list of metrics, each starting with "- name:"');
  const taken = new Set<string>();
  return items.map((node, index) => {
    const item = new Mapping(yaml, node, "a metric", KEYS);
    if (index === LIMITS.metrics) throw item.mistake("name", `a file can have at most ${LIMITS.metrics} metrics`);
    const metric = parseMetric(item, sources);
    for (const suffix of metric.buckets === undefined ? [""] : ["", "_bucket", "_sum", "_count"]) {
      const name = metric.name + suffix;
      if (taken.has(name)) throw item.mistake("name", `two metrics use the name "${name}"; rename one of them`);
      taken.add(name);
    }
    return metric;
  });
}

function parseMetric(item: Mapping, sources: readonly DeclaredSource[]): MetricDefinition {
  const name = item.required("name");
  if (!NAME.test(name)) throw item.mistake("name", `invalid name "${name}"; ${NAME_RULE}`);
  if (RESERVED_NAME.test(name))
    throw item.mistake("name", `the name "${name}" is reserved; start it with another word`);
  const search = item.text("search") ?? "";
  item.checkQuery("search", () => checkSearch(parseSearch(search)));
  const inputs = inputsOf(item, sources);
  const value = item.get("value");
  return {
    ...{ name, search, inputs },
    labels: labelsOf(item),
    value: value && expressionOf(item.yaml, value, "value"),
    buckets: bucketsOf(item),
    help: item.text("help") || `Computed from the logs of ${inputs.map(({ source }) => source).join(", ")}.`,
  };
}

function inputsOf(item: Mapping, sources: readonly DeclaredSource[]): readonly MetricInput[] {
  const { yaml } = item;
  const nodes = item.list("sources");
  if (nodes.length === 0) throw item.mistake("sources", 'a metric needs "sources", such as [web]');
  const seen = new Set<string>();
  return nodes.map((node) => {
    const [source = "", ...rest] = yaml.text(node).split(":");
    const refuse = (problem: string): Error => yaml.mistake(node, `the source "${source}" ${problem}`);
    const declared = sources.find(({ name }) => name === source);
    if (declared === undefined) throw refuse("does not exist on this node; declare it with --logs");
    if (declared.shared) throw refuse("is shared, so every holder would count its lines; use a source of --logs");
    if ("location" in declared && !declared.location.startsWith(JOURNAL))
      throw refuse("cannot be followed; use a directory or a journal");
    if (seen.has(source)) throw refuse(`is listed twice; combine the globs, as in '${source}:{a,b}.log'`);
    seen.add(source);
    const glob = rest.join(":") || "**";
    if (glob.split("/").some((part) => /^\.{0,2}$/.test(part)))
      throw refuse("needs a glob relative to its directory, such as *.log");
    return { source, glob, location: "location" in declared ? declared.location : declared.directory };
  });
}

function labelsOf(item: Mapping): MetricQuery["labels"] {
  const [{ yaml }, node] = [item, item.get("labels")];
  const entries = node === undefined ? [] : yaml.entries(node, "labels with SQL expressions, such as {status: status}");
  if (entries.length > LIMITS.labels) throw item.mistake("labels", `a metric can have at most ${LIMITS.labels} labels`);
  return entries.map(([name, sql]) => {
    if (!NAME.test(name)) throw yaml.mistake(sql, `invalid label "${name}"; ${NAME_RULE}`);
    if (RESERVED_LABEL.test(name)) throw yaml.mistake(sql, `the label "${name}" is reserved; rename it`);
    return [name, expressionOf(yaml, sql, name)];
  });
}

function expressionOf(yaml: YamlFile, node: Node, name: string): string {
  const sql = yaml.text(node);
  checkFunctions({ name, fields: [{ name, sql, place: yaml.placeOf(node) }] });
  return sql;
}

function bucketsOf(item: Mapping): MetricQuery["buckets"] {
  if (item.get("buckets") === undefined) return undefined;
  if (item.get("value") === undefined) throw item.mistake("buckets", 'a histogram needs "value", such as request_time');
  const bounds = item.list("buckets").map((node) => Number(item.yaml.text(node) || Number.NaN));
  const areValid = bounds.every(
    (bound, index) => Number.isFinite(bound) && bound >= 0 && bound > (bounds[index - 1] ?? -1),
  );
  if (areValid && bounds.length > 0 && bounds.length <= LIMITS.buckets) return bounds;
  throw item.mistake(
    "buckets",
    `expected 1 to ${LIMITS.buckets} ascending numbers that are not negative, such as [0.1, 1, 10]`,
  );
}
