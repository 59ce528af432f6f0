/** A node's directory as a source. It describes files for the planner, and keeps the newest ones open so that a job finds them. */

import { closeSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { definedOnly } from "../../base/defined-only.js";
import { messageOf } from "../../base/message-of.js";
import { rotationOf } from "../../base/rotated-names.js";
import { FormatError } from "../../engine/front/formats.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { Locator } from "../../ports/executor.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { BufferPool } from "../../runtime/buffer-pool.js";
import { type Discovery, MovedFileError } from "../discover.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { exactFstat, identityOf } from "../files/file-identity.js";
import { endCrc32Of, formatMark } from "../files/file-mark.js";
import { versionWith } from "../files/file-version.js";
import { canReopen, MAX_PINNED_FILES, pathOfOpen } from "../files/pinned-files.js";
import { IndexStore } from "../index/index-store.js";
import type { Snapshot } from "../model/file-state.js";
import { InputError } from "../model/input-error.js";
import { isBeingWritten } from "../model/quiet-time.js";
import type { DescribedFile, Listing, Source } from "../model/source.js";
import { unreadableFile } from "../model/unreadable-file.js";
import { fileLocator } from "../reading/open-reader.js";
import { SAMPLE_BYTES } from "../reading/sample.js";
import { describeFile } from "../sampling/describe-file.js";
import { KEY_SAMPLE_BYTES } from "../sampling/sample-keys.js";
import { MARGIN_BYTES, seekTime } from "../sampling/seek-time.js";
import { timeSpanOf } from "../sampling/time-span.js";
import type { DescriptionCache } from "./description-cache.js";
import type { FileGenerations } from "./file-generations.js";
import { descriptionOf } from "./job-description.js";
import type { OpenArchives } from "./open-archives.js";

export interface DirectoryRequest extends Omit<DescribeRequest, "source" | "submitter">, SourceScope {
  readonly wallMs: number;
  /** Selects the files whose index rules them out. */
  readonly needles?: IndexNeedles;
}

export interface DescribedDirectory {
  /** `identity` is that of the regular file, or of the archive of a member. It is absent for a file that cannot be read, unless it has moved. */
  readonly files: readonly { readonly description: FileDescription; readonly identity?: string }[];
  /** See `Listing.duplicates`. */
  readonly duplicates?: readonly string[];
  /** Open descriptors by identity. The receiver closes them. */
  readonly pinned: ReadonlyMap<string, number>;
}

/** What the inspector thread keeps between requests. */
export interface InspectorState {
  readonly discovery: Discovery;
  readonly descriptions: DescriptionCache;
  readonly archives: OpenArchives;
  readonly generations: FileGenerations;
  readonly indexDirectory: string;
}

export async function describeDirectory(request: DirectoryRequest, state: InspectorState): Promise<DescribedDirectory> {
  const source = new DirectorySource(request, state);
  if (request.needles !== undefined) return { files: await source.ruleOut(request.needles), pinned: source.pinned };
  const { files, problems, duplicates } = await state.discovery.discover({
    patterns: [request.glob],
    sourceOf: () => source,
    wallMs: request.wallMs,
  });
  state.generations.save();
  const unreadable = problems.map((error) => ({
    description: {
      ...unreadableFile(error.path, error.message),
      ...(error.code === "skipped" && { note: error.message }),
    },
    ...(error instanceof MovedFileError && definedOnly({ identity: error.identity })),
  }));
  const readable = files.map(({ description, identity, note }) => ({
    description: note === undefined ? description : { ...description, note },
    identity,
  }));
  return { files: [...readable, ...unreadable], ...(duplicates.length > 0 && { duplicates }), pinned: source.pinned };
}

const heads = new BufferPool(SAMPLE_BYTES);

interface DirectoryFile extends DescribedFile {
  readonly description: FileDescription;
  readonly identity: string;
}

class DirectorySource implements Source<DirectoryFile> {
  /** Descriptors of the most recently modified files, by identity. Those are the files that get rotated. */
  readonly pinned = new Map<string, number>();
  readonly #directory: ConfinedDirectory;
  readonly #request: DirectoryRequest;
  readonly #state: InspectorState;
  #newestPaths: ReadonlySet<string> = new Set();
  readonly #rotatedLogs = new Set<string>();

  constructor(request: DirectoryRequest, state: InspectorState) {
    this.#directory = new ConfinedDirectory(request);
    this.#request = request;
    this.#state = state;
  }

  async list(glob: string): Promise<Listing> {
    const listing = await this.#directory.list(glob);
    if (this.#request.detail !== "names" && canReopen) this.#newestPaths = newestOf(listing.files);
    for (const path of this.#request.seekMs === undefined ? [] : listing.files.keys()) {
      const { log } = rotationOf(path);
      if (log !== path) this.#rotatedLogs.add(log);
    }
    return listing;
  }

  /** `examine` adds to the description of a file while it is open. It is not called for the members of an archive. */
  async describe(
    path: string,
    snapshot: Snapshot,
    examine = this.#findTimes,
  ): Promise<readonly (DirectoryFile | InputError)[]> {
    // Serve other requests between files.
    await setImmediate();
    const file = this.#directory.open(path);
    if (file === undefined || file instanceof InputError) return file === undefined ? [] : [file];
    const { descriptor, linkedSource } = file;
    const stats = exactFstat(descriptor);
    const identity = identityOf(stats);
    const isPinned = this.#newestPaths.has(path) && !this.pinned.has(identity);
    if (isPinned) this.pinned.set(identity, descriptor);
    try {
      const key = this.#directory.locate(path);
      const origin = {
        ...((this.#request.detail === "versions" || this.#request.needles !== undefined) && {
          generation: this.#state.generations.generationOf(key, descriptor),
        }),
        ...(this.#request.detail === "sizes" && { leafDigests: [] }),
        ...(this.#request.needsLineage && { lineage: this.#state.generations.generationOf(key, descriptor) }),
        ...(linkedSource !== undefined && { linkedSource }),
      };
      const listed = { versionPath: path, version: versionWith(stats, 0, 0), identity };
      return (await this.#describeOpen(descriptor, path, snapshot.size)).map((found) => {
        if (found instanceof InputError) return found;
        const locator = fileLocator(pathOfOpen(descriptor, key), { start: found.holeSize ?? 0, end: found.size });
        const { size, mtimeMs } = found.path === path ? found : stats;
        const mark = this.#request.detail === "sizes" && {
          generation: formatMark({
            identity,
            size,
            mtimeMs,
            endCrc32: endCrc32Of(descriptor, size),
            isArchive: found.path !== path,
          }),
        };
        return {
          ...found,
          ...listed,
          description: { ...found, ...origin, ...mark, ...(found.path === path && examine(found, locator)) },
        };
      });
    } catch (error) {
      // No single file may end this thread.
      return [new InputError("unreadable", path, messageOf(error))];
    } finally {
      if (!isPinned) closeSync(descriptor);
    }
  }

  /** Returns the files whose index rules out the needles. Duplicates do not matter, because the job has its files already. */
  async ruleOut(needles: IndexNeedles): Promise<readonly DirectoryFile[]> {
    const store = new IndexStore(this.#state.indexDirectory);
    if (store.names.length === 0) return [];
    const { files } = await this.#directory.list(this.#request.glob);
    const ruledOut: DirectoryFile[] = [];
    for (const [path, stat] of files) {
      if (!store.mayHave(stat?.size)) continue;
      const search = (found: FileDescription, locator: Locator): Partial<FileDescription> =>
        definedOnly({ ruledOutBytes: store.ruleOut({ ...found, locator }, needles) });
      for (const file of await this.describe(path, files, search)) {
        if (!(file instanceof InputError) && file.description.ruledOutBytes !== undefined) ruledOut.push(file);
      }
    }
    return ruledOut;
  }

  open(path: string): number | undefined {
    const file = this.#directory.open(path);
    return file instanceof InputError ? undefined : file?.descriptor;
  }

  readonly #findTimes = (file: FileDescription, locator: Locator): Partial<FileDescription> => {
    const { seekMs, detail } = this.#request;
    if (detail === "names") return timeSpanOf({ ...file, locator, size: file.scanSize });
    // A small file is read whole. Its start matters only for the archives of its log.
    const isNeeded = file.scanSize > MARGIN_BYTES || this.#rotatedLogs.has(rotationOf(file.path).log);
    return seekMs === undefined || !isNeeded ? {} : seekTime({ ...file, locator, size: file.scanSize }, seekMs);
  };

  /** `fileCount` files share the sample of keys. */
  async #describeOpen(
    descriptor: number,
    path: string,
    fileCount: number,
  ): Promise<readonly (FileDescription | InputError)[]> {
    const { detail, format, samplesKeys = false, wallMs } = this.#request;
    const { archives, descriptions } = this.#state;
    const stats = exactFstat(descriptor);
    const location = this.#directory.locate(path);
    const keySampleBytes = samplesKeys ? KEY_SAMPLE_BYTES / fileCount : 0;
    const key = [location, path, keySampleBytes, format].join("\0");
    const cached = descriptions.get(key, stats);
    if (cached !== undefined) return [cached];
    try {
      const found = await heads.lend((headBuffer) =>
        describeFile(path, descriptor, {
          headBuffer,
          format,
          realPath: pathOfOpen(descriptor, location),
          formatOf: descriptions.formatOf,
          excludesPartialLine: isBeingWritten(stats.mtimeMs, wallMs),
          openArchive: () => archives.open(path, location, descriptor, wallMs),
        }),
      );
      return found.map((input) => {
        if (input instanceof InputError) return input;
        const description = descriptionOf(input, detail, keySampleBytes / found.length);
        if (detail === "versions" && input.path === path) descriptions.set(key, stats, description, wallMs);
        return description;
      });
    } catch (error) {
      if (!(error instanceof FormatError)) throw error;
      return [{ ...unreadableFile(path, error.message), hasFormatError: true }];
    }
  }
}

function newestOf(files: Snapshot): ReadonlySet<string> {
  const newest = [...files].sort(([, left], [, right]) => (right?.mtimeMs ?? 0) - (left?.mtimeMs ?? 0));
  return new Set(newest.slice(0, MAX_PINNED_FILES).map(([path]) => path));
}
