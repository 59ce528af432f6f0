/**
 * Samples objects, many at a time. Their bytes then go through the same detection as those of files.
 *
 * Assuming that all objects look like the first would be faster, but a bucket could then give another result than the same
 * files on disk.
 */

import { extname } from "node:path";
import { COMPRESSED_NAME, originalNamesOf } from "../../base/rotated-names.js";
import type { ByteWindow } from "../../ports/executor.js";
import type { OpenArchive } from "../archives/open-archive.js";
import { InputError } from "../model/input-error.js";
import { displayName, type ListedObject, type RemoteObject } from "../model/object-url.js";
import type { InputFile } from "../model/source.js";
import { Download } from "../objects/download.js";
import { FetchError, namingObject } from "../objects/fetch-error.js";
import { ObjectReader, type Piece } from "../objects/object-reader.js";
import { REQUEST_BYTES } from "../objects/read-ahead.js";
import type { OpenFile } from "../reading/encodings.js";
import { objectLocator } from "../reading/open-reader.js";
import { laterSamplesOf, SAMPLE_BYTES } from "../reading/sample.js";
import { type DescribeOptions, describeStored, type StoredBytes } from "./describe-file.js";
import { Spool } from "./spool.js";

/** At 30 ms per request, this stays below the 5,500 requests per second that S3 serves for one prefix. */
const CONCURRENCY = 96;
/** The number of file name extensions whose format an estimate detects. */
const MAX_ESTIMATED_TYPES = 8;

export interface ObjectOptions extends Pick<DescribeOptions, "format" | "findsDoubts"> {
  /** Without it, an object must be readable in ranges. */
  readonly spool?: Spool | undefined;
  readonly openArchive: (archive: OpenFile) => Promise<OpenArchive>;
}

type Logs = readonly (InputFile | InputError)[];

/** Like `describeFile`. Throws an InputError about `path`, or a FormatError. */
export async function describeObject(listed: ListedObject, path: string, options: ObjectOptions): Promise<Logs> {
  let stored: Sampled | undefined;
  try {
    stored = await fetchSample(listed, options.spool);
    const file = { ...stored, path, mtimeMs: listed.mtimeMs, version: undefined };
    return await describeStored(file, { ...options, openArchive: () => options.openArchive(file) });
  } catch (error) {
    throw namingObject(error, path);
  } finally {
    stored?.close?.();
  }
}

type Sampled = StoredBytes & { readonly close?: () => void };

/** Downloads what detection usually reads. Anything else is downloaded on demand, which blocks the thread. */
async function fetchSample(listed: ListedObject, spool: Spool | undefined): Promise<Sampled> {
  const { url, size, version, ignoresRanges } = listed;
  // One request needs no version, which a generated page may change each time.
  if (spool !== undefined && ignoresRanges === true) return await spool.download(url);
  try {
    if (version === undefined) throw new FetchError("no-ranges", "the server reports no size, or no ETag or date");
    const object = { url, size, version };
    const isSpooled = spool?.reserve(size) === true;
    const ranges = isSpooled ? [{ start: 0, end: size }] : sampledRanges(object);
    const pieces = await Promise.all(ranges.map((range) => fetchPiece(object, range)));
    const reader = new ObjectReader(object, pieces);
    const copy = isSpooled && pieces[0] !== undefined ? spool.add(pieces[0].bytes) : undefined;
    const place = copy
      ? { locator: copy, keepText: (text: Uint8Array) => spool?.addText(text) }
      : { locator: objectLocator(object) };
    return { size, read: reader.read, ...place, close: () => reader.close() };
  } catch (error) {
    if (spool === undefined || !(error instanceof FetchError) || error.fault !== "no-ranges") throw error;
    return await spool.download(url);
  }
}

async function fetchPiece(object: RemoteObject, { start, end }: ByteWindow): Promise<Piece> {
  const download = new Download(object, start, end, true);
  await download.arrival();
  try {
    return { start, bytes: download.copy() };
  } finally {
    download.release();
  }
}

function sampledRanges({ url, size }: Omit<RemoteObject, "version">): readonly ByteWindow[] {
  if (size <= 2 * SAMPLE_BYTES) return [{ start: 0, end: size }];
  const isCompressed = COMPRESSED_NAME.test(displayName(url).replace(/\?.*/, ""));
  return [{ start: 0, end: SAMPLE_BYTES }, ...(isCompressed ? [] : laterSamplesOf(size))];
}

/** Returns what one scan of the objects downloads in a local query, without retries. */
export function downloadCost(objects: readonly RemoteObject[]): { requests: number; bytes: number } {
  const spool = new Spool();
  const cost = { requests: 0, bytes: 0 };
  for (const object of objects) {
    const samples = object.size === 0 || spool.reserve(object.size) ? [] : sampledRanges(object);
    cost.requests += samples.length + Math.ceil(object.size / REQUEST_BYTES);
    cost.bytes += samples.reduce((sum, { start, end }) => sum + end - start, object.size);
  }
  return cost;
}

/**
 * Calls `describe` for each object, and returns the results in order. An InputError becomes the result of its object. If
 * the server stays unavailable, the remaining objects fail without a request.
 */
export async function describeEach<Item extends { readonly path: string }, Log>(
  items: readonly Item[],
  describe: (item: Item) => Promise<readonly Log[]>,
): Promise<readonly (readonly (Log | InputError)[])[]> {
  const results: (readonly (Log | InputError)[])[] = [];
  const queue = items.entries();
  let outage: FetchError | undefined;
  let failures = 0;
  let hasThrown = false;
  const work = async (): Promise<void> => {
    for (const [index, item] of queue) {
      if (hasThrown) return;
      try {
        if (failures >= CONCURRENCY) throw namingObject(outage, item.path);
        results[index] = await describe(item);
        failures = 0;
      } catch (error) {
        hasThrown ||= !(error instanceof InputError);
        if (!(error instanceof InputError)) throw error;
        results[index] = [error];
        if (!(error.cause instanceof FetchError) || error.cause.fault !== "transient") continue;
        outage = error.cause;
        failures += 1;
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(CONCURRENCY, items.length) }, work));
  return results;
}

/**
 * For `--explain` and listings, which must not download much: returns the object whose format each object is assumed to
 * have. That is the first one with the same extension.
 */
export function exampleFinder<Item extends { readonly path: string; readonly size: number }>(): (item: Item) => Item {
  const examples = new Map<string, Item>();
  return (item) => {
    if (item.size === 0) return item;
    const type = extname(item.path);
    if (!examples.has(type) && examples.size < MAX_ESTIMATED_TYPES) examples.set(type, item);
    return examples.get(type) ?? examples.values().next().value ?? item;
  };
}

/** Returns a note if an object is listed both with and without compression. Unlike files, the two are not compared. */
export function noteOnCopies(paths: readonly string[]): string | undefined {
  const all = new Set(paths);
  const [first, ...others] = paths.filter((path) => originalNamesOf(path).some((original) => all.has(original)));
  if (first === undefined) return undefined;
  const more = others.length === 0 ? "" : ` The same applies to ${others.length} more.`;
  return `"${first}" may be a compressed copy of the object without that extension, and both are counted.${more}`;
}
