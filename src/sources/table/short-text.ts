/** Decides from the new lines alone that a short file keeps its format. Detection would read all of it after each append. */

import { isUtf8 } from "node:buffer";
import {
  arrayDoubts,
  blankDoubtsOf,
  findingBlanks,
  ShortCensus,
  splitLines,
  unitDoubts,
} from "../../engine/front/formats.js";
import type { Sample } from "../model/source.js";
import { isWithin, type KnownFile } from "../sampling/known-formats.js";
import { keepsZone } from "../zones/log-zone.js";

/** From this many lines on, more lines of their only kind do not change a format. */
const MIN_UNIFORM_LINES = 20;
const NEWLINE = 0x0a;
const FIRST_NON_ASCII = 0x80;

/** Returns undefined if the census of a file needs its whole sample. */
export function shortCensusOf(text: Uint8Array, { sampled: { format } }: KnownFile): ShortCensus | undefined {
  const census = new ShortCensus(format);
  // A byte order mark belongs to no line.
  const isPlain = (text[0] ?? 0) < FIRST_NON_ASCII && text.at(-1) === NEWLINE && isUtf8(text);
  return isPlain && census.add(text) ? census : undefined;
}

/**
 * Adds the appended bytes to the census. Returns whether they leave the format and its doubts as they are. The census is no longer
 * valid otherwise. `edges` has the first and the last page of the file.
 */
export function keepsShortFormat(
  { sampled, bounds }: KnownFile,
  census: ShortCensus,
  appended: Uint8Array,
  edges: Sample,
): boolean {
  const { format, doubts } = sampled;
  const wasUniform = census.isUniform && census.lines >= MIN_UNIFORM_LINES;
  if (bounds === undefined || appended.at(-1) !== NEWLINE || !isUtf8(appended) || !census.add(appended)) return false;
  const counts = new Map(census.take(edges));
  for (const [kind, count] of wasUniform && census.isUniform ? counts : [])
    counts.set(kind, Math.min(count, bounds.get(kind)?.[1] ?? count));
  if (!isWithin(counts, bounds) || !keepsZone(sampled, edges)) return false;
  const sample = { bytes: appended, isWhole: true, referenceMs: edges.referenceMs };
  const { result, blanks } = findingBlanks(() => census.census.areOrdinary(splitLines(appended), bounds));
  return (
    result &&
    String(blankDoubtsOf(format, blanks)) === String(blankDoubtsOf(format, doubts)) &&
    [...arrayDoubts(format, appended), ...unitDoubts(format, sample)].every((doubt) => doubts?.includes(doubt))
  );
}
