/** The names that rotation gives to a log. */

import { basename, dirname, join } from "node:path";

const COMPRESSION_SUFFIX = /(?:[.](?:gz|bz2|xz|zst))?[.]age$|[.](?:gz|bz2|xz|zst)$/;
/** Matches the suffix of `access.log.1` and `access.log-20260302`, and that of a kept log: `-20260302T101500Z-d5cc2a68`. */
const ROTATED_SUFFIX = /(?<=.)(?:[._-]\d[\d._T:-]*|-\d{8}T\d{6}Z(?:-[\da-f]{8})?)$/;
/**
 * Matches the infix of `access.1.log` and `access-2026-03-02.log`, but not of `access-2.log`, which belongs to another
 * process.
 */
const ROTATED_INFIX = /(?<=.)(?:[.]\d|[_-]\d{4}-?\d\d)[\d._T:-]*(?=[.][A-Za-z]\w*$)/;

/** Returns the path that a file had before rotation: `logs/access.log` for `logs/access.log.2.gz`. */
export function unrotatedPath(path: string): string {
  const name = basename(path).replace(COMPRESSION_SUFFIX, "");
  return join(dirname(path), name.replace(ROTATED_SUFFIX.test(name) ? ROTATED_SUFFIX : ROTATED_INFIX, ""));
}

/** Whether a file is named like a table, also after rotation or compression. */
export const isTablePath = (path: string): boolean =>
  /[.][ct]sv/i.test(path) && /[.][ct]sv$/i.test(unrotatedPath(path));

export const isRotatedPath = (path: string): boolean => basename(unrotatedPath(path)) !== basename(path);

/** Whether a path has the form of the name that a kept log gets once it has no file. */
export const isKeptPath = (path: string): boolean => /-\d{8}T\d{6}Z(?:-[\da-f]{8})?$/.test(path);

export const uncompressedPath = (path: string): string => path.replace(COMPRESSION_SUFFIX, "");

export const isCompressedPath = (path: string): boolean => COMPRESSION_SUFFIX.test(path);

/** Matches `access.log.1.gz` and captures `access.log.1`. */
export const COMPRESSED_NAME = /^(.*[^/])\.(?:gz|zst|xz|bz2|age)$/s;

/** Returns the names of which `path` may be a copy: `a.log` and `a.log.gz` for `a.log.gz.age`. */
export function originalNamesOf(path: string): readonly string[] {
  const inner = COMPRESSED_NAME.exec(path)?.[1];
  return inner === undefined ? [] : [...originalNamesOf(inner), inner];
}

/** Sorts a log before its rotated files, and those before their archives, so that originals precede their copies. */
export const rotationRankOf = (path: string): number => Number(isRotatedPath(path)) + Number(isCompressedPath(path));

/** Matches `0.log.20260302-101010.tmp`, to which the kubelet compresses a rotated log before it renames the result. */
const KUBELET_TEMPORARY = /(?<=[.]log[.]\d{8}-\d{6})(?:[.]gz)?[.]tmp$/;

/** If `path` is an unfinished copy that rotation has left behind, returns the path of the file that has its lines. */
export const originalOfLeftover = (path: string): string | undefined =>
  path.endsWith(".tmp") && KUBELET_TEMPORARY.test(path) ? path.replace(KUBELET_TEMPORARY, "") : undefined;

/** Returns the part of a name that every kind of rotation preserves: the text before the first digit or dot. */
export const firstWordOf = (name: string): string => /^.[^\d._-]*/.exec(name)?.[0] ?? name;

/** logrotate appends a number or a date to the name, and then the extension of the compressor. */
const ROTATED_NAME =
  /^(.*\.[a-z]+|.*[/\0][a-z_-]+|[a-z_-]+)(?:\.(\d{1,4})|-(\d{8}(?:-?\d+)?|\d{4}-\d\d-\d\d))(?:\.(?:gz|zst|xz|bz2))?$/i;

/** `log` is the name before rotation. `age` is lowest for the current file. */
export function rotationOf(path: string): { readonly log: string; readonly age: number } {
  const [, log, number, date = ""] = ROTATED_NAME.exec(path) ?? [];
  if (log === undefined) return { log: path, age: Number.NEGATIVE_INFINITY };
  return { log, age: number === undefined ? -Number(date.replaceAll("-", "")) : Number(number) };
}
