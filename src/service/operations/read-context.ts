/** Reads the records around a record. */

import { type Match, matchOf, oldestFirst } from "../../analysis/search/matches.js";
import { withNeighborTimes } from "../../analysis/search/neighbor-times.js";
import { machineOf } from "../../analysis/series/dimensions.js";
import { fileCondition } from "../../base/sql-text.js";
import { HOUR_MS, msOf } from "../../base/time-units.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { Snapshot } from "../../client/query-client.js";
import { MatchContext } from "../../client/search/context.js";
import { MatchQuery, type SearchCoverage } from "../../client/search/match-query.js";
import { cursorCondition, newestMatches } from "../../client/search/newest-matches.js";
import { withReachableLogs } from "../../client/search/search-logs.js";
import { compareRecords, parseSearch, RECORD_COLUMNS, recordOf } from "../../engine/front/search.js";
import {
  CONTAINER_NAME,
  type ContainerNames,
  containerIdOf,
  NAME_COLUMNS,
  NAMES_SQL,
  namesOfRow,
} from "../../job/containers.js";
import { extentOf } from "../../job/extent.js";
import type { ResultTable, Value } from "../../job/result.js";
import { type BodyOf, integer, required, SELECTION, text } from "../parameters.js";
import type { EventContext } from "../route.js";
import { movedFile } from "./moved-record.js";

/** The range of a `Date`. */
const MAX_TIME_MS = 8.64e15;

const MAX_ROUNDING_MS = 1000;

export const POSITION = {
  inputs: SELECTION.inputs,
  node: text("The node of the record, unless its file is local or shared."),
  file: required(text("The file of the record.")),
  offset: required(integer("The offset of the record in its file.", 0, Number.MAX_SAFE_INTEGER)),
  timeMs: integer(
    "The time of the record in Unix milliseconds, which limits how much is read.",
    -MAX_TIME_MS,
    MAX_TIME_MS,
  ),
};

type Position = Omit<BodyOf<typeof POSITION>, "inputs">;

interface FoundRecord {
  readonly container: ContainerNames | undefined;
  readonly row: readonly Value[];
  readonly columns: ResultTable["columns"];
}

/** Returns the record's columns, followed by `more`. */
async function readRecord(snapshot: Snapshot, position: Position, more: string): Promise<FoundRecord | undefined> {
  const { node, file, offset } = position;
  const condition = `${fileCondition({ node: node ?? null, file })} AND _offset = ${offset}`;
  const start = snapshot.fields.has(CONTAINER_NAME) ? Object.keys(NAME_COLUMNS).length : 0;
  const names = start > 0 ? `${NAMES_SQL}, ` : "";
  const { table } = await snapshot.query({
    sql: `SELECT ${names}${RECORD_COLUMNS}${more} FROM records() WHERE ${condition}`,
  });
  const [row] = table.rows;
  if (row !== undefined)
    return { row: row.slice(start), columns: table.columns.slice(start), container: namesOfRow(row.slice(0, start)) };
  // Where records have no node, `why` names a machine after a part of its files' paths, or after its container.
  if (node === undefined || !(file.includes(node) || containerIdOf(file))) return undefined;
  const found = await readRecord(snapshot, { ...position, node: undefined }, more);
  return found && recordOf(found.row).node === null ? found : undefined;
}

/**
 * Like {@link readRecord}, but follows a rotation, after which another record is at the position. Unless `isTimeExact`, a record
 * with another time is still returned if no other file has the right one.
 */
async function findRecord(
  snapshot: Snapshot,
  position: Position,
  more: string,
  isTimeExact: boolean,
): Promise<FoundRecord | undefined> {
  const { timeMs } = position;
  const found = await readRecord(snapshot, position, more);
  const time = found && recordOf(found.row.slice(0, RECORD_COLUMNS.split(",").length)).time;
  if (timeMs === undefined || time === null || (time !== undefined && msOf(time) === timeMs)) return found;
  const file = await movedFile(snapshot, { ...position, timeMs });
  if (file !== undefined) return await readRecord(snapshot, { ...position, file }, more);
  // A link may have the time in whole seconds.
  const isNear = time !== undefined && Math.abs(msOf(time) - timeMs) < MAX_ROUNDING_MS;
  return isTimeExact && !isNear ? undefined : found;
}

/** Calls `use` with the record, and with a snapshot that has at least the hour before and after it. */
export async function withRecord<Output>(
  { options, scope }: EventContext,
  position: Position,
  more: string,
  use: (found: FoundRecord, snapshot: Snapshot) => Promise<Output>,
): Promise<Output> {
  const { node, file, offset, timeMs } = position;
  let [isListed, isAbsent] = [false, false];
  const near = timeMs === undefined ? [] : [extentOf({ sinceMs: timeMs, untilMs: timeMs + 1 }, HOUR_MS, HOUR_MS)];
  // A record can be far from the date of its partition.
  for (const extent of [...near, undefined]) {
    const used = await withReachableLogs({ ...options, extent }, "explore", async (snapshot) => {
      isListed = snapshot.paths.includes(file);
      const query: Snapshot["query"] = async (request) => {
        const result = await snapshot.query(request);
        isAbsent = result.status.absentHolders?.some((name) => name === node) === true;
        return result;
      };
      const found = await findRecord({ ...snapshot, query }, position, more, scope.command === "ui");
      return found && { output: await use(found, snapshot) };
    });
    if (used !== undefined) return used.output;
  }
  const holders = scope.cluster?.members.filter(({ name }) => name === node) ?? [];
  if (isAbsent || (holders.length > 0 && holders.every(({ state }) => state !== "alive")))
    throw new CommandError(EXIT.input, `${node} is not responding, so its lines are unavailable until it is back`);
  if (scope.command === "ui")
    throw new CommandError(EXIT.input, `"${file}" was rotated or is unavailable; search again`);
  const cause = isListed
    ? `has no record at offset ${offset}`
    : `is not among the inputs${scope.cluster ? `, or has no record at offset ${offset}` : ""}`;
  throw new CommandError(EXIT.input, `"${file}" ${cause}; pass the node, file and offset that another tool returned`);
}

/** Returns a record and up to `count` records on each side, oldest first. Throws if there is no such record. */
export const readContext = (
  context: EventContext,
  position: Position,
  within: "file" | "node" | "all",
  count: number,
): Promise<{ readonly matches: readonly Match[]; readonly coverage: SearchCoverage }> =>
  withRecord(context, position, "", async ({ row, container }, snapshot) => {
    const record = { ...recordOf(row), ...(container && { container }) };
    const [anchor = matchOf(record)] = await withNeighborTimes(snapshot, [record]);
    const files = [record.file, ...snapshot.paths].map((path) => ({ path, node: record.node }));
    const search = parseSearch((within === "node" && position.node && machineOf(files)?.search(position.node)) || "");
    const query = new MatchQuery(snapshot, { search, before: count, after: count });
    const isInFile = within === "file" || anchor.time === null;
    const matches = isInFile ? await aroundInFile(query, anchor) : await aroundInTime(query, anchor, count);
    return { matches, coverage: query.coverage };
  });

async function aroundInFile(query: MatchQuery, anchor: Match): Promise<readonly Match[]> {
  const context = new MatchContext(query);
  const matches: Match[] = [];
  context.add([anchor]);
  await context.stream((records) => void matches.push(...records.map((record) => matchOf(record))));
  return matches;
}

/** Returns up to `count` matches on each side of the anchor, and none that are more than an hour before it. */
async function aroundInTime(query: MatchQuery, anchor: Match, count: number): Promise<readonly Match[]> {
  const anchorMs = msOf(anchor.time ?? 0n);
  const later = await query.records({
    condition: `_time IS NOT NULL AND NOT ${cursorCondition(anchor)}`,
    clauses: `ORDER BY ${oldestFirst(query.snapshot)} LIMIT ${count + 1}`,
    seek: { sinceMs: anchorMs },
  });
  // Searching backward from the last of them also finds the records without a timestamp.
  const last = later.at(-1) ?? anchor;
  const request = { ...query.request, sinceMs: anchorMs - HOUR_MS, cursor: { ...last, offset: last.offset + 1 } };
  const matches = await newestMatches(new MatchQuery(query.snapshot, request), 4 * count);
  const index = matches.findIndex((match) => compareRecords(match, anchor) >= 0);
  return matches.slice(Math.max(0, index - count), index + count + 1);
}
