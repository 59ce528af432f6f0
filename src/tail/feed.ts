/**
 * `logmr tail`. A *feed* is a set of logs that one process follows: the local inputs, or one source on one node. This file
 * turns a feed into batches of matching records. `cluster-tail.ts` merges the feeds of a cluster.
 */

import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { machineOf } from "../analysis/series/dimensions.js";
import { isTablePath } from "../base/rotated-names.js";
import { DAY_MS } from "../base/time-units.js";
import { EDGE_BYTES, FormatError } from "../engine/front/formats.js";
import { type LogRecord, parseSearch, testsNode } from "../engine/front/search.js";
import { QueryError } from "../engine/front/sql.js";
import type { FeedBatch, FileGap, FollowFeedRequest, TailQuery, TailRecord } from "../generated/logmr/v1/tail.js";
import { containerIdOf, namesOfPod } from "../job/containers.js";
import type { PodMetadata } from "../job/pods.js";
import { takeTurn } from "../runtime/thread-turns.js";
import { readContainer } from "../sources/files/container-config.js";
import type { FileText } from "../sources/follow/file-text.js";
import type { FollowedFile } from "../sources/follow/followed-file.js";
import { Follower } from "../sources/follow/follower.js";
import {
  CARRIAGE_RETURN,
  type LineEnd,
  lineBefore,
  lineEndOf,
  MAX_LINE_BYTES,
  NEWLINE,
  withNewlines,
} from "../sources/follow/line-ends.js";
import type { LogPlace } from "../sources/follow/log-place.js";
import { InputError } from "../sources/model/input-error.js";
import type { PodTable } from "../sources/model/pod-table.js";
import { readsJson } from "../sources/reading/encodings.js";
import { SAMPLE_BYTES, sampleOf } from "../sources/reading/sample.js";
import { CONTINUATION_MS, FinalRecords, type Outlook } from "./complete-records.js";
import type { FeedMetrics, FeedTally } from "./feed-tally.js";
import { PollPace } from "./poll-pace.js";
import { RecordMatcher } from "./record-matcher.js";
import { valueToWire } from "./wire-values.js";

export interface FeedRequest extends Pick<FollowFeedRequest, "ageMs" | "cursor" | "node"> {
  readonly query: TailQuery;
  /** Undefined for local files. */
  readonly source?: string;
  /** The zone of `node`. */
  readonly zone?: string;
  /** Undefined unless the node reads the Kubernetes API. */
  readonly pods?: Pick<PodTable, "podOf"> | undefined;
  /** If set, the feed counts records instead of returning them. */
  readonly metrics?: FeedMetrics;
  /** Collects the counts for `metrics`, on the feed's thread. */
  readonly tally?: FeedTally | undefined;
}

/** Nobody waits for a count, and no record has to fit in a message. */
export const COUNTING = { pollMs: 1_000, chunkBytes: 512 * 1024 };
/** Polling continues during a backlog, so that files are opened before rotation removes them. */
const MAX_READ_MS = 1_000;
/** Even if every byte is a line, the records of a chunk fit in one gRPC message. */
const CHUNK_BYTES = 128 * 1024;
/** So do the positions of this many files. */
const MAX_FILES = 10_000;
/** While the consumer takes longer than this, files are closed, so that removed ones do not occupy the disk. */
const STALL_MS = 60_000;
/** The incomplete last line of a rotated file is delivered after this time. */
const ROTATED_IDLE_MS = 10_000;
/** A rotated file that has grown within this time keeps the polls frequent. */
const JUST_ROTATED_MS = 1_000;
/** `raw` has the whole text. */
const MAX_MESSAGE_LENGTH = 64 * 1024;

/**
 * Follows logs until `signal` is aborted. Nothing is read until the consumer asks for the next batch. The first batch has the
 * starting positions and no records. Throws an InputError if there are too many files.
 */
export async function* followFeed(
  place: LogPlace,
  request: FeedRequest,
  temporaryDirectory: string,
  signal?: AbortSignal,
): AsyncGenerator<FeedBatch, void> {
  const positions = request.cursor?.positions.map((position) => ({ ...position, offset: Number(position.offset) }));
  const follower = new Follower(place, { positions, ageMs: request.ageMs, temporaryDirectory });
  try {
    for await (const batch of new Feed(follower, place, request).batches(signal)) {
      const stall = globalThis.setTimeout(() => follower.close(), STALL_MS).unref();
      try {
        yield batch;
      } finally {
        clearTimeout(stall);
      }
    }
  } finally {
    follower.close();
  }
}

const hasChanges = ({ gaps, positions, removed }: FeedBatch): boolean =>
  gaps.length + positions.length + removed.length > 0;

/** How a file is parsed. */
interface Parsing {
  readonly ends: FinalRecords;
  readonly matcher: RecordMatcher;
  /** The size of the file when its format was detected. */
  sampledBytes: number;
  /** The day of the last detection, counted from 1970. */
  sampledDay?: number;
  /** The error that was last reported for the file. */
  problem?: string;
}

class Feed {
  readonly #follower: Follower;
  readonly #place: LogPlace;
  readonly #request: FeedRequest;
  readonly #parsings = new WeakMap<FollowedFile, Parsing>();
  readonly #gaps: FileGap[] = [];
  /** Whether the search tests the machine of local files, which depends on all of their paths. */
  readonly #needsMachine: boolean;
  #machine: { readonly paths: string; readonly sql?: string | undefined } = { paths: "" };

  constructor(follower: Follower, place: LogPlace, request: FeedRequest) {
    this.#place = place;
    this.#follower = follower;
    this.#request = request;
    this.#needsMachine = request.source === undefined && testsNode(parseSearch(request.query.search));
  }

  async *batches(signal?: AbortSignal): AsyncGenerator<FeedBatch, void> {
    const { source, tally } = this.#request;
    const pace = new PollPace(source !== undefined);
    for (let isFirst = true; signal?.aborted !== true; isFirst = false) {
      await takeTurn();
      const [startMs, polledMs] = [performance.now(), Date.now()];
      await this.#follower.poll();
      const hasNewText = this.#follower.files.some(({ unreadBytes }) => unreadBytes > 0);
      const hasRotated = this.#follower.files.some(({ wasRotated, idleMs }) => wasRotated && idleMs < JUST_ROTATED_MS);
      pace.polled({ startMs, endMs: performance.now(), hasNewText, hasRotated });
      const intervalMs = Math.max(tally ? COUNTING.pollMs : 0, pace.intervalMs);
      const { length } = this.#follower.files;
      if (length > MAX_FILES) {
        const problem = `the inputs have ${length} files, and tail follows at most ${MAX_FILES}; name fewer files`;
        throw new InputError("unreadable", "", problem);
      }
      if (this.#needsMachine) this.#findMachine();
      const changes = isFirst ? this.#firstBatch() : this.#batchOf("", []);
      if (isFirst || hasChanges(changes)) yield changes;
      const isCaughtUp = yield* this.#readUntil(performance.now() + MAX_READ_MS);
      if (!isCaughtUp) continue;
      const rest = this.#batchOf("", []);
      tally?.markCaughtUp(polledMs);
      if (hasChanges(rest) || tally !== undefined) yield rest;
      const dueMs = Math.max(performance.now(), startMs + intervalMs);
      await setTimeout(Math.max(0, dueMs - performance.now()));
      pace.wokeLate(performance.now() - dueMs);
    }
  }

  #containerOf(path: string): PodMetadata | undefined {
    return containerIdOf(path) === undefined ? undefined : readContainer(this.#place.locate(path));
  }

  #firstBatch(): FeedBatch {
    // The metadata may be gone by the time that a container's last lines are read.
    for (const { position } of this.#follower.files) this.#containerOf(position.path);
    const batch = this.#batchOf("", []);
    const ids = new Set(this.#follower.files.filter(({ hasBatches }) => hasBatches).map(({ position }) => position.id));
    if (!readsJson(this.#request.query.format)) return batch;
    return {
      ...batch,
      positions: batch.positions.map((one) => (ids.has(one.id) ? { ...one, hasBatches: true } : one)),
    };
  }

  #findMachine(): void {
    const files = this.#follower.files.map(({ position: { path } }) => ({ node: null, path }));
    const paths = files.map(({ path }) => path).join("\0");
    if (paths !== this.#machine.paths) this.#machine = { paths, sql: machineOf(files)?.sql };
  }

  /** Returns whether all complete records have been read. */
  async *#readUntil(deadlineMs: number): AsyncGenerator<FeedBatch, boolean> {
    for (const file of this.#follower.unread()) {
      for (let records = this.#next(file); records !== undefined; records = this.#next(file)) {
        const { path } = file.position;
        const matcher = this.#parsings.get(file)?.matcher;
        const parts = matcher?.hasBatches === true ? this.#inMessages(path, records) : [records];
        // The new position goes with the last part, so that resuming loses none of them.
        for (const part of parts.slice(0, -1)) yield recordBatch(path, part);
        const notes = matcher?.takeNotes();
        // Most chunks have no match. Their positions go with the next batch.
        if (records.length > 0 || notes?.notes !== undefined || this.#request.tally?.isFull === true)
          yield { ...this.#batchOf(path, parts.at(-1) ?? []), ...notes };
        await takeTurn();
        if (performance.now() > deadlineMs) return false;
      }
    }
    return true;
  }

  /** Each record repeats the attributes of its batch, so those of one chunk may need several gRPC messages. */
  #inMessages(path: string, records: readonly LogRecord[]): readonly (readonly LogRecord[])[] {
    const parts: LogRecord[][] = [];
    let length = Number.POSITIVE_INFINITY;
    for (const record of records) {
      if (record.raw.length > MAX_LINE_BYTES)
        this.#gaps.push({
          kind: "split",
          path,
          message: `"${path}" has a record longer than 1 MiB, which is truncated.`,
        });
      length += record.raw.length;
      if (length > CHUNK_BYTES) {
        parts.push([]);
        length = record.raw.length;
      }
      parts.at(-1)?.push({ ...record, raw: record.raw.slice(0, MAX_LINE_BYTES) });
    }
    return parts;
  }

  /** Advances over the next chunk and returns its matches. Returns undefined if no record is complete. */
  #next(file: FollowedFile): readonly LogRecord[] | undefined {
    if (file.unreadBytes === 0 || file.text === undefined) return undefined;
    const { path, offset } = file.position;
    const { query, source, node = null, zone, pods, tally } = this.#request;
    const parsing = this.#parsings.get(file) ?? {
      matcher: new RecordMatcher(query, tally?.newCounter(query.format)),
      sampledBytes: 0,
      ends: new FinalRecords(),
    };
    this.#parsings.set(file, parsing);
    const lineEnd = lineEndOf(file.text, outlookOf(file) !== "more");
    const isDetected =
      this.#attempt(file, parsing, () => detect(file, parsing, lineEnd, resolve(this.#place.locate(path)))) !==
      undefined;
    const begun = begunLine(file.text, offset, lineEnd);
    const { text } = file;
    const readAround = (at: number, length: number): Buffer => withNewlines(text.read(at, length), lineEnd);
    for (let maxBytes = tally ? COUNTING.chunkBytes : CHUNK_BYTES; ; maxBytes += CHUNK_BYTES) {
      const read = file.read(maxBytes);
      if (read === undefined) return undefined;
      const isAtEnd = read.bytes.length < maxBytes || maxBytes >= file.unreadBytes;
      const bytes = withNewlines(begun.length === 0 ? read.bytes : Buffer.concat([begun, read.bytes]), lineEnd);
      const { format } = parsing.matcher;
      const unread = { bytes, offset: offset - begun.length, size: offset + file.unreadBytes, format };
      const count = parsing.ends.countSearchable(
        { ...unread, outlook: isAtEnd ? outlookOf(file) : "more" },
        performance.now(),
      );
      if (count === 0 && isAtEnd) return undefined;
      if (count === 0) continue;
      const chunk = {
        bytes: bytes.subarray(0, count),
        offset: offset - begun.length,
        file: source ? `${source}:${path}` : path,
        node,
        zone,
        pod: pods?.podOf(path) ?? this.#containerOf(path),
        scope: { hasNodes: source !== undefined, machine: this.#machine.sql },
      };
      const records = isDetected ? this.#attempt(file, parsing, () => parsing.matcher.match(chunk, readAround)) : [];
      if (!isAtEnd && bytes[count - 1] !== NEWLINE && !parsing.matcher.hasBatches) {
        const message = `"${path}" has a line longer than 1 MiB, which is searched and printed in pieces.`;
        if (parsing.problem !== message) this.#gaps.push({ kind: "split", path, message });
        parsing.problem = message;
      }
      read.advance(count - begun.length);
      return records ?? [];
    }
  }

  /** One file that does not fit the search or the format must not end the tail. Its lines are skipped, with a gap. */
  #attempt<Result>(file: FollowedFile, parsing: Parsing, step: () => Result): Result | undefined {
    try {
      return step();
    } catch (error) {
      if (!(error instanceof QueryError || error instanceof FormatError)) throw error;
      const [problem = ""] = error.message.split("\n");
      const { path } = file.position;
      const message = `Lines of "${path}" are skipped: ${problem}`;
      if (problem !== parsing.problem) this.#gaps.push({ kind: "unreadable", path, message });
      parsing.problem = problem;
      return undefined;
    }
  }

  #batchOf(path: string, records: readonly LogRecord[]): FeedBatch {
    const { positions, removed, gaps } = this.#follower.takeChanges();
    const container = namesOfPod(this.#containerOf(path));
    return {
      ...(container && { container }),
      ...recordBatch(path, records),
      gaps: [...gaps, ...this.#gaps.splice(0)],
      positions: positions.map((position) => ({ ...position, offset: BigInt(position.offset) })),
      removed: [...removed],
    };
  }
}

/**
 * Detects the format, and again whenever the file has doubled, because its first lines may not be typical. It is also
 * detected once per day, because the year of a syslog timestamp depends on the date, and when its zone changes.
 */
function detect(
  { text, state, isFinal, position: { offset, path } }: FollowedFile,
  parsing: Parsing,
  lineEnd: LineEnd,
  location: string,
): true {
  // The temporary copy of an archive has only the start of what precedes the position.
  const size = Math.min(state?.size ?? 0, isFinal ? SAMPLE_BYTES : Number.POSITIVE_INFINITY);
  const day = Math.floor(Date.now() / DAY_MS);
  if (text === undefined) return true;
  const readerUpTo = (end: number) => (target: Uint8Array, at: number) =>
    withNewlines(text.read(at, Math.max(0, Math.min(target.length, end - at))), lineEnd).copy(target);
  const origin = {
    location,
    times: isFinal || !state ? undefined : { mtimeMs: state.mtimeMs, createdMs: text.createdMs },
  };
  const edgeAt = (start: number): Buffer => withNewlines(text.read(start, Math.min(size, EDGE_BYTES)), lineEnd);
  const readEdges = () => ({
    bytes: edgeAt(0),
    end: edgeAt(Math.max(0, size - EDGE_BYTES)),
    referenceMs: Date.now(),
    origin,
  });
  const isDue = size >= 2 * parsing.sampledBytes || day !== parsing.sampledDay;
  if (!isDue && !parsing.matcher.hasOtherZone(readEdges)) return true;
  // The last line may be incomplete.
  const sample = { ...sampleOf(readerUpTo(size), size, Date.now()), isWhole: false };
  parsing.matcher.detect({ ...sample, isTable: isTablePath(path) }, { read: readerUpTo(offset) }, readEdges());
  parsing.sampledBytes = size;
  parsing.sampledDay = day;
  return true;
}

/** Returns the start of a line that seemed complete at `offset`, but has been continued. It is then searched as a whole. */
function begunLine(text: FileText, offset: number, lineEnd: LineEnd): Buffer {
  const around = text.read(Math.max(0, offset - 1), 2);
  const isAtLineEnd = around.includes(NEWLINE) || around.includes(CARRIAGE_RETURN);
  return isAtLineEnd ? Buffer.alloc(0) : lineBefore(text, offset, lineEnd);
}

function outlookOf({ isFinal, wasRotated, idleMs }: FollowedFile): Outlook {
  if (isFinal || (wasRotated && idleMs >= ROTATED_IDLE_MS)) return "ended";
  // The last record of a rotated file must not be held back until after the first ones of its successor.
  return wasRotated || idleMs >= CONTINUATION_MS ? "idle" : "more";
}

/** Returns a batch without gaps or positions. */
export function recordBatch(path: string, records: readonly LogRecord[]): FeedBatch {
  return { feed: "", path, records: records.map(recordToWire), gaps: [], positions: [], removed: [] };
}

const recordToWire = ({ time, offset, raw, level, message, match, values = [] }: LogRecord): TailRecord => ({
  time: time ?? undefined,
  offset: BigInt(offset),
  raw,
  level: level ?? undefined,
  message: message === raw ? undefined : message.slice(0, MAX_MESSAGE_LENGTH),
  isContext: !match,
  values: values.map(valueToWire),
});
