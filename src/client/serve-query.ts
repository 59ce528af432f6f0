/** The child process of the library: runs the one query or search that its parent sends, and returns the result in blocks. */

import { once } from "node:events";
import { messageOf } from "../base/message-of.js";
import { requestInZone } from "../engine/front/formats.js";
import { type LogRecord, parseSearch, recordJson } from "../engine/front/search.js";
import { chosenMask, parseMaskChoice } from "../job/default-mask.js";
import { withMasks } from "../job/masks.js";
import { noteTexts } from "../job/note.js";
import type { LazyResultTable } from "../job/result.js";
import { MEMORY_SIZE_HINT, parseMemorySize } from "../runtime/memory-size.js";
import { platform } from "../runtime/platform.js";
import { errorCodeOf, exitCodeOf, usageError } from "./exit-codes.js";
import { explainedQuery } from "./explain-result.js";
import type {
  PatternsMessage,
  QueryMessage,
  Reply,
  Request,
  SearchMessage,
  TailMessage,
  WhyMessage,
} from "./library/messages.js";
import { publicValue } from "./library/row-objects.js";
import type { SearchSummary, Summary, Value, WhyAnswer } from "./library/types.js";
import { useCountriesOf } from "./local/own-countries.js";
import { logPatterns } from "./log-patterns.js";
import { missingLogsOf } from "./missing-text.js";
import { openClient } from "./open-client.js";
import type { ClientOptions, QueryResult, TimeRange } from "./query-client.js";
import { requireComplete } from "./require-complete.js";
import { parseCursor } from "./search/cursor.js";
import { searchLogs } from "./search/search-logs.js";
import { MAX_CONTEXT, MAX_LIMIT } from "./search/search-request.js";
import { timesOf, zoneNameOf } from "./time-range.js";

/** A block is sent when it reaches either limit. */
const BLOCK_ROWS = 1_000;
const BLOCK_CHARACTERS = 256 * 1024;

const MAX_THREADS = 256;

type Options = QueryMessage["options"];

const COMMON_OPTIONS = [
  "files",
  "node",
  "format",
  "since",
  "until",
  "tz",
  "logTz",
  "mask",
  "threads",
  "memory",
  "countries",
  "allowIncomplete",
] as const;
const SEARCH_OPTIONS: readonly (keyof SearchMessage["options"])[] = [
  ...COMMON_OPTIONS,
  "limit",
  "cursor",
  "before",
  "after",
  "seek",
];

/** Serves one query. The parent ends this process, which also exits if the parent does. */
export async function serveQuery(): Promise<void> {
  process.once("disconnect", () => (platform.interruptsByDisconnect ? platform.interruptSelf() : process.exit()));
  const [message] = (await once(process, "message")) as [Exclude<Request, "more">];
  let last: Reply;
  try {
    if (message.kind === "tail") last = await runTail(message);
    else if (message.kind === "why") last = { kind: "why-end", answer: await runWhy(message) };
    else if (message.kind === "patterns") last = await runPatterns(message);
    else if (message.kind === "search") last = { kind: "search-end", summary: await runSearch(message) };
    else last = { kind: "end", summary: await runQuery(message) };
  } catch (error) {
    const exitCode = exitCodeOf(error);
    last = { kind: "failed", code: errorCodeOf(error, exitCode), exitCode, message: messageOf(error) };
  }
  await send(last);
}

async function runQuery(message: QueryMessage): Promise<Summary> {
  const { settings, times } = settingsOf(message.options, COMMON_OPTIONS);
  if (message.kind === "run") {
    const { client, request } = await (await import("./run/run-job.js")).openJob(message.path, settings);
    return await client.query({ ...request, ...times }, deliver);
  }
  const { sql } = message;
  const client = await openClient(settings, sql);
  return await explainedQuery(client, settings, { sql, ...times }, deliver);
}

async function runSearch({ text, options }: SearchMessage): Promise<SearchSummary> {
  const { settings, times } = settingsOf(options, SEARCH_OPTIONS);
  const { limit, before, after, seek, cursor } = options;
  checkCounts(options);
  if (cursor !== undefined && limit === undefined) throw usageError("cursor needs limit, the size of a page");
  const position = cursor === undefined ? undefined : parseCursor(cursor);
  const request = { ...times, search: parseSearch(text), limit, before, after, seeks: seek, cursor: position };
  const events = { onRecords: sendRecords, onColumns: sendRows };
  const { status, lines: _, notes, ...summary } = await searchLogs(settings, request, events);
  requireComplete({ status, notes }, options.allowIncomplete);
  return { ...summary, notes: noteTexts(notes), ...missingLogsOf(status) };
}

async function runPatterns({ options }: PatternsMessage): Promise<Reply> {
  const { settings, times } = settingsOf(options, [...COMMON_OPTIONS, "search", "seek"]);
  const search = options.search === undefined ? undefined : parseSearch(options.search);
  const { value, status, notes } = await logPatterns(settings, { ...times, search, seeks: options.seek });
  requireComplete({ status, notes }, options.allowIncomplete);
  const { patterns, lines, timeline = null } = value;
  return { kind: "patterns", result: { patterns, lines, timeline, ...missingLogsOf(status), notes: noteTexts(notes) } };
}

async function runTail({ text, options }: TailMessage): Promise<never> {
  const names = SEARCH_OPTIONS.filter((name) => !["until", "cursor", "allowIncomplete"].includes(name));
  const { settings, times } = settingsOf(options, names);
  checkCounts(options);
  if (settings.inputs.includes("-")) throw usageError("the library cannot follow standard input; name the files");
  const { since, limit = since === undefined ? 0 : undefined, before, after, seek } = options;
  const request = { ...times, search: parseSearch(text), limit, before, after, seeks: seek };
  const { Tail } = await import("./tail/tail-logs.js");
  await new Tail(settings, request, {
    onStart: () => sendAndWait({ kind: "tail-start" }),
    onRecords: sendRecords,
    onGap: (gap) => sendAndWait({ kind: "gap", gap }),
  }).run();
  throw new Error("the tail ended unexpectedly");
}

async function runWhy({ options }: WhyMessage): Promise<WhyAnswer<null>> {
  const names = [...COMMON_OPTIONS, "search", "slow", "from", "to", "baseline", "baselineInput", "seek"];
  const { settings, times } = settingsOf(options, names);
  const { slow, baseline, seek: seeks, from, to, tz } = options;
  if (![undefined, "same-time", "before"].includes(baseline))
    throw usageError('baseline must be "same-time" or "before"');
  const { whyJson, whyLogs, windowOf } = await import("./why-logs.js");
  const window = windowOf({ from: asText(from), to: asText(to), tz }, "");
  const search = options.search === undefined ? undefined : parseSearch(options.search);
  const inputs = [options.baselineInput ?? []].flat();
  const baselineLogs = inputs.length === 0 ? undefined : { ...settings, inputs };
  const request = { ...times, baselineLogs, search, slow, window, baseline, seeks, searchesEarlier: true };
  const analyzed = await whyLogs(settings, request);
  requireComplete(analyzed, options.allowIncomplete);
  return { ...whyJson(analyzed), notes: noteTexts(analyzed.notes) };
}

function checkCounts({ limit, before, after }: SearchMessage["options"]): void {
  checkInteger("limit", limit, 0, MAX_LIMIT);
  checkInteger("before", before, 0, MAX_CONTEXT);
  checkInteger("after", after, 0, MAX_CONTEXT);
}

async function sendRecords(records: readonly LogRecord[]): Promise<void> {
  for (let start = 0; start < records.length; start += BLOCK_ROWS) {
    await sendAndWait({ kind: "records", records: records.slice(start, start + BLOCK_ROWS).map(recordJson) });
  }
}

function settingsOf(
  options: Options,
  names: readonly string[],
): { readonly settings: ClientOptions; readonly times: TimeRange } {
  rejectUnknownOptions(options, names);
  useCountriesOf(options.countries);
  const { files = [], node, allowIncomplete, since, until, tz } = options;
  const format = withMaskOption(requestInZone(options.format, zoneNameOf(options.logTz, "logTz")), options.mask);
  const times = timesOf({ since: asText(since), until: asText(until), tz }, undefined, "");
  const settings = { inputs: [files].flat(), node, format, allowIncomplete, ...sizesOf(options) };
  return { settings: { ...settings, cancelsOnInterrupt: true }, times };
}

function withMaskOption(format: string | undefined, mask: string | undefined): string | undefined {
  try {
    return mask === undefined ? format : withMasks(format, { requested: chosenMask(parseMaskChoice(String(mask))) });
  } catch (error) {
    throw usageError(messageOf(error));
  }
}

const asText = (time: string | Date | undefined): string | undefined =>
  time instanceof Date ? time.toISOString() : time;

function rejectUnknownOptions(options: Options, names: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  throw usageError(`unknown query option ${JSON.stringify(unknown)}; the options are ${names.join(", ")}, signal`);
}

function checkInteger(name: string, value: number | undefined, min: number, max: number): void {
  if (value === undefined || (Number.isInteger(value) && value >= min && value <= max)) return;
  throw usageError(`${name} must be an integer from ${min} to ${max}, not ${value}`);
}

function sizesOf({ threads, memory }: Options): Pick<ClientOptions, "threads" | "memoryBytes"> {
  checkInteger("threads", threads, 1, MAX_THREADS);
  const memoryBytes = memory === undefined ? undefined : parseMemorySize(memory);
  if (memory !== undefined && memoryBytes === undefined) throw usageError(`memory: ${MEMORY_SIZE_HINT}`);
  return { threads, memoryBytes };
}

/** Sends the columns, then each block of rows when the parent requests it. */
async function deliver({ table, status: { missing }, notes }: QueryResult): Promise<Summary> {
  await sendAndWait({ kind: "columns", columns: table.columns });
  await sendRows(table);
  const { lines, bytes, unparsed, malformedFields } = table.counters;
  return { lines, bytes, unparsed, malformedFields, missing, notes: noteTexts(notes) };
}

async function sendRows({ columns, rows }: Pick<LazyResultTable, "columns" | "rows">): Promise<void> {
  if (rows.batches !== undefined) {
    for (const batch of rows.batches()) await sendAndWait({ kind: "batch", columns, batch });
    return;
  }
  let block: (readonly Value[])[] = [];
  let characters = 0;
  for (const row of rows) {
    const values = row.map((value, index) => publicValue(value, columns[index]?.type ?? "string"));
    for (const value of values) if (typeof value === "string") characters += value.length;
    block.push(values);
    if (block.length < BLOCK_ROWS && characters < BLOCK_CHARACTERS) continue;
    await sendAndWait({ kind: "rows", rows: block });
    block = [];
    characters = 0;
  }
  if (block.length > 0) await sendAndWait({ kind: "rows", rows: block });
}

async function sendAndWait(reply: Reply): Promise<void> {
  const more = once(process, "message");
  await send(reply);
  await more;
}

const send = (reply: Reply): Promise<void> =>
  new Promise((resolve) => {
    if (process.send === undefined) resolve();
    else process.send(reply, undefined, undefined, () => resolve());
  });
