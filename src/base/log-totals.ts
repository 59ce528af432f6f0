/** Sums up a list of files by log, for `logmr sources` and the console. */

import { compare } from "./compare.js";
import { groupBy } from "./group-by.js";

/** Times are in ISO 8601 with milliseconds, which sorts as text, and null if they are unknown. */
export interface FileFigures {
  readonly bytes: number;
  /** Whether the text is read from kept segments. */
  readonly kept: boolean;
  readonly firstTime: string | null;
  readonly lastTime: string | null;
}

export interface Totals extends Omit<FileFigures, "kept"> {
  readonly keptBytes: number;
}

export const listedTime = (timeMs: number | undefined): string | null => new Date(timeMs ?? Number.NaN).toJSON();

export function totalsOf(files: readonly FileFigures[]): Totals {
  const sum = (some: readonly FileFigures[]): number => some.reduce((total, { bytes }) => total + bytes, 0);
  const ends = files.flatMap(({ lastTime }) => lastTime ?? []).sort();
  // Files without timestamps go back at least to the end of the oldest one.
  const starts = [...files.flatMap(({ firstTime }) => firstTime ?? []), ...ends.slice(0, ends.length > 1 ? 1 : 0)];
  return {
    bytes: sum(files),
    keptBytes: sum(files.filter(({ kept }) => kept)),
    firstTime: starts.sort()[0] ?? null,
    lastTime: ends.at(-1) ?? null,
  };
}

export interface LogFiles<File> extends Totals {
  /** The file that has the log's own name, or else the latest one. */
  readonly current: File;
  /** The format of the latest file that has one. */
  readonly format: string;
  readonly files: readonly File[];
  readonly holders: readonly string[];
}

const MAX_SEPARATE_HOLDERS = 24;

/** Whether so many nodes have the files that a row for each node would be unreadable. */
export const hasManyHolders = (files: readonly { readonly holders: readonly string[] }[]): boolean =>
  new Set(files.flatMap(({ holders }) => holders)).size > MAX_SEPARATE_HOLDERS;

/**
 * Groups the rotations of each log, in the order of their first files. A log on another node is another log, except in a
 * large cluster. `namesOf` returns the name of a file, and its name before rotation.
 */
export function groupByLog<File extends FileFigures & { readonly holders: readonly string[]; readonly format: string }>(
  all: readonly File[],
  namesOf: (file: File) => { readonly name: string; readonly log: string },
): readonly LogFiles<File>[] {
  const isMerged = hasManyHolders(all);
  const groups = groupBy(all, (file) => [namesOf(file).log, ...(isMerged ? [] : file.holders)].join("\0"));
  const rankOf = (file: File): string => {
    const { name, log } = namesOf(file);
    return `${Number(name === log)} ${file.lastTime ?? ""}`;
  };
  return [...groups.values()].map((files) => {
    const [current] = files.sort((left, right) => compare(rankOf(right), rankOf(left)));
    const format = files.find((file) => file.format !== "" && file.bytes > 0)?.format ?? current.format;
    const holders = [...new Set(files.flatMap((file) => file.holders))].sort();
    return { ...totalsOf(files), current, holders, format, files };
  });
}
