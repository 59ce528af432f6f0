/** Revises footers, so that they mark forgotten text and have no checksum of it. */

import { union } from "../../job/byte-ranges.js";
import type { ByteRange } from "../../job/tree.js";
import { forgottenRanges, joinSpans, withoutSamples } from "../sameness/forgotten-text.js";
import type { Footer, ForgottenSpan } from "../segments/segment-format.js";
import type { Segment, SegmentSet } from "../segments/segment-set.js";
import { footerOf } from "../segments/stored-segments.js";
import type { Removals } from "./rewrite-segment.js";

export class ErasedSamples {
  readonly #set: SegmentSet;
  readonly #spans: ReadonlyMap<string, ForgottenSpan>;
  /** The forgotten text of the streams without a file, including that of earlier runs. */
  readonly #ranges = new Map<string, readonly ByteRange[]>();
  readonly #clean = new Set<Segment>();

  constructor(set: SegmentSet, removals: Removals, spans: ReadonlyMap<string, ForgottenSpan>) {
    this.#set = set;
    this.#spans = spans;
    for (const [id, { stream, frames }] of set.streams) {
      const all = stream.isGone ? [...forgottenRanges(stream, frames), ...(removals.get(id) ?? [])] : [];
      if (all.length > 0) this.#ranges.set(id, union(all));
    }
  }

  /** Returns `footer` itself if it needs no change. */
  revise(footer: Footer): Footer {
    const streams = footer.streams.map((stream) => {
      const span = this.#set.streams.get(stream.id)?.commit === footer.last ? this.#spans.get(stream.id) : undefined;
      const forgotten = span && joinSpans(span, stream.forgotten);
      const isKnown = (["first", "last", "leadingBytes"] as const).every(
        (key) => forgotten?.[key] === stream.forgotten?.[key],
      );
      return forgotten === undefined || isKnown ? stream : { ...stream, forgotten };
    });
    const isMarked = streams.some((stream, index) => stream !== footer.streams[index]);
    return withoutSamples(isMarked ? { ...footer, streams } : footer, (id) => this.#ranges.get(id) ?? []);
  }

  /** Returns the segments whose footer needs a change, or cannot be read. A position can be in any segment after its stream's first. */
  async outdated(): Promise<ReadonlySet<Segment>> {
    const { segments } = this.#set;
    const first = segments.findIndex(({ streamIds }) =>
      streamIds.some((id) => this.#ranges.has(id) || this.#spans.has(id)),
    );
    const later = first < 0 ? [] : segments.slice(first);
    for (const segment of later.filter((one) => !this.#clean.has(one))) {
      const footer = await footerOf(segment).catch(() => undefined);
      if (footer !== undefined && this.revise(footer) === footer) this.#clean.add(segment);
    }
    return new Set(later.filter((segment) => !this.#clean.has(segment)));
  }
}
