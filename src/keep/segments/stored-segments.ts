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
export async function listSegments(store: SegmentStore): Promise<readonly Listed[]> {
  const listed = (await store.list()).flatMap((object) => {
    const numbers = numbersOf(object.name);
    return numbers === undefined ? [] : [{ ...object, ...numbers }];
  });
  return listed.sort(
    (left, right) => left.first - right.first || right.last - left.last || right.revision - left.revision,
  );
}

export function undefinedIfDeleted(error: unknown): undefined {
  if (isNotFound(error)) return undefined;
  throw error;
}

export async function* partsOf({ store, object }: SegmentCopy): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < object.bytes; start += UPLOAD_PART_BYTES) {
    const end = Math.min(object.bytes, start + UPLOAD_PART_BYTES);
    const part = await store.read(object, start, end);
    // The damage stays detectable at the destination, and does not hold up later segments.
    yield part.length === end - start ? part : Buffer.alloc(end - start);
  }
}
