/**
 * Follows logs over rotations. When `access.log` is renamed, or copied and cut, its lines are found again in a file beside it, such
 * as `access.log.1` and later `access.log.2.gz`: by the first bytes of their text.
 */

import { closeSync, fstatSync, openSync, readdirSync, readSync, type Stats, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { sampleText } from "../adapters/files/encodings.js";
import { HEAD_BYTES, SAMPLE_BYTES } from "../adapters/files/file-heads.js";

/** What a name meant at one moment. */
interface Generation extends Pick<Stats, "ino" | "size" | "mtimeMs"> {
  readonly path: string;
  /** The first {@link HEAD_BYTES} of its text, or all of it. */
  readonly head: Buffer;
}

/** A copy by rsync is a new file each time, and leaves none behind. */
const MOST_ROTATIONS = 1000;

export class FollowedLogs {
  readonly #logs: readonly FollowedLog[];

  /** `names`: files, globs and directories. The last two find rotated files by themselves, and stay as they are. */
  constructor(names: readonly string[]) {
    this.#logs = names.map((name) => new FollowedLog(name));
  }

  /** The names, each behind the files that have its earlier lines. A file that is gone is left out, unless all are. */
  async files(): Promise<readonly string[]> {
    const files = new Map<string, string>();
    for (const log of this.#logs) for (const path of await log.files()) files.set(resolve(path), path);
    return files.size > 0 ? [...files.values()] : this.#logs.map(({ name }) => name);
  }
}

class FollowedLog {
  readonly name: string;
  #current: Generation | undefined;
  /** The oldest first. */
  #earlier: readonly Generation[] = [];
  /** Where these were found, and which files there were then. */
  #found: { readonly among: string; readonly paths: readonly string[] } | undefined;

  constructor(name: string) {
    this.name = name;
  }

  async files(): Promise<readonly string[]> {
    const before = this.#current;
    const now = statOf(this.name);
    const isSame = now?.ino === before?.ino && now?.size === before?.size && now?.mtimeMs === before?.mtimeMs;
    if (!isSame) {
      const current = now && (await generationAt(this.name));
      // What cannot be read now may be the same file later.
      if (now !== undefined && current === undefined) return [...(await this.#rotated()), this.name];
      if (before !== undefined && before.head.length > 0 && !isGrown(current, before)) {
        this.#earlier = [...this.#earlier, before].slice(-MOST_ROTATIONS);
        this.#found = undefined;
      }
      this.#current = current;
    }
    const isGone = now === undefined && this.#earlier.length > 0;
    return [...(await this.#rotated()), ...(isGone ? [] : [this.name])];
  }

  async #rotated(): Promise<readonly string[]> {
    if (this.#earlier.length === 0) return [];
    const siblings = siblingsOf(this.name);
    const among = JSON.stringify(siblings.map((path) => [path, statOf(path)?.ino]));
    if (among === this.#found?.among) return this.#found.paths;
    const files: Generation[] = [];
    for (const path of siblings) files.push(...[await generationAt(path)].filter((file) => file !== undefined));
    // While a file is packed, its packed copy is not whole, and is the smaller one.
    files.sort((one, other) => other.size - one.size);
    const paths = this.#earlier.flatMap((earlier) => {
      const alike = files.filter((file) => beginsWith(file, earlier));
      return (alike.find(({ ino }) => ino === earlier.ino) ?? alike[0])?.path ?? [];
    });
    this.#found = { among, paths };
    return paths;
  }
}

const beginsWith = ({ head }: Generation, earlier: Generation): boolean =>
  head.subarray(0, earlier.head.length).equals(earlier.head);

const isGrown = (now: Generation | undefined, before: Generation): boolean =>
  now?.ino === before.ino && now.size >= before.size && beginsWith(now, before);

/** The other files of its directory whose names begin alike: `access.log.1`, `access.log-20260302`, `access-2.log`. */
function siblingsOf(path: string): readonly string[] {
  const name = basename(path);
  const [stem = name] = name.split(/(?<=.)[.]/);
  try {
    const names = readdirSync(dirname(path)).filter((other) => other !== name && other.startsWith(stem));
    return names.map((other) => `${path.slice(0, -name.length)}${other}`);
  } catch {
    return [];
  }
}

/** Undefined for what is no regular file. */
function statOf(path: string): Stats | undefined {
  try {
    const info = statSync(path);
    return info.isFile() ? info : undefined;
  } catch {
    return undefined;
  }
}

/** Undefined for what cannot be read: the query over it says why. */
async function generationAt(path: string): Promise<Generation | undefined> {
  if (statOf(path) === undefined) return undefined;
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, "r");
    const { ino, size, mtimeMs } = fstatSync(descriptor);
    const room = Buffer.allocUnsafe(Math.min(SAMPLE_BYTES, size));
    const first = room.subarray(0, readSync(descriptor, room, 0, room.length, 0));
    const { bytes } = await sampleText(path, descriptor, first, { size, sampleBytes: HEAD_BYTES, readsJson: false });
    return { path, ino, size, mtimeMs, head: Buffer.from(bytes.subarray(0, HEAD_BYTES)) };
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
