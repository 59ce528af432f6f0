/** Collects what the Kubernetes API says about the pods of a query's files, and notes what is missing. */

import { nameList } from "../../base/name-list.js";
import { columnNamesOf } from "../../engine/front/sql.js";
import { containerIdOf, containerOf } from "../../job/containers.js";
import { type Note, noteOf } from "../../job/note.js";
import { type FilePod, LABEL_PREFIX, parsePodPath, podValue } from "../../job/pods.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { podField, type QueryPods } from "../../sources/model/pod-columns.js";
import { queriesOf } from "./computed-fields.js";
import type { QueryParameters, QueryState } from "./query-state.js";

type State = Pick<QueryState, "request" | "formats" | "traitsOf">;

/** Returns the label columns that a query names, or undefined if it names neither a label nor `workload`. */
export function labelColumnsOf(
  request: Pick<QueryParameters, "sql" | "also" | "format">,
): readonly string[] | undefined {
  const texts = queriesOf(request).filter((text) => /workload|label\./i.test(text));
  const names = [...new Set(texts.flatMap(columnNamesOf))];
  return texts.length === 0 ? undefined : names.filter((name) => name.toLowerCase().startsWith(LABEL_PREFIX));
}

/** Returns undefined unless the query names `workload` or a label, and some node reads the Kubernetes API. */
export function podColumnsOf(state: QueryState): QueryPods | undefined {
  const labelColumns = labelColumnsOf(state.request);
  if (labelColumns === undefined || state.formats.every((_, file) => state.traitsOf(file).pod === undefined))
    return undefined;
  return new Map(["workload", ...labelColumns].map((column) => [column, podField(column)]));
}

/** The keys are those of `PodPath`, or the IDs of containers. */
function podsByKey({ formats, traitsOf }: State): ReadonlyMap<string, FilePod> {
  const byKey = new Map<string, FilePod>();
  for (const file of formats.keys()) {
    const { name, pod } = traitsOf(file);
    const key = pod === undefined ? undefined : (parsePodPath(name)?.key ?? containerIdOf(name));
    if (pod !== undefined && key !== undefined) byKey.set(key, pod);
  }
  return byKey;
}

/** `pods` are names in the form `NAMESPACE/POD`. */
export const noteOnUnknownPods = (pods: readonly string[], files: readonly string[]): Note =>
  noteOf(
    "pod-labels-unknown",
    `The labels of ${nameList(pods)} are unknown, so they count as absent. Either the node cannot read the Kubernetes API ` +
      "(see its log), or the pod was deleted before the node saw it. A filter on workload works without the API.",
    files,
    { pods: nameList(pods) },
  );

/** Returns notes on the pods whose labels the query needs and lacks, or else on the labels that no pod has. */
export function podNotes(state: State): readonly Note[] {
  const labelColumns = labelColumnsOf(state.request) ?? [];
  const byKey = labelColumns.length === 0 ? undefined : podsByKey(state);
  if (byKey === undefined || byKey.size === 0) return [];
  const unknown = state.formats.flatMap((_, file) => {
    const { name, pod = "unknown", isEmpty } = state.traitsOf(file);
    const path = pod === "unknown" && !isEmpty ? parsePodPath(name) : undefined;
    return path === undefined ? [] : { file: name, pod: `${path.namespace}/${path.pod}` };
  });
  if (unknown.length > 0) {
    const files = unknown.map(({ file }) => file);
    return [noteOnUnknownPods([...new Set(unknown.map(({ pod }) => pod))], files)];
  }
  const pods = [...byKey.values()].filter((pod) => pod !== "unknown");
  if (pods.some((pod) => containerOf(pod)?.name === "")) return [];
  const noun = pods.some(containerOf) ? "containers" : "pods";
  const keys = noun === "pods" ? [] : fieldsOfFormats(state.formats).map(({ name }) => name.toLowerCase());
  return labelColumns
    .filter((column) => !keys.includes(column.toLowerCase()))
    .filter((column) => pods.every((pod) => podValue(pod, column) === null))
    .map((column) => {
      const name = column.slice(LABEL_PREFIX.length);
      const known = [...new Set(pods.flatMap(({ labels }) => Object.keys(labels)))].sort();
      const hint = known.length === 0 ? "" : ` Their labels are ${nameList(known)}.`;
      return noteOf("no-such-label", `None of the selected ${noun} has the label "${name}".${hint}`, [], { name });
    });
}
