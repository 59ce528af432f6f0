/**
 * Keeps the rows of other nodes out of the plans that restricted nodes scan with. A JOIN or an IN takes the hash join, which full
 * nodes compute. Any other subquery may put only a single value or a list of file names into such a plan.
 */

import { isFull } from "../cluster/member.js";
import { QueryError } from "../engine/front/sql.js";
import { type MapPlan, mapPlanDigest, type QueryPlan } from "../engine/plan.js";
import type { FileKind, Manifest, ScanHeader } from "../job/manifest.js";
import type { LazyResultTable } from "../job/result.js";
import type { QueryState } from "./columns/query-state.js";
import { compileStage } from "./compile-stage.js";
import type { SourceFile } from "./finding/source-files.js";

/** Marks the kinds of the sources that have files on a restricted node. */
export function withRestrictions(
  kinds: readonly FileKind[],
  files: readonly Pick<SourceFile, "source" | "holders">[],
): readonly FileKind[] {
  const sources = new Set(files.flatMap(({ source, holders }) => (holders.every(isFull) ? [] : source)));
  return kinds.map((kind) => (sources.has(kind.source) ? { ...kind, hasRestrictedHolder: true } : kind));
}

/** Whether a plan returns only the column `_file`. */
function listsFiles({ map, finish: { columns }, steps = [] }: QueryPlan): boolean {
  const keys = columns.map(({ expression }) => (expression.kind === "key" ? map.keys[expression.index] : undefined));
  return steps.length === 0 && keys.every((key) => key?.kind === "field" && key.name === "_file");
}

/** Returns the limits beyond which the result of a subquery is dropped in favor of the hash join. */
export function withPartLimits(plan: QueryPlan, { kinds }: ScanHeader): QueryPlan {
  if (!kinds?.some(({ hasRestrictedHolder }) => hasRestrictedHolder)) return plan;
  if (plan.maxPartRows !== undefined) return { ...plan, maxPartRows: 0 };
  return plan.maxListValues !== undefined && listsFiles(plan) ? { ...plan, maxListValues: Infinity } : plan;
}

/** Whether the result of this scan must stay on full nodes. Probes for columns and types have negative IDs, and yield no constants. */
export const isPrivatePart = (plan: QueryPlan, { columns, rows }: LazyResultTable, { kinds }: ScanHeader): boolean =>
  kinds?.some(({ hasRestrictedHolder }) => hasRestrictedHolder) === true &&
  (plan.part ?? -1) >= 0 &&
  (plan.maxPartRows ?? plan.maxListValues) === undefined &&
  rows.length * columns.length > 1 &&
  !listsFiles(plan);

/** Throws a QueryError if a restricted node would scan with a plan that depends on a private part. */
export function checkDisclosure(
  { kinds = [], parts = [], files }: Pick<Manifest, "kinds" | "parts" | "files">,
  state: QueryState,
  map: MapPlan,
): void {
  const hidden = parts.filter(({ isPrivate }) => isPrivate);
  if (hidden.length === 0) return;
  const exposed = kinds.find((kind) => kind.hasRestrictedHolder && files.some(({ source }) => source === kind.source));
  if (exposed === undefined) return;
  const results = new Map([...state.results, ...hidden.map(({ id }) => [id, { rows: [] }] as const)]);
  if (mapPlanDigest(compileStage({ ...state, results }).plan.map) === mapPlanDigest(map)) return;
  const problem = `this query would send the rows of a subquery to the restricted nodes that hold "${exposed.source}"`;
  const remedy = "write a JOIN, or an IN (SELECT …) in WHERE that reads the same kind of table";
  throw new QueryError("not-supported", state.request.sql, 0, `${problem}; ${remedy}`);
}
