/** Reads a kept log from its segments as if it were a plain file. See docs/internals/segment-format.md. */

import { crc32 } from "node:zlib";
import { assert } from "../../base/assert.js";
import { partitionPoint } from "../../base/binary-search.js";
import { orElse } from "../../base/or-else.js";
import type { ByteReader } from "../../engine/front/bytes.js";
import type { FrameTable, Locator } from "../../ports/executor.js";
import { releaseBuffer } from "../../runtime/release-buffer.js";
import { FileReader } from "../files/file-reader.js";
import { readRange } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import { Download } from "../objects/download.js";
import { openObject } from "../objects/object-reader.js";
import { objectOf } from "../objects/read-ahead.js";
import { ColumnFiles } from "./column-files.js";
import { openSmallSegment, requestSmallSegment, smallSegmentsOf } from "./small-segments.js";
import { decompressFrame } from "./zstd-codec.js";

/** One zstd frame of a segment, with consecutive bytes of one log. */
export interface FramePlace {
  /** The position and size of its text in the log. */
  readonly offset: number;
  readonly bytes: number;
  /** The position, size and CRC-32 of the compressed frame in its segment. */
  readonly at: number;
  readonly storedBytes: number;
  readonly crc32: number;
}

const NEWLINE = 0x0a;
/** The fields of {@link FramePlace}, and the index of the segment. */
const COLUMNS = 6;
/** A scan looks up to 1 MiB before and after its range, for the ends of a multiline record. */
const CACHED_BYTES = 3 * 2 ** 20;
const MAX_DOWNLOADS = 16;

/** `frames` must be in the order of their offsets. `name` must differ between locators that have different frames. */
export function keptLocator(name: string, frames: readonly (readonly [FramePlace, Locator])[]): Locator {
  const segments = new Map<Locator, number>();
  const rows = frames.flatMap(([frame, segment]) => {
    const index = segments.get(segment) ?? segments.size;
    segments.set(segment, index);
    return [frame.offset, frame.bytes, frame.at, frame.storedBytes, frame.crc32, index];
  });
  return { kind: "kept", path: name, frames: { segments: [...segments.keys()], rows } };
}

/** Returns the text of a frame, or undefined if the stored bytes are damaged. */
export function textOfFrame(frame: FramePlace, stored: Uint8Array): Buffer | undefined {
  if (stored.length !== frame.storedBytes || crc32(stored) !== frame.crc32) return undefined;
  // A newline may have been appended to the last line.
  const text = orElse(() => decompressFrame(stored, frame.bytes).subarray(0, frame.bytes), undefined);
  return text?.length === frame.bytes ? text : undefined;
}

export const damagedSegment = (segment: string, name = segment): InputError =>
  new InputError(
    "corrupt",
    name,
    `The segment "${segment}" is damaged. Restore it, or delete it to go on without its lines.`,
  );

/** Bytes that no frame has read as newlines. A scan only looks at them to find where its first record starts. */
export class FrameReader implements ByteReader {
  readonly columns: ColumnFiles | undefined;
  readonly #maxCachedBytes: number;
  readonly #table: FrameTable;
  readonly #small: ReadonlySet<Locator>;
  readonly #name: string;
  /** The most recently decoded frames by row, and their total size. */
  readonly #texts = new Map<number, Buffer>();
  #cachedBytes = 0;
  /** The first frames of the next segments in a bucket. */
  readonly #requested = new Map<Locator, Download>();
  #segment: { readonly locator: Locator; readonly reader: ByteReader } | undefined;

  /** `name` appears in errors. `read` throws an InputError. */
  constructor({ frames, columns }: Pick<Locator, "frames" | "columns">, name: string, maxCachedBytes = CACHED_BYTES) {
    assert(frames !== undefined, "the locator of a kept log has its frames");
    this.columns = columns && new ColumnFiles(columns);
    this.#maxCachedBytes = maxCachedBytes;
    this.#table = frames;
    this.#small = smallSegmentsOf(frames.segments);
    this.#name = name;
  }

  readonly read = (target: Uint8Array, position: number): number => {
    const { rows } = this.#table;
    const endOf = (row: number): number => (rows[row * COLUMNS] ?? 0) + (rows[row * COLUMNS + 1] ?? 0);
    const row = partitionPoint(rows.length / COLUMNS, (index) => endOf(index) <= position);
    const offset = rows[row * COLUMNS];
    if (offset === undefined || target.length === 0) return 0;
    if (offset > position) return target.subarray(0, offset - position).fill(NEWLINE).length;
    if (!this.#texts.has(row)) this.#requestAfter(row, position + target.length);
    const part = this.#textOf(row).subarray(position - offset, position - offset + target.length);
    // Unlike `set`, `fill` copies into shared memory at full speed from any address.
    return Buffer.from(target.buffer, target.byteOffset, part.length).fill(part).length;
  };

  close(): void {
    for (const text of this.#texts.values()) releaseBuffer(text);
    this.#texts.clear();
    this.#cachedBytes = 0;
    this.#closeSegment();
    for (const download of this.#requested.values()) download.release();
    this.#requested.clear();
  }

  /** A quiet log has one short frame per segment. Those before the offset `end` are downloaded at once. */
  #requestAfter(current: number, end: number): void {
    const { rows } = this.#table;
    for (let row = current + 1; row <= current + MAX_DOWNLOADS && this.#requested.size < MAX_DOWNLOADS; row += 1) {
      if ((rows[row * COLUMNS] ?? end) >= end) return;
      const [{ at, storedBytes }, locator] = this.#frameAt(row);
      const object = objectOf(locator);
      const isKnown = this.#texts.has(row) || this.#requested.has(locator) || locator === this.#frameAt(row - 1)[1];
      if (object === undefined || isKnown) continue;
      if (this.#small.has(locator)) requestSmallSegment(object);
      else if (at + storedBytes <= object.size)
        this.#requested.set(locator, new Download(object, at, at + storedBytes));
    }
  }

  #frameAt(row: number): readonly [FramePlace, Locator] {
    const { rows, segments } = this.#table;
    const [offset = 0, bytes = 0, at = 0, storedBytes = 0, sum = 0, index = 0] = rows.slice(
      row * COLUMNS,
      (row + 1) * COLUMNS,
    );
    const locator = segments[index];
    assert(locator !== undefined, "every frame has a segment");
    return [{ offset, bytes, at, storedBytes, crc32: sum }, locator];
  }

  #closeSegment(): void {
    this.#segment?.reader.close();
    this.#segment = undefined;
  }

  #textOf(row: number): Buffer {
    const known = this.#texts.get(row);
    if (known !== undefined) return known;
    const [frame, locator] = this.#frameAt(row);
    const reader = this.#open(locator);
    const stored = readRange((target, position) => reader.read(target, position), frame.at, frame.storedBytes);
    const text = textOfFrame(frame, stored);
    if (text === undefined) throw damagedSegment(locator.path, this.#name);
    this.#cachedBytes += text.length;
    for (const [old, oldText] of this.#texts) {
      if (this.#cachedBytes <= this.#maxCachedBytes || this.#texts.size === 1) break;
      this.#texts.delete(old);
      this.#cachedBytes -= oldText.length;
      releaseBuffer(oldText);
    }
    this.#texts.set(row, text);
    return text;
  }

  #open(locator: Locator): ByteReader {
    if (this.#segment?.locator === locator) return this.#segment.reader;
    const object = objectOf(locator);
    if (object !== undefined && this.#small.has(locator)) return openSmallSegment(object);
    this.#closeSegment();
    const reader =
      locator.object === undefined
        ? new FileReader(locator, 0)
        : openObject(locator, locator.path, this.#requested.get(locator));
    this.#requested.delete(locator);
    this.#segment = { locator, reader };
    return reader;
  }
}
