/**
 * Follows logs over rotations. Once `access.log` was renamed, or copied and cut, its earlier lines are in files beside it, such as
 * `access.log.1` and later `access.log.2.gz`. Renaming and packing keep the time of a file: older ones were never part of the log.
 */

import { closeSync, lstatSync, openSync, readdirSync, readSync, realpathSync, type Stats, statSync } from "node:fs";
import { basename, dirname, extname, join, resolve } from "node:path";
import { HEAD_BYTES } from "../file-heads.js";
import { identityOf } from "../file-identity.js";

export class FollowedLogs {
  readonly #logs: readonly FollowedLog[];

  /** `names`: files, globs and directories. The last two find rotated files by themselves, and stay as they are. */
  constructor(names: readonly string[]) {
    this.#logs = names.map((name) => new FollowedLog(name));
  }

  /** The names, each behind the files that have its earlier lines. A file that is gone is left out, unless all are. */
  files(): readonly string[] {
    const listings = new Map<string, readonly string[]>();
    const list = (directory: string): readonly string[] => {
      const names = listings.get(directory) ?? namesIn(directory);
      listings.set(directory, names);
      return names;
    };
    const files = new Map(this.#logs.flatMap((log) => log.files(list)).map((path) => [resolve(path), path]));
    return files.size > 0 ? [...files.values()] : this.#logs.map(({ name }) => name);
  }
}

/** The names in a directory. */
type List = (directory: string) => readonly string[];

interface SeenFile {
  readonly path: string;
  readonly info: Stats;
}

const SECOND_MS = 1000;

class FollowedLog {
  readonly name: string;
  /** What the name meant at the last look, and the first {@link HEAD_BYTES} of that. */
  #current: (SeenFile & { readonly head: Buffer }) | undefined;
  #wasRotated = false;
  /** Of the first look: the time of the log, and the identities of the files beside it. */
  #start: { readonly mtimeMs: number; readonly others: ReadonlySet<string> } | undefined;
  /** Of all files that the name has meant. */
  readonly #identities = new Set<string>();

  constructor(name: string) {
    this.name = name;
  }

  files(list: List): readonly string[] {
    const info = statOf(this.name);
    if (info !== undefined) this.#note(info, list);
    else if (this.#current === undefined) return [this.name];
    else this.#wasRotated = true;
    return [...(this.#wasRotated ? this.#rotated(list, info) : []), ...(info === undefined ? [] : [this.name])];
  }

  #note(info: Stats, list: List): void {
    const before = this.#current;
    const isSameFile = before !== undefined && lastingIdentityOf(before.info) === lastingIdentityOf(info);
    if (isSameFile && before.info.size === info.size && before.info.mtimeMs === info.mtimeMs) return;
    const head = headOf(this.name);
    const isGrown =
      isSameFile && info.size >= before.info.size && before.head.equals(head.subarray(0, before.head.length));
    this.#wasRotated ||= before !== undefined && !isGrown;
    this.#current = { path: targetOf(this.name), info, head };
    this.#identities.add(lastingIdentityOf(info));
    this.#start ??= {
      // Some programs keep whole seconds alone.
      mtimeMs: Math.floor(info.mtimeMs / SECOND_MS) * SECOND_MS,
      others: new Set(siblingsOf(this.#current.path, list).map((other) => lastingIdentityOf(other.info))),
    };
  }

  /** The oldest first. */
  #rotated(list: List, now: Stats | undefined): readonly string[] {
    const [start, path] = [this.#start, this.#current?.path];
    if (start === undefined || path === undefined) return [];
    const found = siblingsOf(path, list).filter((file) => {
      const identity = lastingIdentityOf(file.info);
      if (this.#identities.has(identity)) return now === undefined || identity !== lastingIdentityOf(now);
      return !start.others.has(identity) && file.info.mtimeMs >= start.mtimeMs && isRotatedName(file.path, path);
    });
    const paths = new Set(found.map((file) => file.path));
    // While a file is packed, its packed copy is not whole.
    const whole = found.filter((file) => !(PACKED.test(file.path) && paths.has(file.path.replace(PACKED, ""))));
    return whole.sort((one, other) => one.info.mtimeMs - other.info.mtimeMs).map((file) => file.path);
  }
}

/** An identity that no later file has: numbers of inodes are used again. */
const lastingIdentityOf = (info: Stats): string => `${identityOf(info)} ${info.birthtimeMs}`;

const PACKED = /[.](?:gz|bz2|xz|zst)$/;
/** `access.log.1`, `access.log-20260302` */
const BEHIND_NAME = /^[._-]\d[\d._T:-]*$/;
/** `access.1.log`, `access-2026-03-02.log`; but `access-2.log` is the log of another process. */
const BEFORE_ENDING = /^(?:[.]\d|[_-]\d{4}-?\d\d)[\d._T:-]*$/;

function isRotatedName(path: string, log: string): boolean {
  const [name, own, ending] = [basename(path).replace(PACKED, ""), basename(log), extname(log)];
  if (name.startsWith(own)) return BEHIND_NAME.test(name.slice(own.length));
  const stem = basename(log, ending);
  return (
    name.startsWith(stem) && name.endsWith(ending) && BEFORE_ENDING.test(basename(name, ending).slice(stem.length))
  );
}

/** The other files of its directory whose names begin with the same word. */
function siblingsOf(path: string, list: List): readonly SeenFile[] {
  const name = basename(path);
  const [word = name] = /^.[^\d.]*/.exec(name) ?? [];
  return list(dirname(path))
    .filter((other) => other !== name && other.startsWith(word))
    .flatMap((other) => {
      const sibling = join(dirname(path), other);
      const info = statOf(sibling);
      return info === undefined ? [] : [{ path: sibling, info }];
    });
}

/** What cannot be read here is named by the query over it. */
function orElse<Value>(read: () => Value, otherwise: Value): Value {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

const namesIn = (directory: string): readonly string[] => orElse(() => readdirSync(directory), []);

/** Where a link leads; other paths stay as they were written. */
const targetOf = (path: string): string =>
  orElse(() => (lstatSync(path).isSymbolicLink() ? realpathSync(path) : path), path);

/** Undefined for what is no regular file. */
function statOf(path: string): Stats | undefined {
  const info = orElse<Stats | undefined>(() => statSync(path), undefined);
  return info?.isFile() === true ? info : undefined;
}

function headOf(path: string): Buffer {
  const room = Buffer.alloc(HEAD_BYTES);
  const read = (): number => {
    const descriptor = openSync(path, "r");
    try {
      return readSync(descriptor, room, 0, HEAD_BYTES, 0);
    } finally {
      closeSync(descriptor);
    }
  };
  return room.subarray(0, orElse(read, 0));
}
