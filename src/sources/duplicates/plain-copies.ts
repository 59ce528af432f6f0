/**
 * Finds the uncompressed files, and the members of archives, that only repeat the start of a listed log. A copy needs a related name,
 * the same bytes and two timestamps, so the identical logs of two replicas both count.
 */

import { closeSync } from "node:fs";
import { basename, dirname } from "node:path";
import { groupBy } from "../../base/group-by.js";
import { isRotatedPath } from "../../base/rotated-names.js";
import { takeTurn } from "../../runtime/thread-turns.js";
import { CHECKED_BYTES } from "../files/fingerprint.js";
import { type ReadAt, readerAt, readInto, readRange } from "../files/read-at.js";
import type { DescribedFile, Source } from "../model/source.js";
import { openReader } from "../reading/open-reader.js";
import { homeOf, isBackupPath } from "./copy-names.js";
import { mayBeGrowing } from "./growing-copies.js";
import { hasTwoTimes } from "./witness-times.js";

const CHUNK_BYTES = 256 * 1024;
/** Maximum number of comparisons that are remembered. */
const MAX_VERDICTS = 10_000;

export interface PlainCopy<File> {
  readonly copy: File;
  readonly original: File;
}

interface OpenText {
  readonly read: ReadAt;
  readonly size: number;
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
  isMember(file) ? 3 : isBackupPath(file.path) ? 2 : Number(isRotatedPath(file.path));

export class PlainCopies {
  /** Whether the whole text was equal, by the version of the copy and the start of the original. */
  readonly #verdicts = new Map<string, boolean>();

  async find<File extends DescribedFile>(
    files: readonly File[],
    sourceOf: SourceOf<File>,
    wallMs: number,
  ): Promise<readonly PlainCopy<File>[]> {
    const plain = files.length < 2 ? [] : files.filter(({ version, encoding }) => version?.size && !encoding);
    const copies: PlainCopy<File>[] = [];
    for (const family of groupBy(plain, familyOf).values()) {
      if (family.length < 2) continue;
      const originals = family.filter((file) => !isMember(file)).sort((one, other) => rankOf(one) - rankOf(other));
      const live = originals.filter((file) => rankOf(file) === 0);
      const skipped = new Set<File>();
      for (const copy of [...family.filter(isMember), ...originals.slice(live.length).reverse()]) {
        // `copytruncate` is about to empty the original, and discovery waits for that.
        if (!isBackup(copy) && copy.version !== undefined && mayBeGrowing(copy.version, wallMs)) continue;
        for (const original of isBackup(copy) ? originals : live) {
          if (original === copy || skipped.has(original) || !(await this.#isCopy(copy, original, sourceOf))) continue;
          skipped.add(copy);
          copies.push({ copy, original });
          break;
        }
      }
    }
    // The original of a copy may itself be a copy of a longer file.
    const originalOf = new Map(copies.map(({ copy, original }) => [copy, original]));
    const readOf = (file: File): File => (originalOf.has(file) ? readOf(originalOf.get(file) ?? file) : file);
    return copies.map(({ copy }) => ({ copy, original: readOf(copy) }));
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
      if (this.#verdicts.size >= MAX_VERDICTS) this.#verdicts.clear();
      this.#verdicts.set(key, isCopy);
      return isCopy;
    } catch {
      return false;
    } finally {
      for (const text of opened) text?.close();
    }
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
