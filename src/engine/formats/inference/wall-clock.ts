/** Reads the first and the last timestamp of a log as they are written, if they do not determine their own offset. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { MINUTE_MS } from "../../../base/time-units.js";
import { formatByName } from "../definitions/formats.js";
import { splitLines } from "../lines/lines.js";
import type { FormatSample } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { lineTime } from "../parsing/parse-line.js";

/** Times are local, and count milliseconds as if they were in UTC. */
export interface WallClock {
  readonly firstMs: number | undefined;
  /** Undefined if the sample lacks the end of the log. */
  readonly last: LastTime | undefined;
  /** Set if the timestamps end with a name that has several meanings, such as `CST`. */
  readonly abbreviation: string | undefined;
}

export interface LastTime {
  readonly localMs: number;
  /** False if lines without such a timestamp follow. */
  readonly isLastLine: boolean;
  /** Whether none of the preceding lines is much later. */
  isInOrder(): boolean;
}

/** Bytes at either end of a sample in which a timestamp is looked for. */
export const EDGE_BYTES = 8 * 1024;
/** Number of lines that are tried there. */
export const EDGE_LINES = 50;
const ORDERED_LINES = 10;
const MAX_DISORDER_MS = 10 * MINUTE_MS;

/** Text that has a time of day, but no match of this pattern, needs no parsing. */
const WITHOUT_OFFSET = /\d\d:\d\d:\d\d(?:[.,]\d+)?(?![\d.,:]*(?:Z| ?[+-]\d\d))/;
const CLOCK = /\d\d:\d\d:\d\d/;
const AMBIGUOUS_NAME = /\d:\d\d(?:[.,]\d+)? (CST|IST|PST)\b/;

const isBlank = (line: Uint8Array): boolean => line.every((byte) => byte <= 0x20);

class ClockReader {
  /** The format in UTC, and one hour east of it. They read the same time only from a timestamp that has an offset. */
  readonly #probes: readonly [Format, Format];
  /** Whether only some lines may have an offset, such as those that have nothing but the time of their container. */
  readonly #isMixed: boolean;

  constructor(format: Format, abbreviation: string | undefined) {
    const inZone = (seconds: number): Format => ({
      ...format,
      zone: { name: "", rules: `0:${seconds}`, abbreviation },
    });
    this.#probes = [inZone(0), inZone(3600)];
    this.#isMixed = (format.joins ?? format.others) !== undefined;
  }

  timeOf(line: Uint8Array, probe = this.#probes[0]): number | undefined {
    const time = lineTime(probe, line);
    return typeof time === "bigint" ? Number(time / 1000n) : undefined;
  }

  /** Returns the first of the lines whose timestamp has no offset. */
  find(lines: readonly Uint8Array[]): { readonly index: number; readonly localMs: number } | undefined {
    for (const [index, line] of lines.slice(0, EDGE_LINES).entries()) {
      const localMs = this.timeOf(line);
      if (localMs === undefined) continue;
      if (this.timeOf(line, this.#probes[1]) !== localMs) return { index, localMs };
      if (!this.#isMixed) return undefined;
    }
    return undefined;
  }
}

/** A node reads the clock of a log after each append, and each new format must be compiled. */
const readers = new WeakMap<Format, Map<string | undefined, ClockReader>>();

function readerOf(text: string, abbreviation: string | undefined): ClockReader {
  const format = formatByName(text);
  const byName = getOrCreate(readers, format, () => new Map());
  return getOrCreate(byName, abbreviation, () => new ClockReader(format, abbreviation));
}

/** Returns undefined if the log has no timestamps, or if each has its offset, as `10:15:30Z` and a Unix time do. */
export function wallClockOf(
  format: string,
  { bytes, end, isWhole }: Pick<FormatSample, "bytes" | "end" | "isWhole">,
): WallClock | undefined {
  const head = bytes.subarray(0, EDGE_BYTES);
  const tail = (end ?? (isWhole === true ? bytes : undefined))?.subarray(-EDGE_BYTES);
  const text = latin1Of(head) + (tail === undefined ? "" : latin1Of(tail));
  if (!WITHOUT_OFFSET.test(text) && CLOCK.test(text)) return undefined;
  const name = AMBIGUOUS_NAME.exec(text)?.[1];
  const reader = readerOf(format, name);
  const [firstLines, lastLines] = [head, tail ?? new Uint8Array()].map((part) =>
    splitLines(part).filter((line) => !isBlank(line)),
  ) as [Uint8Array[], Uint8Array[]];
  const [first, last] = [reader.find(firstLines), reader.find(lastLines.reverse())];
  if (first === undefined && last === undefined) return undefined;
  // The name may be that of a time in a message.
  const nameless = name === undefined ? undefined : readerOf(format, undefined);
  const isNamed = nameless !== undefined && (nameless.find(firstLines) ?? nameless.find(lastLines)) === undefined;
  return {
    firstMs: first?.localMs,
    last: last && {
      localMs: last.localMs,
      isLastLine: last.index === 0,
      isInOrder: () =>
        lastLines
          .slice(last.index + 1, last.index + 1 + ORDERED_LINES)
          .every((line) => (reader.timeOf(line) ?? 0) <= last.localMs + MAX_DISORDER_MS),
    },
    abbreviation: isNamed ? name : undefined,
  };
}
