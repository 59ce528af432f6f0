/** A time summary, and its stored form. That is JSON, because it is small and each store adds a checksum. */

import { decodeJson, encodeJson } from "../../../base/json-bytes.js";
import { orElse } from "../../../base/or-else.js";
import type { Block } from "./blocks.js";

/** How a scan reads a file. It consists of digests, so that a summary has no text. */
export interface Reading {
  /** Identifies what the times of a block depend on: the time column, its part of the format, the zone and the masks. */
  readonly time: string;
  /** Which lines are rows: all of them as in `records()`, those that parse, or those and stray records. */
  readonly rows: "all" | "parsed" | "strays";
  /** Each field that the scan parses, together with the whole format, on which the counters of a block depend. */
  readonly fields: readonly string[];
}

export interface ReadBlocks extends Reading {
  /** In file order, without overlaps. */
  readonly blocks: readonly Block[];
}

/** The most recently extended reading comes first. */
export type Summary = readonly ReadBlocks[];

const HAS_UNDATED = 1;
const HAS_DROPPED = 2;

type Row = readonly [
  start: number,
  end: number,
  minMs: number,
  maxMs: number,
  flags: number,
  lines: number,
  bytes: number,
  unparsed: number,
  malformedFields: number,
  coverageBytes: number,
  version?: string,
];

function rowOf(block: Block): Row {
  const { start, end, minMs, maxMs, lines, bytes, unparsed, malformedFields, coverageBytes, version } = block;
  const flags = (block.hasUndated ? HAS_UNDATED : 0) | (block.dropped === undefined ? 0 : HAS_DROPPED);
  const row = [start, end, minMs, maxMs, flags, lines, bytes, unparsed, malformedFields, coverageBytes] as const;
  return version === undefined ? row : [...row, version];
}

/** Destructuring a row would take several times as long in a process that has just started. */
const blockOf = (row: Row): Block => ({
  start: row[0],
  end: row[1],
  minMs: row[2],
  maxMs: row[3],
  hasUndated: (row[4] & HAS_UNDATED) !== 0,
  lines: row[5],
  bytes: row[6],
  unparsed: row[7],
  malformedFields: row[8],
  coverageBytes: row[9],
  dropped: (row[4] & HAS_DROPPED) === 0 ? undefined : "omitted",
  version: row[10],
});

export const encodeSummary = (summary: Summary): Uint8Array =>
  encodeJson(summary.map((reading) => ({ ...reading, blocks: reading.blocks.map(rowOf) })));

/** Returns an empty summary for malformed input. */
export function decodeSummary(encoded: Uint8Array): Summary {
  const readings = () => decodeJson(encoded) as readonly (Reading & { readonly blocks: readonly Row[] })[];
  return orElse(() => readings().map((reading) => ({ ...reading, blocks: reading.blocks.map(blockOf) })), []);
}
