/** Collects the columns of a sample of records, and the token classes of their values. */

import { groupBy } from "../../../base/group-by.js";
import { quantityOf } from "../../functions/scalar/quantity.js";
import { parseSpelledTime } from "../../functions/scalar/spelled-times.js";
import type { GuessedType } from "../../plan.js";
import { layoutsOfValue, orderOf, readValue } from "../../time/date-values.js";
import type { RecordToken } from "../lines/tokens.js";
import { TOKEN_CLASS, typeOfClasses } from "../model/guessed-types.js";
import { unicodeOf } from "../model/latin1.js";
import type { RecordColumn, RecordKind } from "../model/record-spec.js";
import { noteColumn } from "./blank-columns.js";
import { refinedType } from "./identifiers.js";
import { classOfToken } from "./token-classes.js";

/**
 * Timestamps that the kernels cannot parse stay strings, which functions convert later. In a column that `hasWords`, only those
 * that CAST parses make a difference.
 */
function classOfText(written: string, hasWords: boolean): number {
  const text = written.trim();
  if (/^[\d-]/.test(text)) {
    // CSV may have spaces after its commas.
    if (text !== written && quantityOf(text) !== null) return TOKEN_CLASS.quantity;
    if (parseSpelledTime(text) !== undefined) return TOKEN_CLASS.text | TOKEN_CLASS.time;
  }
  return hasWords ? TOKEN_CLASS.text : classOfDate(text.replaceAll("\\/", "/"));
}

function classOfDate(text: string): number {
  const layouts = layoutsOfValue(text);
  const orders = new Set(layouts.filter((layout) => readValue(layout, text) !== undefined).map(orderOf));
  if (layouts.every((layout) => orderOf(layout) === undefined))
    return orders.size > 0 ? TOKEN_CLASS.written : TOKEN_CLASS.text;
  if (orders.has(undefined)) return TOKEN_CLASS.written;
  if (orders.size !== 1 || orders.has("year-first")) return TOKEN_CLASS.date;
  return orders.has("month-first") ? TOKEN_CLASS.monthFirst : TOKEN_CLASS.dayFirst;
}

const MAX_REMEMBERED_VALUES = 256;

export class ColumnTypes {
  readonly #limit: number;
  readonly #classes = new Map<string, number>();

  /** `limit` is the maximum number of columns. Further keys are ignored. */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** The token classes seen for each key. See guessed-types.ts. */
  get classes(): ReadonlyMap<string, number> {
    return this.#classes;
  }

  /** Returns whether the token added a column or a class. */
  add(key: string, token: RecordToken): boolean {
    // The members of an object become separate columns. An array is kept as text.
    if (token.kind === "nested" && token.text.startsWith("{")) return false;
    const known = this.#classes.get(key);
    // No further value can change the type of a column with codes.
    if (known === undefined ? this.#classes.size >= this.#limit : (known & TOKEN_CLASS.code) !== 0) return false;
    const tokenClass = classOfToken(token);
    const hasWords = ((known ?? 0) & TOKEN_CLASS.text) !== 0;
    this.note(key, tokenClass === TOKEN_CLASS.text ? classOfText(token.text, hasWords) : tokenClass);
    return this.#classes.get(key) !== known;
  }

  /** Like {@link add} for each token, but classifies a repeated value only once. */
  addAll(key: string, tokens: readonly (RecordToken | undefined)[]): void {
    const kinds = new Map<string, RecordToken["kind"]>();
    for (const token of tokens) {
      if (token === undefined || kinds.get(token.text) === token.kind) continue;
      if (kinds.size < MAX_REMEMBERED_VALUES) kinds.set(token.text, token.kind);
      this.add(key, token);
    }
  }

  /** Records a token class for a column. */
  note(key: string, tokenClass: number): void {
    this.#classes.set(key, (this.#classes.get(key) ?? 0) | tokenClass);
  }

  /**
   * Columns with the same name, as in `{"a":{"b":1}}` and `{"a.b":1}`, get the same type. `tokensOf` returns
   * sampled values of a key.
   */
  columns(kind: RecordKind, tokensOf: (key: string) => readonly RecordToken[]): readonly RecordColumn[] {
    const columns = [...this.#classes].map(([key, classes]) => ({
      key,
      path: (JSON.parse(key) as readonly string[]).map(unicodeOf),
      classes,
    }));
    const byName = groupBy(columns, ({ path }) => path.join("."));
    return columns.map(({ path }) => {
      const namesakes = byName.get(path.join(".")) ?? [];
      const classes = namesakes.reduce((union, column) => union | column.classes, 0);
      noteColumn(path.join("."), classes === TOKEN_CLASS.placeholder);
      const sampleTokens = (): readonly RecordToken[] => namesakes.flatMap(({ key }) => tokensOf(key));
      return { path, type: refinedType(kind, { path, type: typeOfClasses(classes) }, classes, sampleTokens) };
    });
  }
}

/** Infers the type of a field inside text from some of its values, as for a key of logfmt. */
export function typeOfValues(name: string, values: readonly string[]): GuessedType {
  const tokens = values.map((value): RecordToken => ({ kind: "bare", text: Buffer.from(value).toString("latin1") }));
  const types = new ColumnTypes(1);
  for (const token of tokens) types.add(JSON.stringify([name]), token);
  return types.columns("logfmt", () => tokens)[0]?.type ?? "string";
}

/** Whether a column of a text format with these values is a numeric string. */
export const areNumbers = (name: string, values: readonly string[]): boolean =>
  values.some((value) => /\d/.test(value)) &&
  ["i64", "f64", "numbers", "decimals"].includes(typeOfValues(name, values));
