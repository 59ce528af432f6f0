/** Reads a file whose bytes are its text. */

import { crc32 } from "node:zlib";
import { type CheckedRead, readAfter } from "../../sources/files/fingerprint.js";
import { type LineEnd, lineEndOf, NEWLINE, withNewlines } from "../../sources/follow/line-ends.js";
import { isBeingWritten } from "../../sources/model/quiet-time.js";
import { SAMPLE_BYTES } from "../../sources/reading/sample.js";
import { CONTINUATION_MS, FinalRecords, type Outlook } from "../../tail/complete-records.js";
import { FRAME_BYTES } from "../segments/segment-format.js";
import { type AnyFrame, textOf } from "../streams/stream-copy.js";
import { textInMemory } from "../streams/stream-format.js";
import { FileReader } from "./file-reader.js";
import { FormatDrift } from "./format-drift.js";
import type { TrackedFile } from "./tracked-file.js";

/** The year of a syslog timestamp depends on when the format was detected. */
const REDETECT_MS = 3_600_000;

/** Every line of a short log is part of its sample, and the stored format is all that outlives the node. */
const SHORT_REDETECT_MS = 60_000;

export class PlainReader extends FileReader<TrackedFile> {
  readonly isDecoded = false;
  readonly #ends = new FinalRecords();
  readonly #drift = new FormatDrift((line) => this.copy.boundsOf(line, this.offset) !== undefined);
  #detectedAtMs = Number.NEGATIVE_INFINITY;
  /** The frames that the file must be compared with before more is read. */
  #unproven: AnyFrame[] = [];
  /** Text whose record may continue. A query may have counted its lines, so they are kept if the file is truncated. */
  #held: CheckedRead | undefined;
  /** Set once the text that decides it has been read. */
  #lineEnd: LineEnd | undefined;
  /** The poll whose text has been examined up to its last record, which may continue. */
  #examined: TrackedFile["stat"] | undefined;

  get canGrow(): boolean {
    return !this.isShorter;
  }

  get hasUnread(): boolean {
    return this.#unproven.length > 0 || (this.canGrow && this.file.stat.size > this.file.fingerprint.offset);
  }

  override get holdsLines(): boolean {
    const bytes = this.#held?.bytes;
    return bytes?.includes(NEWLINE) === true && this.canGrow && !bytes.includes(0);
  }

  requireProof(isLikely: boolean): void {
    if (this.offset !== this.file.fingerprint.offset) return;
    this.#unproven = this.copy
      .sealedFrames()
      .filter(({ textCrc32, holes }) => (isLikely || textCrc32 !== undefined) && holes === undefined);
  }

  async read(given: Outlook): Promise<boolean> {
    const { file, copy, context } = this;
    if (this.#unproven.length > 0) return this.#proveSome();
    // The first lines may not be typical, so the format is detected again whenever the file has doubled.
    if (this.#isFormatOld || file.stat.size >= 2 * (copy.stream.format?.sampledBytes ?? 0)) await this.#detect();
    if (this.#examined === file.stat && this.#outlookWith(given) === "more") return false;
    for (;;) {
      const { text, fingerprint, stat } = file;
      const unreadBytes = stat.size - fingerprint.offset;
      const read = text && readAfter(text, fingerprint, Math.min(copy.roomBytes, unreadBytes));
      if (text === undefined || read === undefined) return false;
      const isAtEnd = unreadBytes <= copy.roomBytes;
      const outlook = !isAtEnd ? "more" : this.#outlookWith(given);
      const lineEnd = this.#lineEnd ?? lineEndOf(text, outlook !== "more");
      if (fingerprint.offset >= SAMPLE_BYTES) this.#lineEnd = lineEnd;
      const bytes = withNewlines(read.bytes, lineEnd);
      const unread = {
        bytes,
        offset: fingerprint.offset,
        size: stat.size,
        format: copy.recordFormat,
        outlook,
      } as const;
      // The segments answer for a removed file at once, so its lines cannot wait. But one listing can miss a renamed file.
      const mayWait =
        file.isListed || (bytes.includes(0) && context.clock.nowMs() - (file.missingSinceMs ?? 0) < CONTINUATION_MS);
      const count =
        mayWait || outlook !== "idle"
          ? this.#ends.countIn(unread, context.clock.nowMs())
          : bytes.lastIndexOf(NEWLINE) + 1;
      this.#examined = isAtEnd && outlook === "more" ? stat : undefined;
      const rest = { bytes: read.bytes.subarray(count), after: (more: number) => read.after(count + more) };
      this.#held = count === 0 || (this.#examined !== undefined && rest.bytes.length > 0) ? rest : undefined;
      if (count > 0) this.#take(read, count);
      if (count > 0 || isAtEnd || copy.roomBytes === FRAME_BYTES) return count > 0;
      copy.seal();
    }
  }

  /** The stored format must not be older than the text. */
  async finish(): Promise<void> {
    const count = (this.#held?.bytes.lastIndexOf(NEWLINE) ?? -1) + 1;
    if (this.#held !== undefined && this.holdsLines) this.#take(this.#held, count);
    this.#held = undefined;
    await this.updateFormat();
  }

  /** Whether the text since the last detection may have another format. Call it once per commit. */
  hasStaleFormat(): boolean {
    const { copy, file } = this;
    if (file.text === undefined || copy.keptBytes <= (copy.stream.format?.sampledBytes ?? Infinity)) return false;
    return this.#drift.isDue(copy.keptBytes) || this.#isFormatOld;
  }

  get #isFormatOld(): boolean {
    const maxAgeMs = this.file.stat.size < SAMPLE_BYTES ? SHORT_REDETECT_MS : REDETECT_MS;
    return this.context.clock.nowMs() - this.#detectedAtMs > maxAgeMs;
  }

  /** Detects the format again if the text has grown. */
  async updateFormat(): Promise<void> {
    const { copy, file } = this;
    if (this.isShorter || copy.keptBytes <= (copy.stream.format?.sampledBytes ?? 0)) return;
    if (file.isIntact) return await this.#detect();
    if (copy.keptBytes > 2 * FRAME_BYTES || copy.sealedFrames()[0]?.offset !== 0) return;
    const unreadable: number[] = [];
    const text = await copy.read(0, copy.keptBytes, (offset) => unreadable.push(offset));
    if (unreadable.length === 0) await copy.detect({ ...textInMemory(text), mtimeMs: copy.stream.mtimeMs });
  }

  close(): void {
    // The position is enough to go on.
  }

  /** As in a query, an unterminated last line counts once the file has been idle for a while. */
  #outlookWith(given: Outlook): Outlook {
    const { file, context } = this;
    const idleMs = context.clock.nowMs() - file.changedAtMs;
    const wasIdle = file.changedAtMs === file.seenAtMs && !isBeingWritten(file.stat.mtimeMs, context.clock.wallMs());
    if (given === "ended" || wasIdle || !isBeingWritten(0, idleMs)) return "ended";
    return idleMs >= CONTINUATION_MS || !file.isListed ? "idle" : given;
  }

  #take(read: CheckedRead, count: number): void {
    this.file.fingerprint = read.after(count);
    this.#drift.add(read.bytes.subarray(0, count), this.offset, this.copy.stream.format?.sampledBytes ?? 0);
    this.append(read.bytes.subarray(0, count), this.file.fingerprint);
  }

  async #proveSome(): Promise<boolean> {
    const { file } = this;
    const frame = this.#unproven.pop();
    // Release 0.3 stores no checksum of the text.
    const text = frame !== undefined && frame.textCrc32 === undefined ? await textOf(frame) : undefined;
    const checksum = text === undefined ? frame?.textCrc32 : crc32(text);
    if (
      frame === undefined ||
      checksum === undefined ||
      crc32(file.text?.read(frame.offset, frame.bytes) ?? "") === checksum
    )
      return true;
    // The next poll handles a truncation.
    if (file.isIntact) file.release();
    return false;
  }

  async #detect(): Promise<void> {
    const { file } = this;
    const { size, mtimeMs, birthtimeMs: createdMs } = file.stat;
    let head: Buffer | undefined;
    const read = (target: Uint8Array, at: number): number => {
      const bytes = file.text?.read(at, target.length);
      if (at === 0) head ??= bytes;
      return bytes?.copy(target) ?? 0;
    };
    // A file that has been truncated since the poll yields an empty sample, or that of the next stream.
    await this.copy.detect(
      { read, size, mtimeMs, createdMs },
      () => (file.text?.stat().size ?? 0) >= size && file.isIntact,
    );
    this.#drift.reset(head ?? Buffer.alloc(0));
    this.#detectedAtMs = this.context.clock.nowMs();
  }
}
