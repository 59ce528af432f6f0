/**
 * Counts the kinds of lines in the parts of a sample that change as a file grows. A line's kind says how the file's format reads
 * it, and how it starts. Detection and doubts depend on those parts through such counts, which cost far less to compute.
 */

import { Cache } from "../../../base/cache.js";
import { CACHES } from "../../../base/cache-limits.js";
import { DAY_MS } from "../../../base/time-units.js";
import type { GuessedType } from "../../plan.js";
import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { hasMessageCode } from "../canonical/message-codes.js";
import { directiveOf } from "../definitions/changing-format.js";
import { formatByName } from "../definitions/formats.js";
import { edgeTimeMs, isYearless } from "../inference/file-times.js";
import { mayBeVersions } from "../inference/identifiers.js";
import { headerOf, requestsOf } from "../inference/infer-plain.js";
import { columnsInLines, keyedSpecOf } from "../inference/record-keys.js";
import { isInferred } from "../inference/unify-types.js";
import { cleanupOf } from "../lines/clean-text.js";
import { splitLines } from "../lines/lines.js";
import { type FormatSample, linesOf, PART_LINES, partsOf, withoutComments } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { widerType } from "../model/guessed-types.js";
import { latin1Of } from "../model/latin1.js";
import type { RecordColumn } from "../model/record-spec.js";
import { runFieldProgram } from "../parsing/parse-line.js";
import { HEADER_BYTES as DOUBTED_BYTES, hasSecondLevel } from "./doubts.js";
import { excerptKindsOf } from "./excerpts.js";

const [LEVEL, MESSAGE] = [canonicalValue("_level"), canonicalValue("_message")];
const NAMES: ReadonlySet<string> = new Set([RECORD_TIME, LEVEL, MESSAGE]);
const FNV_PRIME = 0x01000193;
const NEWLINE = 0x0a;
const UNIX_TIME_DIGITS = { min: 10, max: 19 };
const HEADER_BYTES = 120;
const SHAPE_SYMBOLS = { parsed: 3, other: 12 };
/** A time of day, and the zone that may follow it. */
const CLOCK = /\d:\d\d:\d\d[\d.,]*(Z| ?[+-]\d\d:?\d\d| [A-Z]{1,4}[TM]\b| UTC| \w+\/\w+)?/g;
/** A date that starts with one or two digits, and has a year or a time of day. */
const NUMERIC_DATE = /(?<![\d/.:-])(\d\d?)([-/.])(\d\d?)(?:\2(\d{4}|\d\d)(?![\d/]|\.\d)|(?= +\d\d?:))/g;
const DATE_BYTES = 1024;

/** The number of lines of each kind. Other properties of the sample have a count of 1. */
export type Census = ReadonlyMap<string, number>;

/** Turns `[main] 2026-03-02 up` into `[a] 0-0-0 a`. A run of words is one symbol. */
const shapeOf = (text: string, symbols: number): string =>
  text
    .replace(/[A-Za-z\x80-\xff][\w\x80-\xff]*(?: [A-Za-z]\w*)*/g, "a")
    .replace(/\d+/g, "0")
    .slice(0, symbols);

/** By the hash of a format and a line's template. Parsing a line takes a hundred times as long as hashing it. */
const knownKinds = new Cache<number, string>({ ...CACHES.lineKinds, bytesOf: () => 8 });
/** Lets equal kinds share one string. */
const kindNames = new Cache<string, string>({
  ...CACHES.lineKindNames,
  bytesOf: (kind) => kind.length,
});

/** FNV-1a, except that all words with a digit are alike. The length of a long one counts, because it shows the unit of a Unix time. */
function templateHash(line: Uint8Array, seed: number): number {
  let hash = seed;
  let beforeWord = seed;
  let hasDigit = false;
  let wordBytes = 0;
  for (let at = 0; at < line.length; at += 1) {
    const byte = line[at] ?? 0;
    const isDigit = byte >= 0x30 && byte <= 0x39;
    const isWord = isDigit || ((byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a);
    hasDigit = isWord && (hasDigit || isDigit);
    wordBytes = isWord ? wordBytes + 1 : 0;
    const digits = wordBytes >= UNIX_TIME_DIGITS.min && wordBytes <= UNIX_TIME_DIGITS.max ? wordBytes << 8 : 0;
    hash = Math.imul(hasDigit ? beforeWord ^ 0x30 ^ digits : hash ^ byte, FNV_PRIME);
    if (!isWord) beforeWord = hash;
  }
  return hash;
}

const startOf = (value: unknown): string =>
  value instanceof Uint8Array ? latin1Of(value.subarray(0, DOUBTED_BYTES)) : "";

const zonesIn = (line: Uint8Array = new Uint8Array()): string =>
  Array.from(latin1Of(line.subarray(0, HEADER_BYTES)).matchAll(CLOCK), ([, zone = "local"]) => zone).join();

/** Names the ranges of the numbers in each date of a line. They show the order of day, month and year, and a template hides them. */
const dateOrdersIn = (line: Uint8Array): readonly string[] =>
  Array.from(latin1Of(line.subarray(0, DATE_BYTES)).matchAll(NUMERIC_DATE), ([, first, , second, third = "0"]) => {
    const ranges = [first, second, third].map((part) => [12, 28, 31].filter((limit) => Number(part) > limit).length);
    return `date ${ranges.join("")} ${first === second}`;
  });

/** Takes the census of the samples of files with one format. */
export class SampleCensus {
  readonly #text: string;
  readonly #format: Format;
  readonly #isKeyed: boolean;
  readonly #seed: number;
  /** Whether the format has a year or a zone, which detection derives from the dates. */
  readonly dependsOnDate: boolean;

  constructor(format: string) {
    this.#text = format;
    this.#format = formatByName(format);
    this.#isKeyed = keyedSpecOf(format) !== undefined;
    this.dependsOnDate = isYearless(format) || this.#format.zone !== undefined;
    this.#seed = [...format].reduce((hash, character) => Math.imul(hash ^ character.charCodeAt(0), FNV_PRIME), 1);
  }

  take(sample: FormatSample): Census {
    const [head = sample.bytes, ...later] = partsOf(sample);
    const [middle = [], end = []] = later.map((part) => withoutComments(splitLines(part)));
    const lines =
      later.length === 0 ? linesOf(sample).sampled : [...middle.slice(0, PART_LINES), ...end.slice(-PART_LINES)];
    const census = new Map<string, number>();
    for (const kind of lines.flatMap((line) => this.kindsOf(line))) census.set(kind, (census.get(kind) ?? 0) + 1);
    for (const part of later.length === 0 ? [head] : later)
      for (const kind of excerptKindsOf(latin1Of(part))) census.set(`start ${kind}`, 1);
    const cleanup = cleanupOf(later.length === 0 ? [head] : [head.subarray(0, head.indexOf(NEWLINE) + 1), ...later]);
    return census.set(this.settingOf(sample, zonesIn(lines.at(-1)), cleanup), 1);
  }

  /** Returns the kinds that a line counts as. */
  kindsOf(line: Uint8Array): readonly string[] {
    return [this.kindOf(line), ...dateOrdersIn(line)];
  }

  zonesOf(line: Uint8Array): string {
    return zonesIn(line);
  }

  /** A template hides the date and the offset. They decide the year and the zone. */
  settingOf(sample: FormatSample, lastZones: string, cleanup: readonly string[]): string {
    // Parsing the last line costs more than the rest of a census.
    const lastMs = this.dependsOnDate ? edgeTimeMs(this.#format, sample, "last") : undefined;
    const days = [sample.referenceMs, lastMs ?? 0].map((ms) => Math.floor(ms / DAY_MS));
    return `days ${days}, zones ${lastZones}, cleanup ${cleanup}`;
  }

  /** Whether the lines of a whole sample from `offset` on leave its columns as they are, and are all of `known` kinds. */
  isOrdinaryAppend({ bytes }: FormatSample, offset: number, known: Pick<Census, "has">): boolean {
    const appended = splitLines(bytes.subarray(offset));
    if (!this.#haveKnownKinds(appended, known)) return false;
    return (
      this.#haveTypes(appended, (column, type) => this.#keepsType(column, type)) ||
      this.#haveTypes(splitLines(bytes), (column, type) => column.type === type)
    );
  }

  /**
   * Like {@link isOrdinaryAppend}, without the earlier lines. It misses one change: a column of numbers and words has its type from
   * the share of words, which new lines can tip.
   */
  areOrdinary(lines: readonly Uint8Array[], known: Pick<Census, "has">): boolean {
    const fits = (column: RecordColumn, type: GuessedType): boolean =>
      !this.#mayBeVersions(column) && widerType(column.type, type) === column.type;
    return this.#haveKnownKinds(lines, known) && this.#haveTypes(lines, fits);
  }

  /** Whether each key of the lines is a column, and `fits` accepts the type that those lines alone give it. */
  #haveTypes(lines: readonly Uint8Array[], fits: (column: RecordColumn, type: GuessedType) => boolean): boolean {
    const columns = new Map(keyedSpecOf(this.#text)?.columns.map((column) => [JSON.stringify(column.path), column]));
    return columnsInLines(this.#text, lines).every(({ path, type }) => {
      const column = columns.get(JSON.stringify(path));
      return column !== undefined && fits(column, type);
    });
  }

  /** Whether a column keeps its type after more values, which alone have `type`. Some types depend on all values together. */
  #keepsType(column: RecordColumn, type: GuessedType): boolean {
    if (column.type === "codes") return type === "string";
    if (column.type === "numbers" || column.type === "decimals") return false;
    return type === column.type && !this.#mayBeVersions(column);
  }

  #mayBeVersions(column: RecordColumn): boolean {
    return mayBeVersions(keyedSpecOf(this.#text)?.kind ?? "logfmt", column);
  }

  #haveKnownKinds(lines: readonly Uint8Array[], known: Pick<Census, "has">): boolean {
    if (directiveOf(this.#text) !== undefined || (isInferred(this.#text) && !this.#isKeyed)) return false;
    // The other formats of a mixed file are inferred from single lines of its start.
    if (this.#format.others !== undefined) return false;
    return lines.every((line) => line.length === 0 || known.has(this.kindOf(line)));
  }

  /** Returns the first of {@link kindsOf}. */
  kindOf(line: Uint8Array): string {
    const template = templateHash(line, this.#seed);
    const known = knownKinds.get(template);
    if (known !== undefined) return known;
    const found = this.#classify(line);
    const kind = kindNames.get(found) ?? found;
    kindNames.set(kind, kind);
    knownKinds.set(template, kind);
    return kind;
  }

  #classify(line: Uint8Array): string {
    const parsed = runFieldProgram(this.#format, line, NAMES);
    const header = latin1Of(line.subarray(0, HEADER_BYTES));
    const [time, level, message] = [RECORD_TIME, LEVEL, MESSAGE].map((name) => parsed?.values.get(name));
    const hasTime = typeof time === "bigint";
    const hasLevel = level instanceof Uint8Array && level.length > 0;
    // Another format may be inside the message of a general one.
    const isOpen = message instanceof Uint8Array && (this.#format.isPlain || this.#format.isGeneral) && !this.#isKeyed;
    return [
      parsed?.isWhole,
      parsed?.malformed,
      parsed?.values.size,
      hasTime,
      hasLevel,
      shapeOf(header.slice(0, 32), !hasTime && !this.#isKeyed ? SHAPE_SYMBOLS.other : 1),
      isOpen ? shapeOf(latin1Of(message.subarray(0, 32)), SHAPE_SYMBOLS.parsed) : "",
      zonesIn(line),
      hasMessageCode(line),
      this.#format.isPlain === true && requestsOf([headerOf(line)]).hasRequests,
      this.#format.derivations.some(({ kind }) => kind === "level-within") &&
        hasSecondLevel({ level: startOf(level), header: startOf(line), message: startOf(message) }),
    ].join();
  }
}
