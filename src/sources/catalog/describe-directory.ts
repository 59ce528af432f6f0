/**
 * The files of a source that match a glob, all as of one moment, and each line once: logs are renamed, compressed, copied and
 * cut while they are described. What is described stays open, so that a job finds it.
 */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { Encoding } from "../../job/manifest.js";
import type { FileDescription, FileQuestion } from "../../ports/source-catalog.js";
import type { MemberFiles } from "../archives/member-files.js";
import { type FileLook, lookAt, mayLackFiles } from "../copies/file-look.js";
import { type CopiedFile, GrowingCopies } from "../copies/growing-copy.js";
import { PackedCopies } from "../copies/packed-copies.js";
import { findRepeatedFiles } from "../copies/repeated-files.js";
import { type LookMoment, untilSettled } from "../copies/until-settled.js";
import { identityOf } from "../file-identity.js";
import { unreadableFile } from "../unreadable-file.js";
import { describeFile, locatedFile } from "./describe-file.js";
import { DescribedBefore } from "./described-before.js";
import type { FileGenerations } from "./file-generations.js";
import { canReopen, MAX_LISTED_FILES } from "./listed-files.js";
import { type ConfinedFile, type PathProblem, SourceDirectory, type SourceScope } from "./source-directory.js";

export interface InspectedFile {
  readonly description: FileDescription;
  /** The path of the regular file that it was found in: its own, or an archive's. */
  readonly file: string;
  /** Of the regular file; undefined for one that could not be read. */
  readonly identity: string | undefined;
  /** The file itself, open for whoever asked. */
  readonly descriptor?: number;
}

export interface DirectoryQuestion extends Pick<FileQuestion, "glob" | "detail">, SourceScope {
  readonly wallMs: number;
}

/** One look at a directory. */
interface Look {
  readonly source: SourceDirectory;
  readonly question: DirectoryQuestion;
  readonly moment: LookMoment;
  readonly files: FileLook;
  /** The youngest files, which are those that somebody rotates; all are closed when they are of no more use. */
  readonly opened: ReadonlyMap<string, ConfinedFile>;
  readonly locate: (path: string) => string;
}

export class DirectoryDescriber {
  readonly #members: Pick<MemberFiles, "describe">;
  readonly #before = new DescribedBefore();
  readonly #copies = new PackedCopies();
  readonly #mirrors = new Set<string>();
  readonly #generations: FileGenerations;

  constructor(members: Pick<MemberFiles, "describe">, generations: FileGenerations) {
    this.#generations = generations;
    this.#members = members;
  }

  async describe(question: DirectoryQuestion): Promise<readonly InspectedFile[]> {
    const source = new SourceDirectory(question);
    const copying = new GrowingCopies(this.#mirrors);
    const files = await untilSettled((moment) => this.#look(source, question, moment, copying));
    this.#generations.save();
    return files;
  }

  /** Undefined if something moved, and there is time for another look. */
  async #look(
    source: SourceDirectory,
    question: DirectoryQuestion,
    moment: LookMoment,
    copying: GrowingCopies,
  ): Promise<readonly InspectedFile[] | undefined> {
    const startedMs = Date.now();
    const locate = (path: string): string => join(question.directory, path);
    const { paths, problems } = await source.list(question.glob);
    const files = lookAt(paths, locate);
    const opened = openYoungest(source, files, question.detail);
    const look = { source, question, moment, files, opened, locate };
    const inUse = new Set<number>();
    try {
      const now = lookAt((await source.list(question.glob)).paths, locate);
      if (!moment.isLast && mayLackFiles(files, now, startedMs)) return undefined;
      const described = await this.#describeListed(look);
      const found = described && this.#withoutGrowingCopies(described, question.wallMs, moment, copying);
      for (const { descriptor } of found ?? []) if (descriptor !== undefined) inUse.add(descriptor);
      return found && [...problems.map(withProblem), ...found];
    } finally {
      for (const { descriptor } of opened.values()) if (!inUse.has(descriptor)) closeSync(descriptor);
    }
  }

  async #describeListed(look: Look): Promise<readonly InspectedFile[] | undefined> {
    const { source, question, opened } = look;
    const open = (path: string): number | undefined => {
      const held = opened.get(path);
      if (held !== undefined) return reopen(held.descriptor);
      const file = source.open(path);
      return file !== undefined && "descriptor" in file ? file.descriptor : undefined;
    };
    const { locate } = look;
    const looking = { open, copies: this.#copies, wallMs: question.wallMs, locate };
    const { leftOut, notes } = await findRepeatedFiles(look.files, looking);
    const files: InspectedFile[] = [];
    for (const path of look.files.keys()) {
      if (leftOut.has(path)) continue;
      // Others who ask meanwhile, such as for one digest, are served between two files.
      await setImmediate();
      const found = await this.#describePath(path, look);
      if (found === undefined) return undefined;
      const note = notes.get(path);
      files.push(
        ...(note === undefined
          ? found
          : found.map((file) => (file.description.problem === undefined ? withNote(file, note) : file))),
      );
    }
    return files;
  }

  /** Undefined if it is not the file that was looked at, or was cut, and there is time for another look. */
  async #describePath(
    path: string,
    { source, question, moment, files, opened, locate }: Look,
  ): Promise<readonly InspectedFile[] | undefined> {
    const before = files.get(path);
    const held = opened.get(path);
    const file = held ?? source.open(path);
    if (file === undefined) {
      const isGone = before !== undefined && lookAt([path], locate).get(path) === undefined;
      return isGone && !moment.isLast ? undefined : [];
    }
    if ("problem" in file) return [withProblem(file)];
    const { descriptor, linkedSource } = file;
    const hasMoved = (): boolean => {
      const now = fstatSync(descriptor);
      return before === undefined || identityOf(now) !== identityOf(before) || now.size < before.size;
    };
    try {
      const lineage = {
        ...(question.detail === "versions" && { generation: this.#generations.generationOf(locate(path), descriptor) }),
        ...(linkedSource !== undefined && { linkedSource }),
      };
      const described = await this.#describeOpen(descriptor, path, question);
      const found = described.map((one) => ({ ...one, description: { ...one.description, ...lineage } }));
      if (hasMoved() && !moment.isLast) return undefined;
      // The members of an archive are read through a descriptor of its own.
      const isItself = held !== undefined && found[0]?.description.path === path;
      return isItself ? found.map((file) => ({ ...file, descriptor })) : found;
    } catch (error) {
      return hasMoved() && !moment.isLast ? undefined : [unreadable(path, reasonOf(error))];
    } finally {
      if (held === undefined) closeSync(descriptor);
    }
  }

  async #describeOpen(
    descriptor: number,
    path: string,
    { directory, detail, wallMs }: DirectoryQuestion,
  ): Promise<readonly InspectedFile[]> {
    const seen = fstatSync(descriptor);
    const key = join(directory, path);
    const known = this.#before.get(key, seen);
    const identity = identityOf(seen);
    const inspected = (description: FileDescription): InspectedFile => ({ description, file: path, identity });
    if (known !== undefined) return [inspected(known)];
    const description = await describeFile(locatedFile(descriptor), path, { wallMs, detail });
    if ("kind" in description) {
      const findEncoding = async (): Promise<Encoding | undefined> => description.encoding;
      const archive = { path: key, name: path, descriptor, findEncoding, wallMs };
      return (await this.#members.describe(archive, detail)).map(inspected);
    }
    if (detail === "versions") this.#before.keep(key, seen, description, wallMs);
    return [inspected(description)];
  }

  /** Undefined while a log is copied, which may be cut then; if that takes long, the copy cannot be read yet. */
  #withoutGrowingCopies(
    files: readonly InspectedFile[],
    wallMs: number,
    moment: LookMoment,
    copying: GrowingCopies,
  ): readonly InspectedFile[] | undefined {
    if (!moment.isLast && files.some(wasCut)) return undefined;
    const plain = files.flatMap((file) => copiedFile(file) ?? []);
    const found = copying.find(plain, wallMs + moment.elapsedMs, moment);
    if (found === undefined) return files;
    if (!moment.isLast) return undefined;
    const original = files.find(({ identity }) => identity === found.original)?.file;
    const problem = `is being copied from "${original}": ask again when that is done`;
    return files.map((file) => (file.identity === found.copy ? unreadable(file.file, problem) : file));
  }
}

const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

const unreadable = (path: string, problem: string): InspectedFile => ({
  description: unreadableFile(path, problem),
  file: path,
  identity: undefined,
});

const withProblem = ({ path, problem, note }: PathProblem): InspectedFile =>
  note === undefined ? unreadable(path, problem) : withNote(unreadable(path, problem), note);

const withNote = (file: InspectedFile, note: string): InspectedFile => ({
  ...file,
  description: { ...file.description, note },
});

const reopen = (descriptor: number): number => openSync(`/proc/self/fd/${descriptor}`, "r");

function openYoungest(
  source: SourceDirectory,
  files: FileLook,
  detail: FileQuestion["detail"],
): ReadonlyMap<string, ConfinedFile> {
  if (detail !== "versions" || !canReopen) return new Map();
  const youngest = [...files]
    .flatMap(([path, stats]) => (stats === undefined ? [] : [{ path, mtimeMs: stats.mtimeMs }]))
    .sort((left, right) => right.mtimeMs - left.mtimeMs)
    .slice(0, MAX_LISTED_FILES);
  const opened = youngest.map(({ path }) => [path, source.open(path)] as const);
  return new Map(
    opened.filter(
      (entry): entry is readonly [string, ConfinedFile] => entry[1] !== undefined && "descriptor" in entry[1],
    ),
  );
}

const wasCut = ({ description, descriptor }: InspectedFile): boolean =>
  descriptor !== undefined && fstatSync(descriptor).size < description.size;

/** Undefined for one that is packed, or not open here. */
function copiedFile({ description, descriptor, identity }: InspectedFile): CopiedFile | undefined {
  if (descriptor === undefined || identity === undefined || description.encoding !== undefined) return undefined;
  const { size, mtimeMs, birthtimeMs } = fstatSync(descriptor);
  const read = (position: number, bytes: number): Uint8Array => {
    const page = Buffer.alloc(bytes);
    return page.subarray(0, readSync(descriptor, page, 0, bytes, position));
  };
  return { name: identity, size, mtimeMs, birthtimeMs, read };
}
