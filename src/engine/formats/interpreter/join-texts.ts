/** Reference implementation of the kernel that joins wrapped lines by their inner text. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { startsWithRole } from "../crashes/crash-starts.js";
import { type CrashRole, crashRolesOf } from "../crashes/find-crashes.js";
import type { LogRecord } from "../lines/lines.js";
import {
  crashWindowOf,
  entryGapOf,
  isException,
  RULES,
  WRAPPED_REACH_BYTES,
  wrappedReachOf,
} from "../lines/record-shapes.js";
import { type Format, fieldNamed, keepEmpty, type RecordJoin } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { runFieldProgram } from "./field-program.js";

const MAX_LINES = 1000;
const MAX_LINE_BYTES = 1024 * 1024;
export const DOCKER_PART_BYTES = 16 * 1024 - 4;
const WITHIN = "text within";
const LINE_END = new Uint8Array([0x0a]);

/** A record being assembled. `texts` are the inner texts. */
interface OpenRecord {
  readonly lines: Uint8Array[];
  readonly texts: WrappedLine[];
  readonly isOpen: boolean;
}

/** Joins lines into records, ordered by their first line. */
export const joinWrapped = (
  join: RecordJoin,
  lines: readonly Uint8Array[],
  reachBytes = wrappedReachOf(join),
): readonly LogRecord[] => openRecords(join, lines, reachBytes).map(recordOf);

export interface InnerLines {
  readonly lines: readonly Uint8Array[];
  /** Whether any of them lacks its last part, which may follow later. */
  readonly hasPartialLine: boolean;
}

/** Returns the inner text of each line, with partial lines joined. Drops lines that the wrapper does not parse. */
export function innerTexts({ startShapes: _, ...join }: RecordJoin, lines: readonly Uint8Array[]): InnerLines {
  const records = openRecords(join, lines, WRAPPED_REACH_BYTES).filter(({ texts }) => texts.length > 0);
  return {
    lines: records.map(({ texts }) => concatenated(texts.map(({ text }) => text))),
    hasPartialLine: records.some(({ texts }) => texts.at(-1)?.isPart),
  };
}

function openRecords(join: RecordJoin, lines: readonly Uint8Array[], reachBytes: number): readonly OpenRecord[] {
  const records: OpenRecord[] = [];
  const streams = new Map<string, OpenRecord>();
  const read = wrapperReader(join);
  const gapBytes = join.entries === undefined ? 0 : entryGapOf(reachBytes);
  const unwrapped = lines.map(read);
  const roles = wrappedRolesOf(join, unwrapped, reachBytes);
  let previous: WrappedLine | undefined;
  for (const [index, line] of lines.entries()) {
    const wrapped = unwrapped[index];
    const row = wrapped ?? bareLineOf(join, line, previous);
    previous = row;
    if (row === undefined) {
      records.push({ lines: [line], texts: [], isOpen: false });
      continue;
    }
    const last = streams.get(row.stream);
    const distance = last === undefined ? 0 : line.byteOffset - (last.lines[0]?.byteOffset ?? 0);
    const mayGoOn =
      distance <= reachBytes - gapBytes && line.length <= MAX_LINE_BYTES && (last?.lines.length ?? 0) < MAX_LINES;
    const role = roles.get(row);
    // A crash does not belong to a record that its stream wrote long ago.
    const isRecent = row.offset - (last?.texts.at(-1)?.offset ?? 0) <= crashWindowOf(reachBytes);
    const open = last?.isOpen === true && mayGoOn && isRecent ? last.texts[0]?.text : undefined;
    const isFirst =
      (join.startShapes !== undefined && startsWithRole(row.text, join.startShapes, role, open)) ||
      (join.entries !== undefined && !mayFollow(last?.texts.at(-1), row, gapBytes, role));
    const continues = last?.texts.at(-1)?.isPart === true || (last?.isOpen === true && !isFirst);
    if (last !== undefined && continues && mayGoOn) {
      last.lines.push(line);
      last.texts.push(row);
    } else if (wrapped === undefined) {
      records.push({ lines: [line], texts: [], isOpen: false });
      previous = undefined;
    } else {
      const record = { lines: [line], texts: [row], isOpen: isFirst };
      records.push(record);
      streams.set(row.stream, record);
    }
  }
  return records;
}

/** Returns the roles of the lines that are in crashes. The later parts of a split line have none. */
function wrappedRolesOf(
  { startShapes }: RecordJoin,
  rows: readonly (WrappedLine | undefined)[],
  reachBytes: number,
): ReadonlyMap<WrappedLine, CrashRole> {
  if (startShapes?.includes(RULES.crashes) !== true) return new Map();
  const streams = new Map<string, WrappedLine[]>();
  for (const row of rows) if (row !== undefined) getOrCreate(streams, row.stream, () => []).push(row);
  return new Map(
    [...streams.values()].flatMap((all) => {
      const starts = all.filter((_, index) => all[index - 1]?.isPart !== true);
      const stream = starts.map(({ text, offset }) => ({ text, position: offset }));
      const roles = crashRolesOf(stream, startShapes, reachBytes);
      return starts.map((row, index) => [row, roles[index]] as const);
    }),
  );
}

/** Returns a line without the wrapper as a line of the stream of `previous`, if it may continue that. */
function bareLineOf(join: RecordJoin, line: Uint8Array, previous: WrappedLine | undefined): WrappedLine | undefined {
  if (join.takesBareLines !== true || join.startShapes === undefined || previous === undefined) return undefined;
  return { ...previous, text: line, offset: line.byteOffset };
}

const MAX_PAUSE_MICROS = 1_000_000n;
const INFO = "6";

/**
 * Whether a journal entry may continue the previous one of its process. It must follow closely, and must not have a priority of
 * its own. A JSON object is complete, and so is a stack trace before the next exception.
 */
function mayFollow(
  previous: WrappedLine | undefined,
  { text, offset, timeMicros, priority }: WrappedLine,
  gapBytes: number,
  role: CrashRole,
): boolean {
  if (previous === undefined || offset - previous.offset > gapBytes) return false;
  const pause = timeMicros - previous.timeMicros;
  if (pause > MAX_PAUSE_MICROS || -pause > MAX_PAUSE_MICROS) return false;
  const before = latin1Of(previous.text);
  if (priority !== INFO && priority !== previous.priority) return false;
  if (role === "inside") return true;
  if (/^\{.*\}$/s.test(before)) return false;
  return !isException(text) || !(isException(previous.text) || /^[\t ]*(?:at |\.\.\. |\})/.test(before));
}

function recordOf({ lines, texts }: OpenRecord): LogRecord {
  const [first] = lines;
  if (first === undefined || lines.length === 1) return { first: first ?? LINE_END, text: first ?? LINE_END, lines: 1 };
  const written = lines.slice(0, lines.findLastIndex(({ length }) => length > 0) + 1);
  const text = concatenated(written.flatMap((line, index) => (index === 0 ? [line] : [LINE_END, line])));
  const firstEnd = texts.findIndex(({ isPart }) => !isPart) + 1 || texts.length;
  const lastFull = texts.findLastIndex(({ text: part }) => part.length > 0);
  const joined = texts.slice(0, lastFull + 1).flatMap(({ text: part, isPart }, index) => {
    return isPart || index === lastFull ? [part] : [part, LINE_END];
  });
  const firstLength = texts.slice(0, firstEnd).reduce((sum, { text: part }) => sum + part.length, 0);
  return { first, text, lines: lines.length, inner: { text: concatenated(joined), firstLength } };
}

const concatenated = (parts: readonly Uint8Array[]): Uint8Array =>
  new Uint8Array(parts.length === 1 ? (parts[0] ?? []) : Buffer.concat(parts));

interface WrappedLine {
  readonly text: Uint8Array;
  readonly stream: string;
  readonly isPart: boolean;
  /** The offset of the line in its buffer. */
  readonly offset: number;
  /** For a journal entry. Otherwise 0 and empty. */
  readonly timeMicros: bigint;
  readonly priority: string;
}

/** Returns a function that unwraps a line, or returns undefined if the wrapper does not parse it. */
export function wrapperReader({
  wrapper,
  streams,
  part,
  cleanup,
  entries,
}: RecordJoin): (line: Uint8Array) => WrappedLine | undefined {
  const names = new Set([
    ...streams,
    ...(part === undefined ? [] : [part.field]),
    ...Object.values(entries ?? {}),
    WITHIN,
  ]);
  const format: Format = {
    name: "wrapper",
    description: "",
    required: wrapper.map(keepEmpty),
    optional: [{ kind: "rest", field: WITHIN }],
    derivations: [],
    fields: [...names].map((name) => fieldNamed(name)),
    ...(cleanup && { cleanup }),
  };
  return (line) => {
    if (line.length === 0) return undefined;
    const row = runFieldProgram(format, line, names);
    if (row === undefined) return undefined;
    const within = row.values.get(WITHIN);
    const tag = part === undefined ? undefined : row.values.get(part.field);
    const text = within instanceof Uint8Array ? within : new Uint8Array(within === null ? [0x2d] : []);
    const isPart =
      tag instanceof Uint8Array &&
      (part?.kind === "tag" ? tag[0] === 0x50 : tag.length >= DOCKER_PART_BYTES && tag.at(-1) !== 0x0a);
    const textOf = (name = ""): string => {
      const value = row.values.get(name);
      return value instanceof Uint8Array ? latin1Of(value) : "";
    };
    const time = row.values.get(entries?.time ?? "");
    const entry = { timeMicros: typeof time === "bigint" ? time : 0n, priority: textOf(entries?.priority).slice(0, 1) };
    return { text, stream: streams.map(textOf).join("\0"), isPart, offset: line.byteOffset, ...entry };
  };
}
