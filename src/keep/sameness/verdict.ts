/**
 * Decides what a new file is. It repeats a stream only as far as their text is proven equal, and only if a witness shows that
 * these are the same events: the shared text has two different timestamps, or one text starts with the other and was moved.
 * A header or a banner alone is no witness, and texts that diverge also need a related name, inode or mtime. These functions are pure.
 */

import { basename, dirname } from "node:path";
import { isCompressedPath, isRotatedPath, uncompressedPath, unrotatedPath } from "../../base/rotated-names.js";
import { CHECKED_BYTES } from "../../sources/follow/fingerprint.js";
import type { Repeat, Stream } from "../segments/segment-format.js";

export interface Proof {
  /** The other text has the `whole` stream and maybe more, is a `shorter` start of it, or `diverges`. It is `unproven` if it ends in text that is no longer kept. */
  readonly outcome: "whole" | "shorter" | "unproven" | "diverges";
  /** The size of their common lines. */
  readonly sharedBytes: number;
  readonly hasTime: boolean;
  readonly hasTwoTimes: boolean;
  /** Whether all of the stream's text has expired. */
  readonly hasExpired: boolean;
  /** The offset of a frame that could not be read, so that the texts may share more. */
  readonly unreadableAt?: number | undefined;
}

/** The new file. Times are in Unix milliseconds. */
export interface Subject {
  readonly path: string;
  /** Its path when it was first listed. */
  readonly log: string;
  /** See `Stream.origin`. */
  readonly origin: string;
  readonly mtimeMs: number;
  readonly ctimeMs: number;
  /** Whether its text differs from its stored bytes, so that rewriting it may be an append. */
  readonly isDecoded: boolean;
}

export interface Nominee {
  readonly stream: Stream;
  /** The mtime of its latest file, which differs from its own if that file is a copy. */
  readonly fileMtimeMs?: number | undefined;
  /** How much of its text that file was proven to have. */
  readonly fileBytes?: number | undefined;
  /**
   * - `live`, `older`: the stream has a file. An older one was there before the subject.
   * - `went`, `truncated`: that happened to its file as the subject appeared.
   * - `own`: the subject itself had its text, and has changed.
   * - `orphaned`: its file is not among the saved positions, because those are from other segments.
   * - `gone`: its file went earlier.
   */
  readonly state: "live" | "older" | "went" | "truncated" | "own" | "orphaned" | "gone";
}

export type Compared = Nominee & Proof;

export interface Verdict {
  /** The stream that the file belongs to. Without one, it starts its own. */
  readonly continues: (Compared & { readonly mayBeRerun: boolean }) | undefined;
  readonly repeats: readonly Repeat[];
}

/** The suffix of a rotated file or of a backup. The digits in `worker-1.log` are part of its name. */
const ROTATED = /(?<=\.[a-z]+)(?:[._-]\d[^/]*|~|\.(?:bak|orig|gz|zst|bz2|xz))$/i;

const isPrefix = ({ outcome }: Proof): boolean => outcome === "whole" || outcome === "shorter";

/** Whether more of the other text could share more. */
export const isUnfinished = ({ outcome }: Proof): boolean => outcome === "shorter" || outcome === "unproven";

export const isLive = ({ state }: Nominee): boolean => state === "live" || state === "older";

/** Whether rotation, compression or a backup gives such a name to the stream's file, in any directory. */
export function isNamedAfter({ log, path }: Pick<Stream, "log" | "path">, other: string): boolean {
  const [first, last, name] = [basename(log), basename(path), basename(other)];
  if (name === last || name === first) return false;
  if (uncompressedPath(name) === uncompressedPath(last)) return true;
  if (isRotatedPath(last)) {
    // Files that are named after their date are different logs, whereas numbers shift.
    const shifts = !isRotatedPath(first) || /\.\d{1,3}$/.test(last);
    const isCompression = isCompressedPath(name) && !isCompressedPath(last);
    const numberOf = (own: string): number => Number(/\.(\d{1,3})$/.exec(uncompressedPath(own))?.[1]);
    // Compression never lowers the number.
    if (numberOf(name) < numberOf(last)) return false;
    return isCompression && shifts && unrotatedPath(name) === unrotatedPath(last);
  }
  const original = first.replace(/\.tmp$/, "");
  return unrotatedPath(name) === original || (name.startsWith(original) && /^[.~_-]/.test(name.slice(original.length)));
}

/** No sample covers the end of a shorter file. If that end is no longer kept, the name and the `size` of its copy stand in. */
export function withKnownEnd(subject: Subject, one: Compared, size: number): Compared {
  const isOpen = one.outcome === "unproven" && one.hasTwoTimes && one.unreadableAt === undefined;
  const isCopy = isOpen && size === one.fileBytes && isNamedAfter(one.stream, subject.log);
  return isCopy ? { ...one, outcome: "shorter", sharedBytes: size } : one;
}

/** Some tools preserve only whole seconds. Two logs can be written in the same tick, but then nothing has set their mtime. */
function hasMtimeOf({ stream: { mtimeMs, path }, fileMtimeMs = mtimeMs }: Nominee, subject: Subject): boolean {
  const isEqual = [mtimeMs, fileMtimeMs].some(
    (own) => Math.abs(subject.mtimeMs - own) <= 1 || subject.mtimeMs === Math.floor(own / 1000) * 1000,
  );
  return isEqual && (subject.ctimeMs > subject.mtimeMs || subject.path === path);
}

const inodeOf = (origin = ""): string => origin.slice(origin.indexOf(" "));

/** A stream that began elsewhere and ended earlier has merely been given the orphan's file. */
function isKeptAgain(subject: Subject, { origin, log, path, mtimeMs }: Stream): boolean {
  if (origin === undefined) return subject.log === log;
  return subject.origin === origin && (subject.mtimeMs >= mtimeMs - 1 || subject.log === path);
}

/** Rotation deletes `app.log.1.gz` and writes `app.log.1`, which looks like decompression except for the mtime. */
export const mayBePruned = (subject: Subject, one: Compared): boolean =>
  one.state === "went" && !one.hasTwoTimes && isCompressedPath(one.stream.path) && !hasMtimeOf(one, subject);

/** Whether the circumstances show a move, provided that one text starts with the other. */
function looksMoved(subject: Subject, nominee: Nominee & Partial<Proof>): boolean {
  const { stream, state } = nominee;
  if (state === "own" || (subject.isDecoded && subject.origin === stream.origin)) return true;
  if (state === "orphaned" && isKeptAgain(subject, stream)) return true;
  // A device can have another number after a reboot.
  if (state === "went" && subject.origin !== stream.origin && inodeOf(subject.origin) === inodeOf(stream.origin))
    return true;
  const isNamed = isNamedAfter(stream, subject.log);
  if (state === "live" || state === "older") return isNamed && hasMtimeOf(nominee, subject);
  // An orphan's file was not seen to go, so the name may be from an earlier rotation. No copy is older than its text.
  const isEarlier = state === "orphaned" && nominee.outcome === "whole" && subject.mtimeMs < stream.mtimeMs;
  return hasMtimeOf(nominee, subject) || (isNamed && state !== "gone" && !isEarlier);
}

const isReplacedBy = (subject: Subject, { stream, state }: Nominee): boolean =>
  state === "went" && stream.path === subject.log && stream.log === subject.log;

/** Files that coexist are different logs, unless one looks like a copy of the other. */
function looksCopied(subject: Subject, { stream, state }: Nominee): boolean {
  const isLaterNeighbor = state === "older" && dirname(stream.path) === dirname(subject.path);
  return isLaterNeighbor || isNamedAfter(stream, subject.log) || isNamedAfter(subject, stream.log);
}

/** Whether a name, the inode or the mtime links two texts. Replicas write the same first lines at the same times, and then differ. */
export function looksRelated(subject: Subject, nominee: Nominee): boolean {
  const { stream, state } = nominee;
  if (state === "own" || subject.origin === stream.origin || hasMtimeOf(nominee, subject)) return true;
  const isSameLog = [stream.log, stream.path].some((path) => path === subject.log || path === subject.path);
  const isSibling = ROTATED.test(stream.log) && stream.log.replace(ROTATED, "") === subject.log.replace(ROTATED, "");
  return (
    isSameLog ||
    isSibling ||
    isNamedAfter(stream, subject.log) ||
    isNamedAfter({ ...stream, path: stream.log }, subject.log) ||
    isNamedAfter(subject, stream.log)
  );
}

/** Returns what must hold for a comparison to matter: `nothing`, that the texts share `times`, or it `cannot`. */
export function requirementOf(subject: Subject, nominee: Nominee): "nothing" | "times" | "cannot" {
  if (looksMoved(subject, nominee) || isReplacedBy(subject, nominee)) return "nothing";
  if (isLive(nominee) && isNamedAfter(nominee.stream, subject.log)) return "nothing";
  return !isLive(nominee) || looksCopied(subject, nominee) ? "times" : "cannot";
}

/** The path of a stream decides who may read it, so only rotation moves it to another log or directory. */
function mayTakeOver(subject: Subject, one: Compared): boolean {
  const { stream, state, outcome } = one;
  if (isLive(one) || !isPrefix(one) || stream.rewritten !== undefined) return false;
  if (state === "own" || [stream.path, stream.log].some((path) => unrotatedPath(path) === unrotatedPath(subject.log)))
    return true;
  return isNamedAfter(stream, subject.log) && (state === "truncated" || (state === "went" && outcome === "whole"));
}

/** Orders equal texts by how likely each is the original. */
const likelihoodOf = (subject: Subject, one: Compared): number =>
  8 * Number(one.state === "own" || (one.state === "orphaned" && one.stream.origin === subject.origin)) +
  4 * Number(looksMoved(subject, one)) +
  2 * Number(hasMtimeOf(one, subject)) +
  Number(subject.path.startsWith(`${dirname(one.stream.log)}/`));

/** Without `mayContinue`, the file has a stream already. */
export function verdictOn(subject: Subject, compared: readonly Compared[], mayContinue = true): Verdict {
  const ranked = compared
    .filter(({ sharedBytes }) => sharedBytes > 0)
    .sort(
      (left, right) =>
        right.sharedBytes - left.sharedBytes ||
        likelihoodOf(subject, right) - likelihoodOf(subject, left) ||
        right.stream.mtimeMs - left.stream.mtimeMs,
    );
  const isOutdone = ({ sharedBytes }: Compared): boolean =>
    ranked.some((other) => other.hasTwoTimes && other.sharedBytes > sharedBytes);
  // A file is moved from one place, however many runs of a job have written the same text.
  const moved = ranked.find((one) => isPrefix(one) && !isOutdone(one) && looksMoved(subject, one));
  const isWitnessed = (one: Compared): boolean =>
    one === moved ||
    (one.hasTwoTimes && (one.outcome !== "diverges" || (one.state !== "live" && looksRelated(subject, one))));
  // This is how rsync appends.
  const isExtended = (one: Compared): boolean =>
    isReplacedBy(subject, one) && one.outcome === "whole" && one.sharedBytes >= CHECKED_BYTES && !one.hasExpired;
  // An edit of a longer version can leave a shorter one intact.
  const isEdit = ({ sharedBytes }: Compared): boolean =>
    ranked.some(
      (old) =>
        (old.state === "own" || isReplacedBy(subject, old)) &&
        old.outcome === "diverges" &&
        old.hasTwoTimes &&
        old.sharedBytes >= sharedBytes,
    );
  const taken = ranked.find(
    (one) => mayContinue && !isEdit(one) && mayTakeOver(subject, one) && (isWitnessed(one) || isExtended(one)),
  );
  const repeats = ranked.flatMap((one): readonly Repeat[] => {
    const repeat = { stream: one.stream.id, bytes: one.sharedBytes };
    if (one.sharedBytes <= (taken?.sharedBytes ?? 0)) return [];
    if (isWitnessed(one)) return [repeat];
    const mayBeCopy = one.state === "older" && one.outcome !== "diverges" && isNamedAfter(one.stream, subject.log);
    // Two instances of a program can write the same first record at the same time.
    const mayBeRestored = !isLive(one) && one.outcome === "whole" && one.hasTime;
    return mayBeCopy || mayBeRestored ? [{ ...repeat, isDoubtful: true }] : [];
  });
  return { continues: taken && { ...taken, mayBeRerun: !isWitnessed(taken) }, repeats };
}
