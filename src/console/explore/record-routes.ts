/** The routes for one record: its fields, and the lines around it. */

import { type Match, matchOf, OLDEST_FIRST } from "../../analysis/search/matches.js";
import { withNeighborTimes } from "../../analysis/search/neighbor-times.js";
import { machineOf } from "../../analysis/why/dimensions.js";
import { fileCondition } from "../../base/sql-text.js";
import { HOUR_MS, msOf } from "../../base/time-units.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { Snapshot } from "../../client/query-client.js";
import { unwrappedRecord } from "../../client/search/container-line.js";
import { withContext } from "../../client/search/context.js";
import { MatchQuery, type SearchCoverage } from "../../client/search/match-query.js";
import { cursorCondition, newestMatches } from "../../client/search/newest-matches.js";
import { fieldsOfRecord } from "../../client/search/record-fields.js";
import { withReachableLogs } from "../../client/search/search-logs.js";
import { plainText } from "../../engine/front/display.js";
import {
  compareRecords,
  embeddedSearchName,
  embeddedValuesOf,
  fieldTerm,
  parseSearch,
  RECORD_COLUMNS,
  recordOf,
} from "../../engine/front/search.js";
import { extentOf } from "../../job/extent.js";
import { parsePodPath } from "../../job/pods.js";
import type { ResultTable, Value } from "../../job/result.js";
import { type BodyOf, choice, integer, required, SELECTION, text } from "../parameters.js";
import { type Emit, type EventContext, eventRoute } from "../route.js";
import { isSearchable } from "./facet-columns.js";
import { coverageOf, lineMaker } from "./lines.js";
import type { LinesEvent, RecordEvent } from "./model.js";

/** The range of a `Date`. */
const MAX_TIME_MS = 8.64e15;
const POSITION = {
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
const RECORD_COLUMN_COUNT = RECORD_COLUMNS.split(",").length;
const MAX_TERM_CHARACTERS = 1000;
const TRACE_FIELDS = [/(?:^|\.)trace[._-]?id$/i, /(?:^|[._-])(?:(?:request|req|correlation)[._-]?id|rid)$/i];
/** A W3C trace ID, an nginx request ID, or a UUID. */
const TRACE_ID = /\b[\da-f]{8}(-?)(?:[\da-f]{4}\1){3}[\da-f]{12}\b/;

type Position = Omit<BodyOf<typeof POSITION>, "inputs">;

interface FoundRecord {
  readonly row: readonly Value[];
  readonly columns: ResultTable["columns"];
}

/** Returns the record's columns, followed by `more`. */
async function readRecord(snapshot: Snapshot, position: Position, more: string): Promise<FoundRecord | undefined> {
  const { node, file, offset } = position;
  const condition = `${fileCondition({ node: node ?? null, file })} AND _offset = ${offset}`;
  const { table } = await snapshot.query({ sql: `SELECT ${RECORD_COLUMNS}${more} FROM records() WHERE ${condition}` });
  const [row] = table.rows;
  if (row !== undefined) return { row, columns: table.columns };
  // Where records have no node, `why` names a machine after a part of its files' paths.
  if (node === undefined || !file.includes(node)) return undefined;
  const found = await readRecord(snapshot, { ...position, node: undefined }, more);
  return found && recordOf(found.row).node === null ? found : undefined;
}

/** Calls `use` with the record, and with a snapshot that has at least the hour before and after it. */
async function withRecord<Output>(
  { options, scope }: EventContext,
  position: Position,
  more: string,
  use: (found: FoundRecord, snapshot: Snapshot) => Promise<Output>,
): Promise<Output> {
  const { node, file, offset, timeMs } = position;
  let isListed = false;
  const near = timeMs === undefined ? [] : [extentOf({ sinceMs: timeMs, untilMs: timeMs + 1 }, HOUR_MS, HOUR_MS)];
  // A record can be far from the date of its partition.
  for (const extent of [...near, undefined]) {
    const used = await withReachableLogs({ ...options, extent }, "explore", async (snapshot) => {
      isListed = snapshot.paths.includes(file);
      const found = await readRecord(snapshot, position, more);
      return found && { output: await use(found, snapshot) };
    });
    if (used !== undefined) return used.output;
  }
  const holders = scope.cluster?.members.filter(({ name }) => name === node) ?? [];
  if (holders.length > 0 && holders.every(({ state }) => state !== "alive"))
    throw new CommandError(EXIT.input, `${node} is not responding, so its lines are unavailable until it is back`);
  if (scope.command === "ui")
    throw new CommandError(EXIT.input, `"${file}" was rotated or is unavailable; search again`);
  const cause = isListed
    ? `has no record at offset ${offset}`
    : `is not among the inputs${scope.cluster ? `, or has no record at offset ${offset}` : ""}`;
  throw new CommandError(EXIT.input, `"${file}" ${cause}; pass the node, file and offset that another tool returned`);
}

export const recordRoute = eventRoute({
  name: "explore/record",
  summary: "Return a record with its fields.",
  body: POSITION,
  run: (position, context, emit: Emit<RecordEvent>) =>
    withRecord(context, position, ", _pattern, *", async ({ row, columns }) => {
      const record = recordOf(row.slice(0, RECORD_COLUMN_COUNT));
      const termOf = (name: string, value: string): string | null =>
        value.length <= MAX_TERM_CHARACTERS ? fieldTerm(name, value) : null;
      const own = columns.flatMap(({ name, type }, index) => {
        const value = row[index] ?? null;
        if (index <= RECORD_COLUMN_COUNT || value === null || type === "timestamp" || /^(?:level|severity)$/.test(name))
          return [];
        const shown = plainText(value, type);
        return { name, value: shown, term: isSearchable(name) ? termOf(name, shown) : null };
      });
      // Keys that the format's sample lacks are not among the columns.
      const keys = fieldsOfRecord(unwrappedRecord(record)) ?? [];
      const inText = [...embeddedValuesOf(record)]
        .filter(([name]) => ![...keys, ...columns].some((other) => other.name.toLowerCase() === name.toLowerCase()))
        .map(([name, value]) => ({ name: embeddedSearchName(name), value }));
      const unlisted = [...keys, ...inText]
        .filter(({ name }) => !columns.some((column) => column.name === name))
        .map((field) => ({ ...field, term: /^[\w.@-]+$/.test(field.name) ? termOf(field.name, field.value) : null }));
      const origin = Object.entries({ level: record.level, node: record.node, file: record.file }).flatMap(
        ([name, value]) => (value === null ? [] : { name, value, term: termOf(`_${name}`, value) }),
      );
      const { key: _, ...names } = parsePodPath(record.file) ?? { key: "" };
      const pod = Object.entries<string>(names).map(([name, value]) => ({
        name: `_${name}`,
        value,
        term: termOf(`_${name}`, value),
      }));
      const fields = [...own, ...unlisted, ...pod, ...origin].filter(({ value }) => value !== record.message);
      const [traced] = TRACE_FIELDS.flatMap((known) => fields.filter(({ name }) => known.test(name)));
      const traceId = traced?.value || (TRACE_ID.exec(record.raw)?.[0] ?? null);
      const patternTerm = termOf("_pattern", String(row[RECORD_COLUMN_COUNT]));
      await emit({ type: "record", raw: record.raw, fields, patternTerm, traceId });
    }),
});

export const contextRoute = eventRoute({
  name: "explore/context",
  summary: "Return the lines around a record, oldest first.",
  body: {
    ...POSITION,
    scope: choice("Where the lines come from. The default is the record's file.", ["file", "node", "all"]),
    count: integer("The number of lines on each side. The default is 50.", 1, 2000),
  },
  async run({ scope = "file", count = 50, ...position }, context, emit: Emit<LinesEvent>) {
    const { matches, coverage } = await readContext(context, position, scope, count);
    const lines = matches.map(lineMaker(parseSearch("")));
    await emit({ type: "lines", lines, cursor: null, coverage: coverageOf(coverage) });
  },
});

/** Returns a record and up to `count` records on each side, oldest first. Throws if there is no such record. */
export const readContext = (
  context: EventContext,
  position: Position,
  within: "file" | "node" | "all",
  count: number,
): Promise<{ readonly matches: readonly Match[]; readonly coverage: SearchCoverage }> =>
  withRecord(context, position, "", async ({ row }, snapshot) => {
    const record = recordOf(row);
    const [anchor = matchOf(record)] = await withNeighborTimes(snapshot, [record]);
    const files = [record.file, ...snapshot.paths].map((path) => ({ path, node: record.node }));
    const search = parseSearch((within === "node" && position.node && machineOf(files)?.search(position.node)) || "");
    const query = new MatchQuery(snapshot, { search, before: count, after: count });
    const matches =
      within === "file" || anchor.time === null
        ? (await withContext(snapshot, query.request, [anchor])).flat().map((one) => matchOf(one))
        : await aroundInTime(query, anchor, count);
    return { matches, coverage: query.coverage };
  });

/** Returns up to `count` matches on each side of the anchor, and none that are more than an hour before it. */
async function aroundInTime(query: MatchQuery, anchor: Match, count: number): Promise<readonly Match[]> {
  const anchorMs = msOf(anchor.time ?? 0n);
  const later = await query.records({
    condition: `_time IS NOT NULL AND NOT ${cursorCondition(anchor)}`,
    clauses: `ORDER BY ${OLDEST_FIRST} LIMIT ${count + 1}`,
    seek: { sinceMs: anchorMs },
  });
  // Searching backward from the last of them also finds the records without a timestamp.
  const last = later.at(-1) ?? anchor;
  const request = { ...query.request, sinceMs: anchorMs - HOUR_MS, cursor: { ...last, offset: last.offset + 1 } };
  const matches = await newestMatches(new MatchQuery(query.snapshot, request), 4 * count);
  const index = matches.findIndex((match) => compareRecords(match, anchor) >= 0);
  return matches.slice(Math.max(0, index - count), index + count + 1);
}
