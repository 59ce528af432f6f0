/** A request over files whose formats were detected: how they are read then, and the plan of its query. */

import { decodeResult } from "../cluster/job/result-codec.js";
import { overrideFormat } from "../engine/formats/detect-format.js";
import { unifyTypes } from "../engine/formats/records/unify-types.js";
import { answeredTogether, type QueryPlan } from "../engine/plan.js";
import { compileQuery } from "../engine/sql/compile-query.js";
import { QueryError } from "../engine/sql/query-error.js";
import type { ManifestPart } from "../job/manifest.js";
import type { JobRequest } from "../job/request.js";
import { fieldsOfFiles, type TextOfFormat } from "../sources/format-fields.js";

/** What of a request decides which rows there are, and what is computed of them. */
export type Question = Pick<JobRequest, "sql" | "also" | "format" | "sinceMs" | "untilMs" | "timeZone" | "lookups">;

/** The format of each file: the one that was asked for, or that was detected, with one type for each field of all. */
export function formatsOf({ format }: Question, detected: readonly string[]): readonly string[] {
  return unifyTypes(format === undefined ? detected : detected.map((known) => overrideFormat(format, known)));
}

/** `parts`: those that are answered. Throws a QueryError, and a FormatError for a format that is unknown. */
export function compileRequest(
  request: Question,
  nowMs: number,
  files: readonly TextOfFormat[],
  parts: readonly ManifestPart[] = [],
): QueryPlan {
  const options = {
    nowMs,
    lookups: new Map((request.lookups ?? []).map(({ name, table }) => [name, decodeResult(Buffer.from(table))])),
    parts: new Map(parts.map(({ id, answer }) => [id, decodeResult(Buffer.from(answer))])),
    ...fieldsOfFiles(files),
    ...(request.sinceMs === undefined ? {} : { sinceMs: request.sinceMs }),
    ...(request.untilMs === undefined ? {} : { untilMs: request.untilMs }),
    ...(request.timeZone === undefined ? {} : { timeZone: request.timeZone }),
  };
  const queries = [request.sql, ...(request.also ?? [])].map((sql) => ({ sql, plan: compileQuery(sql, options) }));
  const plans = queries.map(({ plan }) => plan);
  for (const { sql, plan } of queries) {
    const problem = plans.length === 1 ? undefined : whyAlone(plan, plans[0]?.from ?? null);
    if (problem !== undefined) throw new QueryError("not-supported", sql, 0, problem);
  }
  return answeredTogether(plans);
}

/** Why a query cannot be answered by one scan with others that read `files`; undefined if it can. */
function whyAlone({ map, from, part }: QueryPlan, files: string | null): string | undefined {
  if (from !== null && from !== files) return `the queries of a job read the same files: say FROM '${files ?? "…"}'`;
  if (part !== undefined) return "a query that reads logs several times is a job of its own";
  if (map.rows !== undefined) return "a query that shows single rows is a job of its own";
  return map.ofUnparsed === true ? "a query of unparsed lines is a job of its own" : undefined;
}
