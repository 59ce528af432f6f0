/** Evaluates each file of a report on its own. */

import { groupBy } from "../../base/group-by.js";
import { type AnswerRow, totalOf } from "../answer-rows.js";
import { gridOf } from "../collect-verdict.js";
import { type FileEvidence, MIN_SHARE } from "../verdict/evidence.js";
import { MIN_COMPARED_RECORDS, type Periods, periodsOf } from "../verdict/periods.js";
import { type FileContext, type FileRemarks, type FileShare, fileRemarks } from "../verdict/single-files.js";
import { type LevelClass, levelClassOf } from "./level-classes.js";
import { isFrequent } from "./log-findings.js";

export interface LogFile extends FileEvidence {
  /** Whether a report on this file alone would compare two periods. */
  readonly isComparable: boolean;
  /** The file's rows of `filesQuery`. */
  readonly rows: readonly AnswerRow[];
}

/** Groups the rows of `filesQuery` by file. Omits the files with only empty lines, as `echo > FILE` leaves them. */
export function logFilesOf(all: readonly AnswerRow[], nameOf = (path: string) => path): readonly LogFile[] {
  const byName = groupBy(all, (row) => nameOf(row.text("label") ?? ""));
  const withText = [...byName].filter(([, rows]) => totalOf(rows, "with_text") > 0);
  return withText.map(([name, rows]) => {
    const present = { time: totalOf(rows, "with_time"), level: totalOf(rows, "with_level") };
    const times = rows.flatMap((row) => [row.integer("first_time") ?? [], row.integer("last_time") ?? []].flat());
    times.sort((one, other) => Number(one - other));
    const grid = gridOf({ firstTime: times[0] ?? null, lastTime: times.at(-1) ?? null }, {});
    const isComparable = present.time >= MIN_COMPARED_RECORDS && grid !== undefined && periodsOf(grid) !== undefined;
    return { name, records: totalOf(rows, "hits"), present, isComparable, rows };
  });
}

/** Reports the files with frequent errors or warnings. */
export function logFileRemarks(
  files: readonly LogFile[],
  periods: Periods | undefined,
  context: FileContext,
  panel: "files" | "workloads",
): readonly FileRemarks[] {
  if (files.length < 2) return [];
  const remarks = (subject: string, level: LevelClass): FileRemarks => {
    const shares = files.flatMap((file) => highShare(file, level, periods) ?? []);
    return fileRemarks({ subject, panel, noun: "messages" }, shares, context);
  };
  return [remarks("Errors", "error"), remarks("Warnings", "warning")];
}

function highShare(file: LogFile, level: LevelClass, periods: Periods | undefined): FileShare | undefined {
  const { name, records, present, isComparable, rows } = file;
  const has = (value: "time" | "level"): boolean => (present[value] ?? 0) >= records * MIN_SHARE;
  const matching = rows.filter((row) => levelClassOf(row.text("level")) === level);
  const ifHigh = (column: "hits" | "now", isCurrent: boolean): FileShare | undefined => {
    const share = { count: totalOf(matching, column), all: totalOf(rows, column) };
    const isHigh = isFrequent(level, share, { isCompared: isComparable, hasLevels: has("level") });
    return isHigh ? { name, ...share, isCurrent } : undefined;
  };
  if (periods === undefined || !has("time")) return ifHigh("hits", true);
  return isComparable ? (ifHigh("now", true) ?? ifHigh("hits", false)) : ifHigh("hits", totalOf(matching, "now") > 0);
}
