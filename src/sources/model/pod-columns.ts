/**
 * The columns of Kubernetes pod logs, which come from the paths that the kubelet gives them:
 *
 *     /var/log/pods/NAMESPACE_POD_UID/CONTAINER/0.log
 *     /var/log/containers/POD_NAMESPACE_CONTAINER-ID.log
 */

import { parseSpec } from "../../engine/front/formats.js";
import { call, type FieldName } from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import type { Expression } from "../../engine/plan.js";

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

const text = (value: string | null): Expression => literalOf("string", value);
const field = (name: string): Expression => ({ kind: "field", type: "string", name });

/** NULL if the path does not match. Rotated files have a suffix after `.log`. */
function fromPath(pattern: string): Expression {
  const found = call("regexp_extract", "string", field("_file"), text(`${pattern}\\.log[^/]*$`), literalOf("i64", 1n));
  return call("case", "string", call("eq", "bool", found, text("")), text(null), found);
}

/**
 * If any format is a CRI log, adds `namespace`, `pod` and `container` as hidden columns. A log's own key of such a name keeps
 * its values, so each column also exists with a leading underscore.
 */
export function withPodColumns(fields: readonly FieldName[], formats: readonly string[]): readonly FieldName[] {
  if (
    !formats.some((format) =>
      parseSpec(format).prefixes.some((prefix) => prefix.kind === "wrapper" && prefix.name === "cri"),
    )
  )
    return fields;
  const columns = new Map(fields.map((one) => [one.name, one]));
  for (const [short, pattern] of Object.entries(PATTERNS)) {
    const definition = fromPath(pattern);
    for (const name of [short, `_${short}`]) {
      const own = columns.get(name);
      if (own === undefined) columns.set(name, { name, type: "string", isHidden: true, definition });
      else if (own.type === "string")
        columns.set(name, { ...own, definition: call("coalesce", "string", field(name), definition) });
    }
  }
  return [...columns.values()];
}
