/** Finds the crash at the end of a growing log, which further lines may continue. It errs on the side of an earlier start. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { MAX_MESSAGE_LINES } from "../../kernels/kernel-constants.js";
import { isFrame, kindOf, type LineKind } from "../lines/line-kinds.js";
import { CRASH_REACH_BYTES, crashWindowOf, RULES } from "../lines/record-shapes.js";
import type { Format } from "../model/format.js";
import { wrapperReader } from "./unwrap-line.js";

const NEWLINE = 0x0a;
/** A stream without a line among this many is not in the middle of a crash. */
const RECENT_LINES = 16;

/** The lines of one stream, from the last one backward. */
class StreamEnd {
  isDone = false;
  /** The offset of the earliest line that may be in the crash. */
  start: number | undefined;
  /** The offset of the earliest frame, or else of the end. */
  #frame: number;
  #sentences = 0;
  /** Whether the next line directly precedes `start`, so that it may introduce the crash. */
  #isAtStart = false;

  constructor(end: number) {
    this.#frame = end;
  }

  add(kind: LineKind, offset: number): void {
    const isEvidence = isFrame(kind) || kind === "opener" || kind === "raised" || kind === "exception";
    const isLead = kind === "header" ? this.start !== undefined : kind === "text" && this.#isAtStart;
    if (isEvidence || isLead) this.start = offset;
    if (kind !== "trace" && kind !== "blank") this.#isAtStart = isEvidence;
    if (isFrame(kind)) [this.#frame, this.#sentences] = [offset, 0];
    if (kind === "text" || kind === "exception") this.#sentences += 1;
    const isFar = this.#sentences > MAX_MESSAGE_LINES || this.#frame - offset > crashWindowOf(CRASH_REACH_BYTES);
    this.isDone = kind === "structured" || kind === "header" || isFar;
  }
}

/** `lines` ends with a newline. Returns its length if no crash is open, or if the format has no rule for crashes. */
export function startOfOpenCrash({ startShapes, joins }: Format, lines: Buffer): number {
  const shapes = joins?.startShapes ?? startShapes ?? [];
  if (!shapes.includes(RULES.crashes)) return lines.length;
  const unwrap = joins === undefined ? (text: Uint8Array) => ({ text, stream: "" }) : wrapperReader(joins);
  const streams = new Map<string, StreamEnd>();
  for (let [end, count] = [lines.length - 1, 0]; end >= 0 && lines.length - end <= CRASH_REACH_BYTES; count += 1) {
    const isRecent = count < (joins === undefined ? 1 : RECENT_LINES);
    if (!isRecent && [...streams.values()].every(({ isDone }) => isDone)) break;
    const start = end === 0 ? 0 : lines.lastIndexOf(NEWLINE, end - 1) + 1;
    const line = unwrap(lines.subarray(start, lines[end - 1] === 0x0d ? end - 1 : end));
    end = start - 1;
    if (line === undefined || !(isRecent || streams.has(line.stream))) continue;
    const stream = getOrCreate(streams, line.stream, () => new StreamEnd(lines.length));
    if (!stream.isDone) stream.add(kindOf(line.text, shapes), start);
  }
  return Math.min(lines.length, ...[...streams.values()].flatMap(({ start }) => start ?? []));
}
