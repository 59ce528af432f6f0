/** The columns of Kubernetes pod logs. They come from the paths (see `job/pods.ts`) and from the Kubernetes API. */

import { parseSpec } from "../../engine/front/formats.js";
import { call, type FieldName, textLookup } from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import type { Expression } from "../../engine/plan.js";
import { type FilePod, LABEL_PREFIX, type PodMetadata } from "../../job/pods.js";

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

/** The pods of a query's files, as far as the query needs them. */
export interface QueryPods {
  /** The label columns that the query names, as it spells them. */
  readonly labelColumns: readonly string[];
  /** By `PodPath.key`. Empty if no node reads the Kubernetes API. */
  readonly byKey: ReadonlyMap<string, FilePod>;
}

const text = (value: string | null): Expression => literalOf("string", value);
const field = (name: string): Expression => ({ kind: "field", type: "string", name });

/** NULL if the path does not match. Rotated files have a suffix after `.log`. */
function fromPath(pattern: string): Expression {
  const found = call("regexp_extract", "string", field("_file"), text(`${pattern}\\.log[^/]*$`), literalOf("i64", 1n));
  return call("case", "string", call("eq", "bool", found, text("")), text(null), found);
}

/** The values become constants of the plan, so cached results are not reused after a label has changed. */
function fromApi({ byKey }: QueryPods, select: (pod: PodMetadata) => string | undefined): Expression {
  const entries = [...byKey].flatMap(([key, pod]) => {
    const value = pod === "unknown" ? undefined : select(pod);
    return value === undefined ? [] : [[key, value] as const];
  });
  return textLookup(new Map(entries), call("pod_key", "string", field("_file")));
}

/** Returns what the API says for `workload`, and then for each label column. */
export const podLookups = (pods: QueryPods): readonly Expression[] => [
  fromApi(pods, ({ workload }) => workload),
  ...pods.labelColumns.map((column) => fromApi(pods, (pod) => labelValue(pod, column))),
];

/** Like other column names, that of a label may be written in any case. */
export function labelValue({ labels }: PodMetadata, column: string): string | undefined {
  const name = column.slice(LABEL_PREFIX.length);
  const entries = Object.entries(labels);
  return (entries.find(([key]) => key === name) ??
    entries.find(([key]) => key.toLowerCase() === name.toLowerCase()))?.[1];
}

const hasWrapper = (formats: readonly string[], ...names: readonly string[]): boolean =>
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
    if (pods === undefined || pods.byKey.size === 0) define("workload", guessed);
    else {
      const owner = fromApi(pods, ({ workload }) => workload);
      define("workload", call("coalesce", "string", owner, guessed));
      for (const column of pods.labelColumns) {
        const value = fromApi(pods, (pod) => labelValue(pod, column));
        definitions.set(column, value);
      }
    }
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
