/** Reference implementation of the tokenizer kernels: runs a field program over one line. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { compileLinePattern } from "../../regex/line-pattern.js";
import { inLogZone } from "../../time/log-zone.js";
import { withCanonicalFields } from "../canonical/canonical-fields.js";
import { readsSingleQuotes } from "../canonical/sampled-keys.js";
import { cleanText } from "../model/cleanup.js";
import { isRequired, neededNames, neededOptional, outputsOf, recordFieldsOf } from "../model/field-dependencies.js";
import {
  type Derivation,
  type FieldOperation,
  type Format,
  mayBeEmpty,
  type PatternOperation,
} from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { RECORD_TEXT } from "../model/pick.js";
import { readAccessHead } from "./access-head.js";
import { derive } from "./derivations.js";
import { latin1OfUtf8, type ParsedRecord, parseRecord } from "./parsed-record.js";
import { pick } from "./picks.js";
import type { RecordToken } from "./records.js";
import { LEVEL_COLUMN, supplies } from "./supplied-columns.js";
import { take, token } from "./take-token.js";
import { bytesOfLatin1, convertToken, type FieldValue } from "./values.js";

export interface ParsedLine {
  /** Values by field name. Fields that were not reached or not requested are absent. */
  readonly values: ReadonlyMap<string, FieldValue>;
  /** Whether all optional operations succeeded. */
  readonly isWhole: boolean;
  /** Number of malformed fields among the requested ones. */
  readonly malformed: number;
}

const NO_NAMES: ReadonlySet<string> = new Set();

/** The state of parsing one line. Strings are Latin-1, one character per byte. */
class LineRun {
  readonly values = new Map<string, FieldValue>();
  malformed = 0;
  /** Whether the line is ignored because it is empty, a comment or a header. */
  isIgnoredLine = false;
  #text: string;
  #cursor = 0;
  readonly #needed: ReadonlySet<string>;
  #record: ParsedRecord | undefined;

  readonly #joined: Uint8Array | undefined;
  readonly #readsSingleQuotes: boolean;

  constructor(line: Uint8Array, { needed, readsSingleQuotes }: Wanted, joined: Uint8Array | undefined) {
    this.#readsSingleQuotes = readsSingleQuotes;
    this.#joined = joined;
    this.#text = latin1Of(line);
    this.#needed = needed;
  }

  /** The unconsumed text. */
  get rest(): string {
    return this.#text.slice(this.#cursor);
  }

  get isExhausted(): boolean {
    return this.#cursor === this.#text.length;
  }

  /** Returns whether the operation succeeded. */
  run(operation: FieldOperation): boolean {
    switch (operation.kind) {
      case "json":
      case "logfmt":
      case "csv":
        return this.#takeRecord(operation);
      case "access-head":
        return this.#takeHead(operation);
      case "pattern":
        return this.#takePattern(operation);
      case "enter": {
        const value = this.values.get(operation.field);
        // A NULL value was a dash in the input.
        const text = value instanceof Uint8Array ? latin1Of(value) : "-";
        this.#text = text.replace(/\n$/, "").replace(/\r$/, "");
        this.#cursor = 0;
        this.#record = undefined;
        this.isIgnoredLine = this.#text === "" && operation.keepsEmpty !== true;
        return !this.isIgnoredLine;
      }
      case "joined":
        if (this.#joined !== undefined) {
          this.#text = latin1Of(this.#joined);
          this.#cursor = 0;
        }
        this.isIgnoredLine = this.#text === "";
        return !this.isIgnoredLine;
      default: {
        const taken = take(operation, this.#text, this.#cursor);
        if (taken === undefined) {
          this.isIgnoredLine = operation.kind === "not" || operation.kind === "header";
          return false;
        }
        this.#cursor = taken.next;
        if ("field" in operation && operation.field !== null) this.#keep(operation.field, taken.value);
        return true;
      }
    }
  }

  #takePattern({ pattern, groups }: PatternOperation): boolean {
    const text = Buffer.from(this.#text.slice(this.#cursor), "latin1");
    const marks = compileLinePattern(pattern).matcher.find(text);
    if (marks === undefined) return false;
    this.#cursor = this.#text.length;
    for (const { field, index } of groups) {
      const [start = -1, end = -1] = marks.slice(2 * index, 2 * index + 2);
      const value = start < 0 ? null : token(text.toString("latin1", start, end));
      if (this.#needed.has(field)) this.values.set(field, value === null ? null : bytesOfLatin1(value));
    }
    return true;
  }

  /** Returns false if a required derivation failed. */
  derive(derivation: Derivation): boolean {
    if (derivation.kind === "joined-text" && this.#joined !== undefined) this.values.set(derivation.from, this.#joined);
    if (derivation.kind === "exception") this.values.set(RECORD_TEXT, this.#joined ?? bytesOfLatin1(this.#text));
    const { isMalformed } = derivation.kind === "pick" ? this.#pick(derivation) : derive(derivation, this.values);
    if (isRequired(derivation)) return !isMalformed;
    if (isMalformed) this.malformed += 1;
    return true;
  }

  #pick(derivation: Extract<Derivation, { kind: "pick" }>): { readonly isMalformed: boolean } {
    const record = this.#record;
    this.#keep(RECORD_TEXT, this.#text);
    const tokenOf = (key: string, inAnySpelling = false): RecordToken | undefined =>
      inAnySpelling ? record?.tokenOfSpelling(key) : record?.tokenOfKey(key);
    const picked = pick(derivation, { values: this.values, tokenOf, isCsv: record?.isCsv ?? false });
    this.values.set(derivation.field, picked.value);
    return picked;
  }

  #takeHead({ host, client, user }: Extract<FieldOperation, { kind: "access-head" }>): boolean {
    const head = readAccessHead(this.#text, this.#cursor);
    if (head === undefined) return false;
    this.#cursor = head.next;
    this.#keep(host, head.host === null ? null : token(head.host));
    this.#keep(client, token(head.client));
    this.#keep(user, token(head.user));
    return true;
  }

  #keep(field: string, value: FieldValue | string): void {
    if (this.#needed.has(field)) this.values.set(field, typeof value === "string" ? bytesOfLatin1(value) : value);
  }

  #takeRecord(operation: Extract<FieldOperation, { kind: "json" | "logfmt" | "csv" }>): boolean {
    const rest = this.#text.slice(this.#cursor);
    this.isIgnoredLine =
      operation.kind === "csv" &&
      [operation.header, ...(operation.others ?? [])].some((text) => latin1OfUtf8(text) === rest);
    if (this.isIgnoredLine) return false;
    const record = parseRecord(operation, rest, this.#readsSingleQuotes);
    if (record === undefined) return false;
    this.#record = record;
    this.#cursor = this.#text.length;
    for (const field of recordFieldsOf(operation)) {
      // Skip unrequested fields, since converting them costs more than parsing. Required fields are always needed.
      if (!this.#needed.has(field.field)) continue;
      const { value, isMalformed } = convertToken(record.tokenOf(field), field.conversion, operation.kind === "csv");
      if (field.isRequired === true && value === null) return false;
      this.values.set(field.field, value);
      if (isMalformed) this.malformed += 1;
    }
    return true;
  }
}

/** The parts of a format that a set of field names needs. */
interface Wanted {
  readonly needed: ReadonlySet<string>;
  /** Number of optional operations needed. */
  readonly optional: number;
  readonly derivations: readonly Derivation[];
  readonly readsSingleQuotes: boolean;
}

function wantedOf(format: Format, names: ReadonlySet<string>): Wanted {
  const isOwn = (name: string): boolean => format.fields.some((field) => field.name === name);
  const extended = [...names].every(isOwn) ? format : withCanonicalFields(format);
  const needed = neededNames(extended, names);
  const isWanted = (derivation: Derivation): boolean =>
    !isRequired(derivation) && outputsOf(derivation).some((name) => needed.has(name));
  const derivations = extended.derivations.filter(isWanted);
  return {
    needed,
    optional: neededOptional(format, needed),
    derivations,
    readsSingleQuotes: readsSingleQuotes(format),
  };
}

/** Callers pass the same set for many lines, often while they alternate between formats. */
const knownWanted = new WeakMap<ReadonlySet<string>, WeakMap<Format, Wanted>>();

function cachedWanted(format: Format, names: ReadonlySet<string>): Wanted {
  const byFormat = getOrCreate(knownWanted, names, () => new WeakMap());
  return getOrCreate(byFormat, format, () => wantedOf(format, names));
}

/** Returns the fields of a line for a plan that reads `names`, or undefined if the line does not parse. */
export function runFieldProgram(
  format: Format,
  line: Uint8Array,
  names: ReadonlySet<string> = NO_NAMES,
): ParsedLine | undefined {
  const read = readLine(format, line, names);
  return typeof read === "string" ? undefined : read;
}

/**
 * Like {@link runFieldProgram}, but distinguishes ignored lines (`ignored`) from `unparsed` ones. `joined` is the inner
 * text of a record joined from several wrapped lines.
 */
export function readLine(
  format: Format,
  line: Uint8Array,
  names: ReadonlySet<string> = NO_NAMES,
  joined?: Uint8Array,
): ParsedLine | "ignored" | "unparsed" {
  const clean = cleanText(line, format.cleanup);
  const read = (one: Format, text = clean): ReturnType<typeof readLine> =>
    inLogZone(format.zone, () => readCleanLine(one, text, names, joined));
  return format.others === undefined ? read(format) : readMixed(format, read);
}

/** Reads a record with a format and, if the file is mixed, with the first of its other formats that parses it. */
function readMixed(
  format: Format,
  read: (format: Format, text?: Uint8Array) => ReturnType<typeof readLine>,
): ReturnType<typeof readLine> {
  const own = read(format);
  const { others } = format;
  if (others === undefined || others.supply !== (own === "unparsed" ? "rows" : own !== "ignored" && "details"))
    return own;
  const [text, level] = [others.within?.text, others.within?.level].map((name = "") =>
    typeof own === "string" ? undefined : own.values.get(name),
  );
  if (others.within !== undefined && !text) return own;
  const isKept = (name: string): boolean => Boolean(level) && LEVEL_COLUMN.test(name);
  for (const other of others.formats) {
    const parsed = read(other, text instanceof Uint8Array ? text : undefined);
    if (typeof parsed === "string") continue;
    const supplied = [...parsed.values].filter(
      ([name, value]) => value !== null && !isKept(name) && supplies(others, other, name),
    );
    const row = typeof own === "string" ? { values: [], isWhole: true, malformed: 0 } : own;
    return { ...row, values: new Map([...row.values, ...supplied]) };
  }
  return own;
}

function readCleanLine(
  format: Format,
  line: Uint8Array,
  names: ReadonlySet<string>,
  joined: Uint8Array | undefined,
): ParsedLine | "ignored" | "unparsed" {
  if (line.length === 0 && mayBeEmpty(format)) return "ignored";
  const wanted = cachedWanted(format, names);
  const run = new LineRun(line, wanted, joined);
  for (const operation of format.required) {
    if (!run.run(operation)) return run.isIgnoredLine ? "ignored" : "unparsed";
  }
  for (const derivation of format.derivations) {
    if (isRequired(derivation) && !run.derive(derivation)) return "unparsed";
  }
  let isWhole = true;
  for (const [index, operation] of format.optional.entries()) {
    if (run.isExhausted && operation.kind !== "rest") isWhole = false;
    if (run.isExhausted) break;
    if (run.run(operation)) continue;
    isWhole = false;
    if (index < wanted.optional) run.malformed += 1;
    break;
  }
  for (const derivation of wanted.derivations) run.derive(derivation);
  return { values: run.values, isWhole, malformed: run.malformed };
}

/** Returns the first required step that fails, and the remaining text as Latin-1. */
export function failedStepOf(
  format: Format,
  line: Uint8Array,
): { readonly step: FieldOperation | Derivation; readonly rest: string } | undefined {
  const run = new LineRun(cleanText(line, format.cleanup), cachedWanted(format, NO_NAMES), undefined);
  for (const step of format.required) if (!run.run(step)) return { step, rest: run.rest };
  for (const step of format.derivations) if (isRequired(step) && !run.derive(step)) return { step, rest: run.rest };
  return undefined;
}
