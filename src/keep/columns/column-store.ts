/** The files of a node's stored columns. Scan threads add them, and this deletes those that are obsolete or do not fit. */

import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { digestOf } from "../../base/digest.js";
import { builtFile, packageVersion } from "../../base/package-root.js";
import { SEMANTICS_VERSION } from "../../job/manifest.js";
import type { ColumnPlace } from "../../ports/executor.js";
import { UNFINISHED_SUFFIX } from "../../sources/kept/block-file.js";
import { diskRoom, parseBlockName, storedKib } from "../../sources/kept/column-files.js";
import { columnsDirectory, deleteColumns } from "./column-directory.js";

/** Eviction starts when columns take the first of these shares of their limit, and ends at the second. */
const EVICTION = { from: 0.9, to: 0.8 };
/** No write takes this long. */
const UNFINISHED_MS = 60_000;

export interface ColumnStoreOptions {
  readonly dataDir: string;
  readonly maxBytes: number;
  readonly minFreeShare: number;
}

type Block = ReturnType<typeof parseBlockName>;

/** Identifies everything outside a format that the parser's output depends on. */
const parserVersion = (): string =>
  digestOf(
    JSON.stringify([packageVersion(), SEMANTICS_VERSION, process.versions.tz]),
    readFileSync(builtFile("kernels.wasm")),
  ).slice(0, 16);

const sharedCounter = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));

export class ColumnStore {
  readonly #options: ColumnStoreOptions;
  readonly #root: string;
  readonly #version = parserVersion();
  readonly #maxKib: number;
  readonly #roomKib = sharedCounter();
  readonly #removals = { count: sharedCounter(), isSweepDue: sharedCounter() };
  #name: string | undefined;
  #wasCleared = false;

  constructor(options: ColumnStoreOptions) {
    this.#options = options;
    this.#root = columnsDirectory(options.dataDir);
    this.#maxKib = Math.min(2 ** 30, Math.floor(options.maxBytes / 1024));
    Atomics.store(this.#roomKib, 0, this.#maxKib);
  }

  get usedBytes(): number {
    return (this.#maxKib - Atomics.load(this.#roomKib, 0)) * 1024;
  }

  /** Undefined if there is none, as after the cache was cleared. */
  get directory(): string | undefined {
    if (this.#name === undefined || !existsSync(join(this.#root, this.#name))) {
      this.#wasCleared ||= this.#name !== undefined;
      Atomics.store(this.#roomKib, 0, this.#maxKib);
      this.#name = existsSync(this.#root)
        ? readdirSync(this.#root).find((name) => name.startsWith(this.#version))
        : undefined;
    }
    return this.#name && join(this.#root, this.#name);
  }

  /** Returns whether a directory has been deleted since the last call. */
  takeCleared(): boolean {
    const before = this.#name;
    const wasCleared = (this.directory === undefined && before !== undefined) || this.#wasCleared;
    this.#wasCleared = false;
    return wasCleared;
  }

  /** Call this when text may have been removed. */
  noteRemoval(): void {
    Atomics.add(this.#removals.count, 0, 1);
    Atomics.store(this.#removals.isSweepDue, 0, 1);
  }

  /** Returns whether, since the last call, text was removed or a scan that began before a removal stored a block. */
  takeSweepDue(): boolean {
    return Atomics.exchange(this.#removals.isSweepDue, 0, 0) === 1;
  }

  /** Creates the directory if necessary. Returns undefined if that fails, or if there are no `blocks`. */
  placeOf(stream: string, blocks: ColumnPlace["blocks"]): ColumnPlace | undefined {
    if (blocks.length === 0) return undefined;
    try {
      if (this.directory === undefined)
        mkdirSync(join(this.#root, `${this.#version}.${randomUUID()}`), { recursive: true, mode: 0o700 });
      const { directory } = this;
      if (directory === undefined) return undefined;
      return {
        directory,
        stream,
        blocks,
        minFreeShare: this.#options.minFreeShare,
        roomKib: this.#roomKib,
        removals: this.#removals,
        removalsBefore: Atomics.load(this.#removals.count, 0),
      };
    } catch {
      return undefined;
    }
  }

  /** Deletes the other blocks, and the columns of other versions. Returns the remaining blocks. Rejects with a system error. */
  async retain(isValid: (block: Block) => boolean): Promise<readonly Block[]> {
    const { directory } = this;
    await deleteColumns(this.#options.dataDir, this.#name);
    if (directory === undefined) return [];
    const blocks: Block[] = [];
    for (const name of await readdir(directory)) {
      const [block, path] = [parseBlockName(name), join(directory, name)];
      if (isValid(block)) blocks.push(block);
      else await this.#delete(path, (await stat(path).catch(() => undefined))?.size ?? 0);
    }
    return blocks;
  }

  /** The number of bytes to evict, because of the limit or because keeping will soon need the disk. Throws a system error. */
  get excessBytes(): number {
    const { dataDir, maxBytes, minFreeShare } = this.#options;
    const { usedBytes } = this;
    if (usedBytes <= 0) return 0;
    const { freeBytes, marginBytes } = diskRoom(dataDir, minFreeShare);
    return Math.max(
      usedBytes > EVICTION.from * maxBytes ? usedBytes - EVICTION.to * maxBytes : 0,
      freeBytes < marginBytes / 2 ? marginBytes - freeBytes : 0,
    );
  }

  /** Measures all files, and evicts the least recently used if necessary. Rejects with a system error. */
  async trim(): Promise<void> {
    const { directory } = this;
    if (directory === undefined) return;
    const files: { readonly path: string; readonly size: number; readonly mtimeMs: number }[] = [];
    const countedKib = this.usedBytes / 1024;
    for (const name of await readdir(directory)) {
      const path = join(directory, name);
      const { size = 0, mtimeMs = 0 } = (await stat(path).catch(() => undefined)) ?? {};
      if (!name.endsWith(UNFINISHED_SUFFIX)) files.push({ path, size, mtimeMs });
      else if (Date.now() - mtimeMs > UNFINISHED_MS) await this.#delete(path, 0);
    }
    if (this.directory !== directory) return;
    Atomics.sub(
      this.#roomKib,
      0,
      files.reduce((sum, { size }) => sum + storedKib(size), -countedKib),
    );
    let { excessBytes } = this;
    for (const { path, size } of files.sort((left, right) => left.mtimeMs - right.mtimeMs)) {
      if (excessBytes <= 0) return;
      await this.#delete(path, size);
      excessBytes -= storedKib(size) * 1024;
    }
  }

  async #delete(path: string, bytes: number): Promise<void> {
    await rm(path, { force: true, recursive: true });
    Atomics.add(this.#roomKib, 0, storedKib(bytes));
  }
}
