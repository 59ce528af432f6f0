/** Reads an object synchronously. Sequential reads are served by parallel range requests that run ahead of them. */

import { assert } from "../../base/assert.js";
import { copyInto } from "../../base/copy-into.js";
import type { ByteReader } from "../../engine/front/bytes.js";
import type { Locator } from "../../ports/executor.js";
import type { RemoteObject } from "../model/object-url.js";
import { Download, readAheadBytes } from "./download.js";
import { namingObject } from "./fetch-error.js";
import { alignedEnd, expectedAt, objectOf } from "./read-ahead.js";

/** A smaller request takes just as long. */
const MIN_REQUEST_BYTES = 64 * 1024;

/** Bytes of an object, which start at `start`. */
export interface Piece {
  readonly start: number;
  readonly bytes: Uint8Array;
}

/** Opens a plain object for a scan, and takes over a `requested` part of it. `read` throws an InputError about `name`. */
export function openObject(locator: Locator, name: string, requested?: Download): ByteReader {
  const object = objectOf(locator);
  assert(object !== undefined, "the locator of an object has its version");
  const reader = new ObjectReader(object, [], requested);
  const { start = 0, end = object.size } = locator.within ?? {};
  const read: ByteReader["read"] = (target, position) => {
    try {
      return reader.read(target.subarray(0, Math.max(0, end - start - position)), start + position);
    } catch (error) {
      throw namingObject(error, name);
    }
  };
  return { read, close: () => reader.close() };
}

/** `read` throws a FetchError. */
export class ObjectReader implements ByteReader {
  readonly #object: RemoteObject;
  readonly #known: readonly Piece[];
  /** Adjacent ranges. The first has the last position that was read. */
  #ahead: Download[] = [];
  /** How much has been read without a jump. The read-ahead grows with it. */
  #sequentialBytes = 0;

  /** `known` pieces are not downloaded again. */
  constructor(object: RemoteObject, known: readonly Piece[] = [], requested?: Download) {
    if (requested !== undefined) this.#ahead.push(requested);
    this.#object = object;
    this.#known = known;
  }

  readonly read = (target: Uint8Array, position: number): number => {
    if (position >= this.#object.size || target.length === 0) return 0;
    const { start, bytes } =
      this.#known.find((piece) => piece.start <= position && position < piece.start + piece.bytes.length) ??
      expectedAt(this.#object, position) ??
      this.#downloadAt(position, target.length);
    const part = bytes.subarray(position - start, position - start + target.length);
    copyInto(target, part);
    return part.length;
  };

  close(): void {
    for (const download of this.#ahead.splice(0)) download.release();
  }

  #downloadAt(position: number, length: number): Download {
    const [first] = this.#ahead;
    // Reading exactly what was requested in advance is no sign of a sequential scan.
    if (first?.start === position && first.end === position + length && this.#sequentialBytes === 0) return first;
    const isSequential = position >= (this.#ahead[0]?.start ?? 0) && position <= (this.#ahead.at(-1)?.end ?? -1);
    if (!isSequential) this.close();
    while (this.#ahead[0] !== undefined && this.#ahead[0].end <= position) this.#ahead.shift()?.release();
    this.#sequentialBytes = isSequential ? this.#sequentialBytes + length : 0;
    const requestBytes = Math.max(MIN_REQUEST_BYTES, length, Math.min(readAheadBytes(), this.#sequentialBytes));
    const request = (start: number): Download => {
      const download = new Download(
        this.#object,
        start,
        Math.min(this.#object.size, start + requestBytes, alignedEnd(start)),
      );
      this.#ahead.push(download);
      return download;
    };
    const current = this.#ahead[0] ?? request(position);
    const wanted = Math.min(this.#object.size, position + Math.min(readAheadBytes(), 4 * this.#sequentialBytes));
    for (let end = this.#ahead.at(-1)?.end ?? wanted; end < wanted; ) end = request(end).end;
    return current;
  }
}
