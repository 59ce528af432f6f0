/** Removes records from the segments of one source on one node. */

import { messageOf } from "../../base/message-of.js";
import type { ByteRange } from "../../job/tree.js";
import type { Keeper } from "../keeper.js";
import { leadingBytesAfter } from "../sameness/forgotten-text.js";
import type { SegmentArchive } from "../segments/segment-archive.js";
import type { ForgottenSpan } from "../segments/segment-format.js";
import type { Segment } from "../segments/segment-set.js";
import { SEGMENT_PROBLEMS } from "../serving/describe-kept.js";
import { formatOfKept } from "../serving/kept-format.js";
import type { UncopiedText } from "../streams/copier.js";
import { ErasedSamples } from "./erased-samples.js";
import { isSearchable, outlineAt, recordRanges } from "./record-ranges.js";
import { type Removals, type Revision, removalsIn, rewriteSegment } from "./rewrite-segment.js";

export interface ForgetRequest {
  readonly source: string;
  /** The ascending offsets of the records, by the ID of their stream. */
  readonly records: ReadonlyMap<string, readonly number[]>;
  /** False to only count the records. */
  readonly removes: boolean;
  /** If set, the segments at the destination of all nodes that have none of these names are included. */
  readonly members: readonly string[] | undefined;
}

/** The matching records of one node. */
export interface Forgotten {
  readonly node: string;
  readonly records: number;
  readonly bytes: number;
  /** The start of the first few records. */
  readonly examples: readonly string[];
  /** What its keeper had not copied when the segments were searched. */
  readonly uncopied?: readonly UncopiedText[] | undefined;
  /** Why matching records may remain. */
  readonly problems: readonly string[];
}

export interface ForgetTarget {
  readonly node: string;
  readonly archive: SegmentArchive;
  /** The format to detect with, which has the source's time zone. */
  readonly requested: string | undefined;
  /** The keeper that writes the segments. Absent for a former node. */
  readonly keeper?: Pick<Keeper, "markForgotten">;
}

const MAX_EXAMPLES = 3;
const MAX_EXAMPLE_CHARACTERS = 200;
const MAX_PROBLEMS = 5;
/** A merge can replace a segment while it is rewritten, or take the name of its next revision. */
const MAX_ATTEMPTS = 3;

/** Reports failures in the result. */
export async function forgetRecords(target: ForgetTarget, request: ForgetRequest): Promise<Forgotten> {
  const { removals, spans, problems, ...found } = await findAll(target, request);
  if (request.removes) {
    try {
      await target.keeper?.markForgotten(spans);
      const samples = new ErasedSamples(target.archive.set, removals, spans);
      problems.push(
        ...(await removeAll(target.archive, { removals, revise: (footer) => samples.revise(footer) }, samples)),
      );
      await deleteOldCopies(target.archive);
    } catch (error) {
      problems.push(messageOf(error));
    }
  }
  const others = problems.length > MAX_PROBLEMS ? [`${problems.length - MAX_PROBLEMS} more problems`] : [];
  return { node: target.node, ...found, problems: [...problems.slice(0, MAX_PROBLEMS), ...others] };
}

async function findAll(
  { archive: { set }, requested }: ForgetTarget,
  request: ForgetRequest,
): Promise<
  Omit<Forgotten, "node"> & {
    readonly removals: Removals;
    readonly spans: ReadonlyMap<string, ForgottenSpan>;
    readonly problems: string[];
  }
> {
  const removals = new Map<string, ByteRange[]>();
  const spans = new Map<string, ForgottenSpan>();
  const examples: string[] = [];
  const problems = [...set.unreadable.values()].map(
    ({ location, problem }) => `${location} ${SEGMENT_PROBLEMS[problem]}`,
  );
  let [records, bytes] = [0, 0];
  for (const [id, offsets] of request.records) {
    const kept = set.streams.get(id);
    if (kept === undefined) continue;
    const ranges: ByteRange[] = [];
    try {
      const format = await formatOfKept(kept, requested);
      if (!isSearchable(format)) throw new Error("its records are parts of a JSON document, or are not UTF-8");
      for await (const { text, ranges: own } of recordRanges(kept, format, offsets)) {
        records += 1;
        if (examples.length < MAX_EXAMPLES) examples.push(text.toString().trimEnd().slice(0, MAX_EXAMPLE_CHARACTERS));
        for (const range of own) bytes += range.end - range.start;
        ranges.push(...own);
      }
      ranges.sort((left, right) => left.start - right.start);
      const [first, last] = [ranges[0], ranges.at(-1)];
      if (first && last)
        spans.set(id, {
          first: await outlineAt(kept, format, first),
          last: await outlineAt(kept, format, last),
          leadingBytes: leadingBytesAfter(ranges, kept.stream, kept.frames),
        });
    } catch (error) {
      problems.push(`"${kept.stream.path}" was skipped: ${messageOf(error)}`);
    }
    removals.set(
      kept.stream.id,
      ranges.sort((left, right) => left.start - right.start),
    );
  }
  return { records, bytes, examples, problems, removals, spans };
}

/** Returns why some segments were not rewritten. */
async function removeAll(
  archive: SegmentArchive,
  revision: Revision,
  samples: ErasedSamples,
): Promise<readonly string[]> {
  const affected = async (): Promise<readonly Segment[]> => {
    const outdated = await samples.outdated();
    return archive.set.segments.filter(
      (segment) =>
        outdated.has(segment) || segment.frames.some((frame) => removalsIn(frame, revision.removals).length > 0),
    );
  };
  const failures = new Map<Segment, string>();
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    for (const segment of await affected()) {
      await replace(archive, segment, revision).catch((error: unknown) => failures.set(segment, messageOf(error)));
    }
  }
  return (await affected()).map(
    (segment) => `${segment.name} was not rewritten: ${failures.get(segment) ?? "it was merged meanwhile"}`,
  );
}

async function replace(archive: SegmentArchive, segment: Segment, revision: Revision): Promise<void> {
  const { local, remote } = archive.stores;
  const store = local ?? remote;
  if (store === undefined || !archive.set.segments.includes(segment)) return;
  const written = await rewriteSegment(segment, revision, store);
  if (local === undefined) await archive.sync(true);
  else if (archive.set.segments.includes(segment)) archive.addOwn(written);
  else await local.delete(written.object.name);
  // The data directory may have room for only a few of the segments in a bucket.
  await archive.flush();
}

/** Earlier revisions, and the small segments of a recent merge, are normally deleted a few minutes later. */
async function deleteOldCopies(archive: SegmentArchive): Promise<void> {
  await archive.sync(true);
  await archive.flush();
}
