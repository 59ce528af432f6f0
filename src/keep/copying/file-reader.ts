/** Appends the final records of a file to the stream that it is bound to. */

import { isRotatedPath } from "../../base/rotated-names.js";
import { intersect, subtract } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import type { Fingerprint } from "../../sources/files/fingerprint.js";
import type { Outlook } from "../../tail/complete-records.js";
import { isNamedAfter } from "../sameness/evidence.js";
import { forgottenRanges, joinSpans, outlineOf } from "../sameness/forgotten-text.js";
import { startHashOf } from "../sameness/nominate.js";
import type { Stream } from "../segments/segment-format.js";
import { coverageOf } from "../segments/stream-ranges.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";

interface DatedFile {
  readonly stat: { readonly mtimeMs: number };
}

export abstract class FileReader<File extends DatedFile = DatedFile> {
  readonly copy: StreamCopy;
  /** The file has the stream's text up to here. */
  offset: number;
  protected readonly file: File;
  protected readonly context: CopierContext;
  /** What the streams that this one repeats no longer have. It was forgotten or has expired, and must not return. */
  #removed: readonly ByteRange[] | undefined;

  constructor(file: File, copy: StreamCopy, offset: number, context: CopierContext) {
    this.file = file;
    this.copy = copy;
    this.offset = offset;
    this.context = context;
  }

  /** Whether its text differs from its stored bytes. */
  abstract readonly isDecoded: boolean;
  /** Whether bytes that are appended to the file continue the stream. */
  abstract readonly canGrow: boolean;
  abstract readonly hasUnread: boolean;
  /** Copies a piece of the open file. Returns false if no record is final. `outlook` overrides what its idle time suggests. */
  abstract read(outlook: Outlook): Promise<boolean>;
  /** The file may have been changed in place, between its samples. That `isLikely` if only its mtime has changed. */
  abstract requireProof(isLikely: boolean): void;
  /** Called when the file can no longer be read. */
  abstract finish(): Promise<void>;
  /** Releases what depends on the open file. */
  abstract close(): void;

  /** Whether complete lines wait for the end of their record. */
  get holdsLines(): boolean {
    return false;
  }

  /** Whether the stream has more text than the file, which therefore cannot extend it. */
  get isShorter(): boolean {
    return this.offset < this.copy.keptBytes;
  }

  protected append(text: Buffer, fingerprint: Fingerprint): void {
    const { copy, offset } = this;
    this.#removed ??= copy.stream.omitted ?? this.#findRemoved();
    this.offset += text.length;
    const wanted = this.context.isOff(copy.stream.log) ? [] : [{ start: offset, end: this.offset }];
    for (const { start, end } of subtract(wanted, this.#removed))
      copy.append(text.subarray(start - offset, end - offset), start);
    for (const { start, end } of this.#hasForgotten
      ? intersect([{ start: offset, end: this.offset }], this.#removed)
      : []) {
      const outline = outlineOf(text.subarray(start - offset, end - offset), start, copy.recordFormat);
      copy.update({ forgotten: joinSpans({ first: outline, last: outline }, copy.stream.forgotten) });
    }
    if ((copy.stream.omitted?.at(-1)?.end ?? Infinity) <= this.offset) copy.update({ omitted: [] });
    copy.advance(this.offset, fingerprint, this.file.stat.mtimeMs);
    if (offset === 0) copy.update({ startHash: startHashOf(text) });
  }

  /** Whether any of the removed text was forgotten, as opposed to expired. */
  get #hasForgotten(): boolean {
    const { omitted, repeats = [] } = this.copy.stream;
    return omitted !== undefined || repeats.some(({ stream }) => this.context.table.find(stream)?.stream.forgotten);
  }

  /** Whether the rule of another log, such as a temporary file that became this one, must not remove text from this one. */
  #outlives(other: Stream): boolean {
    const [{ log }, { context }] = [this.copy.stream, this];
    const hasOtherRule = isRotatedPath(log) && context.globOf(other.log) !== context.globOf(log);
    return (context.isOff(other.log) || hasOtherRule) && !isNamedAfter(other, log);
  }

  #findRemoved(): readonly ByteRange[] {
    const all = [{ start: 0, end: Number.POSITIVE_INFINITY }];
    let rest: readonly ByteRange[] = all;
    for (const { stream, bytes, isDoubtful } of this.copy.stream.repeats ?? []) {
      const original = isDoubtful ? undefined : this.context.table.find(stream);
      if (original === undefined) continue;
      const frames = original.sealedFrames();
      const lacking = this.#outlives(original.stream)
        ? forgottenRanges(original.stream, frames)
        : subtract(all, coverageOf(frames));
      rest = subtract(rest, intersect([{ start: 0, end: bytes }], lacking));
    }
    return subtract(all, rest);
  }
}
