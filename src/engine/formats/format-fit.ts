/** How well a format reads the lines of a sample, and which of several reads them best. */

import { segmentsOf } from "../../job/format-segments.js";
import type { Format } from "./format.js";
import { formatByName } from "./formats.js";
import { type ParsedLine, readLine } from "./interpreter/field-program.js";
import { readRecord, recordsOfLines } from "./interpreter/join-records.js";
import { beginsRecord } from "./record-shapes.js";

export interface Fit {
  readonly text: string;
  /** Lines that are rows, or go on with one. */
  readonly parsed: number;
  /** The same, where those that go on count half: another format may read them for what they are. */
  readonly weight: number;
  /** Rows that also have what is optional. */
  readonly whole: number;
  readonly isGeneral: boolean;
  /** Lines that the format knows to be no rows, such as a header. */
  readonly remarks: number;
}

/** A format that reads none of so many is not tried on. */
export const HOPELESS_LINES = 25;

export const readsHalf = ({ parsed, remarks }: Fit, lines: readonly Uint8Array[]): boolean =>
  parsed * 2 >= lines.length - remarks;

const isWhole = ({ whole, weight }: Fit): boolean => whole * 2 >= weight;

/** Of what a more telling format reads, a general one must read so many times as much. */
const GENERAL_LEAD = 1.25;

/** Negative where `left` is better; equals keep their order. */
function compareFits(left: Fit, right: Fit): number {
  const [leftLead, rightLead] = [left, right].map(({ isGeneral }) => (isGeneral ? GENERAL_LEAD : 1));
  const difference = right.weight * (leftLead ?? 1) - left.weight * (rightLead ?? 1);
  return difference || Number(isWhole(right)) - Number(isWhole(left));
}

export const allFits = (texts: Iterable<string>, lines: readonly Uint8Array[]): readonly Fit[] =>
  [...new Set(texts)]
    .map((text) => fitOf(text, lines, 0))
    .filter(({ parsed }) => parsed > 0)
    .sort(compareFits);

/**
 * The first of {@link allFits}, without trying on what cannot be better than what was found: a query is small work beside
 * its detection where everything is tried.
 */
export function bestFit(texts: Iterable<string>, lines: readonly Uint8Array[]): Fit | undefined {
  let best: Fit | undefined;
  for (const text of texts) {
    const fit = fitOf(text, lines, best?.weight ?? 1);
    if (fit.parsed > 0 && (best === undefined || compareFits(fit, best) < 0)) best = fit;
    if (best?.weight === lines.length && isWhole(best)) break;
  }
  return best;
}

/** How many lines a format reads; of one that reads fewer than `least`, some number below that. */
export function fitOf(text: string, lines: readonly Uint8Array[], least: number): Fit {
  const format: Format = formatByName(text);
  const formats = segmentsOf(text).map((segment) => formatByName(segment.format));
  const names = new Set(Object.keys(format.unlikely ?? {}));
  let rows = 0;
  let joined = 0;
  let whole = 0;
  let remarks = 0;
  // The header of CSV speaks for it: any line with a time is also "timed", which has no header.
  let known = 0;
  let isRow = false;
  const [first] = format.required;
  const isJoined = first?.kind === "csv" || format.joins !== undefined;
  const records = isJoined ? recordsOfLines(format, lines) : undefined;
  const texts = records?.map(({ first: line }) => line) ?? lines;
  for (const [index, line] of texts.entries()) {
    if (rows === 0 && index === HOPELESS_LINES) break;
    if (rows + joined + known + lines.length - index < least) break;
    if (format.begins !== undefined && !beginsRecord(line, format.begins)) {
      if (isRow) joined += 1;
      continue;
    }
    const record = records?.[index];
    const row = record === undefined ? readAsAny(formats, line, names) : readRecord(format, record, names);
    if (row === "remark") remarks += 1;
    if (row === "remark" && first?.kind === "csv") known += 1;
    isRow = typeof row !== "string" && isLikely(format, row);
    if (typeof row === "string" || !isRow) continue;
    rows += 1;
    joined += (record?.lines ?? 1) - 1;
    if (row.isWhole) whole += 1;
  }
  // An export without a record is its header.
  if (remarks === lines.length) [rows, known] = [remarks, 0];
  // What any line with a time fits must have many of them: other lines go on with the one before.
  const isSparse = format.isGeneral === true && format.begins !== undefined && rows * 4 < lines.length;
  return {
    text,
    remarks,
    parsed: isSparse ? 0 : rows + joined,
    weight: isSparse ? 0 : rows + joined / 2 + (rows === 0 ? 0 : known),
    whole,
    isGeneral: format.isGeneral === true,
  };
}

/** What a line is to the first of some formats that reads it, or else to the last. */
function readAsAny(formats: readonly Format[], line: Uint8Array, names: ReadonlySet<string>) {
  let read: ReturnType<typeof readLine> = "unparsed";
  for (const format of formats) {
    read = readLine(format, line, names);
    if (typeof read !== "string") break;
  }
  return read;
}

/** False if something seems to stand in front of the line: see `unlikely` of the format. */
function isLikely({ unlikely = {} }: Format, { values }: ParsedLine): boolean {
  return Object.entries(unlikely).every(([field, pattern]) => {
    const value = values.get(field);
    return !(value instanceof Uint8Array) || !pattern.test(Buffer.from(value).toString("latin1"));
  });
}
