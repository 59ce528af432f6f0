/** Counts the chunks of one log for some metrics, which share a scan where they can. */

import { groupBy } from "../base/group-by.js";
import { messageOf } from "../base/message-of.js";
import { sqlName } from "../base/sql-text.js";
import type { ByteReader } from "../engine/front/bytes.js";
import { hasUnlistedKeys, parseSpec, withFieldSets } from "../engine/front/formats.js";
import { type LogRecord, parseSearch, SearchCompiler } from "../engine/front/search.js";
import { columnNamesOf, definitionQuery, QueryError } from "../engine/front/sql.js";
import { combinePlans, type QueryPlan } from "../engine/plan.js";
import { queryErrorOf } from "../job/query-error-details.js";
import type { ResultTable } from "../job/result.js";
import { type QueryState, singleLogState, widenFormats } from "../planner/columns/query-state.js";
import { compileStage, resumeAfter } from "../planner/compile-stage.js";
import { type Chunk, lastOf, readerOf, releaseKernels, scan, withDirectives } from "./chunk-scanner.js";
import { fieldSetOf, type MetricQuery, metricSql } from "./metric-query.js";

/** Receives the results for all logs of a feed. */
export interface CountSink {
  /** The same array for as long as the metrics are the same. */
  readonly metrics: readonly MetricQuery[];
  /** Takes the result of `metricSql`. */
  add(metric: MetricQuery, table: ResultTable): void;
  /** Reports that a chunk was not counted. */
  fail(metric: MetricQuery, file: string, problem: string): void;
  warn(metric: MetricQuery, file: string, problem: string): void;
}

interface Planned {
  readonly metric: MetricQuery;
  readonly plan: QueryPlan | QueryError;
  /** Words of the names that the log lacks so far. The plan is valid for any chunk without them. */
  readonly awaited: readonly string[];
}

interface SharedScan {
  readonly plan: QueryPlan;
  readonly members: readonly (Planned & { readonly plan: QueryPlan })[];
}

type Outcome = readonly [MetricQuery, ResultTable | string];

export class ChunkCounter {
  readonly #sink: CountSink;
  /** The value of `--format`, which has the source's time zone. */
  readonly #requested: string | undefined;
  /** The format of the next chunk. */
  format = "plain";
  /** What the plans were compiled for. */
  #basis: readonly unknown[] = [];
  #planned: readonly Planned[] = [];
  #scans: readonly SharedScan[] = [];
  /** The metrics whose columns have been checked against this log. */
  readonly #checked = new Set<MetricQuery>();

  constructor(sink: CountSink, requested: string | undefined) {
    this.#sink = sink;
    this.#requested = requested;
  }

  /** See `ChunkScanner.useFormat`. */
  useFormat(format: string, before?: Pick<ByteReader, "read">): void {
    this.format = before === undefined ? format : lastOf(withDirectives(format, before));
  }

  /** Passes the counts to the sink, and returns no records. */
  match(chunk: Chunk): readonly LogRecord[] {
    this.format = withDirectives(this.format, readerOf(chunk.bytes));
    for (const [metric, outcome] of this.#countWidened(chunk)) {
      if (typeof outcome === "string") this.#sink.fail(metric, chunk.file, outcome);
      else this.#sink.add(metric, outcome);
    }
    this.format = lastOf(this.format);
    return [];
  }

  /** If a metric does not fit the wider types that some values need, those values stay NULL for it. */
  #countWidened(chunk: Chunk): readonly Outcome[] {
    const first = new Map(this.#count(chunk));
    const narrow = this.format;
    const findings = [...first.values()].flatMap((one) =>
      typeof one === "string" ? [] : (one.counters.findings ?? []),
    );
    const files = { formats: [narrow], filesByFrom: undefined, request: { sql: "" } };
    const widened = widenFormats(files, [null], findings)?.[0];
    if (widened === undefined) return [...first];
    this.format = widened;
    return this.#count(chunk).map(([metric, outcome]) => {
      const earlier = first.get(metric);
      if (typeof outcome !== "string" || typeof earlier !== "object") return [metric, outcome];
      this.format = narrow;
      return [metric, earlier];
    });
  }

  #count(chunk: Chunk): readonly Outcome[] {
    this.#plan(chunk);
    return [
      ...this.#planned.flatMap(({ metric, plan }): Outcome[] =>
        plan instanceof QueryError ? [[metric, plan.message]] : [],
      ),
      ...this.#scans.flatMap((shared) => this.#run(shared, chunk)),
    ];
  }

  /** An error in one metric, such as an overflow, must not affect the others. */
  #run({ plan, members }: SharedScan, chunk: Chunk): readonly Outcome[] {
    try {
      const table = scan(plan, this.format, chunk);
      return members.map(({ metric }, index) => [metric, table.also?.[index - 1] ?? table]);
    } catch (error) {
      releaseKernels();
      if (members.length === 1) return members.map(({ metric }) => [metric, messageOf(error)]);
      return members.flatMap((one) => this.#run({ plan: one.plan, members: [one] }, chunk));
    }
  }

  #plan(chunk: Chunk): void {
    const { metrics } = this.#sink;
    const basis = [this.format, chunk.pod, metrics];
    const known = basis.every((part, index) => part === this.#basis[index]) ? this.#planned : [];
    const text = known.some(({ awaited }) => awaited.length > 0) ? chunk.bytes.toString("latin1").toLowerCase() : "";
    const planned = metrics.map((metric, id) => {
      const old = known[id];
      return old === undefined || old.awaited.some((word) => text.includes(word))
        ? this.#compile(metric, id, chunk)
        : old;
    });
    [this.#basis, this.#planned] = [basis, planned];
    // A probe has added a column to the format.
    if (this.format !== basis[0]) this.#plan(chunk);
    else if (planned.some((one, id) => one !== known[id])) this.#scans = sharedScans(planned, this.format);
  }

  #compile(metric: MetricQuery, id: number, chunk: Chunk): Planned {
    const search = parseSearch(metric.search);
    const compiler = new SearchCompiler([search], { hasNodes: true });
    const set = fieldSetOf(metric, id);
    const format = withFieldSets(this.#requested ?? "auto", [set]);
    const awaited = new Set<string>();
    for (const results = new Map<number, ResultRows>(); ; ) {
      try {
        const { file: name, pod } = chunk;
        const traits = { name, pod, hasUnlistedKeys: hasUnlistedKeys(this.format, false), fieldSets: [set.name] };
        const request = { sql: metricSql(metric, id, search, compiler.predicate(search)), format };
        const state = { ...singleLogState(request, this.format, traits, Date.now()), isExcerpt: true, results };
        const stage = compileStage(state);
        if (stage.plan.part === undefined) {
          if (!this.#checked.has(metric)) {
            const names = set.fields.flatMap(({ sql }) => columnNamesOf(definitionQuery(sql)));
            for (const column of [
              ...compiler.namesTakenAsText(search),
              ...names.filter((one) => lacksColumn(state, one)),
            ])
              this.#sink.warn(metric, name, `the log has no field "${column}" so far`);
          }
          this.#checked.add(metric);
          return { metric, plan: stage.plan, awaited: [...awaited] };
        }
        // Only a name that a record spells out can be awaited. Every chunk contains the empty word.
        const word = stage.search?.name
          .toLowerCase()
          .match(/[a-z\d]+/g)
          ?.at(-1);
        awaited.add(word ?? "");
        const next = resumeAfter(state, stage, scan(stage.plan, this.format, chunk));
        if ("result" in next) results.set(stage.plan.part, next.result);
        else {
          this.format = next.formats[0] ?? this.format;
          results.clear();
        }
      } catch (error) {
        if (compiler.recover(error)) results.clear();
        else if (error instanceof QueryError) return { metric, plan: error, awaited: [...awaited] };
        else throw error;
      }
    }
  }
}

type ResultRows = NonNullable<ReturnType<QueryState["results"]["get"]>>;

function lacksColumn(state: QueryState, name: string): boolean {
  try {
    compileStage({ ...state, request: { sql: `SELECT ${sqlName(name)} FROM logs` } });
    return false;
  } catch (error) {
    return queryErrorOf(error)?.column !== undefined;
  }
}

/** In a file of mixed formats, the columns that a scan reads decide which lines are rows, so each metric needs its own. */
function sharedScans(planned: readonly Planned[], format: string): readonly SharedScan[] {
  const isMixed = parseSpec(format).prefixes.some(({ kind }) => kind === "mixed");
  const valid = planned.flatMap(({ plan, ...rest }) => (plan instanceof QueryError ? [] : { ...rest, plan }));
  const groups = groupBy(valid, ({ metric, plan }) => (isMixed ? metric.name : String(plan.map.withUnparsed)));
  return Array.from(groups.values(), (members) => ({ members, plan: combinePlans(members.map(({ plan }) => plan)) }));
}
