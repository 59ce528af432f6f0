/**
 * The W3C extended log format of IIS, Tomcat, Exchange and CloudFront, where a `#Fields:` line lists the columns. The
 * format string, as in `w3c:date time c-ip …`, separates and quotes the names the way the file does its values. Lines
 * that start with `#` are ignored, but an unexpected `#Fields:` line fails the scan.
 */

import { SAMPLED_LINES, withoutComments } from "../lines/sample-lines.js";
import type { Detector } from "../model/detector.js";
import type { FieldSpec, RecordField } from "../model/format.js";
import {
  type Conversion,
  type Derivation,
  type FieldOperation,
  type Format,
  fieldNamed,
  fieldsNamed,
} from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { latin1Of } from "../model/latin1.js";
import { isStandardCloudfront } from "./known/cloud-logs.js";
import { isW3cCount, w3cFieldName } from "./w3c-names.js";

export const W3C_DIRECTIVE = "#Fields:";
const SEPARATORS = /[\s,]+/;

/** The delimiter and quoting, which `#Fields:` does not specify. */
interface Layout {
  readonly delimiter: string;
  readonly isQuoted: boolean;
  /** Several spaces count as one. The format string then has two between its names. */
  readonly isPadded?: boolean;
}

/**
 * Returns the format string for a sample with a `#Fields:` line. Returns undefined without one, and for CloudFront's
 * standard log, which has its own format.
 */
export function w3cFormatString(lines: readonly Uint8Array[]): string | undefined {
  const texts = lines.map((line) => Buffer.from(line).toString("latin1"));
  for (const text of texts) {
    const columns = columnsIn(text);
    if (columns.length === 0) continue;
    if (isStandardCloudfront(columns)) return undefined;
    return textOf(columns, layoutOf(text.slice(W3C_DIRECTIVE.length), texts));
  }
  return undefined;
}

const HEADER_BYTES = 4096;

/** Whether the start of a log declares local time, as that of Windows Firewall does. W3C logs are otherwise in UTC. */
export const declaresLocalTime = (head: Uint8Array): boolean =>
  /^(?:\xef\xbb\xbf)?#Time[ -]?(?:Format|Zone):\s*Local\b/im.test(latin1Of(head.subarray(0, HEADER_BYTES)));

/** The default fields of IIS 8.5 and later, and a row of them. Earlier versions lack the referer. */
const IIS_FIELDS =
  "date time s-ip cs-method cs-uri-stem cs-uri-query s-port cs-username c-ip cs(User-Agent) cs(Referer) sc-status sc-substatus sc-win32-status time-taken";
const IIS_ROW =
  /^[\d-]{10} [\d:]{8} \S+ [A-Z_]+ \S+ \S+ \d+ \S+ [\da-f.:%]+ \S+ (-|\S*:\S*)? ?[1-5]\d\d \d+ \d+ \d+\s*$/;

/** Returns the format string for an excerpt of an IIS log that has the default fields, but no `#Fields:` line. */
function iisFormatString(lines: readonly Uint8Array[]): string | undefined {
  const rowOf = (line: Uint8Array): RegExpExecArray | null => IIS_ROW.exec(Buffer.from(line).toString("latin1"));
  const first = lines[0] && rowOf(lines[0]);
  if (!first || !lines.every(rowOf)) return undefined;
  return `w3c:${first[1] === undefined ? IIS_FIELDS.replace(" cs(Referer)", "") : IIS_FIELDS}`;
}

/** Returns the format after a later `#Fields:` line, keeping the layout. Returns undefined if it lists no columns. */
export function nextW3cFormatString(before: string, directive: string): string | undefined {
  const columns = columnsIn(directive);
  return columns.length === 0 ? undefined : textOf(columns, layoutIn(before));
}

/** Returns the columns of a `#Fields:` line, or none for any other line. */
const columnsIn = (line: string): readonly string[] =>
  line.startsWith(W3C_DIRECTIVE)
    ? line
        .slice(W3C_DIRECTIVE.length)
        .split(SEPARATORS)
        .filter((column) => /[^"]/.test(column))
    : [];

const textOf = (columns: readonly string[], { delimiter, isQuoted, isPadded }: Layout): string =>
  `w3c:${columns.map((column) => (isQuoted ? `"${column}"` : column)).join(isPadded ? "  " : delimiter)}`;

/** Reads the layout from a format string. */
const layoutIn = (text: string): Layout => ({
  delimiter: /[\t,]/.exec(text)?.[0] ?? " ",
  isQuoted: text.includes('"'),
  isPadded: text.includes("  ") && !/[\t,]/.test(text),
});

/** Infers the layout from the rows, because CloudFront separates names with spaces but values with tabs. */
function layoutOf(list: string, texts: readonly string[]): Layout {
  const rows = texts.filter((text) => text !== "" && !text.startsWith("#"));
  if (/\S,\S/.test(list)) return { delimiter: ",", isQuoted: false };
  const delimiter = (rows[0] ?? list).includes("\t") ? "\t" : " ";
  const isQuoted = rows.some((text) => text.startsWith('"') || text.includes(`${delimiter}"`));
  const width = list.trim().split(SEPARATORS).length;
  // In a row with too few values, two spaces enclose an empty one.
  const hasPadding = (row: string): boolean => {
    const bare = row.includes("  ") ? row.replace(/"[^"]*"/g, "-").trim() : "";
    return bare.includes("  ") && bare.split(/ +/).length === width;
  };
  return { delimiter, isQuoted, isPadded: delimiter === " " && rows.some(hasPadding) };
}

/** Throws a {@link FormatError} if the list is empty. */
export function w3cFormat(list: string): Format {
  const columns = list
    .split(SEPARATORS)
    .map((column) => column.replaceAll('"', ""))
    .filter((column) => column !== "");
  if (columns.length === 0) throw new FormatError("bad-text", `"w3c:${list}" names no fields`);
  const program = new ColumnProgram(columns, layoutIn(list));
  return {
    name: `w3c:${list}`,
    description: "W3C extended log format (IIS)",
    mixing: "none",
    required: [
      { kind: "same-directive", prefix: W3C_DIRECTIVE, whole: columns.join(" ") },
      { kind: "not", text: "#" },
      ...program.operations,
    ],
    optional: [],
    derivations: program.derivations,
    fields: [...program.fields, ...fieldsNamed()],
  };
}

const TIME: FieldOperation = { kind: "time", layout: "iso", field: "time" };
const PADDING: FieldOperation = { kind: "spaces" };
const PADDED_TIME: readonly FieldOperation[] = [
  { kind: "until", delimiter: " ", field: "date part" },
  PADDING,
  { kind: "until-any", delimiters: " ", field: "clock part" },
];
const TIME_OF_PARTS: Derivation = { kind: "date-time", from: "date part", clock: "clock part", field: "time" };

/** Builds the operations and fields for a list of columns. */
class ColumnProgram {
  readonly derivations: Derivation[] = [];
  readonly fields: FieldSpec[] = [];
  readonly operations: readonly FieldOperation[];
  readonly #columns: readonly string[];
  readonly #layout: Layout;

  constructor(columns: readonly string[], layout: Layout) {
    this.#columns = columns;
    this.#layout = layout;
    this.operations = layout.delimiter === "," ? [this.#record()] : this.#tokens();
    this.#addTimeOfParts();
    this.#addUrls();
    this.#addClient();
  }

  /** Comma-separated values are parsed as CSV. */
  #record(): FieldOperation {
    const fields = this.#columns.map((column): RecordField | null => {
      const token = this.#describe(column);
      if (token === null) return null;
      const last = this.derivations.at(-1);
      const isNumber = last?.kind === "convert" && last.from === token && last.conversion.type === "i64";
      if (!isNumber) return { field: token, conversion: { type: "string" } };
      this.derivations.pop();
      return { field: last.field, conversion: last.conversion };
    });
    return { kind: "csv", delimiter: ",", header: this.#columns.join(","), columns: fields };
  }

  #tokens(): readonly FieldOperation[] {
    const { delimiter, isQuoted, isPadded } = this.#layout;
    const operations: FieldOperation[] = [];
    for (let index = 0; index < this.#columns.length; index += 1) {
      const column = this.#columns[index] ?? "";
      if (isPadded) operations.push(PADDING);
      if (column === "date" && this.#columns[index + 1] === "time" && !this.#has("time")) {
        operations.push(...(isPadded ? PADDED_TIME : [TIME]));
        if (isPadded) this.derivations.push(TIME_OF_PARTS);
        if (index + 2 < this.#columns.length) operations.push({ kind: "literal", text: delimiter });
        this.fields.push(fieldNamed("time"));
        index += 1;
        continue;
      }
      const mayEnd = index === this.#columns.length - 1;
      operations.push({ kind: isQuoted ? "value" : "until", delimiter, mayEnd, field: this.#describe(column) });
    }
    return operations;
  }

  readonly #has = (name: string): boolean => this.fields.some((field) => field.name === name);

  /** Adds a column's field. Returns the name that its token fills, or null. */
  #describe(column: string): string | null {
    // Without a query column, the stem is the whole URL.
    const isUrl = column === "cs-uri-stem" && !this.#columns.includes("cs-uri-query");
    const name = isUrl ? "url" : this.#nameOf(column);
    if (this.#has(name)) return null;
    const spec = fieldNamed(name, isW3cCount(column) ? "i64" : undefined);
    this.fields.push(spec);
    const derivation = this.#derivationOf(column, spec);
    if (derivation === undefined) return name;
    this.derivations.push(derivation);
    return column;
  }

  #nameOf(column: string): string {
    if (column === "time") return "clock";
    // In CloudFront's logs, cs(Host) is the distribution, and x-host-header is the host that the client requested.
    if (column === "cs(Host)" && this.#columns.includes("x-host-header")) return "distribution";
    return w3cFieldName(column);
  }

  /** Returns the derivation of a field, or undefined if it is the column's text. */
  #derivationOf(from: string, { name: field, type }: FieldSpec): Derivation | undefined {
    const { delimiter, isQuoted } = this.#layout;
    if (field === "remote_addr") return { kind: "address", from, field };
    if (field === "user_agent") return isQuoted ? undefined : { kind: "blanks", from, plus: delimiter === " ", field };
    const conversion = CONVERSIONS[type];
    // Only fields that every server writes may be required.
    const isRequired = field === "status" || field === "bytes";
    return conversion === undefined ? undefined : { kind: "convert", from, field, conversion, isRequired };
  }

  /** Combines the date and time if they are not adjacent. */
  #addTimeOfParts(): void {
    if (this.#has("time") || !this.#has("date") || !this.#has("clock")) return;
    this.derivations.push({ kind: "date-time", from: "date", clock: "clock", field: "time" });
    this.fields.unshift(fieldNamed("time"));
  }

  /** Akamai names the client `cs-ip`. */
  #addClient(): void {
    if (this.#has("remote_addr") || !this.#columns.includes("cs-ip")) return;
    this.derivations.push({ kind: "address", from: "cs_ip", field: "remote_addr" });
    this.fields.push({ ...fieldNamed("remote_addr"), isHidden: true });
  }

  /** Derives the missing URL fields from those that are present. */
  #addUrls(): void {
    if (this.#has("url") && !this.#has("path")) {
      this.derivations.push({ kind: "url", from: "url", path: "path", query: "query" });
      this.fields.push(fieldNamed("path"), fieldNamed("query"));
    } else if (!this.#has("url") && this.#has("path") && this.#has("query")) {
      this.derivations.push({ kind: "join-url", from: "path", query: "query", url: "url" });
      this.fields.push(fieldNamed("url"));
    }
  }
}

/** IIS logs the time taken in whole milliseconds. Tomcat and CloudFront log fractional seconds. */
const CONVERSIONS: Readonly<Record<string, Exclude<Conversion, { readonly type: "string" }>>> = {
  i64: { type: "i64" },
  f64: { type: "f64", wholeDivisor: 1000 },
  timestamp: { type: "timestamp", layout: "any" },
};

export const IIS_EXCERPT: Detector = {
  priority: "declared",
  formats: ({ head }) => [iisFormatString(withoutComments(head.slice(0, SAMPLED_LINES)))],
};
