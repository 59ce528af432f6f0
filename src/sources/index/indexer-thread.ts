/** The thread that indexes the compressed files of a node's directories. It makes one pass over them and exits. */

import { closeSync, fstatSync, statfsSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { diskSpaceOf } from "../../base/disk-space.js";
import { messageOf } from "../../base/message-of.js";
import { IndexBuilder } from "../../engine/front/text-index.js";
import { lowerThreadPriority } from "../../runtime/thread-priority.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { pathOfOpen } from "../files/descriptor-path.js";
import { readerAt, readRange } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import { headOf, sampleText } from "../reading/encodings.js";
import { stepOf } from "../reading/known-bytes.js";
import { fileLocator } from "../reading/open-reader.js";
import { nodeIndexDirectory } from "./index-directories.js";
import { indexFile } from "./index-file.js";
import { contentNameOf, IndexStore, isCompressed, isIndexable, type StoredFile } from "./index-store.js";

export interface IndexingPass {
  readonly scopes: readonly SourceScope[];
  readonly dataDir: string;
  /** The newest files are indexed until their indexes reach this size. */
  readonly maxBytes: number;
}

export interface IndexingReport {
  /** The number of indexes that the pass built. */
  readonly built: number;
  /** Whether a file was skipped because it may still be written. */
  readonly hasRecent: boolean;
  /** Why the pass could not store an index. */
  readonly problem?: string;
}

const MIN_FREE_BYTES = 2 ** 30;
/** A file that was modified more recently may still be written by its compressor. */
const QUIET_MS = 2_000;
/** A file that could not be decoded is tried again after this long. A missing program may have been installed. */
const RETRY_AFTER_MS = 86_400_000;
/** Enough to recognize any compression. */
const MAGIC_BYTES = 512;

class Indexer {
  readonly #pass: IndexingPass;
  readonly #store: IndexStore;
  /** The stored indexes, by their name without the encoding. */
  readonly #stored: Map<string, string>;
  readonly #needed = new Set<string>();
  #builder: IndexBuilder | undefined;
  #neededBytes = 0;
  #report: IndexingReport = { built: 0, hasRecent: false };

  constructor(pass: IndexingPass) {
    this.#pass = pass;
    this.#store = new IndexStore(nodeIndexDirectory(pass.dataDir));
    this.#stored = new Map(this.#store.names.map((name) => [name.slice(0, name.lastIndexOf(".")), name]));
  }

  async run(): Promise<IndexingReport> {
    const files: { readonly directory: ConfinedDirectory; readonly path: string; readonly mtimeMs: number }[] = [];
    for (const scope of this.#pass.scopes) {
      const directory = new ConfinedDirectory(scope);
      for (const [path, stat] of (await directory.list("**")).files)
        files.push({ directory, path, mtimeMs: stat?.mtimeMs ?? 0 });
    }
    for (const { directory, path } of files.sort((left, right) => right.mtimeMs - left.mtimeMs)) {
      if (this.#neededBytes >= this.#pass.maxBytes) break;
      const file = directory.open(path);
      if (file === undefined || file instanceof InputError) continue;
      try {
        await this.#visit(path, file.descriptor, directory.locate(path));
      } catch (error) {
        // Queries report the files that cannot be read.
        if (!(error instanceof InputError)) this.#report = { ...this.#report, problem: messageOf(error) };
      } finally {
        closeSync(file.descriptor);
      }
    }
    // An index must not outlive its log.
    for (const name of this.#store.names) if (!this.#needed.has(name)) this.#store.remove(name);
    this.#store.removeUnfinished();
    return this.#report;
  }

  async #visit(path: string, descriptor: number, location: string): Promise<void> {
    const { size, mtimeMs } = fstatSync(descriptor);
    const read = readerAt(descriptor);
    if (!isCompressed(stepOf(path, readRange(read, 0, Math.min(size, MAGIC_BYTES))))) return;
    if (Math.abs(Date.now() - mtimeMs) < QUIET_MS) {
      this.#report = { ...this.#report, hasRecent: true };
      return;
    }
    const file = { path, locator: fileLocator(pathOfOpen(descriptor, location)), size, mtimeMs };
    const content = contentNameOf(file);
    const known = this.#stored.get(content);
    const stat = known === undefined ? undefined : this.#store.statOf(known);
    const isCurrent = stat !== undefined && (stat.size > 0 || stat.mtimeMs > Date.now() - RETRY_AFTER_MS);
    const name = isCurrent ? known : await this.#build({ ...file, read }, content);
    if (name === undefined || this.#needed.has(name)) return;
    this.#stored.set(content, name);
    this.#needed.add(name);
    this.#neededBytes += this.#store.statOf(name)?.size ?? 0;
  }

  /** Returns the name of the new index or mark, if one was stored. */
  async #build(file: StoredFile & Parameters<typeof headOf>[0], content: string): Promise<string | undefined> {
    if (this.#report.problem !== undefined) return undefined;
    if (diskSpaceOf(statfsSync(this.#pass.dataDir)).freeBytes < MIN_FREE_BYTES) {
      this.#report = { ...this.#report, problem: "the data directory has less than 1 GiB of free space" };
      return undefined;
    }
    const { encoding, isArchive } = await sampleText(file, headOf(file));
    if (encoding === undefined || isArchive || !isIndexable({ ...file, encoding })) return undefined;
    const name = `${content}.${encoding}`;
    try {
      this.#builder ??= new IndexBuilder();
      indexFile({ ...file, encoding }, name, this.#store, this.#builder);
      this.#report = { ...this.#report, built: this.#report.built + 1 };
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      this.#store.write(name, "undecodable");
    }
    return name;
  }
}

lowerThreadPriority();
void new Indexer(workerData).run().then((report) => parentPort?.postMessage(report));
