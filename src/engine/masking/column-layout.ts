/** Finds the columns of a format in the lines of a log, with the operations of the parser. */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { KEY_KIND, type ScanMask } from "../../job/masks.js";
import { formatByName } from "../formats/definitions/formats.js";
import type { FieldOperation, Format } from "../formats/model/format.js";
import { parseSpec } from "../formats/model/spec-syntax.js";
import { type TakeOperation, withOperations } from "../formats/parsing/take-operation.js";
import { compileLinePattern } from "../regex/line-pattern.js";
import type { ColumnCuts, ColumnTest } from "./column-cuts.js";
import { ALWAYS, columnTestOf } from "./column-tests.js";
import { CsvCells } from "./csv-cells.js";

/** The derivations whose field has the value of their token. */
const RENAMES: ReadonlySet<string> = new Set(["convert", "same", "copy", "address", "blanks", "without-port"]);
/** Asterisks would not parse in the place of these tokens. */
const UNMASKABLE: ReadonlySet<string> = new Set(["time", "clf-time", "level", "host", "program", "structured-data"]);
const DELIMITERS: ReadonlySet<string | undefined> = new Set("\t|;,");
const NEWLINE = 0x0a;
const RETURN = 0x0d;

function tokensOf(operation: FieldOperation): readonly (string | undefined)[] {
  if (operation.kind === "csv") return operation.columns.map((column) => column?.field);
  if (operation.kind === "access-head") return [operation.host, operation.client, operation.user];
  if (operation.kind === "pattern") return operation.groups.map(({ field }) => field);
  const isToken = "field" in operation && operation.kind !== "enter" && !UNMASKABLE.has(operation.kind);
  return isToken ? [operation.field ?? undefined] : [];
}

/** The kernel finds the keys of JSON and logfmt by itself. */
function leadingOperations({ required, optional }: Format): readonly FieldOperation[] {
  const operations = [...required, ...optional];
  const keyed = operations.findIndex(({ kind }) => kind === "json" || kind === "logfmt");
  return keyed < 0 ? operations : operations.slice(0, keyed);
}

export class ColumnLayout {
  /** The columns whose names are masked, and whose values this layout does not find in every record. */
  readonly unreached: readonly string[];
  /** Whether a name masks any column. */
  readonly hasNames: boolean;
  /** Whether {@link cut} has any effect. Otherwise spaces, quotes and brackets end the columns, as they end any value. */
  readonly isNeeded: boolean;
  readonly isCsv: boolean;
  /** The header of CSV, and the lines above it. */
  readonly titles: readonly string[];
  readonly #operations: readonly FieldOperation[];
  readonly #tests = new Map<string | undefined, ColumnTest>();
  readonly #cells: CsvCells | undefined;
  readonly #hasDelimiters: boolean;
  /** Whether the file lists its columns, as W3C does. */
  readonly #hasHeader: boolean;

  constructor(name: string, mask: ScanMask) {
    const format = formatByName(name);
    const operations = leadingOperations(format);
    const { base } = parseSpec(name);
    const reached = new Set<string>();
    for (const token of operations.flatMap(tokensOf)) {
      if (token === undefined) continue;
      const names = [token];
      for (const step of format.derivations)
        if (RENAMES.has(step.kind) && "from" in step && "field" in step && names.includes(step.from))
          names.push(step.field);
      const test = columnTestOf(names, mask);
      // The columns of a built-in format have known meanings: the `key` of S3 is a path.
      if (test !== undefined && (test === ALWAYS || base.kind !== "named")) this.#tests.set(token, test);
      // The rest of a line continues in the other lines of its record.
      const isRest = operations.some((step) => step.kind === "rest" && step.field === token);
      if (!isRest || (format.startShapes ?? format.joins) === undefined) for (const own of names) reached.add(own);
    }
    const csv = operations.find((operation) => operation.kind === "csv");
    const isSure = csv !== undefined || (format.others === undefined && !format.cleanup?.includes("ansi"));
    this.unreached = format.fields.flatMap(({ name: field, isHidden }) =>
      !isHidden && !(isSure && reached.has(field)) && columnTestOf([field], mask) === ALWAYS ? field : [],
    );
    this.#operations = operations;
    this.#cells =
      csv &&
      new CsvCells(
        csv,
        tokensOf(csv).map((token) => this.#tests.get(token)),
        mask.layers.some((layer) => layer.includes(KEY_KIND)),
      );
    this.#hasDelimiters = ["template", "pattern", "columns"].includes(base.kind) || operations.some(endsAtTab);
    this.#hasHeader = base.kind === "columns";
    this.hasNames = this.#tests.size > 0;
    this.isCsv = csv !== undefined;
    this.isNeeded = this.hasNames || this.isCsv || (this.#hasDelimiters && operations.length > 0);
    this.titles = csv === undefined ? [] : [csv.header, ...(csv.others ?? [])];
  }

  /** Marks the columns of the lines of `log` from `start` to `end`. */
  cut(log: Buffer, start: number, end: number, cuts: ColumnCuts): void {
    const cells = this.#operations[0]?.kind === "csv" ? this.#cells : undefined;
    for (let at = start; at < end; ) {
      if (cells !== undefined) {
        at = cells.cutRecord(log, at, cuts, true);
        continue;
      }
      const newline = log.indexOf(NEWLINE, at);
      const next = newline < 0 ? log.length : newline;
      // A crash leaves NUL bytes before a record.
      while (log[at] === 0) at += 1;
      const line = log.toString("latin1", at, next - Number(log[next - 1] === RETURN));
      withOperations(line, (take) => this.#cutLine(log, at, line, cuts, take));
      at = next + 1;
    }
  }

  #cutLine(log: Buffer, origin: number, line: string, cuts: ColumnCuts, take: TakeOperation): void {
    // A line that does not parse has no columns to protect, but its named values are still masked.
    const edges: number[] = [];
    let [cursor, tokenStart, previous] = [0, 0, ""];
    const mark = (token: string | undefined, start: number, end: number): void => {
      const test = this.#tests.get(token);
      if (test !== undefined) cuts.name({ start: origin + start, end: origin + end, test, previous });
      edges.push(start - 1, end);
      [tokenStart, previous] = [start, line.slice(start, end)];
    };
    let remaining = this.#operations.length;
    for (const operation of this.#operations) {
      remaining -= 1;
      if (operation.kind === "csv") return void this.#cells?.cutRecord(log, origin + cursor, cuts, false);
      if (operation.kind === "enter") cursor = tokenStart;
      else if (operation.kind !== "joined") cursor = markTokens(operation, line, cursor, take, mark);
      if (cursor < 0) return;
      if (cursor === line.length && operation.kind !== "rest") break;
    }
    if (!this.#hasDelimiters) return;
    // A space may also separate a key from its value, except in a row that has exactly the columns of its header.
    const cutsSpaces = this.#hasHeader && remaining === 0 && cursor >= line.trimEnd().length;
    for (const at of edges)
      if (line[at] === " " ? cutsSpaces || line[at - 1] === "=" : DELIMITERS.has(line[at])) cuts.cut(origin + at);
  }
}

const endsAtTab = (operation: FieldOperation): boolean => "delimiter" in operation && operation.delimiter === "\t";

/** Reports the place of each token of an operation. Returns the offset after the operation, or -1 if it fails. */
function markTokens(
  operation: Exclude<FieldOperation, { kind: "enter" | "joined" }>,
  line: string,
  cursor: number,
  take: TakeOperation,
  mark: (token: string | undefined, start: number, end: number) => void,
): number {
  switch (operation.kind) {
    case "json":
    case "logfmt":
    case "csv":
      return -1;
    case "pattern": {
      const marks = compileLinePattern(operation.pattern).matcher.find(Buffer.from(line.slice(cursor), "latin1"));
      for (const { field, index } of operation.groups) {
        const [start = -1, end = -1] = marks?.slice(2 * index, 2 * index + 2) ?? [];
        if (start >= 0) mark(field, cursor + start, cursor + end);
      }
      return marks === undefined ? -1 : line.length;
    }
    case "same-directive":
      return cursor;
    default: {
      const taken = take(operation, cursor);
      if (taken === undefined) return -1;
      const names = tokensOf(operation);
      const digits = operation.kind === "integer" ? /^\d*/.exec(line.slice(cursor, taken.next))?.[0] : undefined;
      if (digits !== undefined) mark(names[0], cursor, cursor + digits.length);
      for (const [index, span] of taken.tokens.entries())
        if (span !== undefined && (!span.isNull || operation.kind === "access-head"))
          mark(names[index], span.start, span.end);
      return taken.next;
    }
  }
}

const layouts = new Cache<string, ColumnLayout>({
  ...CACHES.maskLayouts,
  bytesOf: (_, key) => 4000 + 8 * key.length,
});

/** `format` is a resolved format string without segments. */
export function columnLayoutOf(format: string, mask: ScanMask): ColumnLayout {
  return getOrCreate(layouts, `${mask.layers.join(" ")}\n${format}`, () => new ColumnLayout(format, mask));
}
