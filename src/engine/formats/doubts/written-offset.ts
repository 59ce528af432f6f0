/** Finds the UTC offset with which a log writes its timestamps. A time range without a zone is then probably meant in that offset. */

import { formatByName } from "../definitions/formats.js";
import { type FormatSample, partsOf } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { lineTime } from "../parsing/parse-line.js";

const PREFIX = "offset:";
/** This much of the start and of the end of a sample is examined. */
const EDGE_BYTES = 2048;
const PROBED_LINES = 4;
const CLOCK_AND_OFFSET = /(\d\d:\d\d:\d\d)(?:[.,]\d+)? ?([+-])(?!00:?00)(0\d|1[0-4]):?([0-5]\d)/g;

/** Returns the offset of the timestamp that a line's `_time` comes from, "" if it has none other than zero, and nothing without a time. */
function offsetIn(format: string, line: string): readonly string[] {
  const time = lineTime(formatByName(format), Buffer.from(line, "latin1"));
  if (typeof time !== "bigint") return [];
  for (const [, clock, sign, hours, minutes] of line.matchAll(CLOCK_AND_OFFSET)) {
    const offsetSeconds = (sign === "-" ? -60 : 60) * (Number(hours) * 60 + Number(minutes));
    const written = new Date((Number(time / 1_000_000n) + offsetSeconds) * 1000).toUTCString();
    if (written.endsWith(`${clock} GMT`)) return [`${sign}${hours}:${minutes}`];
  }
  return [""];
}

/** Returns a doubt with the last offset, if the first and the last timestamps of a sample all have one other than zero. */
export function offsetDoubts(format: string, sample: FormatSample): readonly string[] {
  const start = latin1Of(sample.bytes.subarray(0, EDGE_BYTES));
  if (start.search(CLOCK_AND_OFFSET) < 0) return [];
  const end = latin1Of((partsOf(sample).at(-1) ?? sample.bytes).subarray(-EDGE_BYTES));
  const lines = [...start.split(/\r?\n/).slice(0, PROBED_LINES), ...end.split(/\r?\n/).slice(1).slice(-PROBED_LINES)];
  const offsets = lines.flatMap((line) => offsetIn(format, line));
  return offsets.length === 0 || offsets.includes("") ? [] : [PREFIX + offsets.at(-1)];
}

/** Returns the offset in the doubts of a file, such as `+09:00`. */
export const writtenOffsetIn = (doubts: readonly string[] = []): string | undefined =>
  doubts.find((doubt) => /^offset:[+-]\d\d:\d\d$/.test(doubt))?.slice(PREFIX.length);
