/**
 * Finds the forgotten lines in the edited version of a log. Nothing of their text is stored, so they are identified by their
 * place among the other lines: by equal text, else by timestamps, else by similar text and by size.
 */

import { countBefore } from "../../base/binary-search.js";
import type { ByteRange } from "../../job/tree.js";
import { edgeTimeOf } from "../../sources/sampling/seek-time.js";
import { type Line, LineWindow } from "./line-window.js";
import { type ComparedText, isInTimeOrder, type OldText } from "./rewritten-range.js";

const MAX_LOOKAHEAD_LINES = 16;

type TimeOf = (line: Line) => number | undefined;

/**
 * Returns the ranges of `next` that have the `forgotten` ranges of `old`, and yields after each read. `next` starts with the
 * line at the offset `start` of `old`.
 */
export async function* alignVersions(
  old: OldText,
  next: ComparedText,
  {
    forgotten,
    start,
    format,
  }: { readonly forgotten: readonly ByteRange[]; readonly start: number; readonly format: string },
): AsyncGenerator<void, readonly ByteRange[]> {
  const timeOf: TimeOf = ({ text }) => edgeTimeOf(format, Buffer.from(text, "latin1"), 0, "first");
  const isOrdered = await isInTimeOrder(old, format);
  const [before, after] = [new LineWindow(old, start, old.isWhole ? [] : forgotten), new LineWindow(next)];
  const found: { start: number; end: number }[] = [];
  /** The former size of the lines that have been assigned to the current hole. */
  let filledBytes = 0;
  /** How much the edit has lengthened each of the last two lines. */
  let growths = [0, 0];
  for (;;) {
    for (const window of [before, after]) while (window.needsLines) yield await window.fill();
    const [own, line] = [before.at(0), after.at(0)];
    const range = own && forgotten[countBefore(forgotten, ({ end }) => end <= own.start)];
    if (own === undefined || line === undefined || range === undefined) return found;
    const growth = growths[0] === growths[1] ? (growths[0] ?? 0) : 0;
    const place = { growth, before, after, own, line, timeOf, isOrdered };
    const lastMs = old.forgotten?.last.times?.[1];
    const step = own.text !== "" ? stepAt(place) : fillsHole(place, filledBytes, lastMs) ? "filled" : "deleted";
    filledBytes = step === "filled" ? filledBytes + line.text.length - growth : 0;
    if (step === "paired") growths = [line.text.length - own.text.length, growths[0] ?? 0];
    if (step === "paired" || step === "deleted") before.advance();
    if (step !== "deleted") after.advance();
    if (step !== "filled" && (step !== "paired" || range.start > own.start)) continue;
    const last = found.at(-1);
    if (last?.end === line.start) last.end = line.end;
    else found.push({ start: line.start, end: line.end });
  }
}

/** `own` and `line` are the current lines `before` and `after` the edit. */
interface Place extends Readonly<Record<"before" | "after", LineWindow>>, Readonly<Record<"own" | "line", Line>> {
  /** How many bytes the edit seems to add to every line. */
  readonly growth: number;
  readonly timeOf: TimeOf;
  /** Whether the old text is in time order. */
  readonly isOrdered: boolean;
}

function stepAt({ before, after, own, line, timeOf }: Place): "paired" | "deleted" | "inserted" {
  if (own.text === line.text) return "paired";
  // The rarer line is the better evidence.
  const [inOld, inNew] = [before.count(line), after.count(own)];
  if (inOld > 0 && (inNew === 0 || inOld <= inNew)) return "deleted";
  if (inNew > 0) return "inserted";
  const [ownMs, lineMs] = [timeOf(own), timeOf(line)];
  if (ownMs !== undefined && lineMs !== undefined && ownMs !== lineMs) return ownMs < lineMs ? "deleted" : "inserted";
  if (hasOnlyHoles(before, after)) return "deleted";
  return likeness(line, before.at(1)) > likeness(line, own) ? "deleted" : "paired";
}

/** Whether the new lines up to the next unchanged one have exactly the size of the holes up to there. */
function hasOnlyHoles(before: LineWindow, after: LineWindow): boolean {
  const start = after.at(0)?.start ?? 0;
  for (let [index, end] = [0, start]; index < MAX_LOOKAHEAD_LINES; index += 1) {
    const own = before.at(index);
    if (own === undefined) break;
    if (own.text === "") end += own.end - own.start;
    else if (after.count(own) > 0) return after.nearest(end)?.start === end && after.nearest(end)?.text === own.text;
  }
  return false;
}

/** `lastMs` is the time of the last forgotten record. */
function fillsHole(
  { before, after, own, line, timeOf, growth, isOrdered }: Place,
  filledBytes: number,
  lastMs: number | undefined,
): boolean {
  const [following, restBytes] = [before.at(1), own.end - own.start - filledBytes];
  // This line follows the hole if the edit has changed its lines like the others.
  const expected = after.nearest(line.start + (restBytes * line.text.length) / Math.max(1, line.text.length - growth));
  if (following !== undefined && following.text === expected?.text) return expected !== line;
  if (following?.text === line.text) return false;
  if (following !== undefined && after.count(following) === 1) return restBytes > -filledBytes / 2;
  if (before.count(line) === 1 && after.count(line) === 1) return false;
  const [lineMs, limitMs] = [timeOf(line), following === undefined ? lastMs : timeOf(following)];
  if (lineMs !== undefined && limitMs !== undefined && lineMs !== limitMs)
    return isOrdered ? lineMs < limitMs : restBytes >= line.text.length / 2;
  if (restBytes < line.text.length / 2) return false;
  // The edit may have deleted the forgotten lines, and changed the following one.
  const isChanged = following !== undefined && expected !== undefined && before.count(expected) === 0;
  return (
    !isChanged ||
    filledBytes > 0 ||
    hasOnlyHoles(before, after) ||
    likeness(following, line) <= likeness(following, expected)
  );
}

/** Returns the number of words that two lines share. */
function likeness(one: Line, other: Line | undefined): number {
  const words = new Set(other?.text.split(/\W+/));
  return one.text.split(/\W+/).filter((word) => words.has(word)).length;
}
