/** What the properties of masks share: their seeded cases, and ways to read a log with a mask. */

import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, vi } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import type { ByteReader } from "../../../src/engine/byte-reader.js";
import { maskedReader } from "../../../src/engine/masking/masked-reader.js";
import { parseMask, withMasks } from "../../../src/job/masks.js";
import { formatOf } from "../../../src/sources/reading/sample.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { RandomStream } from "../../support/random-stream.js";

const SEED = Number(process.env.LOGMR_SEED ?? 1);
const REFERENCE_MS = Date.parse("2026-06-01T00:00:00Z");

/** Runs `LOGMR_MASK_CASES` cases, or else `usual`, of which a test that starts queries takes a `share`. */
export async function forEachCase(
  { concern, usual, share = 1 }: { readonly concern: string; readonly usual: number; readonly share?: number },
  check: (random: RandomStream, index: number) => void | Promise<void>,
): Promise<void> {
  const count = Math.ceil(Number(process.env.LOGMR_MASK_CASES ?? usual) * share);
  for (let index = 0; index < count; index += 1) {
    try {
      await check(new RandomStream(SEED, `${concern} ${index}`), index);
    } catch (error) {
      if (error instanceof Error) error.message = `Case ${index} of LOGMR_SEED=${SEED}: ${error.message}`;
      throw error;
    }
  }
}

export const requestOf = (kinds: string | undefined, format?: string): string | undefined =>
  kinds === undefined ? format : withMasks(format, { requested: parseMask(kinds) });

export const detect = (bytes: Buffer, requested: string | undefined): string =>
  formatOf({ bytes, isWhole: true, referenceMs: REFERENCE_MS }, requested, false).format;

/** Reads the text from `start` on with the mask `secrets`, in pieces of random sizes. A stream must be read from its start. */
export function readMasked(
  random: RandomStream,
  log: Buffer,
  {
    format,
    start = 0,
    isStream = false,
  }: { readonly format: string; readonly start?: number; readonly isStream?: boolean },
): Buffer {
  let next = 0;
  const read: ByteReader["read"] = (target, at) => {
    if (isStream && at !== next) throw new Error(`a stream at ${next} was read at ${at}`);
    next = at + log.subarray(at, at + random.integer(1, 99_999)).copy(target);
    return next - at;
  };
  const file = { mask: { layers: ["secrets"] }, format, scanSize: isStream ? Number.POSITIVE_INFINITY : log.length };
  const reader = maskedReader({ read, close: () => undefined }, file);
  const masked = Buffer.alloc(log.length);
  for (let at = isStream ? 0 : start, count = 1; count > 0 && at < log.length; at += count)
    count = reader.read(masked.subarray(at, at + random.integer(1, 300_000)), at);
  return masked.subarray(start);
}

/** Returns the text around the first difference of each, because a diff of long lines takes seconds. */
export function firstDifference(actual: Buffer, expected: Buffer): object | undefined {
  if (actual.equals(expected)) return undefined;
  const at = Math.max(
    0,
    expected.findIndex((byte, index) => byte !== actual[index]),
  );
  const [got, wanted] = [actual, expected].map((text) => text.toString("latin1", Math.max(0, at - 100), at + 60));
  return { at, got, wanted };
}

/** Returns a function that writes a file and queries it. */
export function localQueries() {
  const directory = temporaryDirectory("mask-properties");
  mkdirSync(join(directory, "logmr"));
  writeFileSync(join(directory, "logmr/pseudonym.key"), "07".repeat(16));
  afterAll(() => {
    vi.unstubAllEnvs();
    removeDirectory(directory);
  });
  return async (sql: string, name: string, bytes: Uint8Array, format: string | undefined) => {
    vi.stubEnv("XDG_CONFIG_HOME", directory);
    const path = join(directory, name);
    writeFileSync(path, bytes);
    utimesSync(path, new Date(REFERENCE_MS), new Date(REFERENCE_MS));
    const { table } = await runLocalQuery({ sql, files: [path], threads: 1, ...(format && { format }) });
    return { rows: table.rows, columns: table.columns.map((column) => column.name), unparsed: table.counters.unparsed };
  };
}
