/** The copy of one stream: its followed file, and the text that has been read but not committed. */

import { randomBytes } from "node:crypto";
import { FormatError } from "../../engine/front/formats.js";
import type { FollowedFile } from "../../sources/follow/followed-file.js";
import { lineEndOf, NEWLINE, withNewlines } from "../../sources/follow/line-ends.js";
import { InputError } from "../../sources/model/input-error.js";
import { isBeingWritten } from "../../sources/model/quiet-time.js";
import { CONTINUATION_MS, completeBytes, type Outlook } from "../../tail/complete-records.js";
import {
  type Fingerprint,
  FRAME_BYTES,
  type KeptFile,
  type Stream,
  type StreamFormat,
} from "../segments/segment-format.js";
import { type EncodedFrame, encodeFrame } from "../segments/write-segment.js";
import type { PendingFrames } from "./pending-frames.js";
import { boundsOf, detectFormat, type StreamText, succeeding } from "./stream-format.js";

/** Text is compressed once less than this remains of a frame. */
const MIN_READ_BYTES = FRAME_BYTES / 8;
/** How far before the end of some lines the start of their last record is searched. */
const RECORD_SEARCH_BYTES = 8 * 1024;
/** The year of a syslog timestamp depends on when the format was detected. */
const REDETECT_MS = 3_600_000;

export const newStreamId = (): string => randomBytes(8).toString("hex");

export class StreamCopy {
  readonly id: string;
  file: FollowedFile;
  /** The fields of {@link KeptFile}. `keptBytes` includes the text that is not committed. */
  keptBytes: number;
  readAtMs: number;
  isSettled: boolean;
  archive: KeptFile["archive"];
  covers: string | undefined;
  /** The fields of {@link Stream}. */
  isGone: boolean;
  path: string;
  mtimeMs: number;
  fingerprint: Fingerprint | undefined;
  format: StreamFormat | undefined;
  rewritten: Stream["rewritten"];
  /** Whether the next segment needs an entry for the stream. */
  isChanged = false;
  /** Compressed, but not committed. */
  frames: EncodedFrame[] = [];
  readonly #pending: PendingFrames;
  #parts: Buffer[] = [];
  #partBytes = 0;
  #detectedAtMs = Number.NEGATIVE_INFINITY;

  /** `stream` is what the segments have of it, if anything. */
  constructor(
    id: string,
    file: FollowedFile,
    saved: Omit<KeptFile, "position">,
    pending: PendingFrames,
    stream?: Stream,
  ) {
    this.#pending = pending;
    this.id = id;
    this.file = file;
    file.position = { ...file.position, stream: id };
    this.keptBytes = saved.keptBytes;
    this.readAtMs = saved.readAtMs;
    this.isSettled = saved.isSettled;
    this.archive = saved.archive;
    this.covers = saved.covers;
    this.isGone = stream?.isGone ?? false;
    this.path = stream?.path ?? file.position.path;
    this.mtimeMs = stream?.mtimeMs ?? file.state?.mtimeMs ?? 0;
    this.fingerprint = stream?.fingerprint;
    this.format = stream?.format;
    this.rewritten = stream?.rewritten;
  }

  get stream(): Stream {
    const { id, path, isGone, mtimeMs, fingerprint, format, rewritten } = this;
    return { id, log: this.file.position.log, path, isGone, mtimeMs, fingerprint, format, rewritten };
  }

  get saved(): KeptFile {
    const { keptBytes, readAtMs, isSettled, archive, covers } = this;
    return { position: { ...this.file.position, stream: this.id }, keptBytes, readAtMs, isSettled, archive, covers };
  }

  /** The memory that the next commit frees. */
  get pendingBytes(): number {
    return this.frames.reduce((sum, { storedBytes }) => sum + storedBytes, this.#partBytes);
  }

  /** Whether a query would be wrong before the next commit. */
  get needsCommit(): boolean {
    return this.isGone && (this.pendingBytes > 0 || (this.isChanged && this.rewritten !== undefined));
  }

  /** Reads the next complete records of the open file. Returns false if there are none. */
  async read(requested: string | undefined): Promise<boolean> {
    const { file } = this;
    if (file.unreadBytes === 0 || file.text === undefined) return false;
    await this.#detectIfDue(requested);
    for (;;) {
      const maxBytes = FRAME_BYTES - this.#partBytes;
      const outlook = file.unreadBytes > maxBytes ? "more" : outlookOf(file);
      const read = file.read(maxBytes);
      if (read === undefined || file.text === undefined) return false;
      const lines = withNewlines(read.bytes, lineEndOf(file.text, outlook !== "more"));
      const count = this.completeBytes(lines, outlook);
      if (count > 0) {
        const { offset } = file.position;
        read.advance(count);
        const { headBytes, headCrc32, lastCrc32 } = file.position;
        // A short text must not hold on to the larger buffer that it was read into.
        const text =
          count < MIN_READ_BYTES ? Buffer.from(read.bytes.subarray(0, count)) : read.bytes.subarray(0, count);
        this.append(text, offset, { offset: offset + count, headBytes, headCrc32, lastCrc32 });
        this.mtimeMs = file.state?.mtimeMs ?? this.mtimeMs;
        return true;
      }
      if (file.unreadBytes <= maxBytes || this.#partBytes === 0) return false;
      this.compress();
    }
  }

  /** Returns how many of `bytes` belong to complete records. Parsing all of them would cost more than compressing them. */
  completeBytes(bytes: Buffer, outlook: Outlook): number {
    const format = this.format?.encoding === undefined ? (this.format?.format ?? "plain") : "plain";
    const lineBytes = bytes.lastIndexOf(NEWLINE) + 1;
    const from = lineBytes > RECORD_SEARCH_BYTES ? bytes.lastIndexOf(NEWLINE, lineBytes - RECORD_SEARCH_BYTES) + 1 : 0;
    const count = completeBytes(bytes.subarray(from), format, outlook);
    return count > 0 || from === 0 ? from + count : completeBytes(bytes, format, outlook);
  }

  /** `offset` is the text's position in the file. It is less than `keptBytes` if a shorter file has replaced the original. */
  append(text: Buffer, offset: number, fingerprint: Fingerprint): void {
    if (offset > this.keptBytes || this.#partBytes + text.length > FRAME_BYTES) this.compress();
    this.#parts.push(text);
    this.#partBytes += text.length;
    this.keptBytes = Math.max(offset, this.keptBytes) + text.length;
    this.fingerprint = fingerprint;
    this.isChanged = true;
    if (this.#partBytes > FRAME_BYTES - MIN_READ_BYTES) this.compress();
  }

  /** Turns the text that has been read into a frame. */
  compress(): void {
    const [first] = this.#parts;
    if (first === undefined) return;
    const text = this.#parts.length === 1 ? first : Buffer.concat(this.#parts);
    const times = boundsOf(text, this.format);
    const frame = encodeFrame(text, { stream: this.id, offset: this.keptBytes - text.length, times });
    this.frames.push(frame);
    this.#pending.add(frame, text);
    this.#parts = [];
    this.#partBytes = 0;
  }

  /** The result is dropped unless the text `isIntact` afterward. */
  async detect(text: StreamText, requested: string | undefined, isIntact = (): boolean => true): Promise<void> {
    try {
      const format = await detectFormat(text, requested);
      const next = succeeding(this.format, format, text, this.keptBytes - this.#partBytes);
      if (!isIntact()) return;
      this.format = next;
      this.#detectedAtMs = performance.now();
      this.isChanged = true;
    } catch (error) {
      // The text is kept all the same. A query detects the format again, and reports the error.
      if (!(error instanceof InputError || error instanceof FormatError)) throw error;
    }
  }

  /** The first lines may not be typical, so the format is detected again whenever the file has doubled. */
  async #detectIfDue(requested: string | undefined): Promise<void> {
    const { file, format } = this;
    const { size = 0, mtimeMs = 0 } = file.state ?? {};
    const isStale = performance.now() - this.#detectedAtMs > REDETECT_MS;
    if (!isStale && format !== undefined && size < 2 * format.sampledBytes) return;
    const read = (target: Uint8Array, at: number): number => file.text?.read(at, target.length).copy(target) ?? 0;
    // A file that has been truncated since the poll yields an empty sample, or that of the next stream.
    const isIntact = (): boolean =>
      file.text !== undefined && file.text.stat().size >= size && file.fitOf(file.text) === "continues";
    await this.detect({ path: file.position.path, read, size, mtimeMs }, requested, isIntact);
  }
}

/** As in a query, an unterminated last line counts once the file has been idle for a while. */
function outlookOf({ isFinal, idleMs, state, missing }: FollowedFile): Outlook {
  if (isFinal || !isBeingWritten(state?.mtimeMs ?? 0, Date.now())) return "ended";
  return idleMs >= CONTINUATION_MS || missing !== undefined ? "idle" : "more";
}
