/** Finds a Unix time among the delimited values or the first words of lines that have no header. */

import { DAY_MS, MINUTE_MS } from "../../../base/time-units.js";
import { layoutOf } from "../../time/date-layouts.js";
import { findTime } from "../../time/time-layouts.js";
import { timeOfText } from "../canonical/times.js";
import { monthOf } from "../definitions/known/yearless-logs.js";
import type { PlainSpec } from "../model/format-spec.js";

const EPOCH = /^\d{10}(?:\.\d+|\d{3}|\d{6})?$/;
const MAX_COLUMNS = 16;
const MIN_SHARE = 0.9;
const MAX_SPAN_MS = 31 * DAY_MS;
const MAX_AGE_MS = 10 * 365 * DAY_MS;

/** Unlike most IDs and sizes, times vary, are close together, and precede `referenceMs`, when the file was modified. */
export function epochColumnOf(lines: readonly string[], referenceMs: number): PlainSpec | undefined {
  for (const delimiter of "|\t;,") {
    const rows = lines.map((line) => line.split(delimiter, MAX_COLUMNS));
    for (let column = 1; rows.some(({ length }) => length > column); column += 1) {
      const values = rows.map((row) => row[column] ?? "").filter((value) => EPOCH.test(value));
      if (values.length < lines.length * MIN_SHARE) continue;
      if (areTimes(values, referenceMs)) return { epochColumn: delimiter.repeat(column) };
    }
  }
  return epochWordOf(lines, (words) =>
    areTimes(
      words.map(({ epoch }) => epoch),
      referenceMs,
    ),
  );
}

function areTimes(values: readonly string[], referenceMs: number): boolean {
  const agesMs = values.map((value) => referenceMs - Number(timeOfText(value) ?? 0n) / 1000);
  const [least, most] = [Math.min(...agesMs), Math.max(...agesMs)];
  return least < most && most - least < MAX_SPAN_MS && least > -DAY_MS && most < MAX_AGE_MS;
}

/** Further into a line, a number is more likely part of the message. */
const MAX_WORDS_BEFORE = 3;
/** The label of an ID or a size, or two words of a sentence. */
const BEFORE_NUMBER =
  /(?:id|order|invoice|job|no\.?|number|seq|size|bytes|offset|[#=]):? $|(?:^| )[A-Za-z]?[a-z]+ [a-z]+ $/i;

type EpochWord = { readonly line: string; readonly epoch: string };

/** Finds the first of the leading words that is a number like a Unix time in nearly all lines, and passes `test`. */
function epochWordOf(lines: readonly string[], test: (words: readonly EpochWord[]) => boolean): PlainSpec | undefined {
  const candidates = lines.filter((line) => /[ []\d{10}/.test(line));
  for (let count = 1; count <= MAX_WORDS_BEFORE && candidates.length >= lines.length * MIN_SHARE; count += 1) {
    const pattern = new RegExp(String.raw`^((?:[^ ]+ +){${count}})\[?([\d.]+)\]?:?(?: |$)`);
    const words = candidates.flatMap((line) => {
      const [, before = "", epoch = ""] = pattern.exec(line) ?? [];
      return EPOCH.test(epoch) && !BEFORE_NUMBER.test(before) ? { line, epoch } : [];
    });
    if (words.length > 0 && words.length >= lines.length * MIN_SHARE && test(words))
      return { epochColumn: " ".repeat(count) };
  }
  return undefined;
}

const ZONE_STEP_MS = 15 * MINUTE_MS;

/** Finds a Unix time that denotes the same moment as a timestamp without a year, apart from the zone. It has both. */
export function epochOfYearless(lines: readonly string[], { time = "", reach = 0 }: PlainSpec): PlainSpec | undefined {
  const isSameMoment = ({ line, epoch }: EpochWord): boolean => {
    const epochMs = Number((timeOfText(epoch) ?? 0n) / 1000n);
    const written = findTime(layoutOf(time, monthOf(epochMs + DAY_MS)), line, reach);
    const leadMs = Math.abs(Number((written?.micros ?? 0n) / 1000n) - epochMs) + MINUTE_MS;
    return leadMs < DAY_MS && leadMs % ZONE_STEP_MS < 2 * MINUTE_MS;
  };
  return epochWordOf(lines, (words) => words.filter(isSameMoment).length >= words.length * MIN_SHARE);
}
