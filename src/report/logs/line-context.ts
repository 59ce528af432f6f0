/** The lines around a line. Logs are read by queries alone, so that this works for packed files and for other machines, too. */

import type { QueryRunner } from "../access-report.js";
import { rowsOf } from "../answer-rows.js";
import { type Question, select } from "../report-queries.js";

/** A line of a log, and where it is. */
export interface FoundLine {
  readonly line: string;
  readonly file: string;
  /** Of a cluster, whose nodes may have files of one name. */
  readonly node: string | null;
  /** Microseconds since 1970 UTC. */
  readonly time: bigint;
}

/** Up to two on each side: lines of the same time, and of the times next to it. */
export interface LineContext {
  readonly before: readonly string[];
  readonly after: readonly string[];
}

const MAX_AROUND = 2;
/** Of more lines, those around are not looked for: each takes time in both scans. */
const MAX_LINES = 30;

const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const isIn = ({ file, node }: FoundLine): string =>
  `_file = ${quoted(file)}${node === null ? "" : ` AND _node = ${quoted(node)}`}`;
const moment = (micros: bigint): string =>
  quoted(new Date(Number(micros / 1000n)).toISOString().replace("Z", `${String(micros % 1000n).padStart(3, "0")}Z`));

/**
 * Two scans: one for the times next to those of the lines, and one for all lines from the time before to the time after. Undefined
 * for a line that is not found again.
 */
export async function contextsOf(
  run: QueryRunner,
  question: Question,
  wanted: readonly FoundLine[],
): Promise<readonly (LineContext | undefined)[]> {
  const lines = wanted.slice(0, MAX_LINES);
  if (lines.length === 0) return [];
  const neighbours = lines.flatMap((line, index) => [
    `max(time) FILTER (WHERE ${isIn(line)} AND time < ${moment(line.time)}) AS before_${index}`,
    `min(time) FILTER (WHERE ${isIn(line)} AND time > ${moment(line.time)}) AS after_${index}`,
  ]);
  // What stands around a line does not depend on the report's condition.
  const all = { ...question, where: undefined };
  const [found] = await run([select(all, neighbours, { tail: "" })]);
  const row = found && rowsOf(found.table)[0];
  if (row === undefined) return [];
  const ranges = lines.map((line, index) => {
    const [from, to] = ["before", "after"].map((side) => moment(row.integer(`${side}_${index}`) ?? line.time));
    const where = `${isIn(line)} AND time >= ${from} AND time <= ${to}`;
    return `list(_raw) FILTER (WHERE ${where}) AS near_${index}`;
  });
  const [answer] = await run([select(all, ranges, { tail: "" })]);
  const lists = answer && rowsOf(answer.table)[0];
  return lines.map(({ line }, index) => {
    const near: readonly string[] = JSON.parse(lists?.text(`near_${index}`) ?? "[]");
    const place = near.lastIndexOf(line);
    if (place < 0) return undefined;
    return {
      before: near.slice(Math.max(0, place - MAX_AROUND), place),
      after: near.slice(place + 1, place + 1 + MAX_AROUND),
    };
  });
}
