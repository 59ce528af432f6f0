/** The stored form of a range's zone map. It is JSON, since it is small and the store adds a checksum. */

import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import type { RangeStats, TimeSpan } from "../../engine/plan-time.js";
import { type DroppedValues, droppedField } from "../../job/dropped-values.js";

export interface Zone extends RangeStats {
  readonly start: number;
  readonly end: number;
}

export interface ZoneMap {
  /** Sorted names of the fields covered by the malformed-field counts. */
  readonly fields: readonly string[];
  /** In file order. */
  readonly pieces: readonly Zone[];
}

/** One zone, in the field order of {@link encodeZoneMap}. Timestamps are decimal strings, empty if there are none. */
type Row = readonly [
  number,
  number,
  number,
  number,
  number,
  number,
  number,
  string,
  string,
  (readonly DroppedValues[])?,
];

export function encodeZoneMap({ fields, pieces }: ZoneMap): Uint8Array {
  const rows = pieces.map((zone): Row => {
    const { start, end, lines, bytes, unparsed, malformedFields, coverageBytes, times } = zone;
    const [min, max] = times === null ? ["", ""] : [`${times.min}`, `${times.max}`];
    const row = [start, end, lines, bytes, unparsed, malformedFields, coverageBytes, min, max] as const;
    return zone.dropped === undefined ? row : [...row, zone.dropped];
  });
  return encodeJson({ fields, pieces: rows });
}

/** Returns undefined for malformed input. */
export function decodeZoneMap(encoded: Uint8Array): ZoneMap | undefined {
  try {
    const { fields, pieces } = decodeJson(encoded) as {
      readonly fields: readonly string[];
      readonly pieces: readonly Row[];
    };
    return { fields, pieces: pieces.map(zoneOf) };
  } catch {
    return undefined;
  }
}

function zoneOf(row: Row): Zone {
  const [start, end, lines, bytes, unparsed, malformedFields, coverageBytes, min, max, dropped] = row;
  const times: TimeSpan | null = min === "" ? null : { min: BigInt(min), max: BigInt(max) };
  return { start, end, lines, bytes, unparsed, malformedFields, coverageBytes, times, ...droppedField(dropped) };
}
