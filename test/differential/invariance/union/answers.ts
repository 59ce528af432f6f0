/** Runs a check in this process, and judges the answer over all logs by the answers over each. */

import { basename } from "node:path";
import { withPredicate } from "../../../../src/analysis/search/with-predicate.js";
import { messageOf } from "../../../../src/base/message-of.js";
import { EXIT, exitCodeOf } from "../../../../src/client/exit-codes.js";
import { openClient } from "../../../../src/client/open-client.js";
import type { ClientOptions, QueryResult } from "../../../../src/client/query-client.js";
import { searchLogs } from "../../../../src/client/search/search-logs.js";
import { type LogRecord, parseSearch } from "../../../../src/engine/front/search.js";
import type { Note } from "../../../../src/job/note.js";
import type { Value } from "../../../../src/job/result.js";
import type { UnionCheck } from "./checks.js";

export type Outcome =
  | { readonly rows: ReadonlyMap<string, readonly string[]>; readonly notes: readonly Note[] }
  /** A mistake in the query. Any other failure throws. */
  | { readonly error: string };

const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d)$/;

/** A column has one type in a result, so a value counts as the same if it is the text of the other. */
export function textOf(value: Value, type: string): string {
  if (type === "timestamp" && typeof value === "bigint") return new Date(Number(value / 1000n)).toISOString();
  const text = String(value);
  if (ISO_TIME.test(text)) return new Date(text).toISOString();
  return /^-?\d+\.\d+$/.test(text) ? String(Number(text)) : text;
}

type Rows = Map<string, string[]>;

function addRow(rows: Rows, file: Value, row: string): void {
  const name = basename(String(file));
  if (rows.get(name)?.push(row) === undefined) rows.set(name, [row]);
}

function rowsOf({ table, notes }: QueryResult): Outcome {
  const rows: Rows = new Map();
  for (const [file = null, ...values] of table.rows)
    addRow(rows, file, values.map((value, at) => textOf(value, table.columns[at + 1]?.type ?? "")).join(" "));
  return { rows, notes };
}

function mistakeOf(error: unknown): Outcome {
  if (exitCodeOf(error) !== EXIT.usage) throw error;
  return { error: messageOf(error).split("\n")[0] ?? "" };
}

/** Runs a check as its command does. */
export async function outcomeOf({ kind, text }: UnionCheck, options: ClientOptions): Promise<Outcome> {
  if (kind !== "search")
    return await (await openClient(options)).query({ sql: text }, async (result) => rowsOf(result)).catch(mistakeOf);
  const rows: Rows = new Map();
  const onRecords = (records: readonly LogRecord[]): void => {
    for (const { file, offset } of records) addRow(rows, file, String(offset));
  };
  const searching = searchLogs(options, { search: parseSearch(text), isRawOnly: true }, { onRecords });
  return await searching.then(({ notes }) => ({ rows, notes }), mistakeOf);
}

/** Runs checks on one log. That is cheaper in a snapshot, which detects the format once, and without the notes of a search. */
export async function outcomesAlone(checks: readonly UnionCheck[], path: string): Promise<readonly Outcome[]> {
  const client = await openClient({ inputs: [path], threads: 1 });
  return await client.snapshot("alone", async (snapshot) => {
    const matches = (predicate: string): Promise<QueryResult> =>
      snapshot.query({ sql: `SELECT _file, _offset FROM records() WHERE ${predicate}` });
    const outcomes: Outcome[] = [];
    for (const { kind, text, file = basename(path) } of checks) {
      if (file !== basename(path)) outcomes.push({ error: "the query excludes this log" });
      else {
        const running =
          kind === "search" ? withPredicate(parseSearch(text), snapshot, matches) : snapshot.query({ sql: text });
        outcomes.push(await running.then(rowsOf, mistakeOf));
      }
    }
    return outcomes;
  });
}

export interface Judgment {
  /** `reported` means that a note or an error names the log and the value that prevent the same answer. */
  readonly verdict: "same" | "reported" | "violation";
  readonly problem?: string;
}

/** As in `took is "1,500" in web:s1/03.log`. */
const NAMED_VALUE = / is ".*" in \S*?(\d\d\.log)/;

/** `alone` has the outcome of each log. */
export function judge(check: UnionCheck, alone: ReadonlyMap<string, Outcome>, union: Outcome): Judgment {
  const answered = [...alone].flatMap(([file, outcome]) =>
    "rows" in outcome ? { file, rows: outcome.rows.get(file) ?? [] } : [],
  );
  if ("error" in union) {
    const blamed = alone.get(NAMED_VALUE.exec(union.error)?.[1] ?? "");
    const mayFail = check.kind !== "search" && check.kind !== "excluding" && blamed !== undefined && "error" in blamed;
    return mayFail
      ? { verdict: "reported" }
      : { verdict: "violation", problem: `only the union fails: ${union.error}` };
  }
  const explained = union.notes.flatMap(({ code, text }) => (code === "mixed-types" ? text : []));
  let verdict: Judgment["verdict"] = "same";
  for (const { file, rows } of answered) {
    const [own, together] = [new Set(rows), new Set(union.rows.get(file))];
    const lost = rows.find((row) => !together.has(row));
    const gained = check.kind === "search" ? undefined : [...together].find((row) => !own.has(row));
    if (lost === undefined && gained === undefined) continue;
    // A fraction in one log changes `//` for others. Any other note is about the values of the log that it names.
    const applies = (text: string): boolean =>
      NAMED_VALUE.test(text) && (text.includes("//") || check.kind === "name" || text.includes(file));
    if (check.kind === "search" || !explained.some(applies))
      return {
        verdict: "violation",
        problem: `in ${file}, the union lacks ${lost ?? "nothing"} and adds ${gained ?? "nothing"}`,
      };
    verdict = "reported";
  }
  return { verdict };
}
