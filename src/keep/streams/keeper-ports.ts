/** Everything outside a keeper except its stores. The simulation in `test/sim/keeper` implements these too. */

import type { Clock } from "../../ports/clock.js";
import type { OpenText, TextStat } from "../../sources/follow/file-text.js";
import type { Writer } from "../../sources/follow/open-writers.js";
import type { ChangedDirectory } from "../../sources/follow/source-watch.js";
import type { OpenFile } from "../../sources/reading/encodings.js";
import type { StreamFormat, TimeBounds } from "../segments/segment-format.js";

export interface KeeperClock extends Clock {
  /** Lets the other work of the thread run. */
  readonly pause: () => Promise<void>;
  /** Runs `work` ahead of the listings and feeds that share the thread. */
  readonly urgently?: <Result>(work: () => Promise<Result>) => Promise<Result>;
}

export interface ListedLog {
  readonly path: string;
  readonly stat: TextStat;
}

/** Cheap checks for changes since the last listing. They may miss a change, which the next listing then finds. */
export interface SourceChanges {
  /** Whether no file has been created, renamed or removed. */
  hasSameFiles(): boolean;
  /** Whether a file has not been written since the last call that returned false. */
  isQuiet(path: string, identity: string): boolean;
  /** Returns undefined if there is no such file. */
  stat(path: string): TextStat | undefined;
}

/** The files of a source. Paths are relative to it. */
export interface SourceFiles {
  /** Returns the files by device and inode. It can miss one that is renamed meanwhile. `problems` are sentences. */
  list(): Promise<{ readonly files: Map<string, ListedLog>; readonly problems: readonly string[] }>;
  /** Without it, every poll lists the source and reads all files. */
  readonly changes?: SourceChanges;
  /** Returns undefined if the file is gone. Throws if it cannot be read. */
  open(path: string): OpenText | undefined;
  /** Whether a program can still write to a removed file. Without it, none can. */
  readonly writerOf?: (identity: string) => Writer;
  /** Returns when a file was last created, renamed or removed, in Unix milliseconds. */
  lastChangeMs(): number;
  /** Returns the directories in which that has happened since a Unix time, or undefined if they are not known. */
  changedDirectories?(sinceMs: number): readonly ChangedDirectory[] | undefined;
  /** Calls `onChange` at the first change. Returns a function that stops watching, or undefined if watching is impossible. */
  watch(onChange: () => void): (() => void) | undefined;
}

/** The text of a stream, or its start. */
export interface StreamText extends OpenFile {
  readonly mtimeMs: number;
  /** Set if the text is that of a whole file, so that its times are evidence of its zone. */
  readonly createdMs?: number;
}

export interface TextParser {
  /** Returns the format that replaces `before` from `offset` on, or undefined if the text has none. */
  detect(text: StreamText, before: StreamFormat | undefined, offset: number): Promise<StreamFormat | undefined>;
  /** `text` must start with a record. Returns undefined if no record has a time. */
  boundsOf(text: Buffer, format: string): TimeBounds | undefined;
}
