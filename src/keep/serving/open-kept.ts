/** Finds the frames of a manifest's file. They may have been merged or uploaded, or have expired, since the job was planned. */

import { randomUUID } from "node:crypto";
import { getOrCreate } from "../../base/get-or-create.js";
import { nameOfKeeper } from "../../base/ids.js";
import { intersect } from "../../job/byte-ranges.js";
import type { ManifestFile } from "../../job/manifest.js";
import type { ByteRange } from "../../job/tree.js";
import type { Locator } from "../../ports/executor.js";
import type { OpenOutcome } from "../../ports/source-catalog.js";
import { keptLocator } from "../../sources/kept/frame-reader.js";
import type { SegmentArchive } from "../segments/segment-archive.js";
import { copyOf, type KeptFrame, type Segment } from "../segments/segment-set.js";
import { coverageOf } from "../segments/stream-ranges.js";
import { keptName } from "./kept-names.js";
import { contentOf, type KeptVersion } from "./kept-version.js";
import { bundledFilesOf, framesIn } from "./stream-bundles.js";

/** A scan looks this far beyond its range, for the ends of a multiline record. */
const REACH_BYTES = 2 * 1024 * 1024;

/** Returns the frames within `reachBytes` of the ranges. By default, those are all that a scan may read. */
export const framesNear = (
  frames: readonly KeptFrame[],
  ranges: readonly ByteRange[],
  reachBytes = REACH_BYTES,
): readonly KeptFrame[] =>
  frames.filter(({ offset, bytes }) =>
    ranges.some(({ start, end }) => offset + bytes > start - reachBytes && offset < end + reachBytes),
  );

export function openKept(
  archive: SegmentArchive,
  version: KeptVersion,
  file: Pick<ManifestFile, "scanSize" | "encoding"> & { readonly source?: string },
): OpenOutcome {
  const { ranges, node } = version;
  const find = (lookup: Parameters<typeof framesIn>[1]) => framesOf(version, framesIn(version.stream, lookup));
  const found =
    find((id) => archive.set.streams.get(id)?.frames) ?? find((id) => archive.discarded.framesWithExpired(id));
  const bundled = bundledFilesOf(version.stream, file.source ?? "", (id) => {
    const stream = archive.set.streams.get(id)?.stream;
    return stream !== undefined && stream.units === undefined ? keptName(stream) : archive.discarded.pathOf(id);
  });
  if (found === undefined || bundled === "expired") return "input-changed";
  const { frames, runs } = found;
  archive.usedAtMs = archive.clock.nowMs();
  const locator = locatorOf(frames);
  const origin =
    node === undefined
      ? {}
      : {
          origin: {
            node: nameOfKeeper(node),
            zone: archive.set.segments.at(-1)?.zone || undefined,
            ...(nameOfKeeper(node) !== node && { isRestricted: true }),
          },
        };
  const { encoding, scanSize } = file;
  if (encoding !== undefined) {
    const within = { start: ranges[0]?.start ?? 0, end: ranges.at(-1)?.end ?? 0 };
    return { locator: { ...locator, within }, encoding, ...origin };
  }
  const parts = runs.flatMap((run) =>
    intersect(ranges, [run]).map((part) => ({ ...part, scanSize: Math.min(scanSize, run.end) })),
  );
  return { locator, parts, ...(bundled && { bundled }), ...origin };
}

/** Returns the frames that a scan needs and the ranges that they cover, or undefined if their text is not that of the version. */
function framesOf(
  { ranges, content, floor = 0 }: KeptVersion,
  all: readonly KeptFrame[],
): { readonly frames: readonly KeptFrame[]; readonly runs: readonly ByteRange[] } | undefined {
  const frames = framesNear(all, ranges).filter(({ offset, bytes }) => offset + bytes > floor);
  const runs = coverageOf(frames);
  return contentOf(intersect(ranges, runs)) === content ? { frames, runs } : undefined;
}

/** The frames must be in the order of their offsets. */
export function locatorOf(frames: readonly KeptFrame[]): Locator {
  const locators = new Map<Segment, Locator>();
  const locate = (segment: Segment): Locator => {
    const { store, object } = copyOf(segment);
    return getOrCreate(locators, segment, () => store.locate(object));
  };
  return keptLocator(
    randomUUID(),
    frames.map((frame) => [frame, locate(frame.segment)]),
  );
}
