/**
 * A journal as a feed. Whenever its files change, journalctl is run from the cursor of the last entry. A rotation, a crash of
 * journalctl and a restart of the node are therefore all the same case, and a glob also matches units that start later.
 */

import { setTimeout } from "node:timers/promises";
import { FormatError } from "../engine/front/formats.js";
import type { LogRecord } from "../engine/front/search.js";
import { QueryError } from "../engine/front/sql.js";
import type { FeedBatch, FileGap, FilePosition } from "../generated/logmr/v1/tail.js";
import type { JournalEntry } from "../sources/journal/export-parser.js";
import { layoutOf, listJournalFiles, stateOf } from "../sources/journal/journal-files.js";
import { JOURNAL, type JournalSelection } from "../sources/journal/journal-name.js";
import { journalBytes } from "../sources/journal/journal-source.js";
import { findEntry, readEntries } from "../sources/journal/journalctl.js";
import { InputError } from "../sources/model/input-error.js";
import { SAMPLE_BYTES } from "../sources/reading/sample.js";
import { CONTINUATION_MS, type Outlook, searchableBytes } from "./complete-records.js";
import { COUNTING, type FeedRequest, recordBatch } from "./feed.js";
import { RecordMatcher } from "./record-matcher.js";

const POLL_MS = 100;
/** The journal is also read this often while its files seem unchanged, because modification times are coarse. */
const MAX_PAUSE_MS = 2_000;
/** A failure is reported if it lasts this long. */
const GRACE_MS = 1_000;
/** Even if every byte must be escaped, an entry fits in one gRPC message. */
const MAX_ENTRY_BYTES = 512 * 1024;

type Place = Pick<JournalEntry, "cursor" | "timeMicros">;

/** Like `followFeed`. `path` names the journal in records and gaps. Throws an InputError if it is unreadable at the start. */
export async function* followJournal(
  selection: JournalSelection,
  path: string,
  request: FeedRequest,
  signal?: AbortSignal,
): AsyncGenerator<FeedBatch, void> {
  const feed = new JournalFeed(selection, path, request);
  yield await feed.start();
  let failingSinceMs: number | "reported" | undefined;
  while (signal?.aborted !== true) {
    const [startedMs, polledMs] = [performance.now(), Date.now()];
    try {
      yield* feed.poll();
      request.tally?.markCaughtUp(polledMs);
      if (request.tally !== undefined) yield recordBatch(path, []);
      failingSinceMs = undefined;
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      failingSinceMs ??= startedMs;
      if (failingSinceMs !== "reported" && startedMs - failingSinceMs >= GRACE_MS) {
        failingSinceMs = "reported";
        yield feed.gap("unreadable", error.message);
      }
    }
    // Starting journalctl on a large journal is costly, so it runs at most half of the time.
    await setTimeout(
      Math.min(Math.max(request.tally ? COUNTING.pollMs : POLL_MS, performance.now() - startedMs), MAX_PAUSE_MS),
    );
  }
}

class JournalFeed {
  readonly #selection: JournalSelection;
  readonly #path: string;
  readonly #request: FeedRequest;
  readonly #matcher: RecordMatcher;
  /** The last entry that has been delivered or skipped. Without one, reading starts at `timeMicros`. */
  #last: Place = { cursor: "", timeMicros: 0 };
  /** The number of bytes delivered or skipped. */
  #offset = 0;
  /** The files at the start of the last complete read. */
  #read = { layout: "", state: "", atMs: Number.NEGATIVE_INFINITY };
  #sample = Buffer.alloc(0);
  readonly #reported = new Set<string>();

  constructor(selection: JournalSelection, path: string, request: FeedRequest) {
    this.#selection = selection;
    this.#path = path;
    this.#request = request;
    this.#matcher = new RecordMatcher(request.query, request.tally?.newCounter(request.query.format));
  }

  /** Returns the starting position. */
  async start(): Promise<FeedBatch> {
    const { cursor, ageMs } = this.#request;
    const position = cursor?.positions.find(({ log }) => log === JOURNAL);
    if (position !== undefined) {
      this.#last = { cursor: position.identity, timeMicros: Math.round(position.birthtimeMs * 1000) };
      this.#offset = Number(position.offset);
    } else if (ageMs !== undefined) this.#last = { cursor: "", timeMicros: Math.round((Date.now() - ageMs) * 1000) };
    else {
      const newest = await findEntry({ ...this.#selection, units: [] });
      if (newest === undefined) journalBytes(this.#selection);
      this.#last = newest ?? this.#last;
    }
    return this.#batchOf([]);
  }

  /** Yields the entries since the previous call. Throws an InputError, after which the next call continues. */
  async *poll(): AsyncGenerator<FeedBatch, void> {
    const files = listJournalFiles(this.#selection);
    const now = { layout: layoutOf(files), state: stateOf(files), atMs: performance.now() };
    if (now.state === this.#read.state && now.atMs - this.#read.atMs < MAX_PAUSE_MS) return;
    const whole = { ...this.#selection, units: [] };
    const start = this.#last;
    const cursor = start.cursor || undefined;
    if (now.layout !== this.#read.layout) yield* this.#reportVacuumed(start);
    // The position of a quiet unit follows the whole journal, or else vacuuming old entries would look like a gap.
    const newest = this.#selection.units.length > 0 ? await findEntry(whole) : undefined;
    const warnings: string[] = [];
    const options = { cursor, sinceMs: start.timeMicros / 1000, maxEntryBytes: MAX_ENTRY_BYTES };
    const startedMs = Date.now();
    let open: readonly JournalEntry[] = [];
    for await (const read of readEntries(this.#selection, { ...options, onWarning: (text) => warnings.push(text) })) {
      const entries = read.filter(({ timeMicros }) => cursor !== undefined || timeMicros >= start.timeMicros);
      open = yield* this.#deliver([...open, ...entries], "more");
    }
    // The rest of a stack trace may be on its way. The next poll then reads its first entries again.
    const lastMs = (open.at(-1)?.timeMicros ?? 0) / 1000;
    const isOpen = lastMs > startedMs - CONTINUATION_MS && lastMs < Date.now() + CONTINUATION_MS;
    if (!isOpen) yield* this.#deliver(open, "ended");
    if (layoutOf(listJournalFiles(whole)) !== now.layout) yield* this.#reportVacuumed(start);
    for (const warning of warnings) yield* this.#report("unreadable", warning);
    if (isOpen) return;
    if (this.#last === start && newest !== undefined && newest.cursor !== cursor) {
      this.#last = newest;
      yield this.#batchOf([]);
    }
    this.#read = now;
  }

  gap(kind: FileGap["kind"], message: string): FeedBatch {
    return { ...this.#batchOf([]), gaps: [{ kind, path: this.#path, message }] };
  }

  /** Vacuuming removes the oldest files, so the entries after one that still exists are complete. */
  async *#reportVacuumed({ cursor, timeMicros }: Place): AsyncGenerator<FeedBatch, void> {
    if (cursor === "" || (await findEntry({ ...this.#selection, units: [] }, cursor)) !== undefined) return;
    const time = new Date(timeMicros / 1000).toISOString();
    yield* this.#report("removed", `"${this.#path}" was vacuumed. Entries after ${time} may be missing.`);
  }

  *#report(kind: FileGap["kind"], message: string): Generator<FeedBatch> {
    if (!this.#reported.has(message)) yield this.gap(kind, message);
    this.#reported.add(message);
  }

  /** Delivers the entries of complete records, and returns the others. */
  *#deliver(entries: readonly JournalEntry[], outlook: Outlook): Generator<FeedBatch, readonly JournalEntry[]> {
    if (entries.length === 0) return [];
    let bytes = Buffer.from(entries.map(({ line }) => line).join(""), "latin1");
    let records: readonly LogRecord[] = [];
    try {
      this.#detect(bytes);
      bytes = bytes.subarray(0, searchableBytes(bytes, this.#matcher.format, outlook));
      if (bytes.length === 0) return entries;
      records = this.#match(bytes);
    } catch (error) {
      if (!(error instanceof QueryError || error instanceof FormatError)) throw error;
      yield* this.#report("unreadable", `Entries of "${this.#path}" are skipped: ${error.message.split("\n")[0]}`);
    }
    let count = 0;
    for (let rest = bytes.length; rest > 0; count += 1) rest -= entries[count]?.line.length ?? rest;
    this.#last = entries[count - 1] ?? this.#last;
    this.#offset += bytes.length;
    yield { ...this.#batchOf(records), ...this.#matcher.takeNotes() };
    return entries.slice(count);
  }

  #detect(bytes: Buffer): void {
    if (this.#sample.length >= SAMPLE_BYTES) return;
    this.#sample = Buffer.concat([this.#sample, bytes]);
    this.#matcher.detect({ bytes: this.#sample, isWhole: false, referenceMs: Date.now() }, { read: () => 0 });
  }

  #match(bytes: Buffer): readonly LogRecord[] {
    const { source, node = null, zone } = this.#request;
    return this.#matcher.match({
      bytes,
      offset: this.#offset,
      file: source ? `${source}:${this.#path}` : this.#path,
      node,
      zone,
      scope: { hasNodes: source !== undefined },
    });
  }

  #batchOf(records: readonly LogRecord[]): FeedBatch {
    const [path, { cursor, timeMicros }] = [this.#path, this.#last];
    const position: FilePosition = {
      id: 0,
      path,
      offset: BigInt(this.#offset),
      log: JOURNAL,
      identity: cursor,
      birthtimeMs: timeMicros / 1000,
      headBytes: 0,
      headCrc32: 0,
      lastCrc32: 0,
      isIgnored: false,
    };
    return { ...recordBatch(path, records), positions: [position] };
  }
}
