/** Replays alert rules over local files or a cluster's sources, for `logmr alerts test` and the console. */

import { type Backtest, backtestRules } from "../analysis/rules/backtest.js";
import { evaluationFormatOf } from "../analysis/rules/rule-format.js";
import type { RunRuleQuery } from "../analysis/rules/rule-query.js";
import { searchScopeOf } from "../analysis/search/with-predicate.js";
import { definedOnly } from "../base/defined-only.js";
import { groupBy } from "../base/group-by.js";
import { parseSearch, type SearchScope } from "../engine/front/search.js";
import type { AlertRule } from "../job/alert-rule.js";
import { chosenMask } from "../job/default-mask.js";
import { joinMasks, type Mask, masksOf, withMasks } from "../job/masks.js";
import { distinctNotes, type Note } from "../job/note.js";
import { queryErrorOf } from "../job/query-error-details.js";
import { inMemory } from "../job/result.js";
import { CommandError } from "./exit-codes.js";
import { rangeNotesOf } from "./explain-result.js";
import { openClient } from "./open-client.js";
import type { BufferedQuery, ClientOptions, QueryResult, TimeRange } from "./query-client.js";
import { emptyRangeNotes } from "./search/empty-range.js";

export interface LogsBacktest {
  readonly backtests: readonly Backtest[];
  /** What the queries reported about the inputs. */
  readonly notes: readonly Note[];
  /** The first query that skipped lines because they did not parse. */
  readonly unparsed: Pick<QueryResult, "leftOut" | "patterns"> | undefined;
}

/** How far back a cluster's logs are replayed by default. */
const CLUSTER_PERIOD_MS = 7 * 86_400_000;

/**
 * If `options` has inputs, every rule reads those instead of its own sources. A cluster is replayed up to the current
 * time, and local files up to their last record. Throws what a query throws if the logs cannot be read.
 */
export async function backtestLogs(
  options: ClientOptions,
  rules: readonly AlertRule[],
  range: TimeRange,
): Promise<LogsBacktest> {
  const parts: LogsBacktest[] = [];
  const byRule = new Map<AlertRule | undefined, Backtest>();
  const maskOf = (rule: AlertRule): Mask => {
    const format = withMasks(undefined, { requested: maskOfRule(options, rule) });
    return masksOf(evaluationFormatOf({ ...rule, ...definedOnly({ format }) }))?.requested ?? "";
  };
  for (const [mask, group] of groupBy(rules, maskOf)) {
    const format = withMasks(options.format, { requested: mask });
    const part = await replayRules({ ...options, format }, group, range);
    parts.push(part);
    for (const [index, backtest] of part.backtests.entries()) byRule.set(group[index], backtest);
  }
  return {
    backtests: rules.flatMap((rule) => byRule.get(rule) ?? []),
    notes: distinctNotes(parts.flatMap(({ notes }) => notes)),
    unparsed: parts.find(({ unparsed }) => unparsed !== undefined)?.unparsed,
  };
}

/** Returns the union of the masks that the client and a rule request. */
export const maskOfRule = ({ format }: ClientOptions, { mask }: AlertRule): Mask =>
  joinMasks(masksOf(format)?.requested, chosenMask(mask));

/** The rules share the mask in `options`. */
async function replayRules(
  options: ClientOptions,
  rules: readonly AlertRule[],
  range: TimeRange,
): Promise<LogsBacktest> {
  const tolerant = { waitMs: 0, ...options, allowIncomplete: true };
  const notes: Note[] = [];
  let unparsed: LogsBacktest["unparsed"];
  const replay = async (
    scope: SearchScope,
    queryOf: (inputs: readonly string[]) => BufferedQuery,
    explainRange: (inputs: readonly string[], replayed: TimeRange) => Promise<readonly Note[]>,
  ): Promise<LogsBacktest> => {
    const untilMs = range.untilMs ?? (scope.hasNodes ? Date.now() : undefined);
    const sinceMs =
      range.sinceMs ?? (scope.hasNodes && untilMs !== undefined ? untilMs - CLUSTER_PERIOD_MS : undefined);
    const bound = options.inputs.length === 0 ? rules : rules.map((rule) => ({ ...rule, sources: options.inputs }));
    const run: RunRuleQuery = async ({ inputs, format: _, ...request }) => {
      const result = await queryOf(inputs)({ ...request, countsNearMisses: true });
      // A rule has a note of its own on records without a level.
      notes.push(...result.notes.filter(({ code }) => code !== "unleveled-records"));
      if (result.leftOut !== undefined) unparsed ??= { leftOut: result.leftOut, patterns: result.patterns };
      return result;
    };
    const backtests = await backtestRules(bound, { sinceMs, untilMs }, Object.assign(run, { scope }));
    // An alert above a threshold shows that the range has records.
    const quiet = bound.filter(({ condition }, at) => "below" in condition || backtests[at]?.episodes.length === 0);
    for (const sources of new Map(quiet.map(({ sources }) => [sources.join(), sources])).values())
      notes.push(...(await explainRange(sources, { ...range, ...definedOnly({ sinceMs, untilMs }) })));
    return { backtests, notes: distinctNotes(notes), unparsed };
  };
  if (options.inputs.length > 0) {
    const client = await openClient(tolerant);
    const searches = rules.flatMap(({ condition }) => (condition.kind === "sql" ? [] : parseSearch(condition.search)));
    return await client.snapshot("backtest", async (snapshot) =>
      replay(
        await searchScopeOf(snapshot, searches),
        () => snapshot.query,
        (_, replayed) => emptyRangeNotes(snapshot, replayed),
      ),
    );
  }
  return await replay(
    { hasNodes: true },
    (inputs) => clusterQuery(tolerant, inputs),
    (inputs, replayed) => rangeNotesOf({ ...tolerant, inputs }, replayed),
  );
}

/** Returns a function that runs the queries of a rule over its sources. */
export const clusterQuery =
  (options: ClientOptions, inputs: readonly string[]): BufferedQuery =>
  async (request) => {
    const client = await openClient({ ...options, inputs }, request.sql);
    try {
      return await client.query(request, async (result) => ({ ...result, table: inMemory(result.table) }));
    } catch (error) {
      // A rule recovers from some mistakes in its query, such as an unknown column, so it needs the details of the node's error.
      if (!(error instanceof CommandError)) throw error;
      throw Object.assign(error, { queryError: queryErrorOf(error.cause) });
    }
  };
