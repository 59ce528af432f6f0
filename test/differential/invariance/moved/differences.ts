/** Compares two answers, and names the limit of the manual that explains a difference. See "What a sample decides" in architecture.md. */

import type { Finished } from "../../../support/node-process.js";
import { WRAPPER_TIME } from "./logs.js";

type Row = Record<string, unknown>;

interface Result {
  /** The rows of the moved lines, and of their neighbors. */
  readonly rows: readonly Row[];
  /** The codes of the notes. */
  readonly notes: readonly string[];
}

/** A string is an error. */
export type Answer = Result | string;

export interface Difference {
  readonly text: string;
  /** Undefined for a defect. */
  readonly limit: string | undefined;
  /** Set if a record decides the value itself, so that no limit can explain the difference. */
  readonly isDecided?: true;
}

/** These describe the sample of a file, so they appear only if it has the moved lines. */
const NOTES_ON_THE_SAMPLE = new Set([
  ...["only-requests", "lines-joined", "lines-split", "repeated-header", "detail-rows", "two-levels"],
  ...["no-level", "level-optional", "partial-time", "zone-conflict", "time-misread"],
]);

/** These are about the times of all lines, which a wrapper or a modification time can supply. */
const NOTES_ON_THE_FILE = new Set(["no-time", "read-as-plain", "year-guessed", "date-order", "zone-unknown"]);

/** With these, a scan reports records that it could not read. */
const REPORTS = ["unparsed-lines", "unlike-sample"];

export function answerOf({ code, stdout, stderr }: Finished): Answer {
  if (code !== 0) return `exit code ${code}: ${stderr.split("\n", 1)[0]}`;
  const { notes = [] } = JSON.parse(stderr.trimEnd().split("\n").at(-1) ?? "");
  const codes = new Set<string>(notes.map((note: { code: string }) => note.code));
  return {
    rows: JSON.parse(stdout),
    notes: [...codes].filter((one) => !NOTES_ON_THE_FILE.has(one)).sort(),
  };
}

/** Whether a row has its time from a container's wrapper or, unlike the expected one, from its syslog header. */
const hasOuterTime = (row: Row, expected: Row): boolean =>
  String(row._time).replace(" ", "T").startsWith(WRAPPER_TIME.slice(0, 19)) ||
  ("facility" in row && row._time === row.time && expected._time !== expected.time);

function differenceOfRows(expected: readonly Row[], found: readonly Row[]): string | undefined {
  if (found.length !== expected.length) return `${found.length} rows instead of ${expected.length}`;
  for (const [index, row] of expected.entries()) {
    const other = found[index] ?? {};
    for (const [name, value] of Object.entries(row)) {
      if (name === "_raw" || other[name] === value || (/^_?time$/.test(name) && hasOuterTime(other, row))) continue;
      return `row ${index}, ${name}: ${JSON.stringify(other[name])} instead of ${JSON.stringify(value)}`.slice(0, 300);
    }
  }
  return undefined;
}

/** A date with its year first and a time of day, after at most two words or under a usual key. No sample is needed to read it. */
const OWN_TIME =
  /^(?:(?:[^\s"=]+ +){0,2}\[?|.*\b(?:time|timestamp|ts)"?[:=] ?"?)\d{4}[-/]\d\d[-/]\d\d[ T]\d\d:\d\d:\d\d/;

/** Each expected record with its own timestamp must be a row again, with the same time and level. One without a level may count as unparsed. */
function differenceOfDated(expected: readonly Row[], { rows: found, notes }: Result): string | undefined {
  const mustBeRow = ({ _raw, _time, _level }: Row): boolean =>
    _time !== null && OWN_TIME.test(String(_raw)) && (_level !== null || !notes.includes("unparsed-lines"));
  let next = 0;
  for (const { _raw, _time, _level } of expected.filter(mustBeRow)) {
    next = found.findIndex((row, index) => index >= next && row._time === _time && row._level === _level) + 1;
    if (next === 0)
      return `no row has the time ${_time} and the level ${_level} of ${JSON.stringify(_raw)}`.slice(0, 300);
  }
  return undefined;
}

const exceptionsOf = ({ rows }: Result): string => rows.flatMap((row) => row._exception ?? []).join();

export function differenceOf(expected: Answer, found: Answer): Difference | undefined {
  if (typeof found === "string" || typeof expected === "string")
    return found === expected ? undefined : { text: JSON.stringify(found).slice(0, 300), limit: undefined };
  const ofDated = differenceOfDated(expected.rows, found);
  if (ofDated !== undefined) return { text: ofDated, limit: undefined, isDecided: true };
  const gained = found.notes.filter((code) => !expected.notes.includes(code));
  const lost = expected.notes.filter((code) => !found.notes.includes(code));
  const text = differenceOfRows(expected.rows, found.rows);
  const isTimeReported = text?.includes("_time: null") === true && found.notes.includes("partial-time");
  const hasReport = isTimeReported || gained.some((code) => REPORTS.includes(code));
  // No note excuses a lost crash.
  const isReported = hasReport && exceptionsOf(found) === exceptionsOf(expected);
  if (text !== undefined) return { text, limit: isReported ? "a note reports records that were not read" : undefined };
  if (gained.length + lost.length === 0) return undefined;
  const isOnSample = [...gained, ...lost].every((code) => NOTES_ON_THE_SAMPLE.has(code) || code === "unlike-sample");
  return {
    text: `the notes [${found.notes}] instead of [${expected.notes}]`,
    limit: isOnSample ? `equal values, but a note describes the sample: ${[...gained, ...lost]}` : undefined,
  };
}

/** A stack trace on another stream is a record of its own, so only its exception can be compared. */
export function differenceOfExceptions(expected: Answer, found: Answer): Difference | undefined {
  if (typeof found === "string" || typeof expected === "string") return differenceOf(expected, found);
  const [wanted, seen] = [expected, found].map(exceptionsOf);
  return wanted === seen ? undefined : { text: `the exceptions [${seen}] instead of [${wanted}]`, limit: undefined };
}
