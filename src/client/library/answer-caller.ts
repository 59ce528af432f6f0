/** The other end of `answering-process.ts`: answers the one question that the parent process sends, a block of rows at a time. */

import { once } from "node:events";
import { isoTimestamp } from "../../engine/functions/scalar/calendar.js";
import type { Value as InnerValue, ResultColumn } from "../../job/result.js";
import { MEMORY_SIZE_HINT, parseMemorySize } from "../../runtime/memory-size.js";
import { CommandError, EXIT, exitCodeOf } from "../exit-codes.js";
import { useCountriesOf } from "../local/own-countries.js";
import { openClient } from "../open-client.js";
import type { ClientOptions, QueryResult } from "../query-client.js";
import { timesOf } from "../time-range.js";
import type { Question, Reply } from "./messages.js";
import type { Summary, Value } from "./types.js";

/** A block is sent when it has as many rows, or as many characters of text. */
const BLOCK_ROWS = 1_000;
const BLOCK_CHARACTERS = 256 * 1024;

const MAX_THREADS = 256;

type Options = Question["options"];

const OPTION_NAMES: Readonly<Record<keyof Options, true>> = {
  ...{ files: true, node: true, format: true, since: true, until: true, tz: true },
  ...{ threads: true, memory: true, allowIncomplete: true, countries: true },
};

/** Answers the question that comes. The caller ends this process, or it ends with the caller's. */
export async function answerCaller(): Promise<void> {
  process.once("disconnect", () => process.exit());
  const [question] = (await once(process, "message")) as [Question];
  let last: Reply;
  try {
    last = { kind: "end", summary: await answer(question) };
  } catch (error) {
    last = failure(error);
  }
  await say(last);
}

function failure(error: unknown): Reply {
  const exitCode = exitCodeOf(error);
  const ownCode = error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : undefined;
  const code = ownCode ?? Object.entries(EXIT).find(([, value]) => value === exitCode)?.[0] ?? "internal";
  return { kind: "failed", code, exitCode, message: error instanceof Error ? error.message : String(error) };
}

async function answer({ sql, options }: Question): Promise<Summary> {
  refuseUnknown(options);
  useCountriesOf(options.countries);
  const { files = [], node, format, allowIncomplete, since, until, tz } = options;
  const asText = (time: string | Date | undefined) => (time instanceof Date ? time.toISOString() : time);
  const times = timesOf({ since: asText(since), until: asText(until), tz }, undefined, "");
  const settings = { inputs: [files].flat(), node, format, allowIncomplete, ...sizesOf(options) };
  const client = await openClient({ ...settings, cancelsOnInterrupt: true }, sql);
  return await client.query({ sql, ...times }, deliver);
}

const usage = (problem: string): CommandError => new CommandError(EXIT.usage, problem);

function refuseUnknown(options: Options): void {
  const unknown = Object.keys(options).find((name) => !(name in OPTION_NAMES));
  if (unknown === undefined) return;
  throw usage(
    `query has no option ${JSON.stringify(unknown)}: it takes ${Object.keys(OPTION_NAMES).join(", ")}, signal`,
  );
}

function sizesOf({ threads, memory }: Options): Pick<ClientOptions, "threads" | "memoryBytes"> {
  if (threads !== undefined && !(Number.isInteger(threads) && threads >= 1 && threads <= MAX_THREADS)) {
    throw usage(`threads is a whole number from 1 to ${MAX_THREADS}, not ${threads}`);
  }
  const memoryBytes = memory === undefined ? undefined : parseMemorySize(memory);
  if (memory !== undefined && memoryBytes === undefined) throw usage(`memory: ${MEMORY_SIZE_HINT}`);
  return { threads, memoryBytes };
}

/** The first reply has the columns; each that follows waits for the caller to ask for it. */
async function deliver({ table, status: { missing }, notes }: QueryResult): Promise<Summary> {
  const { columns, rows, counters } = table;
  await sayAndWait({ kind: "columns", columns });
  let block: (readonly Value[])[] = [];
  let characters = 0;
  for (const row of rows) {
    const values = row.map((value, index) => outerValue(value, columns[index]?.type ?? "string"));
    for (const value of values) if (typeof value === "string") characters += value.length;
    block.push(values);
    if (block.length < BLOCK_ROWS && characters < BLOCK_CHARACTERS) continue;
    await sayAndWait({ kind: "rows", rows: block });
    block = [];
    characters = 0;
  }
  if (block.length > 0) await sayAndWait({ kind: "rows", rows: block });
  const { lines, bytes, unparsed, malformedFields } = counters;
  return { lines, bytes, unparsed, malformedFields, missing, notes };
}

function outerValue(value: InnerValue, type: ResultColumn["type"]): Value {
  if (typeof value !== "bigint") return value;
  if (type === "timestamp") return isoTimestamp(value);
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

async function sayAndWait(reply: Reply): Promise<void> {
  const more = once(process, "message");
  await say(reply);
  await more;
}

const say = (reply: Reply): Promise<void> =>
  new Promise((resolve) => {
    if (process.send === undefined) resolve();
    else process.send(reply, undefined, undefined, () => resolve());
  });
