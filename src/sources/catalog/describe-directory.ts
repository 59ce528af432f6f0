/** A node's directory as a source. It describes files for the planner, and keeps the newest ones open so that a job finds them. */

import { closeSync, fstatSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import type { Encoding } from "../../job/manifest.js";
import type { FileDescription, FileQuestion } from "../../ports/source-catalog.js";
import type { MemberFiles } from "../archives/member-files.js";
import type { Snapshot } from "../copies/file-look.js";
import type { Discovery } from "../discover.js";
import { identityOf } from "../file-identity.js";
import { InputError } from "../input-error.js";
import { versionWith } from "../local/unchanged-inputs.js";
import type { DescribedFile, Listing, Source } from "../source.js";
import { unreadableFile } from "../unreadable-file.js";
import { describeFile, locatedFile } from "./describe-file.js";
import type { DescribedBefore } from "./described-before.js";
import type { FileGenerations } from "./file-generations.js";
import { canReopen, MAX_LISTED_FILES } from "./listed-files.js";
import { SourceDirectory, type SourceScope } from "./source-directory.js";

export interface DirectoryQuestion extends Pick<FileQuestion, "glob" | "detail">, SourceScope {
  readonly wallMs: number;
}

export interface DescribedDirectory {
  /** `identity` is that of the regular file, or of the archive of a member. It is absent for a file that cannot be read. */
  readonly files: readonly { readonly description: FileDescription; readonly identity?: string }[];
  /** Open descriptors by identity. The receiver closes them. */
  readonly pinned: ReadonlyMap<string, number>;
}

/** What the inspector thread keeps between requests. */
export interface InspectorState {
  readonly discovery: Discovery;
  readonly descriptions: DescribedBefore;
  readonly archives: MemberFiles;
  readonly generations: FileGenerations;
}

export async function describeDirectory(
  question: DirectoryQuestion,
  state: InspectorState,
): Promise<DescribedDirectory> {
  const source = new DirectorySource(question, state);
  const request = { patterns: [question.glob], sourceOf: () => source, wallMs: question.wallMs };
  const { files, problems } = await state.discovery.discover(request);
  state.generations.save();
  const unreadable = problems.map(({ path, code, message }) => ({
    description: { ...unreadableFile(path, message), ...(code === "skipped" && { note: message }) },
  }));
  const readable = files.map(({ description, identity, note }) => ({
    description: note === undefined ? description : { ...description, note },
    identity,
  }));
  return { files: [...readable, ...unreadable], pinned: source.pinned };
}

interface DirectoryFile extends DescribedFile {
  readonly description: FileDescription;
  readonly identity: string;
}

class DirectorySource implements Source<DirectoryFile> {
  /** Descriptors of the most recently modified files, by identity. Those are the files that get rotated. */
  readonly pinned = new Map<string, number>();
  readonly #directory: SourceDirectory;
  readonly #question: DirectoryQuestion;
  readonly #state: InspectorState;
  #newestPaths: ReadonlySet<string> = new Set();

  constructor(question: DirectoryQuestion, state: InspectorState) {
    this.#directory = new SourceDirectory(question);
    this.#question = question;
    this.#state = state;
  }

  async list(glob: string): Promise<Listing> {
    const listing = await this.#directory.list(glob);
    if (this.#question.detail === "versions" && canReopen) this.#newestPaths = newestOf(listing.files);
    return listing;
  }

  async describe(path: string): Promise<readonly (DirectoryFile | InputError)[]> {
    // Serve other requests between files.
    await setImmediate();
    const file = this.#directory.open(path);
    if (file === undefined || file instanceof InputError) return file === undefined ? [] : [file];
    const { descriptor, linkedSource } = file;
    const stats = fstatSync(descriptor);
    const identity = identityOf(stats);
    const isPinned = this.#newestPaths.has(path) && !this.pinned.has(identity);
    if (isPinned) this.pinned.set(identity, descriptor);
    try {
      const key = this.#directory.locate(path);
      const origin = {
        ...(this.#question.detail === "versions" && {
          generation: this.#state.generations.generationOf(key, descriptor),
        }),
        ...(linkedSource !== undefined && { linkedSource }),
      };
      const listed = { versionPath: path, version: versionWith(stats, 0, 0), identity };
      return (await this.#describeOpen(descriptor, path)).map((found) =>
        found.problem === undefined
          ? { ...found, ...listed, description: { ...found, ...origin } }
          : new InputError("unreadable", found.path, found.problem),
      );
    } catch (error) {
      // No single file may end this thread.
      return [new InputError("unreadable", path, error instanceof Error ? error.message : String(error))];
    } finally {
      if (!isPinned) closeSync(descriptor);
    }
  }

  open(path: string): number | undefined {
    const file = this.#directory.open(path);
    return file instanceof InputError ? undefined : file?.descriptor;
  }

  async #describeOpen(descriptor: number, path: string): Promise<readonly FileDescription[]> {
    const { detail, wallMs } = this.#question;
    const stats = fstatSync(descriptor);
    const key = this.#directory.locate(path);
    const cached = this.#state.descriptions.get(key, stats);
    if (cached !== undefined) return [cached];
    const description = await describeFile(locatedFile(descriptor), path, { wallMs, detail });
    if ("kind" in description) {
      const findEncoding = async (): Promise<Encoding | undefined> => description.encoding;
      return await this.#state.archives.describe({ path: key, name: path, descriptor, findEncoding, wallMs }, detail);
    }
    if (detail === "versions") this.#state.descriptions.keep(key, stats, description, wallMs);
    return [description];
  }
}

function newestOf(files: Snapshot): ReadonlySet<string> {
  const newest = [...files].sort(([, left], [, right]) => (right?.mtimeMs ?? 0) - (left?.mtimeMs ?? 0));
  return new Set(newest.slice(0, MAX_LISTED_FILES).map(([path]) => path));
}
