/** One request's view of a directory. It confines each path, and describes the files from the rows of the table. */

import { closeSync } from "node:fs";
import { definedOnly } from "../../base/defined-only.js";
import { digestOf } from "../../base/digest.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { messageOf } from "../../base/message-of.js";
import { rotationOf } from "../../base/rotated-names.js";
import { containerIdOf } from "../../job/containers.js";
import { fileGeneration } from "../../job/manifest.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { Locator } from "../../ports/executor.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { takeTurn } from "../../runtime/thread-turns.js";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { readContainer } from "../files/container-config.js";
import { canReopen, MAX_PINNED_FILES, pathOfOpen } from "../files/descriptor-path.js";
import { isLocalDevice } from "../files/directory-state.js";
import { identityOf } from "../files/file-identity.js";
import { versionWith } from "../files/file-version.js";
import { growthTimeOf } from "../files/growth-time.js";
import type { IndexStore } from "../index/index-store.js";
import type { FileStat, Snapshot } from "../model/file-state.js";
import { InputError } from "../model/input-error.js";
import type { DescribedFile, Listing, Source } from "../model/source.js";
import { fileLocator } from "../reading/open-reader.js";
import { KEY_SAMPLE_BYTES } from "../sampling/sample-keys.js";
import { isStale, MARGIN_BYTES, seekTime } from "../sampling/seek-time.js";
import { timeSpanOf } from "../sampling/time-span.js";
import type { FileGenerations } from "./file-generations.js";
import type { DescribedRow, FileRows, RowRequest } from "./file-rows.js";
import type { SlowReads } from "./slow-reads.js";
import { TextProver } from "./text-proofs.js";

export interface DirectoryRequest extends Omit<DescribeRequest, "source" | "submitter">, SourceScope {
  readonly wallMs: number;
  /** Selects the files whose index rules them out. */
  readonly needles?: IndexNeedles;
  /** The identities of the files that the caller holds open. */
  readonly pinned: ReadonlySet<string>;
}

interface DirectoryFile extends DescribedFile {
  readonly description: FileDescription;
  readonly identity: string;
}

type Described = readonly (DirectoryFile | InputError)[];
type Additions = Partial<FileDescription>;
/** Returns what to add to the description of a file, or a function that finds it while the file is open. */
type Examiner = (file: FileDescription) => Additions | ((locator: Locator) => Additions);

/** A listing of up to this many files reads the whole sample of those that have grown. That costs little, and shows an edit at once. */
const MAX_CHECKED_FILES = 4;

export class TableSource implements Source<DirectoryFile> {
  /** Descriptors of the most recently modified files that the caller does not hold yet, by identity. Those get rotated. */
  readonly opened = new Map<string, number>();
  readonly #directory: ConfinedDirectory;
  readonly #request: DirectoryRequest;
  readonly #rows: FileRows;
  readonly #slow: SlowReads;
  readonly #generations: FileGenerations;
  /** Only a job reuses cached results. */
  readonly #prover: TextProver | undefined;
  #newestPaths: ReadonlySet<string> = new Set();
  readonly #rotatedLogs = new Set<string>();
  #isDirect = false;
  #checksSamples = false;

  constructor(request: DirectoryRequest, rows: FileRows, generations: FileGenerations, slow: SlowReads) {
    this.#directory = new ConfinedDirectory(request);
    this.#request = request;
    this.#rows = rows;
    this.#slow = slow;
    this.#generations = generations;
    const { detail, needles, wallMs, presumesAppends = false } = request;
    if (detail === "versions" && needles === undefined) this.#prover = new TextProver(wallMs, presumesAppends);
  }

  async list(glob: string): Promise<Listing> {
    const listing = await this.#directory.list(glob, this.#request.isExact !== true);
    this.#isDirect = listing.isDirect === true;
    this.#checksSamples = listing.files.size <= MAX_CHECKED_FILES;
    if (this.#request.detail !== "names" && canReopen) this.#newestPaths = newestOf(listing.files);
    for (const path of this.#request.seekMs === undefined ? [] : listing.files.keys()) {
      const { log } = rotationOf(path);
      if (log !== path) this.#rotatedLogs.add(log);
    }
    return listing;
  }

  /** `examiner` is not called for the members of an archive. */
  async describe(path: string, snapshot: Snapshot, examiner: Examiner = this.#timesOf): Promise<Described> {
    await takeTurn();
    const { detail, format, samplesKeys, wallMs } = this.#request;
    // The files share the sample of keys.
    const keySampleBytes = samplesKeys ? KEY_SAMPLE_BYTES / snapshot.size : 0;
    const request = { path, location: this.#directory.locate(path), detail, format, keySampleBytes, wallMs };
    return this.#withoutReading(request, snapshot.get(path), examiner) ?? (await this.#read(request, examiner));
  }

  /** A symlink must be confined again, and a network file system checks its cached attributes only when a file is opened. */
  #withoutReading(request: RowRequest, stat: FileStat | undefined, examiner: Examiner): Described | undefined {
    if (!this.#isDirect || stat === undefined || stat.isSymlink || !isLocalDevice(stat.dev)) return undefined;
    const row = this.#needsPin(request.path, identityOf(stat)) ? undefined : this.#rows.known(stat, request);
    const [file] = row?.files ?? [];
    if (row === undefined || file === undefined || file instanceof InputError) return undefined;
    const additions = examiner(file);
    if (typeof additions === "function") return undefined;
    const generation = this.#needsGeneration
      ? this.#generations.unchanged(request.location, stat, this.#proverFor(request.path, row))
      : undefined;
    if (this.#needsGeneration && generation === undefined) return undefined;
    return this.#filesOf(request.path, stat, row, generation, () => additions);
  }

  async #read(request: RowRequest, examiner: Examiner): Promise<Described> {
    const { path, location } = request;
    const openedAtMs = Date.now();
    const file = this.#isDirect ? this.#directory.openListed(path) : this.#directory.open(path);
    if (file === undefined || file instanceof InputError) return file === undefined ? [] : [file];
    const { descriptor, linkedSource, stats } = file;
    const isPinned = this.#needsPin(path, identityOf(stats));
    if (isPinned) this.opened.set(identityOf(stats), descriptor);
    try {
      const seen = this.#needsGeneration ? this.#generations.generationOf(location, descriptor, stats) : undefined;
      const row = await this.#rows.refresh(descriptor, stats, openedAtMs, request, this.#checksSamples);
      const prover = this.#proverFor(path, row);
      const generation =
        seen && prover ? await this.#generations.proven(location, descriptor, stats, seen, prover) : seen;
      return this.#filesOf(path, stats, row, generation, (found) => {
        const locator = fileLocator(pathOfOpen(descriptor, location), { start: found.holeSize ?? 0, end: found.size });
        const additions = found.path === path ? examiner(found) : {};
        return {
          ...definedOnly({ linkedSource }),
          ...(typeof additions === "function" ? additions(locator) : additions),
        };
      });
    } catch (error) {
      // No single file may end this thread.
      return [new InputError("unreadable", path, messageOf(error))];
    } finally {
      if (!isPinned) closeSync(descriptor);
    }
  }

  #filesOf(
    path: string,
    stat: Omit<FileStat, "isRegular" | "isSymlink">,
    { files, end, prefix, paddedEnd }: DescribedRow,
    inodeLineage: string | undefined,
    additionsTo: (file: FileDescription) => Partial<FileDescription>,
  ): Described {
    const generation = inodeLineage && paddedEnd ? digestOf(inodeLineage, JSON.stringify(paddedEnd)) : inodeLineage;
    const [identity, version] = [identityOf(stat), versionWith(stat, 0, 0)];
    return files.map((found) => {
      if (found instanceof InputError) return found;
      const kind = found.path === path ? "file" : "member";
      const pod = containerIdOf(found.path) && readContainer(this.#directory.locate(found.path));
      const description: FileDescription = {
        ...found,
        ...(pod && { pod }),
        ...(generation !== undefined && { generation: kind === "file" ? fileGeneration(generation) : generation }),
        ...(kind === "file" && found.size === stat.size && definedOnly({ grewAtMs: growthTimeOf(stat) })),
        ...(this.#request.detail === "sizes" && end && { listedVersion: { kind, identity, ...end } }),
        ...additionsTo(found),
      };
      const { encoding, note } = found;
      return {
        path: found.path,
        versionPath: path,
        version,
        identity,
        description,
        ...definedOnly({ encoding, note, prefix }),
      };
    });
  }

  /** No cached result of an encoded file or an archive outlives a change of its size. */
  #proverFor(path: string, { files: [file] }: DescribedRow): TextProver | undefined {
    const isPlain = file?.path === path && !(file instanceof InputError) && file.encoding === undefined;
    return isPlain ? this.#prover : undefined;
  }

  get #needsGeneration(): boolean {
    const { detail, needles, needsLineage = false } = this.#request;
    return detail === "versions" || needles !== undefined || needsLineage;
  }

  #needsPin(path: string, identity: string): boolean {
    return this.#newestPaths.has(path) && !this.#request.pinned.has(identity) && !this.opened.has(identity);
  }

  /** Returns the files whose index rules out the needles. Duplicates do not matter, because the job has its files already. */
  async ruleOut(store: IndexStore, needles: IndexNeedles): Promise<readonly DirectoryFile[]> {
    if (store.names.length === 0) return [];
    const { files } = await this.#directory.list(this.#request.glob, this.#request.isExact !== true);
    const search: Examiner = (found) => (locator) =>
      definedOnly({ ruledOutBytes: store.ruleOut({ ...found, locator }, needles) });
    const ruledOut: DirectoryFile[] = [];
    for (const [path, stat] of files) {
      if (!store.mayHave(stat?.size)) continue;
      for (const file of await this.describe(path, files, search)) {
        if (!(file instanceof InputError) && file.description.ruledOutBytes !== undefined) ruledOut.push(file);
      }
    }
    return ruledOut;
  }

  open(path: string): number | undefined {
    this.#rows.countComparison();
    return this.openAgain(path);
  }

  /** Opens a file that has been described. The caller must close it. */
  openAgain(path: string): number | undefined {
    const file = this.#directory.open(path);
    return file instanceof InputError ? undefined : file?.descriptor;
  }

  async locateMember({ path, versionPath: archive = path }: DirectoryFile): Promise<Locator | undefined> {
    const descriptor = this.open(archive);
    if (descriptor === undefined) return undefined;
    const [location, { wallMs }] = [this.#directory.locate(archive), this.#request];
    return await this.#slow
      .locateMember({ descriptor, location, archive, path, wallMs })
      .finally(() => closeSync(descriptor));
  }

  readonly #timesOf: Examiner = (file) => {
    const { seekMs, bisects = false, detail } = this.#request;
    if (detail === "names") return (locator) => timeSpanOf({ ...file, locator, size: file.scanSize });
    if (seekMs === undefined || file.encoding !== undefined) return {};
    const seek = (locator: Locator): Additions => seekTime({ ...file, locator, size: file.scanSize }, seekMs, bisects);
    // A small file is read whole. Its start matters only for the archives of its log.
    const isLarge = file.scanSize > MARGIN_BYTES;
    if (bisects) return isLarge || this.#rotatedLogs.has(rotationOf(file.path).log) ? seek : {};
    if (!isLarge || !isStale(file.mtimeMs, seekMs)) return {};
    return staleFiles.get(file) ?? ((locator) => getOrCreate(staleFiles, file, () => seek(locator)));
  };
}

/** What the probes of a file with an old modification time have found. That does not depend on the time of a search. */
const staleFiles = new WeakMap<FileDescription, Additions>();

function newestOf(files: Snapshot): ReadonlySet<string> {
  const newest = [...files].sort(([, left], [, right]) => (right?.mtimeMs ?? 0) - (left?.mtimeMs ?? 0));
  return new Set(newest.slice(0, MAX_PINNED_FILES).map(([path]) => path));
}
