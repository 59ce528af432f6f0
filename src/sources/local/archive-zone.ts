/**
 * Checks the time zone of inputs that are all compressed. The check compares a log's last timestamp with its modification time, but
 * the sample of a compressed file has only its start.
 */

import { statSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { lacksZone, suggestedOffset } from "../../engine/front/formats.js";
import type { ReadAt } from "../files/read-at.js";
import { copyOf, type InputFile } from "../model/source.js";
import { withReader } from "../reading/open-reader.js";

/** Of the compressed file. Decompressing it takes about a tenth of a second. */
const MAX_STORED_BYTES = 4 * 2 ** 20;
const CHUNK_BYTES = 256 * 1024;
const EDGE_BYTES = 16 * 1024;

/** Reads a text from `position`, and returns its last bytes. `before` are those that precede that position. */
function endOf(read: ReadAt, position: number, before: Uint8Array): Uint8Array {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  let end = before;
  for (let at = position, length = read(chunk, at); length > 0; at += length, length = read(chunk, at))
    end = Buffer.concat([end, chunk.subarray(Math.max(0, length - EDGE_BYTES), length)]).subarray(-EDGE_BYTES);
  return end;
}

function offsetOf(input: InputFile): number | undefined {
  return withReader(input, (read) => {
    const start = Buffer.allocUnsafe(EDGE_BYTES);
    const bytes = start.subarray(0, read(start, 0));
    if (!lacksZone(input.format, bytes)) return undefined;
    const times = { referenceMs: input.mtimeMs, createdMs: statSync(input.locator.path).birthtimeMs };
    return suggestedOffset(input.format, { bytes, end: endOf(read, bytes.length, bytes), ...times });
  });
}

/** Returns the inputs with `offsetMinutes` for the newest, if none is uncompressed. A scan reports any error in reading it. */
export function withZoneOfArchive(inputs: readonly InputFile[]): readonly InputFile[] {
  const logs = inputs.filter(({ isEmpty }) => !isEmpty);
  if (logs.length === 0 || logs.some(({ encoding }) => encoding === undefined)) return inputs;
  const newest = logs.reduce((latest, log) => (log.mtimeMs > latest.mtimeMs ? log : latest));
  const { locator, encoding, isFullySampled, size = 0 } = newest;
  if (locator.kind !== "file" || encoding === "parquet" || isFullySampled || size > MAX_STORED_BYTES) return inputs;
  const offsetMinutes = orElse(() => offsetOf(newest), undefined);
  return offsetMinutes === undefined
    ? inputs
    : inputs.map((input) => (input === newest ? { ...copyOf(input), offsetMinutes } : input));
}
