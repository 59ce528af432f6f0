/**
 * The zone maps of ranges that are still growing. Each covers the sealed start of its range, and scans extend it, so a rule
 * reads its window and the new bytes, wherever late lines are. They depend on the file's generation, which is saved only once per
 * leaf, so they are held in memory.
 */

import { Cache } from "../../base/cache.js";
import { digestOf } from "../../base/digest.js";
import { formatWithin } from "../../job/format-segments.js";
import { fileAt, isKeptGeneration, type Manifest } from "../../job/manifest.js";
import type { ByteRange } from "../../job/tree.js";
import { urgencyOf } from "../../job/urgency.js";
import type { Zone } from "./zone-map-codec.js";

/** A scan of a container's log starts this far before its range, so smaller zones would cost more than they save. */
const MIN_ZONE_BYTES = 256 * 1024;
/** A new zone has at least this share of its range. */
const MIN_ZONE_SHARE = 1 / 32;
const MAX_BYTES = 4 * 1024 * 1024;

type FileRange = ByteRange & { readonly fileIndex: number };

/** The three consecutive parts of a growing range. */
export interface GrowingRange {
  readonly zones: readonly Zone[];
  /** Each becomes a zone if it is scanned separately. */
  readonly newZones: readonly ByteRange[];
  readonly tail: ByteRange;
}

export class GrowingZones {
  readonly #zones = new Cache<string, readonly Zone[]>({
    name: "growing-zones",
    maxBytes: MAX_BYTES,
    bytesOf: (zones, key) => key.length + 400 * zones.length,
  });

  /** `fields` are those that the scan reads. Returns undefined if the range cannot have zones. */
  find(manifest: Manifest, range: FileRange, fields: readonly string[]): GrowingRange | undefined {
    const sealed = sealedPartOf(manifest, range, fields);
    if (sealed === undefined) return undefined;
    const zones = (this.#zones.get(sealed.key) ?? []).filter(({ end }) => end <= sealed.end);
    const zoneBytes = Math.max(MIN_ZONE_BYTES, Math.floor((range.end - range.start) * MIN_ZONE_SHARE));
    const newZones: ByteRange[] = [];
    let start = zones.at(-1)?.end ?? range.start;
    for (; start + zoneBytes <= sealed.end; start += zoneBytes) newZones.push({ start, end: start + zoneBytes });
    return { zones, newZones, tail: { start, end: range.end } };
  }

  /** Adds those of the `scanned` pieces that are sealed, and continue the known zones. They must be in file order. */
  extend(manifest: Manifest, range: FileRange, fields: readonly string[], scanned: readonly Zone[]): void {
    const sealed = sealedPartOf(manifest, range, fields);
    if (sealed === undefined) return;
    const zones = [...(this.#zones.get(sealed.key) ?? [])];
    for (const zone of scanned)
      if (zone.start === (zones.at(-1)?.end ?? range.start) && zone.end <= sealed.end) zones.push(zone);
    this.#zones.set(sealed.key, zones);
  }
}

/** Returns a key that appends do not change, and the offset up to which they change no record. */
function sealedPartOf(
  manifest: Manifest,
  range: FileRange,
  fields: readonly string[],
): { readonly key: string; readonly end: number } | undefined {
  const file = fileAt(manifest, range.fileIndex);
  // A query that runs once would only pay for the small pieces.
  if (urgencyOf(manifest) === "bulk" || file.generation === undefined || isKeptGeneration(file.generation))
    return undefined;
  const { source, node, path, generation, holeSize, sealedSize } = file;
  const end = Math.min(range.end, sealedSize - 1);
  if (end - range.start < MIN_ZONE_BYTES) return undefined;
  const reading = [formatWithin(file.format, range), fields, manifest.revisions];
  return { key: digestOf(JSON.stringify([source, node, path, generation, holeSize, range.start, reading])), end };
}
