/**
 * Makes each line count once among the streams of one query. A repeated range is skipped only if the query reads another copy of
 * it, so globs and rights neither lose nor gain lines.
 */

import { intersect, subtract } from "../../job/byte-ranges.js";
import { STORED_VIEW } from "../../job/stored-view.js";
import type { ByteRange } from "../../job/tree.js";
import { CHECKED_BYTES } from "../../sources/files/fingerprint.js";
import { findingOf } from "../sameness/verdict.js";
import type { Repeat, Stream } from "../segments/segment-format.js";

/** A stream that a query reads. */
export interface ReadStream {
  readonly stream: Stream;
  /** Its name in the query. */
  readonly path: string;
  /** How much of its start the query gets from a file, and what the segments offer after that. */
  readonly fileBytes: number;
  readonly offered: ByteRange | undefined;
}

const editOf = ({ rewritten }: Stream): readonly ByteRange[] => (rewritten === undefined ? [] : [rewritten]);

/** The copy that expires last is read. */
const outranks = (one: Stream, other: Stream): boolean =>
  one.mtimeMs === other.mtimeMs ? one.id > other.id : one.mtimeMs > other.mtimeMs;

/** Looks up any stream by its ID, also one that the query does not read. */
interface KnownStreams {
  entryOf(id: string): Stream | undefined;
  forgottenOf(id: string): readonly ByteRange[];
}

export class DistinctRanges {
  readonly #read: ReadonlyMap<string, ReadStream>;
  readonly #known: KnownStreams;
  readonly #ranges = new Map<string, readonly ByteRange[]>();
  /** For each stream, the size of the start that it shares with each other one. */
  readonly #shared = new Map<string, Map<string, number>>();

  /** `all` must include the streams that the query does not read, through which two others can be related. */
  constructor(read: readonly ReadStream[], all: Iterable<Stream>, known: KnownStreams) {
    this.#known = known;
    this.#read = new Map(read.map((one) => [one.stream.id, one]));
    const link = (from: string, to: string, bytes: number): void => {
      const shared = this.#shared.get(from) ?? new Map<string, number>();
      this.#shared.set(from, shared.set(to, Math.max(bytes, shared.get(to) ?? 0)));
    };
    for (const { id, repeats = [] } of all) {
      const countsOnce = (repeat: Repeat): boolean => ["same", "extended"].includes(this.#findingOf(id, repeat));
      for (const { stream, bytes } of repeats.filter(countsOnce)) {
        link(id, stream, bytes);
        link(stream, id, bytes);
      }
    }
  }

  /** Returns what the query reads from the stream's segments. */
  rangesOf({ stream, offered }: ReadStream): readonly ByteRange[] {
    const known = this.#ranges.get(stream.id);
    if (known !== undefined || offered === undefined) return known ?? [];
    let ranges = subtract([offered], editOf(stream));
    if (stream.mergedInto && this.#mergerOf(stream) !== undefined) ranges = subtract(ranges, [stream.mergedInto]);
    for (const [id, end] of this.#copiesOf(stream.id)) {
      // The copy may have been kept before it was recognized.
      ranges = subtract(ranges, intersect(this.#known.forgottenOf(id), [{ start: 0, end }]));
      const other = this.#read.get(id);
      // A merge also has the lines of the earlier copies of a merged log.
      const [merged, merger] = [other?.stream.mergedInto, other && this.#mergerOf(other.stream)];
      if (merged && merger && outranks(merger.stream, stream))
        ranges = subtract(ranges, intersect([merged], [{ start: 0, end }]));
      if (other === undefined) continue;
      const preferred = outranks(other.stream, stream) ? this.rangesOf(other) : [];
      // An edit also replaces the copies of the old text, but not the later versions of the file.
      const isLater = other.stream.log.startsWith(stream.log) && !this.#repeats(other.stream, stream.id);
      for (const skipped of [[{ start: 0, end: other.fileBytes }], preferred, isLater ? [] : editOf(other.stream)])
        ranges = subtract(ranges, intersect(skipped, [{ start: 0, end }]));
    }
    this.#ranges.set(stream.id, ranges);
    return ranges;
  }

  /** Returns a sentence for each doubt about whether two texts are the same events. */
  notes(source: string): readonly string[] {
    const notes = new Set<string>();
    const bySamples = new Map<string, ReadStream>();
    const noteCopy = (one: ReadStream, other: ReadStream | undefined): void => {
      // The listing has a note on files that coexist.
      if (
        other !== undefined &&
        (one.offered ?? other.offered) !== undefined &&
        !this.#copiesOf(one.stream.id).has(other.stream.id)
      )
        notes.add(`"${one.path}" has the same lines as "${other.path}", and all of them are counted.`);
    };
    for (const one of this.#read.values()) {
      const { log, rewritten, mayBeRerun, repeats = [], fingerprint } = one.stream;
      if (mayBeRerun || (rewritten?.cause === "doubt" && one.offered !== undefined)) {
        const advice = `If that was a job's next run, an admin can read the earlier text on the node: logmr search '' '${source}:${STORED_VIEW}${log}*'`;
        notes.add(
          `"${log}" was replaced by similar text without timestamps, so only the new version is shown. ${advice}`,
        );
      }
      const merger = this.#mergerOf(one.stream);
      if (one.fileBytes > 0 && merger?.fileBytes === 0) noteCopy(one, merger);
      const partial = one.stream.mergedInto?.isPartial ? this.#read.get(one.stream.mergedInto.stream) : undefined;
      if (
        partial !== undefined &&
        partial.stream.withdrawn === undefined &&
        (one.offered ?? partial.offered) !== undefined
      )
        notes.add(`"${partial.path}" has many of the lines of "${one.path}", and those are counted twice.`);
      for (const repeat of repeats) {
        const [finding, other] = [this.#findingOf(one.stream.id, repeat), this.#read.get(repeat.stream)];
        if (finding === "doubtful") noteCopy(one, other);
        if (finding === "extended" && other !== undefined && (one.offered ?? other.offered) !== undefined)
          notes.add(
            `"${one.path}" starts like "${other.path}", so their common lines count once. If it is not a copy, query each one separately.`,
          );
      }
      if (fingerprint === undefined || fingerprint.offset < CHECKED_BYTES || rewritten !== undefined) continue;
      // The copy of an edited version can have the samples of the new one, but is not read.
      if (one.fileBytes === 0 && this.rangesOf(one).length === 0) continue;
      const key = `${fingerprint.offset} ${fingerprint.headCrc32} ${fingerprint.lastCrc32}`;
      noteCopy(one, bySamples.get(key));
      bySamples.set(key, one);
    }
    return [...notes];
  }

  /** Returns the stream into which another was merged, if the query reads its copy of those lines. */
  #mergerOf({ mergedInto }: Stream): ReadStream | undefined {
    const merger = mergedInto && this.#read.get(mergedInto.stream);
    if (mergedInto === undefined || merger === undefined || merger.stream.withdrawn !== undefined) return undefined;
    const { fileBytes, offered, stream } = merger;
    // The other stream may have a rule with a shorter retention.
    if (mergedInto.isPartial || this.#hasExpired(merger, mergedInto.bytes)) return undefined;
    const keptBytes = offered === undefined ? 0 : (stream.fingerprint?.offset ?? stream.end ?? offered.end);
    return Math.max(fileBytes, keptBytes) >= mergedInto.bytes ? merger : undefined;
  }

  /** Whether any of the first `bytes` of a stream are in neither a file nor a segment, and were not forgotten. */
  #hasExpired({ stream, fileBytes, offered }: ReadStream, bytes: number): boolean {
    const lacking = [{ start: fileBytes, end: Math.min(bytes, offered?.start ?? 0) }];
    return subtract(lacking, this.#known.forgottenOf(stream.id)).length > 0;
  }

  /** Whether a stream repeats another, also through the streams that were kept again from its own file. */
  #repeats(stream: Stream, id: string): boolean {
    const own = new Set([stream]);
    for (const { repeats = [] } of own) {
      for (const repeat of repeats) {
        if (repeat.stream === id) return true;
        const earlier = this.#known.entryOf(repeat.stream);
        if (earlier?.origin !== undefined && earlier.origin === stream.origin) own.add(earlier);
      }
    }
    return false;
  }

  #findingOf(id: string, repeat: Repeat): ReturnType<typeof findingOf> {
    const sizes = [id, repeat.stream].map(this.#known.entryOf).map((one) => one?.fingerprint?.offset ?? one?.end ?? 0);
    return findingOf(repeat, sizes);
  }

  /** Two copies of a third stream share what both share with it. */
  #copiesOf(id: string): ReadonlyMap<string, number> {
    const best = new Map([[id, Number.POSITIVE_INFINITY]]);
    const queue = [id];
    for (const from of queue) {
      for (const [to, shared] of this.#shared.get(from) ?? []) {
        const bytes = Math.min(shared, best.get(from) ?? 0);
        if (bytes <= (best.get(to) ?? 0)) continue;
        best.set(to, bytes);
        queue.push(to);
      }
    }
    best.delete(id);
    return best;
  }
}
