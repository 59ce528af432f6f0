/**
 * Splits a generated log into files at line boundaries. All files differ, because a node would reuse cached results for
 * identical content.
 */

import {
  closeSync,
  existsSync,
  fstatSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { basename, join } from "node:path";
import type { Workspace } from "../../demo/lib/workspace.js";

/** The files are divided into equal parts, so that a job can read a subset. */
const PARTS = 8;
const FILES_PER_PART = 3;

export const ALL_FILES = "access-*.log";
export const WARM_UP_FILES = "warm.log";

/** Returns a glob for the files of the first `parts` parts. */
export const filesOfParts = (parts: number): string => `access-[1-${parts}]-*.log`;

/** Returns a glob for one file of each of the first `parts` parts. */
export const firstFilesOfParts = (parts: number): string => `access-[1-${parts}]-0.log`;

/** Returns a glob for one of `count` equal shares of the files, counted from 0. `count` must divide the number of parts. */
export const filesOfShare = (share: number, count: number): string =>
  `access-[${(share * PARTS) / count + 1}-${((share + 1) * PARTS) / count}]-*.log`;

const NEWLINE = 0x0a;
const COPY_BYTES = 4 * 1024 * 1024;
/** Longer than any line of a generated log. */
const LINE_BYTES = 64 * 1024;

/** A tmpfs, whose files are never evicted from the page cache. */
const MEMORY_DIRECTORY = "/dev/shm";

/** Returns the directory for the logs: a tmpfs if there is one, otherwise `fallback`. */
export const logsParent = (fallback: string): string => (existsSync(MEMORY_DIRECTORY) ? MEMORY_DIRECTORY : fallback);

export interface InputFiles {
  readonly workspace: Workspace;
  /** File paths, grouped by part. */
  readonly parts: readonly (readonly string[])[];
  /** Queried before any measurement. */
  readonly warmUpLog: string;
}

/** The directories that a cluster's nodes serve as the source "web". */
export interface Source {
  readonly isPrivate: boolean;
  readonly directoryOf: (node: number) => string;
}

/** Splits `log` and copies `warmUpLog` into the workspace. */
export function cutLog(log: string, warmUpLog: string, workspace: Workspace): InputFiles {
  const pieces = join(workspace.directory, "pieces");
  mkdirSync(pieces);
  const copy = join(pieces, WARM_UP_FILES);
  writeFileSync(copy, readFileSync(warmUpLog));
  const source = openSync(log, "r");
  try {
    const ends = endsOfPieces(source, fstatSync(source).size, PARTS * FILES_PER_PART);
    const parts = Array.from({ length: PARTS }, (_, part) =>
      Array.from({ length: FILES_PER_PART }, (_, file) => {
        const piece = part * FILES_PER_PART + file;
        const path = join(pieces, `access-${part + 1}-${file}.log`);
        copyRange(source, ends[piece - 1] ?? 0, ends[piece] ?? 0, path);
        return path;
      }),
    );
    return { workspace, parts, warmUpLog: copy };
  } finally {
    closeSync(source);
  }
}

/** Returns the offset after the first newline at or after each equal fraction of the file. */
function endsOfPieces(log: number, bytes: number, pieces: number): readonly number[] {
  const line = Buffer.alloc(LINE_BYTES);
  return Array.from({ length: pieces }, (_, piece) => {
    const from = Math.floor((bytes * (piece + 1)) / pieces) - 1;
    const at = line.subarray(0, readSync(log, line, 0, LINE_BYTES, Math.max(0, from))).indexOf(NEWLINE);
    return at < 0 ? bytes : from + at + 1;
  });
}

function copyRange(source: number, start: number, end: number, path: string): void {
  const target = openSync(path, "wx");
  const block = Buffer.alloc(COPY_BYTES);
  try {
    for (let at = start; at < end; ) {
      const read = readSync(source, block, 0, Math.min(COPY_BYTES, end - at), at);
      if (read === 0) return;
      writeSync(target, block, 0, read);
      at += read;
    }
  } finally {
    closeSync(target);
  }
}

let directories = 0;

/** Returns a source in which every node has all files. */
export function sharedSource(input: InputFiles): Source {
  const directory = linkFiles(input, input.parts);
  return { isPrivate: false, directoryOf: () => directory };
}

/** Returns a source in which each file is on exactly one node. */
export function privateSource(input: InputFiles, nodes: number): Source {
  const each = PARTS / nodes;
  const own = Array.from({ length: nodes }, (_, node) =>
    linkFiles(input, input.parts.slice(node * each, (node + 1) * each)),
  );
  return { isPrivate: true, directoryOf: (node) => own[node] ?? "" };
}

function linkFiles({ workspace, warmUpLog }: InputFiles, parts: InputFiles["parts"]): string {
  directories += 1;
  const directory = join(workspace.directory, `logs-${directories}`);
  mkdirSync(directory);
  for (const file of [...parts.flat(), warmUpLog]) linkSync(file, join(directory, basename(file)));
  return directory;
}
