/** Fits the footer of a restricted node's segment to the limits of its gateways. A refused segment would hold up all later ones. */

import { boundedDoubts, boundedPod, boundedTime, DESCRIPTION_LIMITS } from "../../job/description-limits.js";
import { isFormatWithin } from "../../sources/model/bounded-format.js";
import { countValues, FOOTER_LIMITS } from "./footer-limits.js";
import {
  encodeFooter,
  type Footer,
  footerJson,
  SKIPPABLE_HEADER_BYTES,
  type Stream,
  segmentName,
  TRAILER_BYTES,
} from "./segment-format.js";
import type { SegmentCopy } from "./segment-set.js";
import { footerAt, partsOf, trailerAt } from "./stored-segments.js";
import type { WrittenSegment } from "./write-segment.js";

const { formatLength } = DESCRIPTION_LIMITS;
/** Room for a longer revision number. */
const SLACK_BYTES = 16;

/** A query finds the format and the directives in the text if they are absent. */
function boundedStream(stream: Stream): Stream {
  const { format, directives, pod } = stream;
  const hasDirectives =
    directives !== undefined &&
    directives.length <= FOOTER_LIMITS.items &&
    directives.every(({ text }) => text.length <= formatLength);
  return {
    ...stream,
    format:
      format === undefined || !isFormatWithin(format.format)
        ? undefined
        : { ...format, ...(format.doubts && { doubts: boundedDoubts(format.doubts) }) },
    directives: hasDirectives ? directives : undefined,
    pod: pod && { ...pod, ...boundedPod(pod) },
  };
}

/** The keys that have a Unix time in milliseconds, which a log or a file system has supplied. */
const TIME_KEYS: ReadonlySet<string> = new Set(["mtimeMs", "fromMs", "toMs"]);

const clamped = (ms: unknown): unknown => (typeof ms === "number" && Number.isFinite(ms) ? boundedTime(ms) : ms);

function withClampedTime(key: string, value: unknown): unknown {
  if (key === "times" && Array.isArray(value)) return value.map(clamped);
  return TIME_KEYS.has(key) ? clamped(value) : value;
}

function isSmallEnough(footer: Footer): boolean {
  const { files, unkept = [] } = footer.state;
  if (Math.max(files.length, unkept.length) > FOOTER_LIMITS.items) return false;
  const json = footerJson(footer);
  if (json.length > FOOTER_LIMITS.bytes - SLACK_BYTES) return false;
  return json.length <= FOOTER_LIMITS.values || countValues(json).values <= FOOTER_LIMITS.values;
}

const withoutFormats = (footer: Footer): Footer => ({
  ...footer,
  streams: footer.streams.map((stream) => ({ ...stream, format: undefined, directives: undefined })),
});

/** After a restart, the keeper then recognizes each file by its text. */
const withoutPositions = (footer: Footer): Footer => ({
  ...footer,
  state: { ...footer.state, files: [], unkept: footer.state.unkept?.slice(0, FOOTER_LIMITS.items) },
});

const withoutLabels = (footer: Footer): Footer => ({
  ...footer,
  streams: footer.streams.map((stream) => ({ ...stream, pod: stream.pod && { ...stream.pod, labels: {} } })),
});

/** The omissions that make a footer smaller, from the most harmless. Only that of labels changes what a query can find. */
const OMISSIONS: readonly ((footer: Footer) => Footer)[] = [
  withoutFormats,
  withoutPositions,
  (footer) => withoutPositions(withoutFormats(footer)),
  (footer) => withoutLabels(withoutFormats(footer)),
  (footer) => withoutLabels(withoutPositions(withoutFormats(footer))),
];

/** Applies the first omission that suffices. If none does, the footer stays complete. */
function shrunkFooter(footer: Footer): Footer {
  if (isSmallEnough(footer)) return footer;
  return OMISSIONS.find((omit) => isSmallEnough(omit(footer)))?.(footer) ?? footer;
}

/** Returns undefined if the footer is within the limits. */
function boundedFooter(footer: Footer): Footer | undefined {
  const shrunk = shrunkFooter({ ...footer, streams: footer.streams.map(boundedStream) });
  const json = JSON.stringify(shrunk, withClampedTime);
  return json === JSON.stringify(footer) ? undefined : JSON.parse(json);
}

/** If the segment's footer exceeds the limits, writes the next revision beside it, with the same frames. Throws if the store fails. */
export async function writeBoundedRevision(copy: SegmentCopy): Promise<WrittenSegment | undefined> {
  const stored = await footerAt(copy);
  const bounded = typeof stored === "string" ? undefined : boundedFooter(stored);
  if (bounded === undefined) return undefined;
  const footer = { ...bounded, revision: bounded.revision + 1 };
  const footerBytes = SKIPPABLE_HEADER_BYTES + (await trailerAt(copy)).readUInt32LE(0) + TRAILER_BYTES;
  async function* parts(): AsyncGenerator<Uint8Array> {
    yield* partsOf(copy, copy.object.bytes - footerBytes);
    yield encodeFooter(footer);
  }
  const object = await copy.store.put(segmentName(footer), parts());
  if (object === "exists") throw new Error(`${copy.store.location}/${segmentName(footer)} already exists`);
  return { object, footer };
}
