/**
 * A time summary has the earliest and latest time of each block of a file, as scans have found them. It is the only means by
 * which a scan skips a part of a file by time (docs/internals/decisions/0091-seeking.md). `skip-old.ts` and `skip-and-count.ts`
 * apply it.
 *
 * Scans extend a summary, so a repeated query reads its time range and the new bytes, wherever late lines are.
 */

import { Cache } from "../../../base/cache.js";
import { CACHES } from "../../../base/cache-limits.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import { arrivalsWithin } from "../../../job/arrivals.js";
import type { ManifestFile } from "../../../job/manifest.js";
import { LEAF_BYTES } from "../../../job/tree.js";
import type { SummarizedText, SummaryStore } from "../../../ports/summary-store.js";
import { type Block, compacted, overlay } from "./blocks.js";
import { decodeSummary, encodeSummary, type Reading, type Summary } from "./summary-codec.js";

const MAX_READINGS = 8;
/** An estimate of the memory of a block or a reading. */
const BLOCK_BYTES = 200;
/** A node saves a summary once scans have added this share of the file, so that saving costs little per new byte. */
const MAX_UNSAVED_SHARE = 1 / 16;

interface Entry {
  readonly summary: Summary;
  readonly unsavedBytes: number;
}

/** One version of a file. */
export interface SummarizedFile {
  readonly file: ManifestFile;
  readonly text: SummarizedText;
}

const versionOf = ({ scanSize, mtimeMs, grewAtMs = 0 }: ManifestFile): string => `${scanSize} ${mtimeMs} ${grewAtMs}`;

/** A summary has only the timestamps in the text, but a rule also dates records by their arrival. */
function withArrivals(block: Block, file: ManifestFile): Block {
  const timesMs = arrivalsWithin(file, block)?.map(({ timeMs }) => timeMs);
  if (timesMs === undefined) return block;
  return { ...block, minMs: Math.min(block.minMs, ...timesMs), maxMs: Math.max(block.maxMs, ...timesMs) };
}

export const isSameReading = (left: Reading, right: Reading): boolean =>
  left.time === right.time && left.rows === right.rows && left.fields.join() === right.fields.join();

export class TimeSummaries {
  readonly #store: SummaryStore;
  /** By the ID of the text. */
  readonly #entries = new Cache<string, Entry>({
    ...CACHES.timeSummaries,
    bytesOf: ({ summary }) => summary.reduce((sum, { blocks }) => sum + BLOCK_BYTES * (2 + blocks.length), BLOCK_BYTES),
  });

  constructor(store: SummaryStore) {
    this.#store = store;
  }

  /** Returns undefined if the file gets no summary. */
  identify(file: ManifestFile): SummarizedFile | undefined {
    const text = this.#store.textOf(file);
    return text && { file, text };
  }

  /** Returns the blocks that are valid for this version of the file, from the readings with the given `Reading.time`. */
  get({ file, text }: SummarizedFile, time: string): Summary {
    const current = versionOf(file);
    // An older snapshot of a file has fewer sealed blocks.
    const isValid = ({ end, version }: Block): boolean =>
      version === undefined ? end < text.sealedSize : version === current;
    return this.#entryOf(text)
      .summary.filter((reading) => reading.time === time)
      .map((reading) => ({
        ...reading,
        blocks: reading.blocks.filter(isValid).map((block) => withArrivals(block, file)),
      }));
  }

  /** Adds blocks in file order, which replace those that they overlap. It does nothing if the text has changed since the scan began. */
  add({ file, text }: SummarizedFile, reading: Reading, scanned: readonly Block[]): void {
    if (this.#store.textOf(file)?.id !== text.id) return;
    const before = this.#entryOf(text);
    const current = versionOf(file);
    const known = before.summary.find((other) => isSameReading(other, reading));
    const kept = known?.blocks.filter(({ version = current }) => version === current) ?? [];
    const added = scanned.map((block) => (block.end < text.sealedSize ? block : { ...block, version: current }));
    const extended = { ...reading, blocks: compacted(overlay(added, kept), text.sealedSize) };
    const summary = [extended, ...before.summary.filter((other) => other !== known)].slice(0, MAX_READINGS);
    const isGrowing = (block: Block): boolean => block.version !== undefined && file.encoding === undefined;
    const unsavedBytes = added.reduce(
      (sum, block) => sum + (isGrowing(block) ? 0 : block.end - block.start),
      before.unsavedBytes,
    );
    const minBytes = file.encoding === undefined ? Math.max(LEAF_BYTES, file.scanSize * MAX_UNSAVED_SHARE) : 0;
    const isDue = this.#store.savesEveryScan || unsavedBytes >= minBytes;
    if (isDue) this.#store.save(text, encodeSummary(this.#storable(summary, file)));
    this.#entries.set(text.id, { summary, unsavedBytes: isDue ? 0 : unsavedBytes });
  }

  /** A node saves a file's generation once per leaf, so after a restart it would not notice a change within the last one. */
  #storable(summary: Summary, { sealedSize }: ManifestFile): Summary {
    if (this.#store.savesEveryScan) return summary;
    const isStorable = ({ end, version }: Block): boolean =>
      version !== undefined || Math.ceil(end / LEAF_BYTES) * LEAF_BYTES < sealedSize;
    return summary.map((reading) => ({ ...reading, blocks: reading.blocks.filter(isStorable) }));
  }

  #entryOf(text: SummarizedText): Entry {
    return getOrCreate(this.#entries, text.id, () => {
      const stored = this.#store.load(text);
      return { summary: stored === undefined ? [] : decodeSummary(stored), unsavedBytes: 0 };
    });
  }
}
