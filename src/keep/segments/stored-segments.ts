/** Lists and reads the segments in one store. */

import { isNotFound } from "../../sources/files/walk-files.js";
import { damagedSegment } from "../../sources/kept/frame-reader.js";
import type { SegmentStore, StoredObject } from "../stores/segment-store.js";
import {
  type Footer,
  type FooterProblem,
  numbersOf,
  readFooter,
  type SegmentNumbers,
  TRAILER_BYTES,
} from "./segment-format.js";
import { copyOf, type Segment, type SegmentCopy } from "./segment-set.js";

const UPLOAD_PART_BYTES = 1024 * 1024;

export type Listed = StoredObject & SegmentNumbers;

export const footerAt = ({ store, object }: SegmentCopy): Promise<Footer | FooterProblem> =>
  object.archived
    ? Promise.resolve("archived")
    : readFooter(object.bytes, (start, end) => store.read(object, start, end));

/** The trailer has the checksum of the footer, which has those of the frames. */
export const trailerAt = ({ store, object }: SegmentCopy): Promise<Buffer> =>
  store.read(object, Math.max(0, object.bytes - TRAILER_BYTES), object.bytes);

/** Throws if the footer cannot be read. */
export async function footerOf(segment: Segment): Promise<Footer> {
  const copy = copyOf(segment);
  const footer = await footerAt(copy);
  if (typeof footer === "string") throw damagedSegment(`${copy.store.location}/${segment.name}`);
  return footer;
}

/** Returns the objects that are named like segments. Each precedes those that it supersedes. */
export const listSegments = async (store: SegmentStore): Promise<readonly Listed[]> =>
  segmentsAmong(await store.list());

/** Like {@link listSegments}, for the listing of a store. */
export function segmentsAmong(objects: readonly StoredObject[]): readonly Listed[] {
  const listed = objects.flatMap((object) => {
    const numbers = numbersOf(object.name);
    return numbers === undefined ? [] : [{ ...object, ...numbers }];
  });
  return listed.sort(
    (left, right) => left.first - right.first || right.last - left.last || right.revision - left.revision,
  );
}

/** Returns the subdirectories that have segments of their own, as after one node's directory was moved into another's. */
export const strayDirectoriesAmong = (objects: readonly StoredObject[]): readonly string[] => [
  ...new Set(
    objects.flatMap(({ name }) => {
      const [, directory, rest = ""] = /^(.+)\/(\d{4}\/\d\d\/\d\d\/[^/]+)$/.exec(name) ?? [];
      return directory === undefined || numbersOf(rest) === undefined ? [] : directory;
    }),
  ),
];

export function undefinedIfDeleted(error: unknown): undefined {
  if (isNotFound(error)) return undefined;
  throw error;
}

/** Yields the first `bytes` of a segment. */
export async function* partsOf({ store, object }: SegmentCopy, bytes = object.bytes): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes; start += UPLOAD_PART_BYTES) {
    const end = Math.min(bytes, start + UPLOAD_PART_BYTES);
    const part = await store.read(object, start, end);
    // The damage stays detectable at the destination, and does not hold up later segments.
    yield part.length === end - start ? part : Buffer.alloc(end - start);
  }
}
