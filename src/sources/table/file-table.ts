/**
 * A node's file table. It knows the identity, size and format of each file in the node's directories, and a query refreshes it
 * with one `stat` per file and a read of what was appended. It shares its thread, and its listings of directories, with the keeper,
 * the tail and the gap watchers, so it leaves whatever can take long to {@link SlowReads}.
 */

import { randomUUID } from "node:crypto";
import { closeSync } from "node:fs";
import { join } from "node:path";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { definedOnly } from "../../base/defined-only.js";
import type { FileDescription, Listing } from "../../ports/source-catalog.js";
import { ArrivalTracker } from "../arrivals/arrival-tracker.js";
import { Discovery, MovedFileError } from "../discover.js";
import type { CompressedCopies, CopyVerdict } from "../duplicates/compressed-copies.js";
import { exactFstat, identityOf } from "../files/file-identity.js";
import { nodeIndexDirectory } from "../index/index-directories.js";
import { IndexStore } from "../index/index-store.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { unreadableFile } from "../model/unreadable-file.js";
import { FileGenerations } from "./file-generations.js";
import { FileRows, type TableEvent } from "./file-rows.js";
import type { SlowReads } from "./slow-reads.js";
import { type DirectoryRequest, TableSource } from "./table-source.js";

const SWEEP_MS = 5 * 60_000;

export interface DescribedDirectory extends Pick<Listing, "duplicates"> {
  /** `identity` is that of the regular file, or of the archive of a member. It is absent for a file that cannot be read, unless it has moved. */
  readonly files: readonly FileDescription[];
  /** Descriptors by identity. They stay open until `release` is called with the ID. */
  readonly loan?: { readonly id: string; readonly descriptors: ReadonlyMap<string, number> };
}

/** Names in the data directory. */
type StateFiles = Readonly<Record<"generations" | "arrivals", string>>;

export class FileTable {
  readonly #rows: FileRows;
  readonly #generations: FileGenerations;
  readonly #slow: SlowReads;
  readonly #arrivals: ArrivalTracker;
  readonly #discovery: Discovery;
  readonly #indexDirectory: string;
  readonly #loans = new Map<string, readonly number[]>();

  constructor(dataDir: string, stateFiles: StateFiles, slow: SlowReads, onEvent?: (event: TableEvent) => void) {
    this.#slow = slow;
    this.#rows = new FileRows(slow, onEvent);
    this.#generations = new FileGenerations(join(dataDir, stateFiles.generations));
    this.#arrivals = new ArrivalTracker(join(dataDir, stateFiles.arrivals));
    this.#discovery = new Discovery({ compare: rememberingVerdicts(slow) });
    this.#indexDirectory = nodeIndexDirectory(dataDir);
    setInterval(() => void this.#rows.sweep(), SWEEP_MS).unref();
  }

  /** Describes the files that match a glob now. */
  async describe(request: DirectoryRequest): Promise<DescribedDirectory> {
    const source = new TableSource(request, this.#rows, this.#generations, this.#slow);
    const id = randomUUID();
    try {
      const listing = await this.#list(source, request);
      if (source.opened.size === 0) return listing;
      this.#loans.set(id, [...source.opened.values()]);
      return { ...listing, loan: { id, descriptors: source.opened } };
    } catch (error) {
      for (const descriptor of source.opened.values()) closeSync(descriptor);
      throw error;
    }
  }

  /** Invalidates what is cached about the file at an absolute path, after an edit that looked like an append. */
  endGeneration(location: string): void {
    this.#generations.forget(location);
  }

  release(loanId: string): void {
    for (const descriptor of this.#loans.get(loanId) ?? []) closeSync(descriptor);
    this.#loans.delete(loanId);
  }

  async #list(source: TableSource, asked: DirectoryRequest): Promise<DescribedDirectory> {
    const { glob, needles, arrivals, wallMs } = asked;
    if (needles !== undefined) {
      const ruledOut = await source.ruleOut(new IndexStore(this.#indexDirectory), needles);
      return { files: ruledOut.map(({ description, identity }) => ({ ...description, identity })) };
    }
    const request = { patterns: [glob], sourceOf: () => source, wallMs };
    const { files, problems, duplicates, copiedPaths } = await this.#discovery.discover(request);
    this.#generations.save();
    const found = files.map(({ description, identity, note }) => ({
      ...description,
      identity,
      ...definedOnly({ note }),
    }));
    const descriptions = [
      ...(arrivals === undefined
        ? found
        : this.#arrivals.observe(found, { ...asked, arrivals }, (path) => source.openAgain(path))),
      ...problems.map((error) => ({
        ...unreadableFile(error.path, error.message),
        ...(error.code === "skipped" && { note: error.message }),
        ...(error instanceof MovedFileError && definedOnly({ identity: error.identity })),
      })),
    ];
    return { files: descriptions, ...(duplicates.length > 0 && { duplicates, copiedPaths }) };
  }
}

/** The verdict on two idle files is final, so a compressed copy that stays does not keep the inspector running. */
function rememberingVerdicts(slow: SlowReads): CompressedCopies["compare"] {
  const verdicts = new Cache<string, CopyVerdict | undefined>({
    ...CACHES.compressedCopies,
    bytesOf: (_, key) => key.length,
  });
  return async (...request) => {
    const [plain, compressed, wallMs] = request;
    const pair = [exactFstat(plain), exactFstat(compressed)];
    const key = pair.map((file) => `${identityOf(file)} ${file.size} ${file.mtimeMs} ${file.ctimeMs}`).join();
    if (verdicts.has(key)) return verdicts.get(key);
    const verdict = await slow.compare(request);
    if (!pair.some(({ mtimeMs, ctimeMs }) => isBeingWritten(Math.max(mtimeMs, ctimeMs), wallMs)))
      verdicts.set(key, verdict);
    return verdict;
  };
}
