/** The tools that return records: `search` and `context`. */

import { groupsOf } from "../base/group-by.js";
import { parseCursor } from "../client/search/cursor.js";
import { timesOf } from "../client/time-range.js";
import { type LogRecord, parseSearch } from "../engine/front/search.js";
import { isoTimestamp } from "../engine/front/time.js";
import { readContext } from "../service/operations/read-context.js";
import { choice, integer, required, text } from "../service/parameters.js";
import { optionsOf } from "../service/scope.js";
import { findAndMaskRecords, findRecords } from "./masked-search.js";
import { SEARCH_TEXT, SELECTION } from "./selection.js";
import { type Shorten, tool } from "./tool.js";

const DEFAULT_MATCHES = 10;
const DEFAULT_CONTEXT = 10;

/** Groups the records by file, so that each name appears once. */
function byFile(records: readonly LogRecord[], shorten: Shorten): readonly object[] {
  return groupsOf(records, ({ node, file }) => JSON.stringify([node, file])).map((group) => ({
    node: group[0].node ?? undefined,
    file: group[0].file,
    records: group.map(({ offset, time, raw }) => ({
      offset,
      time: time === null ? undefined : isoTimestamp(time),
      text: shorten(raw),
    })),
  }));
}

export const searchTool = tool({
  name: "search",
  summary: "Count the records that match a search, and return the newest. Pass a record's position to `context`.",
  body: {
    text: required(SEARCH_TEXT),
    ...SELECTION,
    limit: integer(`The number of records to return. The default is ${DEFAULT_MATCHES}.`, 0, 100),
    cursor: text("The cursor of an earlier answer to the same search, to get older matches."),
  },
  async run({ text, inputs, limit = DEFAULT_MATCHES, cursor, ...times }, scope) {
    const request = {
      ...timesOf({ ...times, seek: false }, undefined, ""),
      search: parseSearch(text),
      limit,
      cursor: cursor === undefined ? undefined : parseCursor(cursor),
      countsAll: true,
    };
    const find = scope.hasOnlyDefaultMask === true ? findAndMaskRecords : findRecords;
    const { records, total: matches, summary } = await find(await optionsOf(scope, inputs), request);
    return {
      ...summary,
      items: records.length,
      content(shown, shorten) {
        const paging =
          shown < records.length
            ? { advice: "The answer is full. Pass a lower limit to get a cursor, or narrow the search." }
            : { cursor: summary.cursor ?? undefined };
        return {
          facts: { matches, shown, omitted: matches - shown, ...paging },
          logData: byFile(records.slice(records.length - shown), shorten),
        };
      },
    };
  },
});

export const contextTool = tool({
  name: "context",
  summary: "Return the records around one that `search`, `patterns` or `why` returned, given its position.",
  body: {
    file: required(text("The file of the record.")),
    offset: required(integer("The offset of the record.", 0, Number.MAX_SAFE_INTEGER)),
    node: text("The node of the record, if it has one."),
    count: integer(`The number of records on each side. The default is ${DEFAULT_CONTEXT}.`, 0, 100),
    scope: choice("Take them from the same file (the default), the same machine, or all logs.", [
      "file",
      "node",
      "all",
    ]),
  },
  async run({ count = DEFAULT_CONTEXT, scope: within = "file", ...position }, scope) {
    const context = { options: await optionsOf(scope), scope };
    const { matches, coverage } = await readContext(context, { ...position, timeMs: undefined }, within, count);
    const records = matches.map(({ record }) => record);
    const anchor = records.findIndex(({ file, offset }) => file === position.file && offset === position.offset);
    return {
      ...coverage,
      items: records.length,
      content(shown, shorten) {
        const start = Math.max(0, Math.min(anchor - (shown >> 1), records.length - shown));
        return {
          facts: { records: records.length, shown, omitted: records.length - shown },
          logData: byFile(records.slice(start, start + shown), shorten),
        };
      },
    };
  },
});
