/** Random access to the text of an open file. */

import { randomUUID } from "node:crypto";
import { closeSync, openSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import type { EncodingStep } from "../../job/manifest.js";
import { FileAppender, TEMPORARY_PREFIX, temporaryKey } from "../../runtime/private-file.js";
import { decodedText } from "../decoding/decoded-text.js";
import { skipLeadingNuls } from "../decoding/leading-nuls.js";
import { type Parts, partsOf } from "../decoding/parts.js";
import { exactFstat } from "../files/file-identity.js";
import { diskBytesOf } from "../files/leading-hole.js";
import { type ReadAt, readerAt } from "../files/read-at.js";
import type { ExactStats } from "../model/file-state.js";
import { SAMPLE_BYTES } from "../reading/sample.js";
import { TextBounds } from "./text-bounds.js";

const OWNER_ONLY = 0o600;

export type TextStat = Pick<ExactStats, "dev" | "ino" | "size" | "mtimeMs" | "ctimeMs" | "birthtimeMs">;

/** The text of an open file, or of a simulated one. */
export interface OpenText extends Pick<FileText, "read" | "decompressed" | "close"> {
  stat(): TextStat;
}

/** Offsets and sizes exclude the NUL bytes around the text; see {@link TextBounds}. */
export class FileText {
  /** The birth time of the file, in Unix milliseconds, or 0 if it is unknown. */
  readonly createdMs: number;
  readonly #descriptor: number;
  readonly #read: ReadAt;
  readonly #fixedSize: number | undefined;
  readonly #bounds: TextBounds;
  #start = 0;
  /** The size of the text, if NUL bytes followed it at the last `stat`. */
  #paddedSize = Number.POSITIVE_INFINITY;

  /** Takes over the descriptor. `spooled` is the text of a temporary file, which differs from the bytes in it. */
  constructor(descriptor: number, spooled?: { readonly size: number; readonly read: ReadAt }) {
    this.#descriptor = descriptor;
    this.#read = spooled?.read ?? readerAt(descriptor);
    this.#fixedSize = spooled?.size;
    this.#bounds = new TextBounds(this.#read);
    this.createdMs = this.stat().birthtimeMs;
  }

  stat(): ExactStats {
    const stats = exactFstat(this.#descriptor);
    const { start, end } =
      this.#fixedSize === undefined ? this.#bounds.find(stats, diskBytesOf(stats)) : { start: 0, end: this.#fixedSize };
    this.#start = start;
    this.#paddedSize = end < stats.size ? end - start : Number.POSITIVE_INFINITY;
    stats.size = end - start;
    return stats;
  }

  /** Returns fewer than `length` bytes at the end of the file. */
  read(offset: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, this.#paddedSize - offset)));
    return bytes.subarray(0, this.#read(bytes, this.#start + offset));
  }

  /** Streams the text of a compressed file. Throws a DecodingError if the file is corrupt or incomplete. */
  decompressed(compression: EncodingStep): Parts {
    return skipLeadingNuls(decodedText(compression, partsOf(this.#descriptor), { isBeingWritten: false }));
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}

/**
 * Writes a text to an unlinked temporary file in `directory`. The file has the sample for format detection, and everything
 * from `fromOffset` on. The rest reads as NUL bytes. Throws if the text cannot be read or the disk is full.
 */
export async function spoolText(parts: Parts, fromOffset: number, directory: string): Promise<FileText> {
  const path = join(directory, `${TEMPORARY_PREFIX}${randomUUID()}`);
  const descriptor = openSync(path, "wx+", OWNER_ONLY);
  try {
    unlinkSync(path);
    const key = temporaryKey();
    const appender = new FileAppender(descriptor, key);
    const gapEnd = Math.max(SAMPLE_BYTES, fromOffset);
    let size = 0;
    for await (const part of parts) {
      if (size < SAMPLE_BYTES) appender.write(part.subarray(0, SAMPLE_BYTES - size));
      if (size + part.length > gapEnd) appender.write(part.subarray(Math.max(0, gapEnd - size)));
      size += part.length;
    }
    appender.flush();
    const stored = readerAt(descriptor, 0, key);
    const read: ReadAt = (target, offset) => {
      const wanted = target.subarray(0, Math.max(0, size - offset)).fill(0);
      if (offset < SAMPLE_BYTES) stored(wanted.subarray(0, SAMPLE_BYTES - offset), offset);
      const start = Math.max(offset, gapEnd);
      stored(wanted.subarray(start - offset), SAMPLE_BYTES + start - gapEnd);
      return wanted.length;
    };
    return new FileText(descriptor, { size, read });
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}
