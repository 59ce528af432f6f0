/** Binds each new file to a stream: to one whose text it is proven to have, or else to a new one. */

import { uncompressedPath } from "../../base/rotated-names.js";
import { union } from "../../job/byte-ranges.js";
import { fingerprintAt } from "../../sources/files/fingerprint.js";
import { isBeingWritten } from "../../sources/model/quiet-time.js";
import { type Compared, isLive, isNamedAfter, isPrefix, mayBePruned, type Subject } from "../sameness/evidence.js";
import { startHashOf, startKeys, startsLike } from "../sameness/nominate.js";
import { type Verdict, verdictOn } from "../sameness/verdict.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import { DecodedFile } from "./decoded-file.js";
import { DecodingReader } from "./decoding-reader.js";
import { type Origins, type TakenText, takenBy, takeOwnForgotten } from "./edited-text.js";
import { type Examined, examineFile } from "./examine-file.js";
import type { FileReader } from "./file-reader.js";
import { isSameLog } from "./merged-logs.js";
import { timesOf } from "./new-version.js";
import { PlainReader } from "./plain-reader.js";
import { type Candidate, hasProcessId, isRotationOf, type Predecessor, type StreamMatcher } from "./stream-matcher.js";
import type { TrackedFile } from "./tracked-file.js";

/** Rotation ends the original this soon after it has finished a copy, and at the latest this long after it began. */
const COPY_MS = { idle: 5_000, max: 60_000 };

/** The last record of a file is read within this time. */
const CATCH_UP_MS = 500;

/**
 * - `waiting`: the file is too short, or rotation may be writing it. No stream without a file has its text.
 * - `blocked`: a stream must be read to its end first, or another file must be compared with it.
 * - `outdated`: something has changed during the comparison.
 */
export type Delay = "waiting" | "blocked" | "outdated";

export interface AdmissionParts {
  readonly context: CopierContext;
  readonly matcher: StreamMatcher;
  /** Whether a bound file has records that are about to be copied. */
  hasBacklog(file: TrackedFile): boolean;
  /** Returns the rotated files that are about to be compared, after this one. */
  rotatedAfter(file: TrackedFile): readonly TrackedFile[];
  onBound(
    file: TrackedFile,
    outcome: Verdict & {
      readonly predecessors: readonly Predecessor[];
      readonly former: FileReader | undefined;
      readonly compared: readonly Compared[];
      /** The size of the file when the comparison began. */
      readonly comparedBytes: number;
    },
  ): void;
}

const subjectOf = ({ path, log, origin, stat }: TrackedFile, isDecoded: boolean): Subject => ({
  path,
  log,
  origin,
  isDecoded,
  mtimeMs: stat.mtimeMs,
  ctimeMs: stat.ctimeMs,
});

const hasUnreadText = ({ reader, text, fingerprint }: TrackedFile): boolean =>
  reader?.canGrow === true && (text?.stat().size ?? 0) > fingerprint.offset;

const keyOf = (nominees: readonly Candidate[]): string =>
  nominees
    .map((one) => `${one.stream.id} ${isLive(one) || one.stream.fingerprint?.offset}`)
    .sort()
    .join();

/** Yields after each piece of text. Returns undefined once the file, which must be open, has its role. */
export async function* admit(file: TrackedFile, parts: AdmissionParts): AsyncGenerator<void, Delay | undefined> {
  const { context, matcher } = parts;
  const { text, stat, fingerprint } = file;
  const examined = await examine(file, context);
  if (text === undefined || typeof examined !== "object") return examined === "waiting" ? examined : undefined;
  const { coding, head } = examined;
  const subject = subjectOf(file, (coding.compression ?? coding.form) !== undefined);
  const nominees = matcher.nominate(subject, head, file);
  const nowMs = context.clock.nowMs();
  const isRecent = file.changedAtMs > file.seenAtMs || context.clock.wallMs() - stat.ctimeMs < COPY_MS.max;
  const isYoung =
    file.isListed && isRecent && nowMs - file.changedAtMs < COPY_MS.idle && nowMs - file.seenAtMs < COPY_MS.max;
  const isOriginal = (one: Omit<Candidate, "files">): boolean =>
    isYoung && isLive(one) && isNamedAfter(one.stream, file.log);
  if (nominees.every(isLive) && nominees.some(isOriginal)) return "waiting";
  if (nominees.some(({ files }) => files.some(parts.hasBacklog)))
    return nominees.every(isLive) && file.isListed ? "waiting" : "blocked";
  // A format that was detected from a banner has no timestamps.
  for (const { reader } of nominees.flatMap(({ files }) => files))
    if (reader instanceof PlainReader) await reader.updateFormat();
  const decoded = new DecodedFile(text, coding);
  try {
    const { compared, size } = yield* matcher.compare(subject, nominees, () => decoded.next(stat.size));
    const verdict = verdictFor(file, head, subject, compared, matcher);
    const { continues } = verdict;
    // A file that has a witness takes precedence over one that merely has the stream's path.
    if (continues?.mayBeRerun && parts.rotatedAfter(file).some(({ log }) => isNamedAfter(continues.stream, log)))
      return "blocked";
    const origins = originsOf(file, examined, { ...verdict, compared, size }, parts);
    const taken = yield* takenBy(file, coding, origins, parts);
    if (taken === "unfinished") return "outdated";
    const isComplete = continues?.outcome === "shorter" || size === continues?.sharedBytes;
    const isStale = file.fingerprint !== fingerprint || (continues !== undefined && isComplete && !file.hasStat(stat));
    const position = subject.isDecoded ? fingerprint : fingerprintAt(text, continues?.sharedBytes ?? 0);
    if (isStale || !file.isIntact || text.stat().size < stat.size) return "outdated";
    if (nominees.length > 0 && keyOf(matcher.nominate(subject, head, file)) !== keyOf(nominees)) return "outdated";
    const sharedWithGone = Math.max(
      0,
      ...compared.map((one) => (!isLive(one) && one.hasTwoTimes ? one.sharedBytes : 0)),
    );
    const isBeingCompressed = compared.some((one) => isLive(one) && one.stream.path === uncompressedPath(file.path));
    const winsTie =
      continues !== undefined && !mayBePruned(subject, continues) && (continues.hasTwoTimes || !isBeingCompressed);
    const continuedBytes = (continues?.sharedBytes ?? 0) + Number(winsTie);
    const isCopying = (one: Compared): boolean =>
      isOriginal(one) && one.outcome !== "diverges" && one.sharedBytes >= Math.max(sharedWithGone, continuedBytes);
    if (compared.some(isCopying)) return "waiting";
    // The file may also repeat the lines of an original that have not been read yet.
    const isAhead = compared.some(
      ({ outcome, sharedBytes }, index) =>
        outcome === "whole" && sharedBytes !== size && nominees[index]?.files.some(hasUnreadText),
    );
    if (isAhead && nowMs - file.changedAtMs < CATCH_UP_MS && nowMs - file.seenAtMs < COPY_MS.max) return "outdated";
    const former = file.role.kind === "new" ? file.role.former : undefined;
    const predecessors = origins.predecessors.map((one) => ({ ...one, range: taken?.replaced.get(one.copy) }));
    // A log that is off needs a stream only if the segments have some of its text, which must not count twice.
    if (
      context.isOff(file.log) &&
      (continues ?? former ?? verdict.repeats[0] ?? predecessors[0] ?? taken?.merged[0]) === undefined
    ) {
      file.role = { kind: "omitted", hasOwnLines: true };
      return undefined;
    }
    file.fingerprint = position;
    const reader = bind(file, examined, verdict, parts);
    recordTaken(file, reader.copy, taken, parts);
    if (continues === undefined) nameAfterEdited(reader.copy, compared);
    if (reader instanceof DecodingReader && continues !== undefined && isComplete && coding.compression !== undefined)
      reader.markRead(decoded.error);
    parts.onBound(file, { ...verdict, predecessors, former, compared, comparedBytes: stat.size });
    return undefined;
  } finally {
    decoded.close();
  }
}

/** The rotated copy of a temporary file must not continue its stream, which has another rule and any forgotten lines. */
function verdictFor(
  file: TrackedFile,
  head: Buffer,
  subject: Subject,
  compared: readonly Compared[],
  matcher: StreamMatcher,
): Verdict {
  const verdict = verdictOn(subject, compared);
  const { stream, state } = verdict.continues ?? {};
  if (stream === undefined || state === "own" || !file.isRotated) return verdict;
  if (isSameLog(stream.log, file.log) && !hasProcessId(stream.log)) return verdict;
  const mayBeEdit = matcher.mayReplace(file, head).some(({ copy }) => copy.stream.id !== stream.id);
  return mayBeEdit ? verdictOn(subject, compared, false) : verdict;
}

/** `size` is that of the file's text, if the comparison has reached its end. */
function originsOf(
  file: TrackedFile,
  { head, coding }: Examined,
  {
    continues,
    repeats,
    compared,
    size,
  }: Verdict & { readonly compared: readonly Compared[]; readonly size: number | undefined },
  { context, matcher }: AdmissionParts,
): Origins {
  const isExtended = ({ stream, state, outcome, sharedBytes }: Compared): boolean =>
    state !== "own" &&
    outcome === "whole" &&
    sharedBytes !== size &&
    (stream.id === continues?.stream.id
      ? !file.isRotated
      : repeats.some((one) => one.stream === stream.id && !one.isDoubtful));
  const extended = compared.filter(isExtended).map(({ stream }) => context.table.open(stream));
  // A merged log continues its rotated file, and an archive that was half written continues itself.
  const mayReplace =
    continues === undefined || (continues.state === "own" ? coding.compression !== undefined : extended.length > 0);
  // A rotated file with the text of a log is its copy. The runs of a job are alike, so only timestamps can outweigh a continuation.
  const isOther = ({ copy }: Predecessor): boolean =>
    copy.stream.id !== continues?.stream.id &&
    (continues === undefined || timesOf(copy) !== undefined) &&
    !(
      isRotationOf(copy.stream.path, file.log) &&
      compared.some((one) => one.stream.id === copy.stream.id && isPrefix(one))
    );
  const predecessors = mayReplace ? matcher.mayReplace(file, head).filter(isOther) : [];
  const copies = compared
    .filter((one) => isPrefix(one) && one.sharedBytes === size)
    .map(({ stream }) => context.table.open(stream));
  return { predecessors, extended, copies, isContinued: continues !== undefined };
}

/** A rotated file that diverges from its log is a new version, which the edit must not hide like a copy of the old one. */
function nameAfterEdited(copy: StreamCopy, compared: readonly Compared[]): void {
  const isEdited = (one: Compared): boolean =>
    !isLive(one) && one.outcome === "diverges" && one.hasTwoTimes && isRotationOf(one.stream.path, copy.stream.log);
  const edited = hasProcessId(copy.stream.log) ? undefined : compared.find(isEdited);
  if (edited !== undefined) copy.update({ log: edited.stream.log });
}

function recordTaken(
  file: TrackedFile,
  copy: StreamCopy,
  taken: TakenText | undefined,
  { context, matcher }: AdmissionParts,
): void {
  const skipped = takeOwnForgotten(taken?.omitted, file, context.table);
  if (skipped !== undefined) copy.update({ omitted: union([...skipped, ...matcher.forgottenInOriginalsOf(copy)]) });
  if (file.replaced?.erasedCopy !== undefined) copy.update({ erasedCopy: file.replaced.erasedCopy });
  for (const { copy: old, range, isPartial } of taken?.merged ?? []) {
    const mergedInto = { ...range, stream: copy.stream.id, bytes: taken?.bytes ?? 0, ...(isPartial && { isPartial }) };
    if (old.stream.id !== copy.stream.id) context.table.find(old.stream.id)?.update({ mergedInto });
  }
}

async function examine(file: TrackedFile, { table, clock }: CopierContext): Promise<Examined | "waiting" | undefined> {
  if (file.text === undefined) return "waiting";
  const examined = await examineFile(file.text, file.stat.size, {
    isFresh:
      file.isListed &&
      isBeingWritten(file.changedAtMs, clock.nowMs()) &&
      isBeingWritten(file.stat.mtimeMs, clock.wallMs()),
    isKeptVerbatim: (head) =>
      table.filter(startsLike(head, ""), startKeys(head, "")).some(({ format }) => format?.encoding !== undefined),
  });
  if (examined === "too-short") return "waiting";
  if (typeof examined === "object") return examined;
  const isOriginal = ({ stream }: StreamCopy): boolean => uncompressedPath(stream.path) === uncompressedPath(file.path);
  const covers = examined === "encrypted" ? [...table.copies.values()].findLast(isOriginal)?.stream.id : undefined;
  file.role = { kind: "omitted", covers, hasOwnLines: examined !== "no-log" && covers === undefined };
  file.close();
  return undefined;
}

function bind(
  file: TrackedFile,
  { coding, head }: Examined,
  { continues, repeats }: Verdict,
  { context, matcher }: AdmissionParts,
): FileReader {
  const { log, path, origin, stat } = file;
  const entry = { path, origin, isGone: !file.isListed };
  const copy =
    continues === undefined
      ? context.table.create({ ...entry, log, mtimeMs: stat.mtimeMs, startHash: startHashOf(head) })
      : context.table.open(continues.stream);
  copy.update({ ...entry, ...(continues?.mayBeRerun && { mayBeRerun: true }) });
  matcher.addRepeats(copy, repeats);
  const isPlain = (coding.compression ?? coding.form) === undefined;
  const offset = continues?.sharedBytes ?? 0;
  const reader = isPlain
    ? new PlainReader(file, copy, offset, context)
    : Object.assign(new DecodingReader(file, copy, offset, context), { coding });
  file.role = { kind: "bound", reader };
  if (isPlain && continues === undefined && stat.mtimeMs < context.horizonMs(log) && file.text !== undefined) {
    // Only the lines that are appended to a file this old are kept.
    file.fingerprint = fingerprintAt(file.text, stat.size);
    reader.offset = stat.size;
    copy.advance(stat.size, file.fingerprint, stat.mtimeMs);
  }
  return reader;
}
