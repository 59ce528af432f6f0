/**
 * Compares streams again once more of their text is known. A file that is restored or rewritten may be seen when it is half
 * written, and a restored segment may have the text of a file that has since been kept under another ID.
 */

import { isCompressedPath } from "../../base/rotated-names.js";
import { isLive, isUnfinished } from "../sameness/evidence.js";
import type { ComparedText } from "../sameness/rewritten-range.js";
import { areCopies, verdictOn } from "../sameness/verdict.js";
import { FRAME_BYTES } from "../segments/segment-format.js";
import { lookupKey } from "../segments/stream-pack.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import { NewVersion } from "./new-version.js";
import { PostponedReviews } from "./postponed-reviews.js";
import {
  type Candidate,
  HEAD_BYTES,
  isRotationOf,
  type Predecessor,
  ROTATION_MS,
  type StreamMatcher,
} from "./stream-matcher.js";
import type { TrackedFile } from "./tracked-file.js";

export interface Review {
  readonly file: TrackedFile | undefined;
  /** The streams that it may be a new version of. */
  readonly predecessors: readonly Predecessor[];
  /** The size of the text that has been compared, or Infinity if more text cannot change the result. */
  comparedBytes: number;
  reviewedBytes: number;
  /** The size of the text at its first review. */
  firstBytes?: number;
  /** The file has been seen before, with less text. */
  readonly isLate?: boolean;
  /** The file was truncated during a run, so only the frames have the text. */
  isTruncated?: boolean;
  /** It ends at this monotonic time, unless the stream still grows along another. */
  untilMs: number;
}

const IDLE_MS = 200;

/** The file has its text sooner than the frames do. */
const plainTextOf = (copy: StreamCopy, { file, isTruncated }: Review): TrackedFile["text"] =>
  !isTruncated && file?.reader?.copy === copy && !file.reader.isDecoded && !file.reader.isShorter
    ? file.text
    : undefined;

const sizeOf = (copy: StreamCopy, review: Review): number =>
  (plainTextOf(copy, review) && review.file?.stat.size) ?? copy.keptBytes;

export class Reviews {
  readonly open = new Map<StreamCopy, Review>();
  readonly postponed: PostponedReviews<Pick<Review, "file" | "predecessors" | "isLate" | "firstBytes">>;
  readonly #context: CopierContext;
  readonly #matcher: StreamMatcher;

  constructor(context: CopierContext, matcher: StreamMatcher) {
    this.#context = context;
    this.#matcher = matcher;
    this.postponed = new PostponedReviews(context);
  }

  add(copy: StreamCopy, review: Pick<Review, "file" | "predecessors" | "comparedBytes" | "isLate">): void {
    this.open.set(copy, { ...review, reviewedBytes: 0, untilMs: this.#context.clock.nowMs() + ROTATION_MS });
  }

  delete(copy: StreamCopy): void {
    this.open.delete(copy);
    this.postponed.waiting.delete(copy);
  }

  /** Opens the postponed reviews whose frames can be read again. `abandon` must end a run that is under way. */
  resume(abandon: (copy: StreamCopy) => void): void {
    for (const [copy, { review, isReady }] of this.postponed.waiting) {
      if (!isReady) continue;
      this.postponed.waiting.delete(copy);
      abandon(copy);
      this.add(copy, { ...review, ...this.open.get(copy), comparedBytes: 0 });
    }
  }

  /** Whether some of its text has yet to be compared with a stream that it may replace. */
  mayBeEdit(copy: StreamCopy): boolean {
    const review = this.open.get(copy);
    return review !== undefined && review.predecessors.length > 0 && review.reviewedBytes < sizeOf(copy, review);
  }

  mayFindRepeat(copy: StreamCopy): boolean {
    return (
      Number.isFinite(this.open.get(copy)?.comparedBytes) || this.mayBeEdit(copy) || this.postponed.waiting.has(copy)
    );
  }

  /** Whether the stream has grown enough. Doubling keeps the cost linear while no query waits. */
  isDue(copy: StreamCopy, isUrgent: boolean): boolean {
    const review = this.open.get(copy);
    if (review === undefined) return false;
    const isOver = this.#context.clock.nowMs() > review.untilMs;
    const size = sizeOf(copy, review);
    const isIdle = this.#context.clock.nowMs() - (review.file?.changedAtMs ?? 0) >= IDLE_MS;
    if (size > review.reviewedBytes) return isUrgent || isOver || isIdle || size >= 2 * review.reviewedBytes;
    if (isOver) this.open.delete(copy);
    return false;
  }

  /** Yields after each piece of text. */
  async *run(copy: StreamCopy): AsyncGenerator<void, undefined> {
    const review = this.open.get(copy);
    if (review === undefined) return;
    const size = sizeOf(copy, review);
    let readBytes = size;
    const read: ComparedText["read"] = (offset, length) => {
      const bytes = plainTextOf(copy, review)?.read(offset, Math.max(0, Math.min(length, size - offset)));
      if (bytes !== undefined && review.file?.isIntact) return bytes;
      review.isTruncated ||= bytes !== undefined;
      readBytes = Math.min(readBytes, copy.keptBytes);
      return copy.read(offset, length);
    };
    if (size > review.comparedBytes) yield* this.#compare(copy, review, { size, read });
    const { log } = copy.stream;
    // Another file may have continued a predecessor meanwhile.
    const replaced = review.predecessors.filter(
      ({
        copy: {
          stream: { id },
        },
        range,
      }) => {
        const { path = "", isGone = false } = this.#context.table.find(id)?.stream ?? {};
        const place = review.file?.replaced?.place ?? review.file?.log ?? log;
        return (
          (isGone && isRotationOf(path, place)) ||
          (range !== undefined && range.cause === undefined && this.#matcher.isHalfCopied(id)) ||
          [place, log].some((name) => /^(?:|~|\.bak|\.orig)$/.test(path.replace(name, "")))
        );
      },
    );
    review.firstBytes ??= size;
    const { edited, unread } = yield* this.#matcher.markEdits(
      replaced,
      new NewVersion({ size, read }),
      copy.stream.repeats ?? [],
      size === review.firstBytes && !review.isLate,
    );
    this.postponed.add(copy, review, unread);
    // Queries tell a new version from a copy of the old one by the name of its log.
    const rotated = edited.find(({ path }) => isRotationOf(path, log));
    if (rotated !== undefined) copy.update({ log: rotated.log });
    const isNewVersion = replaced.some((one) => this.#context.table.find(one.copy.stream.id)?.stream.rewritten);
    // If the new version is lost before it is copied, its gap must cover the hidden lines.
    if (isNewVersion && review.file !== undefined && copy.keptBytes < size)
      review.file.readAtMs = this.#context.horizonMs(log);
    review.reviewedBytes = readBytes;
    if (this.#context.clock.nowMs() > review.untilMs) this.open.delete(copy);
  }

  async *#compare(copy: StreamCopy, review: Review, { size, read }: ComparedText): AsyncGenerator<void> {
    const { id, path, log, origin = "", mtimeMs, startHash } = copy.stream;
    const subject = { path, log, origin, mtimeMs, ctimeMs: review.file?.stat.ctimeMs ?? mtimeMs, isDecoded: false };
    const keys = startHash === undefined ? [] : [lookupKey("startHash", startHash)];
    const isAlone =
      this.#context.table.filter((other) => other.id !== id && (other.startHash ?? startHash) === startHash, keys)
        .length === 0;
    const nominees = isAlone ? [] : this.#matcher.nominate(subject, await read(0, HEAD_BYTES), review.file);
    // A stream that ended later has coexisted with this one.
    const earlier = nominees.filter((one) => {
      const { stream, state, files } = one;
      if (stream.id === id) return false;
      if (state === "orphaned" || copy.stream.repeats?.some((repeat) => repeat.stream === stream.id)) return true;
      const { file, isLate } = review;
      if (isLive(one) || file === undefined) return false;
      // After a restart, only the times of the files show their order.
      // An archive is created long after its text, but has the mtime of that text, perhaps in whole seconds.
      const writtenMs = isCompressedPath(file.path) ? file.stat.mtimeMs + 1000 : Number.POSITIVE_INFINITY;
      if (isLate) return stream.mtimeMs < Math.min(file.stat.birthtimeMs, writtenMs);
      return files.every(({ missingSinceMs = 0 }) => missingSinceMs <= file.seenAtMs);
    });
    // The rule "judged by the original" also needs the live logs of which those are copies.
    const isOriginal = (one: Candidate): boolean =>
      one.state === "older" && one.stream.id !== id && earlier.some(({ stream }) => areCopies(stream, one.stream));
    const others = nominees.filter((one) => earlier.includes(one) || isOriginal(one));
    let offset = -FRAME_BYTES;
    const { compared } = yield* this.#matcher.compare(subject, others, async () => {
      offset += FRAME_BYTES;
      return await read(offset, FRAME_BYTES);
    });
    this.#matcher.addRepeats(copy, verdictOn(subject, compared, false).repeats);
    this.postponed.add(copy, review, compared);
    const isGrowing = compared.some(isUnfinished);
    review.comparedBytes = isGrowing || (!isAlone && size < HEAD_BYTES) ? size : Number.POSITIVE_INFINITY;
    if (isGrowing) review.untilMs = this.#context.clock.nowMs() + ROTATION_MS;
  }
}
