/**
 * Zone maps: the time range and counters of scanned ranges, stored under plan-independent keys. A later scan skips the
 * zones outside its time limits and adds their stored counters.
 *
 * Zone maps are as trustworthy as cached vertices: they are keyed by content digest. For a range that is still
 * growing, and for small queries, see `recent-zones.ts`.
 *
 * A zone map belongs to a range of the job's span size, so it is rebuilt if that size changes. The key of a compressed
 * file omits its name, and therefore survives rotation.
 */

import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy } from "../../base/group-by.js";
import type { VertexKey } from "../../base/ids.js";
import { microsOf } from "../../base/unix-time.js";
import type { MapPlan } from "../../engine/plan.js";
import {
  excludesBefore,
  fieldsReadBy,
  isOutside,
  parsesAllLines,
  timeFieldOf,
  timeLimitsOf,
  timeSourceOf,
} from "../../engine/plan-time.js";
import { droppedField } from "../../job/dropped-values.js";
import { fileAt, type Manifest, type ManifestFile, treeShapeOf } from "../../job/manifest.js";
import { onlyMasks } from "../../job/masks.js";
import { addCounters, NO_COUNTERS } from "../../job/result.js";
import type { ByteRange } from "../../job/tree.js";
import { type RangeVertex, scanRangesOf, topLevelOf, type Vertex, withoutRun } from "../../job/tree.js";
import { urgencyOf } from "../../job/urgency.js";
import { vertexKeysOf } from "../../job/vertex-key.js";
import { isGrowing } from "../../planner/manifest-files.js";
import type { PrunedCounters, ScanRange, ZoneStats } from "../../ports/executor.js";
import type { Store } from "../../ports/store.js";
import { bytesIn } from "./needed-ranges.js";
import { type RangePart, type Reading, RecentZones } from "./recent-zones.js";
import type { Remaining } from "./remaining.js";
import { decodeZoneMap, encodeZoneMap, type ZoneMap } from "./zone-map-codec.js";

export class ZoneMaps {
  readonly #store: Pick<Store, "getVertex" | "putVertex">;
  readonly #recent = new RecentZones();

  constructor(store: Pick<Store, "getVertex" | "putVertex">) {
    this.#store = store;
  }

  /** Removes the zones that cannot match from the ranges of a span. `ranges` must be in file order. Returns undefined if the plan has no time limits. */
  prune(manifest: Manifest, map: MapPlan, span: Vertex, ranges: readonly ScanRange[]): Remaining | undefined {
    const limits = timeLimitsOf(map);
    if (limits === undefined) return undefined;
    let passedOver: PrunedCounters | undefined;
    const contents = this.#contentsOf(manifest, span);
    const parsed = new Set([...new Set(ranges.map(({ format }) => format))].filter((one) => parsesAllLines(map, one)));
    const left = ranges.flatMap((range, index) => {
      const fields = fieldsIn(manifest, map, range.fileIndex);
      const stored = this.#zoneMapOf(contents[index], fields)?.pieces;
      const file = fileAt(manifest, range.fileIndex);
      const reading = usesRecentZones(manifest, file) ? readingOf(manifest, map, range.fileIndex) : undefined;
      if (stored !== undefined && reading !== undefined) this.#recent.add(file, reading, stored);
      // A range with a key is read whole, which gives it a stored zone map.
      const isRecent = reading !== undefined && contents[index]?.key === undefined;
      const parts: readonly RangePart[] | undefined = isRecent
        ? this.#recent.divide(file, reading, range)
        : stored?.map((zone) => ({ zone }));
      if (parts === undefined || parts.length === 0) return [range];
      const rest: ScanRange[] = [];
      // A scan reports the zone of each range, so unknown text is not joined with its neighbors if the scan parses it.
      let mayJoin = true;
      for (const part of parts) {
        if (!("zone" in part)) {
          const isSeparate = parsed.has(range.format);
          addZone(rest, range, part, !isSeparate || (mayJoin && !part.isNewZone && isGrowing(file, manifest.nowMs)));
          mayJoin = !isSeparate;
        } else if (isOutside(part.zone.times, limits)) passedOver = withZone(passedOver, part.zone);
        else {
          addZone(rest, range, part.zone, mayJoin);
          mayJoin = true;
        }
      }
      return rest;
    });
    return { ranges: left, passedOver };
  }

  /**
   * Seeking leaves a wide margin, in case lines are out of order. For a small query of the records from that time on, this skips
   * the part of the margin that earlier scans have found to be older.
   */
  skipOld(manifest: Manifest, map: MapPlan, { ranges, passedOver }: Remaining): Remaining {
    const sinceMs = manifest.request.seek?.sinceMs;
    if (sinceMs === undefined || !excludesBefore(map, microsOf(Math.floor(sinceMs)))) return { ranges, passedOver };
    const rest = ranges.flatMap((range) => {
      const file = fileAt(manifest, range.fileIndex);
      if (file.listedVersion === undefined || file.encoding !== undefined) return range;
      const reading = readingOf(manifest, map, range.fileIndex);
      const start = this.#recent.endOfOld(file, reading, range.start, microsOf(Math.floor(sinceMs)));
      return start < range.end ? { ...range, start } : [];
    });
    const { counters = NO_COUNTERS, coverageBytes = 0 } = passedOver ?? {};
    return { ranges: rest, passedOver: { counters, coverageBytes: coverageBytes + bytesIn(ranges) - bytesIn(rest) } };
  }

  /** Stores a zone map for each range that a scan read completely. */
  record(manifest: Manifest, map: MapPlan, span: Vertex, seen: readonly ZoneStats[]): void {
    if (seen.length === 0) return;
    const byFile = groupBy(seen, ({ fileIndex }) => fileIndex);
    for (const { key, fileIndex, start, end } of this.#contentsOf(manifest, span)) {
      const pieces = (byFile.get(fileIndex) ?? [])
        .filter((zone) => zone.start >= start && zone.start < end)
        .sort((left, right) => left.start - right.start);
      if (pieces.length === 0) continue;
      const fields = fieldsIn(manifest, map, fileIndex);
      const file = fileAt(manifest, fileIndex);
      if (usesRecentZones(manifest, file)) this.#recent.add(file, readingOf(manifest, map, fileIndex), pieces);
      if (key === undefined || !isTiledBy(start, end, pieces)) continue;
      const ownKey = zoneMapKey(
        key,
        fields,
        pieces.every(({ malformedFields, dropped }) => malformedFields === 0 && dropped === undefined),
      );
      const known = this.#read(ownKey)?.fields ?? [];
      if (fields.every((name) => known.includes(name))) continue;
      this.#store.putVertex(ownKey, encodeZoneMap({ fields: [...new Set([...known, ...fields])].sort(), pieces }));
    }
  }

  #zoneMapOf(content: Content | undefined, fields: readonly string[]): ZoneMap | undefined {
    if (content?.key === undefined) return undefined;
    const clean = this.#read(zoneMapKey(content.key, fields, true));
    const isCovered = fields.every((name) => clean?.fields.includes(name));
    const known = isCovered ? clean : this.#read(zoneMapKey(content.key, fields, false));
    return known !== undefined && isTiledBy(content.start, content.end, known.pieces) ? known : undefined;
  }

  #read(key: VertexKey): ZoneMap | undefined {
    const bytes = this.#store.getVertex(key);
    return bytes && decodeZoneMap(bytes);
  }

  /** Returns the ranges of a span with their content keys. A range without a key has no zone map. */
  #contentsOf(manifest: Manifest, scanned: Vertex): readonly Content[] {
    const keys = vertexKeysOf(manifest);
    const shape = treeShapeOf(manifest);
    return withoutRun(scanned).flatMap((span) =>
      scanRangesOf(shape, span).map(({ file, start, end }) => {
        const top: RangeVertex = { kind: "range", file, level: topLevelOf(shape.files[file]?.bytes ?? 0), index: 0 };
        return { key: keys.contentKeyOf(span.kind === "range" ? span : top), fileIndex: file, start, end };
      }),
    );
  }
}

/** Stands among the fields of a scan of `records()`, which has other rows and counters, and thus zone maps of its own. */
const ALL_RECORDS = "\0records";
/** Likewise for a scan with `withStrays`. */
const STRAY_RECORDS = "\0strays";
/** Likewise for a scan with `isAdaptive`. */
const ADAPTIVE = "\0adaptive";

/** By plan and format. */
const knownFields = new WeakMap<MapPlan, Map<string, readonly string[]>>();

function fieldsIn(manifest: Manifest, map: MapPlan, fileIndex: number): readonly string[] {
  const { format } = fileAt(manifest, fileIndex);
  const byFormat = knownFields.get(map) ?? new Map<string, readonly string[]>();
  const marks = map.withUnparsed ? [ALL_RECORDS] : map.withStrays ? [STRAY_RECORDS] : [];
  const fields = byFormat.get(format) ?? [
    ...marks,
    ...(map.isAdaptive ? [ADAPTIVE] : []),
    ...fieldsReadBy(map, format),
  ];
  knownFields.set(map, byFormat.set(format, fields));
  return fields;
}

/** A query that runs once would only pay for the small pieces. */
const usesRecentZones = (manifest: Manifest, { listedVersion }: ManifestFile): boolean =>
  listedVersion !== undefined || urgencyOf(manifest) !== "bulk";

/** By the result of {@link fieldsIn}, so that the files of one format share it. */
const readings = new WeakMap<readonly string[], Reading>();

function readingOf(manifest: Manifest, map: MapPlan, fileIndex: number): Reading {
  const fields = fieldsIn(manifest, map, fileIndex);
  const reading = getOrCreate(readings, fields, () => {
    const { format } = fileAt(manifest, fileIndex);
    const time = digestOf(JSON.stringify([format, timeSourceOf(fields, format)]));
    return { time, fields: time + JSON.stringify(fields) };
  });
  const masks = onlyMasks(manifest.request.format);
  return masks === undefined ? reading : { time: masks + reading.time, fields: masks + reading.fields };
}

interface Content {
  readonly key: VertexKey | undefined;
  readonly fileIndex: number;
  readonly start: number;
  readonly end: number;
}

/**
 * For each time column, one clean zone map covers all fields that are known to have no malformed values. A count of
 * malformed values is valid only for the fields that were read together, so each such set has a zone map of its own.
 */
function zoneMapKey(content: VertexKey, fields: readonly string[], isClean: boolean): VertexKey {
  const time = timeFieldOf(fields);
  const mark = fields.includes(STRAY_RECORDS) ? STRAY_RECORDS : "";
  if (isClean && !fields.includes(ALL_RECORDS)) return digestOf(content, time + mark) as string as VertexKey;
  return digestOf(content, JSON.stringify(fields), time) as string as VertexKey;
}

/** Tests whether the zones cover the range in order and without gaps. */
function isTiledBy(start: number, end: number, pieces: ZoneMap["pieces"]): boolean {
  let at = start;
  for (const zone of pieces) {
    if (zone.start !== at) return false;
    at = zone.end;
  }
  return at === end && pieces.length > 0;
}

function withZone(before: PrunedCounters | undefined, zone: ZoneMap["pieces"][number]): PrunedCounters {
  const { lines, bytes, unparsed, malformedFields, coverageBytes } = zone;
  return {
    counters: addCounters(before?.counters ?? NO_COUNTERS, {
      lines,
      bytes,
      unparsed,
      malformedFields,
      ...droppedField(zone.dropped),
    }),
    coverageBytes: (before?.coverageBytes ?? 0) + coverageBytes,
  };
}

/** Appends a zone to the ranges to read, coalescing it with an adjacent one if it may. */
function addZone(rest: ScanRange[], range: ScanRange, { start, end }: ByteRange, mayJoin: boolean): void {
  const last = rest.at(-1);
  if (mayJoin && last?.end === start) rest[rest.length - 1] = { ...last, end };
  else rest.push({ ...range, start, end });
}
