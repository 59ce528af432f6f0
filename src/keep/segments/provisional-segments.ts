/**
 * A node without local segments does not know its next commit number until it has listed the destination, where a predecessor
 * with its name may have segments. Until then, it writes provisional segments, whose numbers are above all real ones.
 */

import type { SegmentArchive } from "./segment-archive.js";
import { encodeFooter, segmentName } from "./segment-format.js";
import { copyOf } from "./segment-set.js";
import { footerOf } from "./stored-segments.js";

export const FIRST_PROVISIONAL_COMMIT = 900_000_000_001;

/** Gives the provisional segments their final numbers. The archive must be listed. Throws if a store fails, and is safe to repeat. */
export async function renumberProvisional(archive: SegmentArchive): Promise<void> {
  for (const segment of archive.provisional) {
    const { segments, unreadable } = archive.set;
    const before = segments.findLast(({ isProvisional }) => !isProvisional);
    const { store, object } = copyOf(segment);
    // A crash may have left both copies.
    if (before?.local === undefined || before.endMs !== segment.endMs) {
      const taken = [...unreadable.values()].filter(({ last }) => last < FIRST_PROVISIONAL_COMMIT);
      const number = taken.reduce((max, { last }) => Math.max(max, last), before?.last ?? 0) + 1;
      const own = await footerOf(segment);
      const footer = { ...own, first: number, last: number, isProvisional: undefined };
      const end = own.index
        ? own.index.at + own.index.bytes
        : own.frames.reduce((sum, frame) => sum + frame.storedBytes, 0);
      const written = await store.put(segmentName(footer), [await store.read(object, 0, end), encodeFooter(footer)]);
      if (written === "exists") throw new Error(`${store.location}/${segmentName(footer)} already exists`);
      archive.expire([segment]);
      archive.addOwn({ footer, object: written });
    } else archive.expire([segment]);
    await store.delete(object.name);
  }
}
