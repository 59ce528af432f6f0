import { requireComplete } from "../../client/require-complete.js";
import { parseCursor } from "../../client/search/cursor.js";
import { RECORD_KEY_COLUMNS } from "../../client/search/record-columns.js";
import { searchLogs } from "../../client/search/search-logs.js";
import { MAX_CONTEXT, MAX_LIMIT } from "../../client/search/search-request.js";
import { timesOf } from "../../client/time-range.js";
import { type LogRecord, parseSearch } from "../../engine/front/search.js";
import { NO_COUNTERS, type Value } from "../../job/result.js";
import { OUTPUT, OUTPUTS, sendTable } from "../../service/operations/tables.js";
import { flag, integer, required, SELECTION, text } from "../../service/parameters.js";
import { route } from "../../service/route.js";
import { optionsOf } from "../../service/scope.js";

const DEFAULT_LIMIT = 1_000;
const MAX_LIGHT_RECORDS = 10_000;

export const searchRoute = route({
  name: "search",
  summary:
    "Stream the newest matching records, oldest first. The header Logmr-Cursor is set if there are older ones, " +
    "and Logmr-Missing if an incomplete result was allowed.",
  body: {
    text: required(text("The search, such as `timeout level:error`. An empty search matches every record.")),
    ...SELECTION,
    limit: integer(`The number of matches. The default is ${DEFAULT_LIMIT}.`, 1, MAX_LIMIT),
    cursor: text("The Logmr-Cursor of an earlier response, to get the next page of older matches."),
    before: integer("The number of context records before each match.", 0, MAX_CONTEXT),
    after: integer("The number of context records after each match.", 0, MAX_CONTEXT),
    seek: flag("True finds the start time by binary search, and false also reads files with an old modification time."),
    allowIncomplete: flag("Return a partial result if some input is unavailable."),
    output: OUTPUT,
  },
  outputs: OUTPUTS,
  isLight: ({ limit = 0, before = 0, after = 0 }) =>
    Number(limit || DEFAULT_LIMIT) * (1 + Number(before) + Number(after)) <= MAX_LIGHT_RECORDS,
  async run(body, scope, reply) {
    const { limit = DEFAULT_LIMIT, before, after, seek: seeks } = body;
    const cursor = body.cursor === undefined ? undefined : parseCursor(body.cursor);
    const times = timesOf({ ...body, seek: false }, undefined, "");
    const request = { ...times, search: parseSearch(body.text), limit, before, after, seeks, cursor };
    // The headers depend on the whole search, so its records are held until it ends.
    const rows: (readonly Value[])[] = [];
    const onRecords = (records: readonly LogRecord[]): void => {
      for (const { time, level, message, raw, node, file, offset, match } of records) {
        rows.push([time, level, message, raw, node, file, BigInt(offset), match]);
      }
    };
    // Without a late node, the search would only fail.
    const caller = scope.caller && { ...scope.caller, omitsLateNodes: body.allowIncomplete };
    const summary = await searchLogs(await optionsOf({ ...scope, caller }, body.inputs), request, { onRecords });
    requireComplete(summary, body.allowIncomplete);
    const table = { columns: RECORD_KEY_COLUMNS, rows, counters: NO_COUNTERS };
    await sendTable(reply, body.output ?? "json", { ...summary, table }, summary.cursor);
  },
});
