/** Which file each name means at one moment, so that rotation neither hides a file nor shows it twice. */

import { lstatSync, type Stats, statSync } from "node:fs";
import { identityOf } from "../file-identity.js";
import { repeatedNumbers } from "./repeated-numbers.js";

/** What is kept of each file: thousands of `Stats` fill the memory. */
export interface SeenFile extends Pick<Stats, "dev" | "ino" | "size" | "mtimeMs" | "ctimeMs" | "birthtimeMs"> {
  readonly isRegular: boolean;
}

/** By path; undefined for what is not there or may not be looked at. */
export type FileLook = ReadonlyMap<string, SeenFile | undefined>;

/** `locate`: where a path lies on this machine. */
export function lookAt(paths: readonly string[], locate = (path: string): string => path): FileLook {
  const look = new Map<string, SeenFile | undefined>();
  const numbers = new Float64Array(paths.length * SEEN_SLOTS);
  for (const [place, path] of paths.entries()) look.set(path, statOf(locate(path), numbers, place * SEEN_SLOTS));
  return look;
}

function statOf(path: string, numbers: Float64Array, first: number): SeenFile | undefined {
  try {
    return new ListedFile(statSync(path), numbers, first);
  } catch {
    return undefined;
  }
}

/** One of many files, whose numbers lie in one array: in objects they take twice as much. */
class ListedFile implements SeenFile {
  readonly isRegular: boolean;
  readonly #numbers: Float64Array;
  readonly #first: number;

  constructor(info: Stats, numbers: Float64Array, first: number) {
    this.isRegular = info.isFile();
    this.#numbers = numbers;
    this.#first = first;
    numbers[first] = info.dev;
    numbers[first + 1] = info.ino;
    numbers[first + 2] = info.size;
    numbers[first + 3] = info.mtimeMs;
    numbers[first + 4] = info.ctimeMs;
    numbers[first + 5] = info.birthtimeMs;
  }

  get dev(): number {
    return this.#slot(0);
  }

  get ino(): number {
    return this.#slot(1);
  }

  get size(): number {
    return this.#slot(2);
  }

  get mtimeMs(): number {
    return this.#slot(3);
  }

  get ctimeMs(): number {
    return this.#slot(4);
  }

  get birthtimeMs(): number {
    return this.#slot(5);
  }

  #slot(index: number): number {
    return this.#numbers[this.#first + index] ?? 0;
  }
}

const SEEN_SLOTS = 6;

export function seenFile(info: Stats): SeenFile {
  const { dev, ino, size, mtimeMs, ctimeMs, birthtimeMs } = info;
  return { dev, ino, size, mtimeMs, ctimeMs, birthtimeMs, isRegular: info.isFile() };
}

/**
 * Whether the first of two looks, which began at `startedMs`, may lack a file: one that it listed was gone when it was looked
 * at, or the second finds one that is older than both and that the first does not have. Files that are new may be missing:
 * their lines are new, or in the files that they were made from.
 */
export function mayLackFiles(before: FileLook, after: FileLook, startedMs: number): boolean {
  for (const [path, stats] of before) if (stats === undefined && !after.has(path)) return true;
  const others: SeenFile[] = [];
  for (const [path, stats] of after) {
    if (stats !== undefined && !isSame(before.get(path), stats)) others.push(stats);
  }
  if (others.length === 0) return false;
  const seen = new Set([...before.values()].map((stats) => stats && identityOf(stats)));
  return others.some((stats) => !seen.has(identityOf(stats)) && madeMsOf(stats) < startedMs);
}

const isSame = (one: SeenFile | undefined, { dev, ino }: SeenFile): boolean => one?.dev === dev && one.ino === ino;

/** Some file systems do not know when a file was made. */
const madeMsOf = ({ birthtimeMs, mtimeMs }: SeenFile): number => (birthtimeMs > 0 ? birthtimeMs : mtimeMs);

/** Paths of files that another path of the look means too, with that path: of links and their target, the target stays. */
export function otherNames(look: FileLook, locate = (path: string): string => path): ReadonlyMap<string, string> {
  const inodes = new Float64Array(look.size).fill(Number.NaN);
  let place = 0;
  for (const seen of look.values()) {
    if (seen !== undefined) inodes[place] = seen.ino;
    place += 1;
  }
  // Mostly each file has one name.
  const repeated = repeatedNumbers(inodes);
  if (repeated.size === 0) return new Map();
  const names = new Map<string, string>();
  const others = new Map<string, string>();
  for (const [path, stats] of look) {
    if (stats === undefined || !repeated.has(stats.ino)) continue;
    const identity = identityOf(stats);
    const first = names.get(identity);
    if (first === undefined) names.set(identity, path);
    else if (isLink(locate(first)) && !isLink(locate(path))) {
      names.set(identity, path);
      others.set(first, path);
    } else others.set(path, first);
  }
  return new Map([...others].map(([path, stays]) => [path, others.get(stays) ?? stays]));
}

function isLink(path: string): boolean {
  try {
    return lstatSync(path).isSymbolicLink();
  } catch {
    return false;
  }
}
