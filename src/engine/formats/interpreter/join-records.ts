/** Reference implementation of the kernels that join lines into records. */

import { inLogZone } from "../../time/log-zone.js";
import { withCanonicalFields } from "../canonical/canonical-fields.js";
import { startsWithRole } from "../crashes/crash-starts.js";
import { crashRolesOf } from "../crashes/find-crashes.js";
import { type LogRecord, splitLines } from "../lines/lines.js";
import { skipsNuls, splitAtNuls, splitsAtNuls, withoutNuls } from "../lines/nul-runs.js";
import { hasCrashRule, RULES, recordReachOf, startsRecord } from "../lines/record-shapes.js";
import { linesInPiece, xmlPiecesOf } from "../lines/xml-elements.js";
import { cleanText } from "../model/cleanup.js";
import { inputsOf, outputsOf } from "../model/field-dependencies.js";
import type { ElementRule, Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { RECORD_TEXT } from "../model/pick.js";
import { derive } from "./derivations.js";
import { type ParsedLine, readLine } from "./field-program.js";
import { joinWrapped, wrapperReader } from "./join-texts.js";
import { pick } from "./picks.js";
import { joinCsvLines } from "./split-csv.js";

/** Joins lines into records. `lines` must be views into one buffer. */
export function joinRecords(
  lines: readonly Uint8Array[],
  shapes: readonly string[],
  reachBytes: number,
): readonly LogRecord[] {
  const records: LogRecord[] = [];
  const stream = shapes.includes(RULES.crashes) ? lines.map((text) => ({ text, position: text.byteOffset })) : [];
  const roles = crashRolesOf(stream, shapes, reachBytes);
  let isOpen = false;
  for (const [index, line] of lines.entries()) {
    const newest = records.at(-1);
    const last: LogRecord | undefined =
      isOpen && newest && line.byteOffset - newest.first.byteOffset <= reachBytes ? newest : undefined;
    const isFirst = startsWithRole(line, shapes, roles[index], last?.first);
    if (isFirst || last === undefined) {
      records.push({ first: line, text: line, lines: 1 });
      isOpen = isFirst;
      continue;
    }
    const { buffer, byteOffset } = last.first;
    const text =
      line.length === 0 ? last.text : new Uint8Array(buffer, byteOffset, line.byteOffset + line.length - byteOffset);
    records[records.length - 1] = { first: last.first, text, lines: last.lines + 1 };
  }
  return records;
}

/** Splits a text into the records of a format. */
export const recordsOf = (format: Format, text: Uint8Array): readonly LogRecord[] =>
  recordsOfLines(format, splitLines(text));

/** Whether a record only continues another one, as the lines of a stack trace do in a text that begins within it. */
export function isContinuation({ startShapes, joins }: Format, { first }: LogRecord): boolean {
  if (joins === undefined) return startShapes !== undefined && !startsRecord(first, startShapes);
  // Journal entries also start a record after a pause.
  if (joins.startShapes === undefined || joins.entries !== undefined) return false;
  const inner = wrapperReader(joins)(first);
  return inner !== undefined && !startsRecord(inner.text, joins.startShapes);
}

/** Like {@link recordsOf}, for lines that are views into one buffer. */
export function recordsOfLines(format: Format, lines: readonly Uint8Array[]): readonly LogRecord[] {
  const joined = joinLines(format, lines);
  const records = splitsAtNuls(format) ? joined.flatMap(splitAtNuls) : joined;
  return skipsNuls(format) ? records.map(withoutNuls) : records;
}

function joinLines(
  { startShapes, joins, elements, required: [first] }: Format,
  lines: readonly Uint8Array[],
): readonly LogRecord[] {
  if (joins !== undefined) return joinWrapped(joins, lines);
  if (elements !== undefined) return splitElements(elements, lines);
  if (first?.kind === "csv") return joinCsvLines(lines, first.delimiter, first.columns.length);
  return startShapes === undefined
    ? lines.map((line) => ({ first: line, text: line, lines: 1 }))
    : joinRecords(lines, startShapes, recordReachOf(startShapes));
}

/** The first line of an XML record is all of it. */
function splitElements(rule: ElementRule, lines: readonly Uint8Array[]): readonly LogRecord[] {
  const [first, last] = [lines[0], lines.at(-1)];
  if (first === undefined || last === undefined) return [];
  // The lines inside a wrapper may be copies.
  const bytes = lines.every(({ buffer }) => buffer === first.buffer)
    ? new Uint8Array(first.buffer, first.byteOffset, last.byteOffset + last.length - first.byteOffset)
    : Buffer.from(lines.map(latin1Of).join("\n"), "latin1");
  const whole = latin1Of(bytes);
  return xmlPiecesOf(rule, whole).map(({ start, end, isMarkup }) => {
    const text = bytes.subarray(start, isMarkup ? start : end);
    return { first: text, text, lines: linesInPiece(whole.slice(start, end)) };
  });
}

/** A record ends with its last line that has more than color codes. */
function cleanRecord(format: Format, text: Uint8Array): Uint8Array {
  const clean = cleanText(text, format.cleanup);
  if (!hasCrashRule(format) || format.cleanup?.includes("ansi") !== true) return clean;
  let end = clean.length;
  while (clean[end - 1] === 0x0a) end -= clean[end - 2] === 0x0d ? 2 : 1;
  return clean.subarray(0, end);
}

/** Like `readLine`, for a record. The `rest` field and its derivations include the continuation lines. */
export function readRecord(
  format: Format,
  { first, text, inner }: LogRecord,
  names: ReadonlySet<string>,
): ParsedLine | "ignored" | "unparsed" {
  if (format.joins?.entries !== undefined) return readLine(format, first, names, inner?.text);
  const parsed = readLine(format, first, names, inner?.text.subarray(0, inner.firstLength));
  const rest = format.optional.find((operation) => operation.kind === "rest")?.field;
  const [all, firstLength] =
    inner === undefined
      ? [cleanRecord(format, text), cleanText(first, format.cleanup).length]
      : [inner.text, inner.firstLength];
  if (typeof parsed === "string" || all.length <= firstLength || rest === undefined || rest === null) return parsed;
  const own = parsed.values.get(rest);
  const start = firstLength - (own instanceof Uint8Array ? own.length : 0);
  const values = new Map([...parsed.values, [rest, all.subarray(start)]]);
  const changed = new Set([rest]);
  values.set(RECORD_TEXT, all);
  for (const derivation of withCanonicalFields(format).derivations) {
    if (derivation.kind !== "pick") {
      if (derivation.kind !== "exception" && !inputsOf(derivation).some((name) => changed.has(name))) continue;
      inLogZone(format.zone, () => derive(derivation, values));
      for (const name of outputsOf(derivation)) changed.add(name);
    } else if (values.has(derivation.field)) {
      // Another format of a mixed file may have supplied the value.
      const { value } = pick(derivation, { values, tokenOf: () => undefined, isCsv: false });
      if (value !== null) values.set(derivation.field, value);
      changed.add(derivation.field);
    }
  }
  return { ...parsed, values };
}
