/** Segments in a directory. Calls are asynchronous, so that a network file system that hangs does not stop the keeper. */

import { randomUUID } from "node:crypto";
import type { Dirent } from "node:fs";
import { link, mkdir, open, readdir, rename, rm, rmdir, stat, statfs } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type DiskSpace, diskSpaceOf } from "../../base/disk-space.js";
import type { Locator } from "../../ports/executor.js";
import { processClock } from "../../runtime/clock.js";
import { deriveKey, type Key } from "../../runtime/encryption.js";
import { contentBytesOf, DecryptionError, FileAppender } from "../../runtime/private-file.js";
import { readerAt, readRange } from "../../sources/files/read-at.js";
import { codeOf, isNotFound } from "../../sources/files/walk-files.js";
import { fileLocator } from "../../sources/reading/open-reader.js";
import type { SegmentStore, StoredObject } from "./segment-store.js";

/** Matches the temporary files of `put`. */
const UNFINISHED = /^\.logmr-[\da-f-]{36}\.new$/;
/** A temporary file that has been idle this long was left by a crash. */
const ABANDONED_MS = 600_000;

export interface DirectoryOptions {
  /** Encrypts the files. */
  readonly key?: Key | undefined;
  /** Lets the group read the files, for nodes that share the directory. */
  readonly isShared?: boolean;
}

/** Returns the key that binds a segment to its file name. */
export const segmentKey = (key: Key | undefined, name: string): Key | undefined =>
  key && deriveKey(key, `segment ${basename(name)}`).toString("hex");

export class DirectoryStore implements SegmentStore {
  readonly location: string;
  readonly #options: DirectoryOptions;

  constructor(directory: string, options: DirectoryOptions = {}) {
    this.location = directory;
    this.#options = options;
  }

  below(name: string): SegmentStore {
    return new DirectoryStore(join(this.location, name), this.#options);
  }

  async directories(): Promise<readonly string[]> {
    return (await entriesOf(this.location)).filter((entry) => entry.isDirectory()).map(({ name }) => name);
  }

  /** Also removes abandoned temporary files. */
  async list(directory = ""): Promise<readonly StoredObject[]> {
    const objects: StoredObject[] = [];
    for (const entry of await entriesOf(join(this.location, directory))) {
      const name = join(directory, entry.name);
      if (entry.isDirectory()) objects.push(...(await this.list(name)));
      const stats = entry.isFile() ? await stat(join(this.location, name)).catch(ifNotFound(undefined)) : undefined;
      if (stats === undefined) continue;
      if (!UNFINISHED.test(entry.name))
        objects.push({ name, bytes: contentBytesOf(stats.size, this.#options.key), version: "" });
      else if (processClock.wallMs() - stats.mtimeMs > ABANDONED_MS)
        await rm(join(this.location, name), { force: true });
    }
    return objects;
  }

  async read({ name }: StoredObject, start: number, end: number): Promise<Buffer> {
    const key = segmentKey(this.#options.key, name);
    const file = await open(join(this.location, name));
    try {
      if (key !== undefined) return readRange(readerAt(file.fd, 0, key), start, end - start);
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(end - start), 0, end - start, start);
      return buffer.subarray(0, bytesRead);
    } catch (error) {
      if (error instanceof DecryptionError) return Buffer.alloc(0);
      throw error;
    } finally {
      await file.close();
    }
  }

  async put(name: string, content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<StoredObject | "exists"> {
    const path = join(this.location, name);
    const temporary = join(dirname(path), `.logmr-${randomUUID()}.new`);
    await mkdir(dirname(path), { recursive: true, mode: this.#options.isShared ? 0o750 : 0o700 });
    try {
      const bytes = await this.#write(temporary, segmentKey(this.#options.key, name), content);
      if (!(await publish(temporary, path))) return "exists";
      const directory = await open(dirname(path));
      await directory.sync().finally(() => directory.close());
      return { name, bytes, version: "" };
    } finally {
      await rm(temporary, { force: true });
    }
  }

  async #write(path: string, key: Key | undefined, content: Parameters<SegmentStore["put"]>[1]): Promise<number> {
    const file = await open(path, "wx", this.#options.isShared ? 0o640 : 0o600);
    try {
      const appender = key === undefined ? undefined : new FileAppender(file.fd, key);
      let bytes = 0;
      for await (const part of inBlocks(content)) {
        if (appender === undefined) await file.appendFile(part);
        else appender.write(part);
        bytes += part.length;
      }
      appender?.flush();
      await file.sync();
      return bytes;
    } finally {
      await file.close();
    }
  }

  /** Also removes the directories that have become empty. */
  async delete(name: string): Promise<void> {
    await rm(join(this.location, name), { force: true });
    try {
      for (let parent = dirname(name); parent !== "."; parent = dirname(parent))
        await rmdir(join(this.location, parent));
    } catch {
      // The directory has other files.
    }
  }

  locate({ name, bytes }: StoredObject): Locator {
    const key = segmentKey(this.#options.key, name);
    return fileLocator(join(this.location, name), key === undefined ? undefined : { start: 0, end: bytes, key });
  }

  async diskSpace(): Promise<DiskSpace> {
    for (let path = this.location; ; path = dirname(path)) {
      const disk = await statfs(path).catch(ifNotFound(undefined));
      if (disk !== undefined) return diskSpaceOf(disk);
    }
  }
}

const MIN_WRITE_BYTES = 64 * 1024;

/** Joins short parts, because a segment can have thousands of tiny frames. */
async function* inBlocks(content: Parameters<SegmentStore["put"]>[1]): AsyncGenerator<Uint8Array> {
  let [parts, bytes]: [Uint8Array[], number] = [[], 0];
  for await (const part of content) {
    parts.push(part);
    bytes += part.length;
    if (bytes < MIN_WRITE_BYTES) continue;
    yield parts.length === 1 ? part : Buffer.concat(parts);
    [parts, bytes] = [[], 0];
  }
  if (bytes > 0) yield Buffer.concat(parts);
}

const ifNotFound =
  <Value>(fallback: Value) =>
  (error: unknown): Value => {
    if (isNotFound(error)) return fallback;
    throw error;
  };

const entriesOf = (directory: string): Promise<Dirent[]> =>
  readdir(directory, { withFileTypes: true }).catch(ifNotFound<Dirent[]>([]));

/** Gives a file its name, and returns false if that is taken. Unlike a rename, a link never replaces a file. */
async function publish(temporary: string, path: string): Promise<boolean> {
  try {
    await link(temporary, path);
  } catch (error) {
    if (codeOf(error) === "EEXIST") return false;
    // Some file systems have no links.
    if (!["EPERM", "ENOTSUP", "ENOSYS"].includes(codeOf(error))) throw error;
    if ((await stat(path).catch(ifNotFound(undefined))) !== undefined) return false;
    await rename(temporary, path);
  }
  return true;
}
