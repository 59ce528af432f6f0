/** Judges an answer by what DuckDB computes from the records that have been written so far. */

import { differenceOf } from "../compare-tables.js";
import { isBadConstant, isBeyondJudge, isOverflow, mistakeOf, outcome } from "../differential.js";
import type { DuckDb } from "../duckdb.js";
import type { Answer, Rows } from "./answers.js";
import type { Check, Range } from "./checks.js";
import { type LogRecord, NEW_KEY, tableOf } from "./scenario.js";

export interface Judgment {
  /** `empty`: both have no rows. `failed`: only one reports an error. */
  readonly verdict: "equal" | "empty" | "skipped" | "wrong" | "failed";
  readonly problem?: string;
}

const NAMES_NEW_KEY = new RegExp(`\\b${NEW_KEY}\\b`);

export class Oracle {
  readonly #duckDb: DuckDb;
  #loaded: readonly LogRecord[] | undefined;
  /** DuckDB has one table, so the queries take turns. */
  #latest: Promise<Rows | Error> = Promise.resolve([]);

  constructor(duckDb: DuckDb) {
    this.#duckDb = duckDb;
  }

  /** `isPruned` says that the storage may omit the records outside the time range. */
  async judge(written: readonly LogRecord[], check: Check, ours: Answer | Error, isPruned: boolean): Promise<Judgment> {
    // A key that no record has is an error (docs/reference/parsing.md#structured-logs). The check has run anyway, in case that is cached.
    if (NAMES_NEW_KEY.test(check.ours) && written.every(({ values }) => values[NEW_KEY] === null))
      return { verdict: "skipped" };
    const range = "range" in check ? check.range : "range" in ours ? ours.range : {};
    const { sinceMs = 0, untilMs = Infinity }: Range = range;
    const records = written.filter(({ timeMs }) => timeMs >= sinceMs && timeMs < untilMs);
    // In kept logs and the journal, so is a key that no record of the time range has (docs/reference/parsing.md#structured-logs).
    const unknown = ours instanceof Error ? mistakeOf(ours)?.column : undefined;
    if (isPruned && unknown !== undefined && records.every(({ values }) => values[unknown] === null))
      return { verdict: "skipped" };
    // A rule reports that error as its reason. Its window has moved on by up to a few ticks since.
    if (isPruned && check.command === "rule" && ours instanceof Error) {
      const [, key] = /unknown column "(\w+)"/.exec(ours.message) ?? [];
      const inWindow = written.filter(({ timeMs }) => timeMs >= Date.now() - check.windowMs);
      if (key !== undefined && inWindow.every(({ values }) => values[key] === null)) return { verdict: "skipped" };
    }
    this.#latest = this.#latest.then(() => this.#query(records, check.theirs));
    const theirs = await this.#latest;
    if (ours instanceof Error) {
      const isExpected = isBadConstant(ours) || (theirs instanceof Error && isOverflow(theirs) && isOverflow(ours));
      return isExpected ? { verdict: "skipped" } : { verdict: "failed", problem: ours.message };
    }
    if (theirs instanceof Error)
      return isBeyondJudge(theirs)
        ? { verdict: "skipped" }
        : { verdict: "failed", problem: `DuckDB: ${theirs.message}` };
    const problem = differenceOf(ours.rows, theirs, check.tolerances);
    return problem === undefined ? { verdict: theirs.length === 0 ? "empty" : "equal" } : { verdict: "wrong", problem };
  }

  async #query(records: readonly LogRecord[], sql: string): Promise<Rows | Error> {
    const isLoaded =
      this.#loaded?.length === records.length && this.#loaded.every((record, at) => record === records[at]);
    if (!isLoaded) await this.#duckDb.load(tableOf(records));
    this.#loaded = records;
    return await outcome(() => this.#duckDb.query(sql));
  }
}
