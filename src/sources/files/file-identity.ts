/**
 * Identifies a file across renames. `Stats.ino` is a double, which merges neighboring inode numbers above 2^53, as overlay file
 * systems and NTFS have them. Code that compares inodes must therefore use the `stat` functions of this module.
 */

import { type BigIntStats, fstatSync, lstatSync, type Stats, statSync } from "node:fs";
import type { ExactStats } from "../model/file-state.js";

export const identityOf = ({ dev, ino }: Pick<ExactStats, "dev" | "ino">): string => `${dev} ${ino}`;

/** Returns the identity that releases up to 0.4 compute for the same file. */
export const roundedIdentity = (identity: string): string => identity.replace(/\d{16,}$/, (ino) => `${Number(ino)}`);

/** Like `fstatSync`. Only a large inode number costs a second system call. */
export function exactFstat(descriptor: number): ExactStats {
  const stats = fstatSync(descriptor);
  return Number.isSafeInteger(stats.ino) ? stats : corrected(stats, fstatSync(descriptor, { bigint: true }));
}

/** Like `statSync`. */
export function exactStat(path: string): ExactStats {
  const stats = statSync(path);
  return Number.isSafeInteger(stats.ino) ? stats : corrected(stats, statSync(path, { bigint: true }));
}

/** Like `lstatSync`. */
export function exactLstat(path: string): ExactStats {
  const stats = lstatSync(path);
  return Number.isSafeInteger(stats.ino) ? stats : corrected(stats, lstatSync(path, { bigint: true }));
}

/** Rounds as `Stats` does, so that the times of both kinds of call are equal. */
const millisecondsOf = (ns: bigint): number => Number(ns / 1_000_000_000n) * 1000 + Number(ns % 1_000_000_000n) / 1e6;

/** The path may have been rotated between the two calls, so the size and times also come from the second. */
function corrected(stats: Stats, exact: BigIntStats): ExactStats {
  // Node returns the numbers from 2^63 on as negative.
  const ino = BigInt.asUintN(64, exact.ino);
  return Object.assign<ExactStats, Partial<ExactStats>>(stats, {
    dev: Number(BigInt.asUintN(64, exact.dev)),
    ino: ino > Number.MAX_SAFE_INTEGER ? String(ino) : Number(ino),
    mode: Number(exact.mode),
    size: Number(exact.size),
    blocks: Number(exact.blocks),
    mtimeMs: millisecondsOf(exact.mtimeNs),
    ctimeMs: millisecondsOf(exact.ctimeNs),
    birthtimeMs: millisecondsOf(exact.birthtimeNs),
  });
}
