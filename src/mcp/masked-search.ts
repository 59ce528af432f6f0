/**
 * Searches under the default mask without masking whole logs, so that indexes apply. It searches the original text, and then reads
 * only the matches again, masked. Masking their text alone would miss a secret that only its surroundings reveal, such as a CSV header.
 */

import { indexAt, readRanges } from "../analysis/search/read-ranges.js";
import type { ClientOptions } from "../client/query-client.js";
import { type SearchSummary, searchLogs, withReachableLogs } from "../client/search/search-logs.js";
import type { SearchRequest } from "../client/search/search-request.js";
import { maskText } from "../engine/front/masking.js";
import { fieldTestsOf, fileKeyOf, type LogRecord, RECORD_COLUMNS } from "../engine/front/search.js";
import { DEFAULT_MASK } from "../job/default-mask.js";
import { extentOf } from "../job/extent.js";
import { withoutMasks } from "../job/masks.js";
import type { Note } from "../job/note.js";

export interface Found {
  readonly records: readonly LogRecord[];
  /** The number of all matches, including those that the limit omits. */
  readonly total: number;
  readonly summary: SearchSummary;
}

export async function findRecords(options: ClientOptions, request: SearchRequest): Promise<Found> {
  const records: LogRecord[] = [];
  let total = 0;
  const summary = await searchLogs(options, request, {
    onRecords: (found) => void records.push(...found),
    onCounts(counts) {
      total = counts.reduce((sum, [, count]) => sum + count, 0);
    },
  });
  return { records, total, summary };
}

/** Returns undefined if a file has changed since the search. */
async function readMasked(
  options: ClientOptions,
  request: SearchRequest,
  records: readonly LogRecord[],
): Promise<readonly LogRecord[] | undefined> {
  if (records.length === 0) return [];
  const ranges = records.map(({ node, file, offset }) => ({ node, file, start: offset, end: offset + 1 }));
  const byFile = await withReachableLogs({ ...options, extent: extentOf(request) }, "search", (snapshot) =>
    readRanges(snapshot, ranges, RECORD_COLUMNS),
  );
  const masked = records.flatMap((record) => {
    const near = byFile.get(fileKeyOf(record)) ?? [];
    const own = near[indexAt(near, record.offset)];
    const isSame = own?.offset === record.offset && Buffer.byteLength(own.raw) === Buffer.byteLength(record.raw);
    return isSame ? { ...own, time: record.time, match: true } : [];
  });
  return masked.length === records.length ? masked : undefined;
}

function maskedNote(note: Note): Note {
  const parameters = Object.entries(note.parameters).map(([name, value]) => [name, maskText(value, DEFAULT_MASK)]);
  return { ...note, text: maskText(note.text, DEFAULT_MASK), parameters: Object.fromEntries(parameters) };
}

/** Like {@link findRecords}, for `options` that have only the default mask. */
export async function findAndMaskRecords(options: ClientOptions, request: SearchRequest): Promise<Found> {
  // The values of fields are always read from masked input.
  if (fieldTestsOf(request.search.root).some(({ name }) => name !== "level"))
    return await findRecords(options, request);
  // An error can quote a log, so the masked search reports it.
  const found = await findRecords({ ...options, format: withoutMasks(options.format) }, request).catch(() => undefined);
  const records = found && (await readMasked(options, request, found.records));
  if (found === undefined || records === undefined) return await findRecords(options, request);
  return { ...found, records, summary: { ...found.summary, notes: found.summary.notes.map(maskedNote) } };
}
