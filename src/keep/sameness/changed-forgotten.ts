/**
 * Finds the forgotten records of some logs in a text in which lines have both changed and moved. Only records with the timestamp
 * of a forgotten one are candidates. Each is paired with the old record of that timestamp that it resembles most.
 */

import { countBefore } from "../../base/binary-search.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { union } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import type { TimeBounds } from "../segments/segment-format.js";
import type { ComparedText, OldText } from "./rewritten-range.js";
import { type TimedRecord, visitRecords } from "./timed-records.js";

/** The records that are compared must fit into this much memory. */
const MAX_BYTES = 64 * 2 ** 20;
const RECORD_BYTES = 120;
/** A word that more records of one timestamp have does not distinguish them. */
const MAX_RECORDS_PER_WORD = 32;

export interface SourceLog {
  readonly text: OldText;
  /** Its forgotten ranges. */
  readonly holes: readonly ByteRange[];
  readonly times: TimeBounds | undefined;
}

type OldRecord = TimedRecord & { readonly isForgotten: boolean };

/** The records of one timestamp. */
interface Group {
  readonly old: OldRecord[];
  readonly next: TimedRecord[];
}

const includes = (ranges: readonly ByteRange[], value: number): boolean =>
  (ranges[countBefore(ranges, ({ end }) => end <= value)]?.start ?? Number.POSITIVE_INFINITY) <= value;

/** Returns the times that a log's forgotten records may have. Without their text, the neighbors of each hole bound them. */
async function* suspectTimesOf({ text, holes, times }: SourceLog, format: string): AsyncGenerator<void, ByteRange[]> {
  const found: ByteRange[] = [];
  if (holes.length === 0 || times === undefined) return found;
  let [index, beforeMs, latestMs, disorderMs] = [0, times[0], times[0], 0];
  const addHole = (afterMs: number): void =>
    void found.push({ start: Math.min(beforeMs, afterMs), end: Math.max(beforeMs, afterMs) + 1 });
  yield* visitRecords(text, { format }, ({ start, timeMs }) => {
    if (text.isWhole) {
      if (includes(holes, start)) found.push({ start: timeMs, end: timeMs + 1 });
      return;
    }
    for (; (holes[index]?.start ?? Number.POSITIVE_INFINITY) <= start; index += 1) addHole(timeMs);
    [beforeMs, latestMs, disorderMs] = [timeMs, Math.max(latestMs, timeMs), Math.max(disorderMs, latestMs - timeMs)];
  });
  if (text.isWhole) return found;
  if (index < holes.length) addHole(times[1]);
  const outlined = [text.forgotten?.first.times, text.forgotten?.last.times].flatMap((bounds) =>
    bounds === undefined ? [] : { start: bounds[0], end: bounds[1] + 1 },
  );
  const widen = ({ start, end }: ByteRange): ByteRange => ({
    start: Math.max(times[0], start - disorderMs),
    end: Math.min(times[1] + 1, end + disorderMs),
  });
  return [...outlined, ...found.map(widen)];
}

const wordsOf = ({ text }: TimedRecord): ReadonlySet<string> => new Set(text.split(/\W+/));

/** Maps new records to their old versions: first by equal text, and then by the rare words that they share. */
function pairsOf({ old, next }: Group): ReadonlyMap<TimedRecord, OldRecord> {
  const [pairs, byText] = [new Map<TimedRecord, OldRecord>(), new Map<string, OldRecord[]>()];
  for (const record of old) getOrCreate(byText, record.text, () => []).push(record);
  for (const record of next) {
    const equal = byText.get(record.text)?.pop();
    if (equal !== undefined) pairs.set(record, equal);
  }
  const [free, byWord] = [new Set([...byText.values()].flat()), new Map<string, OldRecord[]>()];
  for (const record of free) for (const word of wordsOf(record)) getOrCreate(byWord, word, () => []).push(record);
  const ranked = next.flatMap((record) => {
    const scores = new Map<OldRecord, number>();
    for (const word of pairs.has(record) ? [] : wordsOf(record)) {
      const holders = byWord.get(word) ?? [];
      if (holders.length <= MAX_RECORDS_PER_WORD)
        for (const one of holders) scores.set(one, (scores.get(one) ?? 0) + 1 / holders.length);
    }
    return [...scores].map(([one, score]) => ({ record, one, score, growth: record.text.length - one.text.length }));
  });
  ranked.sort((left, right) => right.score - left.score || Math.abs(left.growth) - Math.abs(right.growth));
  for (const { record, one } of ranked) if (!pairs.has(record) && free.delete(one)) pairs.set(record, one);
  return pairs;
}

/** With `lacksText`, the old records do not include all forgotten ones. */
function forgottenIn(group: Group, lacksText: boolean): readonly ByteRange[] {
  const pairs = pairsOf(group);
  const paired = new Set(pairs.values());
  const isMissing =
    (lacksText && group.next.length > group.old.length) || group.old.some((one) => one.isForgotten && !paired.has(one));
  return group.next.filter((record) => pairs.get(record)?.isForgotten ?? isMissing);
}

/** Returns undefined if too many records are candidates. Yields after each read. `format` is that of the logs. */
export async function* changedForgotten(
  logs: readonly SourceLog[],
  next: ComparedText,
  format: string,
): AsyncGenerator<void, readonly ByteRange[] | undefined> {
  let [suspect, lacking]: [ByteRange[], ByteRange[]] = [[], []];
  for (const log of logs) {
    const times = yield* suspectTimesOf(log, format);
    suspect = union([...suspect, ...times]);
    if (!log.text.isWhole) lacking = union([...lacking, ...times]);
  }
  // `sort` puts the lines without timestamps after an unrelated record.
  const maxBytes = 2 * logs.flatMap(({ holes }) => holes).reduce((max, one) => Math.max(max, one.end - one.start), 0);
  const groups = new Map<number, Group>();
  let bytes = 0;
  const groupOf = ({ timeMs, text }: TimedRecord): Group | undefined => {
    if (!includes(suspect, timeMs)) return undefined;
    bytes += RECORD_BYTES + text.length;
    return bytes > MAX_BYTES ? undefined : getOrCreate(groups, timeMs, () => ({ old: [], next: [] }));
  };
  for (const { text, holes } of logs) {
    yield* visitRecords(text, { format, maxBytes }, (record) =>
      groupOf(record)?.old.push({ ...record, isForgotten: includes(holes, record.start) }),
    );
  }
  yield* visitRecords(next, { format, maxBytes }, (record) => groupOf(record)?.next.push(record));
  if (bytes > MAX_BYTES) return undefined;
  return union([...groups].flatMap(([timeMs, group]) => forgottenIn(group, includes(lacking, timeMs))));
}
