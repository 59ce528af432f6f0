/**
 * A node without local segments does not know its next commit number until it has listed the destination, where a predecessor
 * with its name may have segments. Until then, it writes provisional segments, whose numbers are above all real ones.
 */

import { footerOf, type SegmentArchive } from "./segment-archive.js";
import { encodeFooter, type Footer, type Stream, segmentName } from "./segment-format.js";
import { copyOf } from "./segment-set.js";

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
      const streams = [...own.streams, ...keptAgain(archive, own)];
      const footer = { ...own, streams, first: number, last: number, isProvisional: undefined };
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

/** Returns the predecessor's streams whose files were copied again from their start. */
function keptAgain({ set }: SegmentArchive, { streams }: Footer): readonly Stream[] {
  return [...set.streams.values()].flatMap(({ stream, frames }) => {
    const again = streams.find(
      ({ path, fingerprint }) => path === stream.path && fingerprint?.headCrc32 === stream.fingerprint?.headCrc32,
    );
    if (again?.fingerprint === undefined || stream.isGone || frames[0]?.segment.local !== undefined) return [];
    return { ...stream, rewritten: { start: 0, end: again.fingerprint.offset } };
  });
}
