/** Runs the queries of a dashboard over one snapshot, in as few scans as possible. A query that fails affects no other. */

import { definedOnly } from "../../base/defined-only.js";
import { withoutZonedText } from "../../charts/zoned-text.js";
import type { QueryResult, Snapshot } from "../../client/query-client.js";
import type { SearchCompiler } from "../../engine/front/search.js";
import {
  columnNamesOf,
  sharableSelect,
  slidingSql,
  spanCondition,
  withCondition,
  withLimit,
} from "../../engine/front/sql.js";
import { queryErrorOf } from "../../job/query-error-details.js";
import type { ResultTable } from "../../job/result.js";
import type { Interval } from "../explore/model.js";
import type { TimeFrame } from "./time-frame.js";

export const MAX_ROWS = 50_000;
/** Smaller local inputs are read completely, so that the result does not depend on the order of their lines. */
const SEEK_BYTES = 256 * 2 ** 20;

export interface ScanQuery {
  /** Has no time range. It changes when a name turns out not to be a field, and is undefined if nothing is left to ask. */
  sql(): string | undefined;
  /** How much earlier than the frame its range is. */
  readonly shiftMs: number;
  /** Replaces the range of the frame. It must not slide. */
  readonly span?: Interval;
  onOutcome(outcome: Outcome): Promise<void>;
}

export interface Answer {
  readonly sql: string;
  /** Has more than {@link MAX_ROWS} rows if some are omitted. */
  readonly table: ResultTable;
  /** The result of the whole scan. */
  readonly result: QueryResult<ResultTable>;
}

export type Outcome = Answer | { readonly error: unknown };

const shifted = ({ sinceMs, untilMs }: Interval, ms: number): Interval => ({
  sinceMs: sinceMs - ms,
  untilMs: untilMs - ms,
});

/** Whether a file has changed since the snapshot was taken. */
export function isChangedInput(error: unknown): boolean {
  const { code, causeCode, cause }: Readonly<Partial<Record<"code" | "causeCode" | "cause", unknown>>> = Object(error);
  return causeCode === "INPUT_CHANGED" || code === "changed" || (cause !== undefined && isChangedInput(cause));
}

/** Whether an error concerns the logs or the cluster, and so would recur in every query of the snapshot. */
function endsSnapshot(error: unknown): boolean {
  const { code }: { readonly code?: unknown } = Object(error);
  return isChangedInput(error) || code === "unreachable" || code === "unavailable" || code === "busy";
}

export class SharedScan {
  readonly #snapshot: Snapshot;
  readonly #frame: TimeFrame;
  readonly #compiler: SearchCompiler;

  /** `compiler` has the searches that the queries use. */
  constructor(snapshot: Snapshot, frame: TimeFrame, compiler: SearchCompiler) {
    this.#snapshot = snapshot;
    this.#frame = frame;
    this.#compiler = compiler;
  }

  /** Passes each query its outcome. Throws only if the snapshot has become unusable. */
  async run(queries: readonly ScanQuery[]): Promise<void> {
    const groups = { logs: [] as ScanQuery[], records: [] as ScanQuery[], alone: [] as ScanQuery[] };
    for (const query of queries) {
      try {
        const source = sharableSelect(query.sql() ?? "SELECT count(*)")?.source;
        groups[source?.kind !== "logs" ? "alone" : source.readsAll === true ? "records" : "logs"].push(query);
      } catch (error) {
        await query.onOutcome({ error });
      }
    }
    await this.#together(groups.logs);
    await this.#together(groups.records);
    for (const query of groups.alone) await this.#alone(query);
  }

  async #together(queries: readonly ScanQuery[]): Promise<void> {
    let answers: ReadonlyMap<ScanQuery, Answer>;
    try {
      answers = await this.#compiler.run(() => this.#scan(queries));
    } catch (error) {
      if (endsSnapshot(error)) throw error;
      const [first, second] = queries;
      if (first !== undefined && second === undefined) return await this.#alone(first);
      for (const part of partsAfter(error, queries)) await this.#together(part);
      return;
    }
    for (const [query, answer] of answers) await query.onOutcome(answer);
  }

  async #scan(queries: readonly ScanQuery[]): Promise<ReadonlyMap<ScanQuery, Answer>> {
    const { read, held, stepMs } = this.#frame;
    const asked = queries.flatMap((query) => {
      const sql = query.sql();
      return sql === undefined ? [] : { query, sql, span: query.span ?? shifted(read, query.shiftMs) };
    });
    const exact = asked.map(({ sql, span }) => ({ text: withCondition(sql, spanCondition(span)), scanned: span }));
    const sliding = asked.flatMap(({ query: { shiftMs, span: fixed }, sql, span }, index) => {
      if (fixed !== undefined) return exact[index] ?? [];
      const scanned = held !== undefined && shiftMs % stepMs === 0 ? shifted(held, shiftMs) : undefined;
      const text = scanned && slidingSql(sql, span, scanned, stepMs);
      return scanned === undefined || text === undefined ? [] : { text, scanned };
    });
    // One query that changes with the range changes the whole scan, so a wider range would gain nothing.
    const chosen = sliding.length === asked.length ? sliding : exact;
    const [sql, ...also] = chosen.map(({ text }) => withLimit(text, MAX_ROWS + 1));
    if (sql === undefined) return new Map();
    const sinceMs = Math.min(...chosen.map(({ scanned }) => scanned.sinceMs));
    const untilMs = Math.max(...chosen.map(({ scanned }) => scanned.untilMs));
    const result = await this.#query({ sql, also }, { sinceMs, untilMs });
    const tables = [result, ...result.also].map(({ table }) => this.#withTimes(table));
    return new Map(asked.map(({ query, sql }, at) => [query, { sql, table: tables[at] ?? result.table, result }]));
  }

  /** Runs the query as it is written, so that an error quotes no rewritten SQL. */
  async #alone(query: ScanQuery): Promise<void> {
    const span = query.span ?? shifted(this.#frame.read, query.shiftMs);
    const attempt = async (): Promise<Answer | undefined> => {
      const sql = query.sql();
      if (sql === undefined) return undefined;
      const result = await this.#query({ sql: withLimit(sql, MAX_ROWS + 1), also: [] }, span);
      return { sql, table: this.#withTimes(result.table), result };
    };
    const outcome = await this.#compiler.run(attempt).catch((error: unknown) => {
      if (endsSnapshot(error)) throw error;
      return { error };
    });
    if (outcome !== undefined) await query.onOutcome(outcome);
  }

  #withTimes(table: ResultTable): ResultTable {
    return this.#frame.timeZone === undefined ? table : withoutZonedText(table);
  }

  #query(
    queries: { readonly sql: string; readonly also: readonly string[] },
    span: Interval,
  ): Promise<Answer["result"]> {
    const { bytes, traits } = this.#snapshot;
    // A cluster skips old data by its time summaries, and would cache nothing of a growing file in which it seeks.
    const seek = bytes > SEEK_BYTES && !traits.hasNodes ? { sinceMs: span.sinceMs } : undefined;
    return this.#snapshot.query({ ...queries, ...span, ...definedOnly({ seek, timeZone: this.#frame.timeZone }) });
  }
}

/** Divides the queries of a scan that failed: into those that name an unknown column and the others, or else in half. */
function partsAfter(error: unknown, queries: readonly ScanQuery[]): readonly (readonly ScanQuery[])[] {
  const column = queryErrorOf(error)?.column;
  const namesColumn = ({ sql }: ScanQuery): boolean =>
    column !== undefined && columnNamesOf(sql() ?? "SELECT 1").includes(column);
  const suspects = queries.filter(namesColumn);
  const others = queries.filter((query) => !suspects.includes(query));
  const half = Math.ceil(queries.length / 2);
  return suspects.length > 0 && others.length > 0 ? [others, suspects] : [queries.slice(0, half), queries.slice(half)];
}
