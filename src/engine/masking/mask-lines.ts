/** Masks the lines of a log as its parser sees them: joined, decoded, and divided into columns. */

import { segmentsOf } from "../../job/format-segments.js";
import type { Mask, ScanMask } from "../../job/masks.js";
import { type DirectiveLine, directiveOf, segmentsFrom } from "../formats/definitions/changing-format.js";
import { isMaskable, runMasker } from "../kernels/masking/masker.js";
import { ColumnCuts } from "./column-cuts.js";
import { columnLayoutOf } from "./column-layout.js";
import { hiddenTextsIn } from "./hidden-texts.js";

const NEWLINE = 0x0a;
const RETURN = 0x0d;
const BYTE_ORDER_MARK = Buffer.from("\ufeff");

/** Returns the lines such as `#Fields:` that change the format. */
function directivesIn(log: Buffer, format: string): readonly DirectiveLine[] {
  const directive = directiveOf(format);
  if (directive === undefined) return [];
  const found: DirectiveLine[] = [];
  for (let start = log.indexOf(directive); start >= 0; start = log.indexOf(directive, start + 1)) {
    const end = log.indexOf(NEWLINE, start);
    // A directive at offset 0 would be taken for the one that the format already has.
    if (end >= 0 && (start === 0 || log[start - 1] === NEWLINE))
      found.push({ start: end, text: log.toString("latin1", start, end) });
  }
  return found;
}

/** Returns the format after some lines, given the one before them. */
export const formatAfter = (log: Buffer, format: string): string =>
  segmentsFrom(format, directivesIn(log, format)).at(-1)?.format ?? format;

function cutsOf(log: Buffer, mask: ScanMask, format: string): ColumnCuts | undefined {
  const segments = segmentsFrom(format, directivesIn(log, format));
  let cuts: ColumnCuts | undefined;
  for (const [index, { start, format: own }] of segments.entries()) {
    const layout = columnLayoutOf(own, mask);
    if (!layout.isNeeded) continue;
    cuts ??= new ColumnCuts(log);
    const first = log.subarray(0, BYTE_ORDER_MARK.length).equals(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length : 0;
    layout.cut(log, Math.max(start, first), segments[index + 1]?.start ?? log.length, cuts);
  }
  return cuts;
}

/** The format has the header of CSV as its sample has it, with placeholders. With pseudonyms, the header would count as a row. */
function restoreTitles(log: Buffer, masked: Buffer, mask: ScanMask, format: string): void {
  const keyless = { layers: mask.layers };
  const titles = columnLayoutOf(format, mask).titles.filter((title) => isMaskable(title, keyless));
  const lengths = new Set(titles.flatMap((title) => [title.length, Buffer.byteLength(title)]));
  for (let start = 0; titles.length > 0 && start < log.length; ) {
    const next = log.indexOf(NEWLINE, start) + 1 || log.length + 1;
    if (start === 0 && log.subarray(0, BYTE_ORDER_MARK.length).equals(BYTE_ORDER_MARK)) start = BYTE_ORDER_MARK.length;
    const line = log.subarray(start, next - 1 - Number(log[next - 2] === RETURN));
    const shown = lengths.has(line.length) ? maskedView(line, keyless, format) : undefined;
    if (titles.some((title) => shown?.toString() === title || shown?.toString("latin1") === title))
      shown?.copy(masked, start);
    start = next;
  }
}

/**
 * Masks lines of a log. `format` is the resolved format of the first line, if it is known. The result has the same length, and is
 * valid only until this thread masks anything else.
 */
export function maskedView(lines: Uint8Array, mask: ScanMask, format?: string): Buffer {
  const log = Buffer.from(lines.buffer, lines.byteOffset, lines.length);
  const cuts = format === undefined ? undefined : cutsOf(log, mask, format);
  const first = runMasker(log, cuts === undefined ? mask : { layers: [] });
  const hidden = hiddenTextsIn(log, first.wrappers);
  if (cuts === undefined && hidden.length === 0) return first.masked;
  const rest = cuts?.text ?? Buffer.from(log);
  for (const { start, end } of hidden.flatMap(({ ranges }) => ranges)) rest.fill(" ", start, end);
  runMasker(rest, mask).masked.copy(rest);
  cuts?.restore(rest);
  for (const { ranges, text, encode } of hidden) {
    const encoded = encode(runMasker(text, mask).masked);
    let at = 0;
    for (const { start, end } of ranges) at += encoded.copy(rest, start, at, at + end - start);
  }
  cuts?.maskNamed(rest);
  if (format !== undefined && mask.key !== undefined) restoreTitles(log, rest, mask, format);
  return rest;
}

/** Like {@link maskedView}, but returns a copy. */
export const maskBytes = (lines: Uint8Array, mask: ScanMask, format?: string): Buffer =>
  Buffer.from(maskedView(lines, mask, format));

/** Masks text that is not part of a log, such as a message that quotes one. Addresses get placeholders instead of pseudonyms. */
export const maskText = (text: string, mask: Mask): string =>
  maskedView(Buffer.from(text), { layers: [mask] }).toString();

/** Returns the format at an offset of a file whose format may change. */
export const formatAt = (format: string, offset: number): string =>
  segmentsOf(format).findLast(({ start }) => start <= offset)?.format ?? format;
