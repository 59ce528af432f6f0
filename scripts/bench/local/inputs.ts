/** The benchmark's input files, which are generated once and cached. */

import { execFileSync } from "node:child_process";
import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  openSync,
  readSync,
  renameSync,
  statSync,
  utimesSync,
} from "node:fs";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { formatByteSize } from "../../../src/base/byte-size.js";
import { QUIET_MS } from "../../../src/sources/model/quiet-time.js";
import type { LogFormat } from "../../../test/support/logs/generator/line-formats.js";
import { DEFAULT_LOG_OPTIONS } from "../../../test/support/logs/generator/log-generator.js";
import { ensureLog } from "../../../test/support/logs/generator/write-log.js";
import { applicationLog, isApplicationLog, usersTable } from "./application-logs.js";
import type { Input } from "./queries.js";
import { rewritten } from "./rewritten-logs.js";

/** Sizes relative to the combined log. For 1 GiB, they are 600 MB of JSON and 256 MiB to compress or convert. */
const JSON_SHARE = 600e6 / 2 ** 30;
const SMALL_SHARE = 1 / 4;
const APPLICATION_SHARE = 1 / 2;
const XZ_SHARE = 1 / 16;
const READ_BYTES = 4 * 1024 * 1024;

export class Inputs {
  readonly #directory: string;
  readonly #combinedBytes: number;
  readonly #files = new Map<Input, string>();

  /** `combinedBytes` is the size of the combined log. The other inputs are scaled to match. */
  constructor(directory: string, combinedBytes: number) {
    this.#directory = directory;
    this.#combinedBytes = combinedBytes;
  }

  /** Generates an input if necessary, loads it into the page cache, and returns its path. */
  async prepare(input: Input): Promise<string> {
    const known = this.#files.get(input);
    if (known !== undefined) return known;
    const path = await this.#ensure(input);
    readThrough(path);
    this.#files.set(input, path);
    return path;
  }

  /** Returns the path of the table of users, generating it if necessary. */
  users(): string {
    return usersTable(this.#directory);
  }

  /** Returns the sizes of the prepared inputs, in bytes. */
  sizes(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#files].map(([input, path]) => [input, statSync(path).size]));
  }

  async #ensure(input: Input): Promise<string> {
    const share = (fraction: number): number => Math.round(this.#combinedBytes * fraction);
    if (isApplicationLog(input)) return applicationLog(this.#directory, input, share(APPLICATION_SHARE));
    switch (input) {
      case "zstd":
        return compressedBy("zstd", "zst", await this.#ensure("service"));
      case "xz":
        return compressedBy("xz", "xz", applicationLog(this.#directory, "service", share(XZ_SHARE)));
      case "combined":
        return this.#log("combined", this.#combinedBytes);
      case "json":
        return this.#log("application", share(JSON_SHARE));
      case "traces":
        return this.#log("traces", this.#combinedBytes);
      case "gzip":
        return compressed(await this.#small());
      default:
        return rewritten(await this.#small(), input);
    }
  }

  #small(): Promise<string> {
    return this.#log("combined", Math.round(this.#combinedBytes * SMALL_SHARE));
  }

  #log(format: LogFormat, bytes: number): Promise<string> {
    const options = { ...DEFAULT_LOG_OPTIONS, format, brokenRate: 0, length: { bytes } };
    return ensureLog(this.#directory, options, (doneBytes) => {
      if (process.stderr.isTTY) process.stderr.write(`\rgenerating the log: ${formatByteSize(doneBytes)}`);
    });
  }
}

/** Creates `path`.gz atomically if it does not exist, and returns its path. */
async function compressed(path: string): Promise<string> {
  const target = `${path}.gz`;
  if (existsSync(target)) return target;
  const unfinished = `${target}.${process.pid}.unfinished`;
  await pipeline(createReadStream(path, { highWaterMark: READ_BYTES }), createGzip(), createWriteStream(unfinished));
  renameSync(unfinished, target);
  return target;
}

/** Like {@link compressed}, with an installed program at its default level, on one thread as logrotate runs it. */
function compressedBy(program: string, extension: string, path: string): string {
  const target = `${path}.${extension}`;
  if (existsSync(target)) return target;
  const unfinished = `${target}.${process.pid}.unfinished`;
  const descriptor = openSync(unfinished, "w");
  execFileSync(program, ["--stdout", "-T1", path], { stdio: ["ignore", descriptor, "inherit"] });
  closeSync(descriptor);
  // A query compares a file that was just compressed with its original, in case the compressor is still writing it.
  const rotated = new Date(Date.now() - QUIET_MS);
  utimesSync(unfinished, rotated, rotated);
  renameSync(unfinished, target);
  return target;
}

/** Loads a file into the page cache. */
export function readThrough(path: string): void {
  const block = Buffer.allocUnsafe(READ_BYTES);
  const descriptor = openSync(path, "r");
  while (readSync(descriptor, block) > 0);
  closeSync(descriptor);
}
