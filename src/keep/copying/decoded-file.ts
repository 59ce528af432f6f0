/** The text of a file as queries see it, in order: decompressed, and with one line for each record of a JSON document. */

import type { EncodingStep } from "../../job/manifest.js";
import { type JsonConverter, type JsonForm, jsonConverter } from "../../sources/decoding/json-converter.js";
import { type Fingerprint, readAfter } from "../../sources/files/fingerprint.js";
import type { OpenText } from "../../sources/follow/file-text.js";
import { FRAME_BYTES } from "../segments/segment-format.js";
import { NO_TEXT } from "./tracked-file.js";

export interface Coding {
  readonly compression?: EncodingStep | undefined;
  readonly form?: JsonForm | undefined;
}

export class DecodedFile {
  /** Why the text ends early, if it does. */
  error: unknown;
  /** How far an uncompressed file has been read. */
  fingerprint: Fingerprint = NO_TEXT;
  readonly #text: OpenText;
  readonly #parts: AsyncIterator<Uint8Array> | undefined;
  readonly #converter: JsonConverter | undefined;
  #converted: Iterator<Uint8Array> | undefined;
  #isEnded = false;

  constructor(text: OpenText, { compression, form }: Coding) {
    this.#text = text;
    this.#parts = compression && text.decompressed(compression)[Symbol.asyncIterator]();
    this.#converter = form && jsonConverter(form);
  }

  /** Returns at least `minBytes`, or the rest. An uncompressed file is read up to `size`, and may have more later. */
  async next(size: number, minBytes = FRAME_BYTES): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    try {
      for (let bytes = 0; bytes < minBytes; ) {
        const part = await this.#nextPart(size, minBytes);
        if (part === undefined) break;
        parts.push(part);
        bytes += part.length;
      }
    } catch (error) {
      this.error = error;
      this.close();
    }
    return Buffer.concat(parts);
  }

  close(): void {
    this.#isEnded = true;
    this.#parts?.return?.().catch(() => undefined);
  }

  async #nextPart(size: number, maxBytes: number): Promise<Uint8Array | undefined> {
    for (;;) {
      const converted = this.#converted?.next();
      if (converted?.done === false) return converted.value;
      if (this.#isEnded) return undefined;
      const stored: Uint8Array | undefined =
        this.#parts === undefined ? this.#read(size, maxBytes) : (await this.#parts.next()).value;
      if (this.#converter === undefined || (stored === undefined && this.#parts === undefined)) return stored;
      this.#isEnded = stored === undefined;
      this.#converted = (stored === undefined ? this.#converter.end(true) : this.#converter.take(stored))[
        Symbol.iterator
      ]();
    }
  }

  #read(size: number, maxBytes: number): Buffer | undefined {
    const length = Math.min(maxBytes, size - this.fingerprint.offset);
    const read = length > 0 ? readAfter(this.#text, this.fingerprint, length) : undefined;
    this.fingerprint = read?.after(read.bytes.length) ?? this.fingerprint;
    return read?.bytes;
  }
}
