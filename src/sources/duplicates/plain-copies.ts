/**
 * Finds the uncompressed files, and the members of archives, that only repeat the start of a listed log. A copy needs a related name,
 * the same bytes and two timestamps, so the identical logs of two replicas both count.
 */

import { closeSync } from "node:fs";
import { basename, dirname } from "node:path";
import { groupBy } from "../../base/group-by.js";
import { isRotatedPath, uncompressedPath } from "../../base/rotated-names.js";
import { takeTurn } from "../../runtime/thread-turns.js";
import type { SeekableBytes } from "../decoding/parts.js";
import { CHECKED_BYTES } from "../files/fingerprint.js";
import { readerAt, readInto, readRange } from "../files/read-at.js";
import type { DescribedFile, Source } from "../model/source.js";
import { openReader } from "../reading/open-reader.js";
import { decompressedStartOf, isCompressedLog, startsWithCopy } from "./compressed-originals.js";
import { homeOf, isBackupPath, isLabeledPath } from "./copy-names.js";
import { mayBeGrowing } from "./growing-copies.js";
import { hasTwoTimes } from "./witness-times.js";

const CHUNK_BYTES = 256 * 1024;
/** The length of `DescribedFile.prefix`. */
const START_BYTES = 256;
/** Maximum number of comparisons that are remembered. */
const MAX_VERDICTS = 10_000;

export interface PlainCopy<File> {
  readonly copy: File;
  readonly original: File;
}

interface OpenText extends SeekableBytes {
  close(): void;
}

type SourceOf<File extends DescribedFile> = (path: string) => Source<File>;

const isMember = ({ path, versionPath = path }: DescribedFile): boolean => versionPath !== path;
const isBackup = (file: DescribedFile): boolean => isMember(file) || isBackupPath(file.path);

/** A member is compared with the logs beside its archive. */
const familyOf = ({ path, versionPath = path }: DescribedFile): string =>
  homeOf(versionPath === path ? path : `${dirname(versionPath)}/${basename(path)}`);

/** Of two equal files, the one with the lower rank is read. */
const rankOf = (file: DescribedFile): number =>
  isMember(file) ? 3 : isBackupPath(file.path) ? 2 : Number(isRotatedPath(file.path) || isLabeledPath(file.path));

export class PlainCopies {
  /** Whether the whole text was equal, by the version of the copy and the start of the original. */
  readonly #verdicts = new Map<string, boolean>();
  /** The decompressed start of each compressed log, by its path and version. */
  readonly #starts = new Map<string, string>();

  async find<File extends DescribedFile>(
    files: readonly File[],
    sourceOf: SourceOf<File>,
    wallMs: number,
  ): Promise<readonly PlainCopy<File>[]> {
    const plain = files.length < 2 ? [] : files.filter(({ version, encoding }) => version?.size && !encoding);
    const copies: PlainCopy<File>[] = [];
    for (const family of groupBy(plain, familyOf).values()) {
      if (family.length < 2) continue;
      const ranked = groupBy(family, rankOf);
      const [live = [], rotated = [], backups = [], members = []] = [0, 1, 2, 3].map((rank) => ranked.get(rank));
      const originals = [...live, ...rotated, ...backups];
      const hasBackups = originals.length > 0 && backups.length + members.length > 0;
      const startingLike = hasBackups
        ? await indexByStart(originals, members, (file) => startOf(file, sourceOf))
        : undefined;
      const skipped = new Set<File>();
      for (const copy of [...members, ...originals.slice(live.length).reverse()]) {
        // `copytruncate` is about to empty the original, and discovery waits for that.
        if (!isBackup(copy) && copy.version !== undefined && mayBeGrowing(copy.version, wallMs)) continue;
        for (const original of isBackup(copy) ? (startingLike?.(copy) ?? []) : live) {
          if (original === copy || skipped.has(original) || !(await this.#isCopy(copy, original, sourceOf))) continue;
          skipped.add(copy);
          copies.push({ copy, original });
          break;
        }
      }
    }
    const found = new Set(copies.map(({ copy }) => copy));
    const compressed = plain.length === 0 ? [] : files.filter(isCompressedLog);
    const unmatched = compressed.length === 0 ? [] : plain.filter((file) => isBackup(file) && !found.has(file));
    if (unmatched.length > 0) copies.push(...(await this.#findInCompressed(unmatched, compressed, sourceOf)));
    // The original of a copy may itself be a copy of a longer file.
    const originalOf = new Map(copies.map(({ copy, original }) => [copy, original]));
    const readOf = (file: File): File => (originalOf.has(file) ? readOf(originalOf.get(file) ?? file) : file);
    return copies.map(({ copy }) => ({ copy, original: readOf(copy) }));
  }

  async #findInCompressed<File extends DescribedFile>(
    backups: readonly File[],
    compressed: readonly File[],
    sourceOf: SourceOf<File>,
  ): Promise<readonly PlainCopy<File>[]> {
    const families = groupBy(compressed, ({ path }) => homeOf(uncompressedPath(path)));
    const copies: PlainCopy<File>[] = [];
    for (const [home, family] of groupBy(backups, familyOf)) {
      const originals = families.get(home);
      if (originals === undefined) continue;
      const startingLike = await indexByStart(originals, family, (file) =>
        isCompressedLog(file) ? this.#decompressedStartOf(file, sourceOf(file.path)) : startOf(file, sourceOf),
      );
      for (const copy of family) {
        for (const original of startingLike(copy)) {
          if (!(await this.#isInCompressed(copy, original, sourceOf).catch(() => false))) continue;
          copies.push({ copy, original });
          break;
        }
      }
    }
    return copies;
  }

  async #decompressedStartOf(file: DescribedFile, source: Pick<Source<DescribedFile>, "open">): Promise<string> {
    const key = JSON.stringify([file.path, file.version]);
    const start = this.#starts.get(key) ?? (await decompressedStartOf(file, source, START_BYTES));
    if (start !== undefined) remember(this.#starts, key, start);
    return start ?? "";
  }

  async #isInCompressed<File extends DescribedFile>(
    copy: File,
    original: File,
    sourceOf: SourceOf<File>,
  ): Promise<boolean> {
    const key = JSON.stringify([copy.path, copy.version, original.path, original.version]);
    const known = this.#verdicts.get(key);
    const part = known === undefined ? await openText(copy, sourceOf(copy.versionPath ?? copy.path)) : undefined;
    if (part === undefined) return known === true;
    try {
      const isCopy =
        hasTwoTimes(part.read, part.size) && (await startsWithCopy(original, sourceOf(original.path), part));
      if (isCopy !== undefined) remember(this.#verdicts, key, isCopy);
      return isCopy === true;
    } finally {
      part.close();
    }
  }

  /** Returns false if a file cannot be read. Its scan reports that. */
  async #isCopy<File extends DescribedFile>(copy: File, original: File, sourceOf: SourceOf<File>): Promise<boolean> {
    if (!isMember(copy) && differsAtOnce(copy, original)) return false;
    const { inode, headCrc32 } = original.version ?? {};
    const key = JSON.stringify([copy.path, copy.version, original.path, inode, original.prefix ?? headCrc32]);
    if (this.#verdicts.get(key) === false) return false;
    const opened: (OpenText | undefined)[] = [];
    try {
      for (const file of [copy, original]) opened.push(await openText(file, sourceOf(file.versionPath ?? file.path)));
      const [part, whole] = opened;
      if (part === undefined || whole === undefined || part.size === 0 || part.size > whole.size) return false;
      const isCopy = hasSameEnds(part, whole) && (this.#verdicts.get(key) ?? (await repeatsEvents(part, whole)));
      remember(this.#verdicts, key, isCopy);
      return isCopy;
    } catch {
      return false;
    } finally {
      for (const text of opened) text?.close();
    }
  }
}

function remember<Value>(known: Map<string, Value>, key: string, value: Value): void {
  if (known.size >= MAX_VERDICTS && !known.has(key)) known.clear();
  known.set(key, value);
}

/** Returns a function that finds the originals which start as a file does. A directory of backups can have thousands of files. */
async function indexByStart<File extends DescribedFile>(
  originals: readonly File[],
  others: readonly File[],
  readStart: (file: File) => Promise<string>,
): Promise<(copy: File) => readonly File[]> {
  const starts = new Map<File, string>();
  for (const file of [...originals, ...others]) starts.set(file, await readStart(file).catch(() => ""));
  const byStart = groupBy(originals, (file) => starts.get(file) ?? "");
  const groups = [...byStart];
  return (copy) => {
    const start = starts.get(copy) ?? "";
    if (start === "") return [];
    if (start.length === START_BYTES) return byStart.get(start) ?? [];
    return groups.filter(([other]) => other.startsWith(start)).flatMap(([, files]) => files);
  };
}

/** Returns the first bytes as Latin-1, or none if the file is gone. */
async function startOf<File extends DescribedFile>(file: File, sourceOf: SourceOf<File>): Promise<string> {
  if (file.prefix !== undefined && !isMember(file)) return file.prefix;
  const text = await openText(file, sourceOf(file.versionPath ?? file.path));
  try {
    return text === undefined ? "" : readRange(text.read, 0, Math.min(text.size, START_BYTES)).toString("latin1");
  } finally {
    text?.close();
  }
}

/** Whether what the listing has read of two files rules out that the first is a copy. */
function differsAtOnce(copy: DescribedFile, original: DescribedFile): boolean {
  const [part, whole] = [copy.version, original.version];
  if (part === undefined || whole === undefined || part.size > whole.size) return true;
  if (copy.prefix !== undefined && original.prefix !== undefined) return !original.prefix.startsWith(copy.prefix);
  return part.headBytes === whole.headBytes && part.headCrc32 !== whole.headCrc32;
}

async function openText<File extends DescribedFile>(file: File, source: Source<File>): Promise<OpenText | undefined> {
  if (isMember(file)) {
    const locator = await source.locateMember?.(file);
    if (locator?.within === undefined) return undefined;
    const size = locator.within.end - locator.within.start;
    const reader = openReader({ locator, scanSize: size, fileName: file.path });
    return { size, read: (target, position) => reader.read(target, position), close: () => reader.close() };
  }
  const descriptor = source.open(file.path);
  if (descriptor === undefined) return undefined;
  return { size: file.version?.size ?? 0, read: readerAt(descriptor), close: () => closeSync(descriptor) };
}

function hasSameEnds(part: OpenText, whole: OpenText): boolean {
  const bytes = Math.min(part.size, CHECKED_BYTES);
  return [0, part.size - bytes].every((position) =>
    readRange(part.read, position, bytes).equals(readRange(whole.read, position, bytes)),
  );
}

async function repeatsEvents(part: OpenText, whole: OpenText): Promise<boolean> {
  if (!hasTwoTimes(part.read, part.size)) return false;
  const buffers = { part: Buffer.allocUnsafeSlow(CHUNK_BYTES), whole: Buffer.allocUnsafeSlow(CHUNK_BYTES) };
  for (let position = 0; position < part.size; position += CHUNK_BYTES) {
    await takeTurn();
    const bytes = Math.min(CHUNK_BYTES, part.size - position);
    const text = readInto(part.read, position, buffers.part.subarray(0, bytes));
    if (text.length < bytes || !text.equals(readInto(whole.read, position, buffers.whole.subarray(0, bytes))))
      return false;
  }
  return true;
}
