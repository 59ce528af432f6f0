/** A temporary file with journal entries as JSON lines. It only grows, so a query reads it like any log. */

import { randomUUID } from "node:crypto";
import { closeSync, ftruncateSync } from "node:fs";
import type { Locator } from "../../ports/executor.js";
import { FileAppender, openTemporaryFile, type TemporaryFile } from "../../runtime/private-file.js";
import { endOfLastLine, readerAt, readRange } from "../files/read-at.js";
import type { InputFile } from "../model/source.js";
import { fileLocator } from "../reading/open-reader.js";
import { formatOf, sampleOf } from "../reading/sample.js";

/** A descriptor number that is closed earlier could be reused while a span waits for a thread; see `descriptor-pool.ts`. */
const CLOSE_DELAY_MS = 3_600_000;

export class Spool {
  /** No other text ever has this generation, so a vertex that was cached for it cannot be stale. */
  readonly generation = randomUUID();
  /** When a query last asked for the file, by `performance.now()`. */
  usedMs = performance.now();
  readonly #file: TemporaryFile;
  readonly #appender: FileAppender;
  #mtimeMs = 0;

  /** Throws a system error. */
  constructor(directory: string) {
    this.#file = openTemporaryFile(directory);
    this.#appender = new FileAppender(this.#file.descriptor, this.#file.key);
  }

  get size(): number {
    return this.#appender.length;
  }

  /** The window has no end, so that every size of the file has the same locator. */
  get locator(): Locator {
    const { realPath, key } = this.#file;
    return fileLocator(realPath, key === undefined ? undefined : { start: 0, end: Number.MAX_SAFE_INTEGER, key });
  }

  /** `lines` is Latin-1, and `timeMs` is the time of the last one. Throws a system error. */
  append(lines: string, timeMs: number): void {
    this.#appender.append(Buffer.from(lines, "latin1"));
    this.#mtimeMs = Math.max(this.#mtimeMs, timeMs);
  }

  /** Describes the current text. Throws a FormatError if `format`, the value of `--format`, does not fit. */
  describe(path: string, format: string | undefined, size = this.size): InputFile {
    const { locator } = this;
    const sample = sampleOf(readerAt(this.#file.descriptor, 0, this.#file.key), size, this.#mtimeMs);
    return { path, locator, size, mtimeMs: this.#mtimeMs, version: undefined, ...formatOf(sample, format) };
  }

  /** Returns the size of the entries up to a time, in Unix microseconds. */
  sizeUntil(timeMicros: number): number {
    const read = readerAt(this.#file.descriptor, 0, this.#file.key);
    let [low, high] = [0, this.size];
    while (low < high) {
      const start = endOfLastLine(read, Math.floor((low + high) / 2));
      let line = "";
      for (let bytes = 4096; !line.endsWith("\n"); bytes *= 4) {
        const text = readRange(read, start, Math.min(bytes, this.size - start));
        line = text.toString("latin1", 0, text.indexOf("\n") + 1);
      }
      if (Number(JSON.parse(line).__REALTIME_TIMESTAMP) <= timeMicros) low = start + line.length;
      else high = start;
    }
    return low;
  }

  /** Frees the disk space. A query that is still reading the file fails. */
  discard(): void {
    const { descriptor } = this.#file;
    ftruncateSync(descriptor);
    setTimeout(() => closeSync(descriptor), CLOSE_DELAY_MS).unref();
  }
}
