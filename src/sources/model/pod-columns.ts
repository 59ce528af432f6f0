/** The columns of Kubernetes pod logs. They come from the paths (see `job/pods.ts`) and from the Kubernetes API. */

import { isDeepStrictEqual } from "node:util";
import { formatByName, parseSpec } from "../../engine/front/formats.js";
import { call, type FieldName } from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import type { Expression } from "../../engine/plan.js";
import { isPodField, LABEL_PREFIX, POD_FIELD_PREFIX, type PodScope } from "../../job/pods.js";

const NAME = "[^/:_]+";
const UID = "[0-9a-f-]+";
const IN_PODS = "/[0-9]+";
const IN_CONTAINERS = "-[0-9a-f]{64}";

/** Each pattern covers both layouts with one group, and ends before `.log`. */
const PATTERNS = {
  namespace: `(${NAME})_(?:${NAME}_${UID}/${NAME}${IN_PODS}|${NAME}${IN_CONTAINERS})`,
  pod: `(${NAME})_(?:${UID}/${NAME}${IN_PODS}|${NAME}_${NAME}${IN_CONTAINERS})`,
  container: `_(?:${UID}/|${NAME}_)(${NAME})(?:${IN_PODS}|${IN_CONTAINERS})`,
} as const;

/** What the Kubernetes API says for `workload`, and for each label column as a query spells it. */
export type QueryPods = ReadonlyMap<string, Expression>;

const text = (value: string | null): Expression => literalOf("string", value);
const field = (name: string): Expression => ({ kind: "field", type: "string", name });

type Call = Extract<Expression, { kind: "call" }>;

/** Rotated files have a suffix after `.log`. */
const pathPattern = (pattern: string): Expression => text(`${pattern}\\.log[^/]*$`);

/** NULL if the path does not match. */
function fromPath(pattern: string): Expression {
  const found = call("regexp_extract", "string", field("_file"), pathPattern(pattern), literalOf("i64", 1n));
  return call("case", "string", call("eq", "bool", found, text("")), text(null), found);
}

/** Returns a pod column as the path of a log shows it, if paths have that column. */
export function pathColumnOf(column: string): Expression | undefined {
  if (column === "workload") return call("pod_workload", "string", fromPath(PATTERNS.pod));
  return column in PATTERNS ? fromPath(PATTERNS[column as keyof typeof PATTERNS]) : undefined;
}

/** Returns the field in which a scan supplies a column from the Kubernetes API. */
export const podField = (column: string): Expression => field(POD_FIELD_PREFIX + column);

/** Returns the value that a part of a pod column's definition has for all of these pods, if that is known. */
export function podValueOf(pods: PodScope, { function: name, arguments: given }: Call): string | undefined {
  const [first, second] = given;
  if (name === "regexp_extract" && isDeepStrictEqual(first, field("_file"))) {
    const column = (["namespace", "pod"] as const).find((one) => isDeepStrictEqual(second, pathPattern(PATTERNS[one])));
    return column && pods[column];
  }
  const isGuess = (one: Expression | undefined): boolean => one?.kind === "call" && one.function === "pod_workload";
  const isOwnKey = first?.kind === "field" && !isPodField(first.name);
  const isWorkload = name === "pod_workload" || (name === "coalesce" && isGuess(second));
  return isWorkload && !isOwnKey ? pods.workload : undefined;
}

/** The columns that come from the path of a CRI log. */
export const POD_COLUMNS: readonly string[] = [...Object.keys(PATTERNS), "workload"];

/** Whether every line of a log has this column, whatever its text. */
export const isPodColumn = (format: string, column: string): boolean =>
  (POD_COLUMNS.includes(column) || column.startsWith(LABEL_PREFIX)) && hasWrapper([format], "cri");

/** Whether the records of a CRI log have a key of their own that hides one of {@link POD_COLUMNS}. */
export const hidesPodColumn = (format: string, column: string): boolean =>
  hasWrapper([format], "cri") && formatByName(format).fields.some(({ name }) => name === column);

export const hasWrapper = (formats: readonly string[], ...names: readonly string[]): boolean =>
  formats.some((format) =>
    parseSpec(format).prefixes.some((prefix) => prefix.kind === "wrapper" && names.includes(prefix.name)),
  );

/** Returns the definitions by name. Except for labels, each also exists with a leading underscore. */
function definitionsFor(formats: readonly string[], pods: QueryPods | undefined): ReadonlyMap<string, Expression> {
  const definitions = new Map<string, Expression>();
  const define = (name: string, definition: Expression): unknown =>
    definitions.set(name, definition).set(`_${name}`, definition);
  if (hasWrapper(formats, "cri")) {
    for (const [name, pattern] of Object.entries(PATTERNS)) define(name, fromPath(pattern));
    const guessed = call("pod_workload", "string", fromPath(PATTERNS.pod));
    const owner = pods?.get("workload");
    define("workload", owner === undefined ? guessed : call("coalesce", "string", owner, guessed));
    for (const [column, value] of pods ?? []) if (value !== owner) definitions.set(column, value);
  } else if (hasWrapper(formats, "kubectl", "stern")) {
    define("workload", call("pod_workload", "string", field("pod")));
  }
  return definitions;
}

/**
 * If any format is a CRI log, adds `namespace`, `pod`, `container`, `workload` and the labels as hidden columns. A log's own
 * key of such a name keeps its values.
 */
export function withPodColumns(
  fields: readonly FieldName[],
  formats: readonly string[],
  pods?: QueryPods,
): readonly FieldName[] {
  const definitions = definitionsFor(formats, pods);
  if (definitions.size === 0) return fields;
  const columns = new Map(fields.map((one) => [one.name, one]));
  for (const [name, definition] of definitions) {
    const own = columns.get(name);
    if (own === undefined) columns.set(name, { name, type: "string", isHidden: true, definition });
    else if (own.type === "string")
      columns.set(name, { ...own, definition: call("coalesce", "string", field(name), definition) });
  }
  return [...columns.values()];
}
