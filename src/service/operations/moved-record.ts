/** Finds a record again after its file was rotated. It keeps its offset and its time, but its file has another name. */

import { unrotatedPath } from "../../base/rotated-names.js";
import { sqlString, sqlTime } from "../../base/sql-text.js";
import type { Snapshot } from "../../client/query-client.js";

interface Position {
  readonly node?: string | null | undefined;
  readonly file: string;
  readonly offset: number;
  readonly timeMs: number;
}

/** Returns the new name of the record's file. Returns undefined if the record is still in `file`, or in none of the inputs. */
export async function movedFile(
  snapshot: Snapshot,
  { node, file, offset, timeMs }: Position,
): Promise<string | undefined> {
  const during = `_time >= ${sqlTime(timeMs)} AND _time < ${sqlTime(timeMs + 1)}`;
  const onNode = node && snapshot.traits.hasNodes ? ` AND _node = ${sqlString(node)}` : "";
  const sql = `SELECT DISTINCT _file FROM records() WHERE _offset = ${offset} AND ${during}${onNode}`;
  const files = (await snapshot.query({ sql, seek: { sinceMs: timeMs } })).table.rows.map(([name]) => String(name));
  // On a cluster, a name starts with its source.
  const logOf = (name: string): string => unrotatedPath(name.replace(":", "/"));
  return files.includes(file) ? undefined : files.find((name) => logOf(name) === logOf(file));
}
