/** Reads a compressed file or a JSON document, a frame at a time and without a temporary file. It keeps whatever decodes. */

import { crc32 } from "node:zlib";
import { CHECKED_BYTES } from "../../sources/files/fingerprint.js";
import { NEWLINE } from "../../sources/follow/line-ends.js";
import { completeBytes } from "../../tail/complete-records.js";
import { FRAME_BYTES } from "../segments/segment-format.js";
import { textInMemory } from "../streams/stream-format.js";
import { type Coding, DecodedFile } from "./decoded-file.js";
import { FileReader } from "./file-reader.js";
import type { TrackedFile } from "./tracked-file.js";

/** One pass over the file. It starts at the beginning, and skips what the stream has. */
interface Pass {
  readonly decoded: DecodedFile;
  /** The text from `at` on that has not been taken. */
  rest: Buffer;
  at: number;
  /** The start of the text, and the bytes before `at` that a fingerprint covers. */
  head: Buffer;
  last: Buffer;
}

const EMPTY = Buffer.alloc(0);
/** The start of a growing document stays in memory until it has this size, to detect the format again. */
const DETECTED_BYTES = 128 * 1024;

export class DecodingReader extends FileReader<TrackedFile> {
  readonly isDecoded = true;
  coding: Coding = {};
  /** Why the rest of the file cannot be decoded, if it cannot. */
  error: unknown;
  /** The size that the file had when it was last read to its end. */
  #readSize: number | undefined;
  #pass: Pass | undefined;

  get canGrow(): boolean {
    return this.#pass !== undefined && this.coding.compression === undefined && !this.isShorter;
  }

  get hasUnread(): boolean {
    return (
      !this.isShorter && (this.#readSize === undefined || (this.canGrow && this.#readSize !== this.file.stat.size))
    );
  }

  /** Declares that the file has no text after its offset. */
  markRead(error?: unknown): void {
    [this.#readSize, this.error] = [this.file.stat.size, error];
  }

  requireProof(): void {
    this.file.release();
  }

  async read(): Promise<boolean> {
    const { file, copy } = this;
    if (file.text === undefined) return false;
    this.#pass ??= { decoded: new DecodedFile(file.text, this.coding), rest: EMPTY, at: 0, head: EMPTY, last: EMPTY };
    const pass = this.#pass;
    const bytes = await pass.decoded.next(file.stat.size);
    if (!file.isIntact) {
      this.close();
      return false;
    }
    const isCompressed = this.coding.compression !== undefined;
    if (!isCompressed) file.fingerprint = pass.decoded.fingerprint;
    await this.#receive(pass, bytes);
    take(pass, this.offset - pass.at);
    while (pass.rest.length > FRAME_BYTES)
      this.#keep(pass, completeBytes(pass.rest.subarray(0, FRAME_BYTES), copy.recordFormat, "more"));
    if (bytes.length >= FRAME_BYTES) return true;
    const { error } = pass.decoded;
    this.#keep(pass, isCompressed && error === undefined ? pass.rest.length : pass.rest.lastIndexOf(NEWLINE) + 1);
    this.markRead(error);
    if (isCompressed || error !== undefined) this.close();
    return false;
  }

  finish(): Promise<void> {
    return Promise.resolve();
  }

  close(): void {
    if (this.hasUnread) this.#readSize = undefined;
    this.#pass?.decoded.close();
    this.#pass = undefined;
  }

  async #receive(pass: Pass, bytes: Buffer): Promise<void> {
    pass.rest = Buffer.concat([pass.rest, bytes]);
    if (pass.head.length >= DETECTED_BYTES) return;
    const head = Buffer.concat([pass.head, bytes]);
    const lines = head.subarray(0, head.lastIndexOf(NEWLINE) + 1 || head.length);
    pass.head = Buffer.from(head.subarray(0, DETECTED_BYTES));
    if (lines.length > (this.copy.stream.format?.sampledBytes ?? 0))
      await this.copy.detect({ ...textInMemory(lines), mtimeMs: this.file.stat.mtimeMs });
  }

  #keep(pass: Pass, count: number): void {
    if (count === 0) return;
    const text = take(pass, count);
    const head = pass.head.subarray(0, Math.min(pass.at, CHECKED_BYTES));
    this.append(text, { offset: pass.at, headBytes: head.length, headCrc32: crc32(head), lastCrc32: crc32(pass.last) });
  }
}

function take(pass: Pass, count: number): Buffer {
  const text = pass.rest.subarray(0, count);
  pass.last = Buffer.concat([pass.last, text.subarray(-CHECKED_BYTES)]).subarray(-CHECKED_BYTES);
  pass.rest = pass.rest.subarray(count);
  pass.at += text.length;
  return text;
}
