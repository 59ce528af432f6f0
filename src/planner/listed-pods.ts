/**
 * A plan has a table of the workload, or of a label, of every pod. With listed files, no node has all pods. The job is therefore
 * compiled with one placeholder pod, and each node replaces those tables with the ones for its own files.
 */

import { isDeepStrictEqual } from "node:util";
import { type Expression, type MapPlan, mapPlanDigest, type QueryPlan } from "../engine/plan.js";
import type { Manifest } from "../job/manifest.js";
import { LABEL_PREFIX, parsePodPath } from "../job/pods.js";
import { podLookups, type QueryPods } from "../sources/model/pod-columns.js";
import { labelColumnsOf } from "./query-pods.js";

/** Returns the pods for which the job is compiled, or undefined if it has no placeholder. Each column gets another value. */
export function placeholderPods({ kinds, request }: Pick<Manifest, "kinds" | "request">): QueryPods | undefined {
  const labelColumns = kinds?.some(({ pod }) => pod !== undefined) ? labelColumnsOf(request) : undefined;
  if (labelColumns === undefined) return undefined;
  const labels = Object.fromEntries(labelColumns.map((column) => [column.slice(LABEL_PREFIX.length), `\0${column}`]));
  return { labelColumns, byKey: new Map([["", { workload: "\0workload", labels }]]) };
}

/** Replaces the lookups of the placeholder. Returns `node` itself if it has none. */
function replaced<Node>(node: Node, before: readonly Expression[], after: readonly (Expression | null)[]): Node {
  if (typeof node !== "object" || node === null || ArrayBuffer.isView(node)) return node;
  const index = "kind" in node ? before.findIndex((lookup) => isDeepStrictEqual(lookup, node)) : -1;
  if (index >= 0) return (after[index] ?? null) as Node;
  const entries = Object.entries(node);
  const values = entries.map(([, value]) => replaced(value, before, after));
  if (entries.every(([, value], at) => Object.is(value, values[at]))) return node;
  return (Array.isArray(node) ? values : Object.fromEntries(entries.map(([key], at) => [key, values[at]]))) as Node;
}

/** Whether the plan would still use the placeholder after {@link withOwnPods}, for example to look up a pod after the merge. */
export function needsAllPods(plan: QueryPlan, placeholder: QueryPods): boolean {
  const lookups = podLookups(placeholder);
  const tables = lookups.flatMap((lookup) => (lookup.kind === "call" ? lookup.arguments.slice(0, 1) : []));
  const rest = { ...plan, map: replaced(plan.map, lookups, []) };
  return replaced(rest, tables, []) !== rest;
}

/** Returns the plan with which to scan the files of a manifest. Its partials are those of the job's plan. */
export function withOwnPods(plan: QueryPlan, manifest: Manifest): QueryPlan {
  const placeholder = placeholderPods(manifest);
  if (placeholder === undefined) return plan;
  const byKey = new Map(placeholder.byKey);
  for (const { path, pod } of manifest.files) {
    const key = parsePodPath(path)?.key;
    if (pod !== undefined && key !== undefined) byKey.set(key, pod);
  }
  const [before, after] = [podLookups(placeholder), podLookups({ ...placeholder, byKey })];
  const filled = (map: MapPlan): MapPlan => ({
    ...replaced(map, before, after),
    ...(map.also && { also: map.also.map(filled) }),
    filledFrom: mapPlanDigest(map),
  });
  return { ...plan, map: filled(plan.map) };
}
