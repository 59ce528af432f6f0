/** The stored form of a range's zone map. It is JSON, since it is small and the store adds a checksum. */

import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import type { Sight, TimeSpan } from "../../engine/plan-time.js";

export interface KnownPiece extends Sight {
  readonly start: number;
  readonly end: number;
}

export interface KnownRange {
  /** Sorted names of the fields covered by the malformed-field counts. */
  readonly fields: readonly string[];
  /** In file order. */
  readonly pieces: readonly KnownPiece[];
}

/** One zone, in the field order of {@link encodeZoneMap}. Timestamps are decimal strings, empty if there are none. */
type Row = readonly [number, number, number, number, number, number, number, string, string];

export function encodeKnownRange({ fields, pieces }: KnownRange): Uint8Array {
  const rows = pieces.map((piece): Row => {
    const { start, end, lines, bytes, unparsed, malformedFields, coverageBytes, times } = piece;
    const [least, most] = times === null ? ["", ""] : [`${times.least}`, `${times.most}`];
    return [start, end, lines, bytes, unparsed, malformedFields, coverageBytes, least, most];
  });
  return encodeJson({ fields, pieces: rows });
}

/** Returns undefined for malformed input. */
export function decodeKnownRange(encoded: Uint8Array): KnownRange | undefined {
  try {
    const { fields, pieces } = decodeJson(encoded) as {
      readonly fields: readonly string[];
      readonly pieces: readonly Row[];
    };
    return { fields, pieces: pieces.map(pieceOf) };
  } catch {
    return undefined;
  }
}

function pieceOf(row: Row): KnownPiece {
  const [start, end, lines, bytes, unparsed, malformedFields, coverageBytes, least, most] = row;
  const times: TimeSpan | null = least === "" ? null : { least: BigInt(least), most: BigInt(most) };
  return { start, end, lines, bytes, unparsed, malformedFields, coverageBytes, times };
}
