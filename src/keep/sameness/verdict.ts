/**
 * Decides whether the common start of a new file and a stream is the same events. Equal text alone is not enough: it takes a
 * move or two timestamps as a witness. These functions are pure. `test/sim/keeper/histories` has the rules at work.
 */

import { dirname } from "node:path";
import { unrotatedPath } from "../../base/rotated-names.js";
import { CHECKED_BYTES } from "../../sources/files/fingerprint.js";
import type { Repeat, Stream } from "../segments/segment-format.js";
import {
  type Compared,
  hasMtimeOf,
  isLive,
  isNamedAfter,
  isPrefix,
  isReplacedBy,
  looksRelated,
  type Nominee,
  type Proof,
  type Subject,
} from "./evidence.js";

/** Replicas are not expected to agree for longer than this, timestamps included. */
const STARTUP_BYTES = 16 * 1024;

interface Rule {
  readonly name: string;
  /**
   * - `moved`: the lines count once. The rule needs one text to start with the other, and holds for only the likeliest stream.
   * - `same`: they count once.
   * - `extended`: they count once, with a note. The rule holds only if the file may continue the stream.
   * - `doubtful`: they count twice, with a note.
   * - `distinct`: they count twice.
   */
  readonly finding: "moved" | "same" | "extended" | "doubtful" | "distinct";
  /** The proof, and `all` the compared streams, are absent while streams are nominated. */
  applies(file: Subject, other: Nominee & Partial<Proof>, all?: readonly Compared[]): boolean;
}

/** The first rule that applies decides. If none does, the texts are distinct, as after a common banner. */
export const RULES: readonly Rule[] = [
  {
    // A document or an archive is rewritten whenever it grows.
    name: "same file",
    finding: "moved",
    applies: (file, { stream, state }) => state === "own" || (file.isDecoded && file.origin === stream.origin),
  },
  {
    // The saved positions were lost. A stream that began elsewhere and ended earlier has merely been given the orphan's file.
    name: "kept again",
    finding: "moved",
    applies(file, { stream: { origin, log, path, mtimeMs }, state }) {
      if (state !== "orphaned") return false;
      if (origin === undefined) return file.log === log;
      return file.origin === origin && (file.mtimeMs >= mtimeMs - 1 || file.log === path);
    },
  },
  {
    // A device can have another number after a reboot.
    name: "renumbered device",
    finding: "moved",
    applies: ({ origin }, { stream, state }) =>
      state === "went" && origin !== stream.origin && inodeOf(origin) === inodeOf(stream.origin),
  },
  {
    // gzip and `cp -p` copy the mtime. While the original exists, the name must agree too.
    name: "preserved mtime",
    finding: "moved",
    applies: (file, other) => hasMtimeOf(other, file) && (!isLive(other) || isNamedAfter(other.stream, file.log)),
  },
  {
    // `app.log.1` appears as `app.log` ends.
    name: "rotated name",
    finding: "moved",
    applies(file, other) {
      const { stream, state, outcome } = other;
      // An orphan's file was not seen to go, so the name may be from an earlier rotation. No copy is older than its text.
      const isEarlier = state === "orphaned" && outcome === "whole" && file.mtimeMs < stream.mtimeMs;
      return !isLive(other) && state !== "gone" && !isEarlier && isNamedAfter(stream, file.log);
    },
  },
  {
    // Replicas write the same first lines at the same times, and then differ. An edit or a backup has a related name.
    name: "diverged replica",
    finding: "distinct",
    applies: (file, other) => other.outcome === "diverges" && (other.state === "live" || !looksRelated(file, other)),
  },
  {
    // Its name links the file to one log, but its text continues as that of the other.
    name: "restored replica",
    finding: "distinct",
    applies: (_file, { outcome, stream, sharedBytes = 0 }, all = []) =>
      outcome === "diverges" &&
      all.some((one) => isPrefix(one) && one.sharedBytes > sharedBytes && !areCopies(one.stream, stream)),
  },
  {
    // A backup must not link a log with its replica. The comparison with the backup's original decides instead.
    name: "judged by the original",
    finding: "distinct",
    applies(file, other, all = []) {
      const { stream, sharedBytes = 0 } = other;
      const isOriginal = (one: Compared): boolean =>
        looksRelated(file, one) || (areCopies(one.stream, stream) && reachOf(one) > reachOf(other));
      const decides = (one: Compared): boolean => one.hasTwoTimes && one.sharedBytes >= sharedBytes && isOriginal(one);
      return !looksRelated(file, other) && all.some(decides);
    },
  },
  {
    // A file with only the first lines of its neighbor may be a replica that has stopped, or an early copy.
    name: "stopped replica",
    finding: "doubtful",
    applies(file, other) {
      const isStartup = other.outcome === "shorter" && (other.sharedBytes ?? 0) < STARTUP_BYTES;
      return isStartup && other.hasTwoTimes === true && isLive(other) && !looksRelated(file, other);
    },
  },
  {
    // A log was copied, restored or edited, under any name.
    name: "two timestamps",
    finding: "same",
    applies: (_file, other) => other.hasTwoTimes === true,
  },
  {
    // This is how rsync appends, but a job's next run can look the same.
    name: "longer replacement",
    finding: "extended",
    applies(file, other) {
      const isLong = other.outcome === "whole" && (other.sharedBytes ?? 0) >= CHECKED_BYTES;
      return isLong && !other.hasExpired && isReplacedBy(file, other);
    },
  },
  {
    // `app.log.bak` appears next to `app.log`, which has no timestamps.
    name: "backup name",
    finding: "doubtful",
    applies: (file, { stream, state, outcome, sharedBytes = 0 }, all = []) =>
      state === "older" && outcome !== "diverges" && isNamedAfter(stream, file.log) && !isOutdone(sharedBytes, all),
  },
  {
    // A log of one record was restored, or two instances of a program wrote the same first record at the same time.
    name: "one timestamp",
    finding: "doubtful",
    applies: (_file, other) => !isLive(other) && other.outcome === "whole" && other.hasTime === true,
  },
];

const isOutdone = (sharedBytes: number, all: readonly Compared[]): boolean =>
  all.some((other) => other.hasTwoTimes && other.sharedBytes > sharedBytes);

const inodeOf = (origin = ""): string => origin.slice(origin.indexOf(" "));

const isCopyOf = ({ repeats = [] }: Stream, { id }: Stream): boolean =>
  repeats.some(({ stream, isDoubtful }) => stream === id && !isDoubtful);

export const areCopies = (one: Stream, other: Stream): boolean => isCopyOf(one, other) || isCopyOf(other, one);

/** Of two copies, the original is the one that can still grow, or the longer one. */
const reachOf = (one: Nominee): number => (isLive(one) ? Infinity : (one.stream.fingerprint?.offset ?? 0));

const looksMoved = (subject: Subject, nominee: Nominee): boolean =>
  RULES.some(({ finding, applies }) => finding === "moved" && applies(subject, nominee));

/** Files that coexist are different logs, unless one looks like a copy of the other. */
function looksCopied(subject: Subject, { stream, state }: Nominee): boolean {
  const isLaterNeighbor = state === "older" && dirname(stream.path) === dirname(subject.path);
  return isLaterNeighbor || isNamedAfter(stream, subject.log) || isNamedAfter(subject, stream.log);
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

export interface Verdict {
  /** The stream that the file belongs to. Without one, it starts its own. */
  readonly continues: (Compared & { readonly mayBeRerun: boolean }) | undefined;
  readonly repeats: readonly Repeat[];
}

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
  // A file is moved from one place, however many runs of a job have written the same text.
  const moved = ranked.find((one) => isPrefix(one) && !isOutdone(one.sharedBytes, ranked) && looksMoved(subject, one));
  // An edit of a longer version can leave a shorter one intact.
  const isEdit = ({ sharedBytes }: Compared): boolean =>
    ranked.some(
      (old) =>
        (old.state === "own" || isReplacedBy(subject, old)) &&
        old.outcome === "diverges" &&
        old.hasTwoTimes &&
        old.sharedBytes >= sharedBytes,
    );
  const judged = ranked.flatMap((one) => {
    const isFree = mayContinue && !isEdit(one) && mayTakeOver(subject, one);
    const isAllowed = { moved: one === moved, extended: isFree, same: true, doubtful: true, distinct: true };
    const { finding = "distinct" } =
      RULES.find((rule) => isAllowed[rule.finding] && rule.applies(subject, one, ranked)) ?? {};
    return finding === "distinct" ? [] : { ...one, finding, isFree };
  });
  const taken = judged.find(({ finding, isFree }) => isFree && finding !== "doubtful");
  // A partial copy has one original. Linking it to a second would link two replicas with each other.
  const [original, ...rivals] = judged.filter(
    (one) => one.finding === "same" && one.outcome === "shorter" && !looksRelated(subject, one),
  );
  const isDoubtful = (one: (typeof judged)[number]): boolean =>
    one.finding === "doubtful" ||
    (original !== undefined && rivals.includes(one) && !areCopies(original.stream, one.stream));
  const repeats = judged
    .filter(({ sharedBytes }) => sharedBytes > (taken?.sharedBytes ?? 0))
    .map((one) => ({
      stream: one.stream.id,
      bytes: one.sharedBytes,
      ...(isDoubtful(one) && { isDoubtful: true }),
      ...(one.hasTwoTimes && isPrefix(one) && !looksRelated(subject, one) && { mayBeReplica: true }),
    }));
  return { continues: taken && { ...taken, mayBeRerun: taken.finding === "extended" }, repeats };
}

/** Returns the finding for a repeat, given the present sizes of its two streams. Replicas can diverge at any time. */
export function findingOf({ bytes, isDoubtful, mayBeReplica }: Repeat, sizes: readonly number[]): Rule["finding"] {
  const grown = mayBeReplica ? sizes.filter((size) => size > bytes).length : 0;
  if (grown === 2) return "distinct";
  if (isDoubtful) return "doubtful";
  return grown === 1 && bytes < STARTUP_BYTES ? "extended" : "same";
}
