/**
 * Narrows a search of plain files to the blocks that can match (docs/internals/decisions/0186-live-files-are-skipped-by-block.md).
 * Each search adds the lines that were written since the last one, so the blocks are never behind its listing.
 */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { orElse } from "../../base/or-else.js";
import { serialQueue } from "../../base/serial-queue.js";
import type { BlockFile, BlockQuestion, NarrowedBlocks } from "../../ports/source-catalog.js";
import { takeTurn } from "../../runtime/thread-turns.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { MAX_PRESUMED_MS } from "../model/quiet-time.js";
import { BlockSearch, type KnownBlocks, ownStartOf } from "./block-search.js";
import { type CheckedRange, isDue, recheck } from "./checks.js";
import { FileBlocks } from "./file-blocks.js";
import { KeptBlocks } from "./kept-blocks.js";
import { type FilePlace, LazyFile } from "./lazy-file.js";

const MIB = 2 ** 20;
/** The text that one search covers with blocks in memory, smallest files first. The filters of more would soon evict each other. */
export const MAX_COVERED_BYTES = 256 * MIB;
/** The start of a search varies a little, and blocks cannot be added before the first one. */
const START_ALIGNMENT = MIB;
/** How often blocks are checked in the background, and how much text each time. That keeps 2 GiB from becoming overdue. */
const UPKEEP = { everyMs: 30_000, maxBytes: 256 * MIB };
/** The upkeep checks a block this long after its last check, so that searches rarely have to. */
const RECHECK_MS = MAX_PRESUMED_MS - 2 * UPKEEP.everyMs;
/** Blocks that no search has needed for this long are dropped. */
const IDLE_MS = 15 * 60_000;

export interface BlockRequest extends BlockQuestion, SourceScope {
  readonly wallMs: number;
}

/** `directory` is that of the last search. */
type Entry = KnownBlocks & FilePlace;

const ownBytesOf = (file: BlockFile): number => file.scanSize - ownStartOf(file);

export class LiveBlocks {
  /** By identity. */
  readonly #files = new Cache<string, Entry>({
    ...CACHES.liveBlocks,
    bytesOf: ({ own, kept, path }) => own.bytes + kept.bytes + path.length,
  });
  readonly #onEdited: (location: string) => void;
  /** Requests take turns, because a new block counts only once its file has been verified. */
  readonly #inTurn = serialQueue();

  /** `onEdited` receives the absolute path of a file that has been edited within its generation. */
  constructor(onEdited: (location: string) => void) {
    this.#onEdited = onEdited;
    const schedule = (): unknown =>
      setTimeout(() => void this.upkeep(Date.now()).then(schedule), UPKEEP.everyMs).unref();
    schedule();
  }

  /** Returns what is left of each file of the request, or undefined if all of it must be read. */
  narrow(request: BlockRequest): Promise<readonly (NarrowedBlocks | undefined)[]> {
    return this.#inTurn(async () => {
      const directory = new ConfinedDirectory(request);
      const search = new BlockSearch(request, request.wallMs);
      const narrowed = new Map<BlockFile, NarrowedBlocks | undefined>();
      let coveredBytes = 0;
      for (const file of request.files.toSorted((left, right) => ownBytesOf(left) - ownBytesOf(right))) {
        coveredBytes += ownBytesOf(file);
        if (coveredBytes <= MAX_COVERED_BYTES) narrowed.set(file, await this.#narrowFile(file, directory, search));
      }
      return request.files.map((file) => narrowed.get(file));
    });
  }

  /** Drops idle blocks, and checks those that are nearly overdue. `wallMs` is the Unix time. */
  async upkeep(wallMs: number): Promise<void> {
    let readableBytes = UPKEEP.maxBytes;
    for (const [identity, entry] of [...this.#files]) {
      const { own, kept } = entry;
      await this.#inTurn(async () => {
        for (const blocks of [own, kept]) blocks.dropUnused(wallMs - IDLE_MS);
        if (own.blocks.length + kept.ranges.length === 0) this.#drop(entry);
      });
      const file = new LazyFile(entry);
      const isOld = ({ check }: CheckedRange): boolean => !check || Math.abs(wallMs - check.atMs) > RECHECK_MS;
      for (const range of [...own.blocks, ...kept.ranges].filter(isOld)) {
        if (readableBytes <= 0 || this.#files.get(identity)?.own !== own) break;
        readableBytes -= await this.#inTurn(() => takeTurn().then(() => this.#maintain(entry, range, file, wallMs)));
      }
      file.close();
    }
  }

  #drop({ identity, own }: Entry): void {
    if (this.#files.get(identity)?.own === own) this.#files.delete(identity);
  }

  /** Checks a range if its file has changed. Returns the number of bytes that it has read. */
  #maintain(entry: Entry, range: CheckedRange, file: LazyFile, wallMs: number): number {
    const now = orElse(() => file.checkAt(wallMs), undefined);
    if (now !== undefined && !isDue(range, now, RECHECK_MS)) return 0;
    const isIntact = now !== undefined && orElse(() => recheck(range, file.read, now), false);
    // A frame that has never matched says nothing about the other blocks.
    const isEdited = !isIntact && now !== undefined && range.check !== undefined;
    if (isEdited) this.#onEdited(entry.directory.locate(entry.path));
    if (isEdited || now === undefined) this.#drop(entry);
    return range.end - range.start;
  }

  async #narrowFile(
    listed: BlockFile,
    directory: ConfinedDirectory,
    search: BlockSearch,
  ): Promise<NarrowedBlocks | undefined> {
    const { path, version } = listed;
    const entry = { ...this.#blocksOf(listed), directory, path, identity: version.identity };
    const file = new LazyFile(entry);
    // The scan reports a file that cannot be read.
    const narrowed = await search.narrow(listed, entry, file.read).catch(() => undefined);
    if (narrowed === "edited") this.#onEdited(directory.locate(path));
    const isValid = typeof narrowed === "object" && file.hasRead(version);
    file.close();
    if (isValid) this.#files.set(entry.identity, entry);
    else this.#files.delete(entry.identity);
    return isValid ? narrowed : undefined;
  }

  #blocksOf(file: BlockFile): KnownBlocks {
    const { version, generation } = file;
    const start = ownStartOf(file);
    const aligned = start - (start % START_ALIGNMENT);
    const known = this.#files.get(version.identity);
    if (known?.own.generation !== generation)
      return { own: new FileBlocks(generation, aligned), kept: new KeptBlocks() };
    const { own, kept } = known;
    return { own: own.start <= start && aligned <= own.end ? own : new FileBlocks(generation, aligned), kept };
  }
}
