/** Finds the line without a timestamp with which a callee's log ends, such as a panic or the farewell of a server on stdout. */

import { fileCondition, sqlString } from "../../base/sql-text.js";
import { isUnanswered } from "../calls/failed-calls.js";
import { STARTS, STOPS } from "../calls/lifecycle.js";
import { MAX_MESSAGE_LENGTH } from "../failures/fold-lines.js";
import type { Suspect } from "./chain-model.js";
import { firstLine } from "./failure-events.js";
import { calleeOf, type Scene } from "./follow-calls.js";
import type { Reader } from "./spans.js";

const MAX_FILES = 8;
/** How runtimes begin the report of a crash. */
const CRASHES = String.raw`^(panic|fatal error): |^\w*Error: |^FATAL ERROR|^Exception in thread|^Segmentation fault`;

/** Replaces the caller's record of a silent callee, which keeps its time. Scans the callee's files, if it has any. */
export async function withLastWords(
  suspect: Suspect,
  { topology }: Scene,
  { run, services }: Reader,
): Promise<Suspect> {
  const [caller] = suspect.callers;
  const callee = suspect.reported && caller?.call && isUnanswered(caller.call) && calleeOf(caller, topology);
  const files = callee ? services.writers().filter((writer) => topology.includes(callee, writer)) : [];
  if (files.length === 0 || files.length > MAX_FILES) return suspect;
  const isAlive = `_time IS NOT NULL OR _raw ~ ${sqlString(`(?i)${STARTS}`)}`;
  const sql = `SELECT _file, _node, _offset, left(_raw, ${MAX_MESSAGE_LENGTH}), (${isAlive}) IS TRUE FROM records()
    WHERE (${files.map(({ node, path }) => `(${fileCondition({ node, file: path })})`).join(" OR ")})`;
  const ends = await run({ sql: `${sql} ORDER BY _offset DESC LIMIT 200` });
  const isLast = new RegExp(`${CRASHES}|${STOPS}`, "i");
  for (const { path, node } of files) {
    const own = ends.table.rows.filter(([file, name]) => file === path && (name || null) === node);
    const alive = own.findIndex((row) => row[4] === true);
    const last = own.slice(0, alive < 0 ? undefined : alive).findLast((row) => isLast.test(String(row[3])));
    if (last === undefined) continue;
    const [writer, message] = [services.writerOf([path, node]), firstLine(String(last[3]))];
    const place = { ...writer, offset: Number(last[2]), instance: services.instanceOf(writer) };
    return { ...suspect, ...place, message, exception: undefined, reported: undefined };
  }
  return suspect;
}
