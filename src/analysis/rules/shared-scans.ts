/** Runs the queries of several SQL rules as one job, if they read the same window of the same logs. */

import { OverloadError, type RuleRequest, type RuleResult, type RunRuleQuery } from "./rule-query.js";

/** A rule has up to two. */
const MAX_QUERIES_PER_SCAN = 60;
/** These notes depend on the SQL, and a job does not say which of its queries caused them. */
const QUERY_NOTES: ReadonlySet<string> = new Set(["pod-labels-unknown", "no-such-label"]);

interface Batch {
  readonly queries: string[];
  /** The number of requests that they belong to. */
  requests: number;
  /** Undefined if each query must run alone. */
  readonly result: Promise<RuleResult | undefined>;
}

/** Returns a function like `run`, which combines the queries that it receives at the same moment. */
export function sharingScans(run: RunRuleQuery): RunRuleQuery {
  const batches = new Map<string, Batch>();
  const open = (key: string, request: RuleRequest): Batch => {
    const queries: string[] = [];
    const result = Promise.resolve().then(() => {
      batches.delete(key);
      return batch.requests > 1 ? runTogether(run, { ...request, also: queries.slice(1) }) : undefined;
    });
    const batch: Batch = { queries, requests: 0, result };
    return batch;
  };
  const share = async (request: RuleRequest): Promise<RuleResult> => {
    const { sql, also = [] } = request;
    if (also.length > 1 || request.inputs.length === 0) return await run(request);
    // A job notes missing levels or clients only if its first query reads them.
    const key = JSON.stringify({
      ...request,
      also: undefined,
      sql: [/_level/i, /_client/i, /_user/i].map((name) => name.test(request.sql)),
    });
    const batch = batches.get(key) ?? open(key, request);
    batch.requests += 1;
    const indexes = [sql, ...also].map((one) =>
      batch.queries.includes(one) ? batch.queries.indexOf(one) : batch.queries.push(one) - 1,
    );
    if (batch.queries.length < MAX_QUERIES_PER_SCAN) batches.set(key, batch);
    else batches.delete(key);
    const result = await batch.result;
    const answers = result === undefined ? [] : [{ table: result.table, groups: result.stats.groups }, ...result.also];
    const [own, ...others] = indexes.flatMap((index) => answers[index] ?? []);
    return result === undefined || own === undefined
      ? await run(request)
      : { ...result, table: own.table, also: others };
  };
  return Object.assign(share, { scope: run.scope });
}

/**
 * One rule's error must not affect the others, and a rule with a filter may not need the logs that are missing. But a cluster that
 * is too slow for one query must not get one per rule.
 */
async function runTogether(run: RunRuleQuery, request: RuleRequest): Promise<RuleResult | undefined> {
  const result = await run(request).catch((error: unknown) => {
    if (error instanceof OverloadError) throw error;
    return undefined;
  });
  const isShared =
    result?.status.state === "COMPLETED" && !result.status.typedNotes?.some(({ code }) => QUERY_NOTES.has(code));
  return isShared || result?.isLate ? result : undefined;
}
