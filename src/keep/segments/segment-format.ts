/**
 * The segment format, which docs/internals/segment-format.md specifies. A segment is a series of zstd frames with log text, followed by
 * skippable frames: an optional index, and the footer.
 */

import { crc32 } from "node:zlib";
import type { DirectiveLine } from "../../engine/front/formats.js";
import type { Gap, GapTimes } from "../../job/gaps.js";
import type { Encoding } from "../../job/manifest.js";
import type { PodMetadata, PodScope } from "../../job/pods.js";
import type { ByteRange } from "../../job/tree.js";
import type { Fingerprint } from "../../sources/files/fingerprint.js";
import type { FilePosition } from "../../sources/follow/followed-file.js";
import type { FramePlace } from "../../sources/kept/frame-reader.js";
import { compressFrame, decompressFrame } from "../../sources/kept/zstd-codec.js";
import type { SampledFormat } from "../../sources/model/source.js";
import { loadFormat } from "./stored-formats.js";

/** Raise it for a change that older readers must not ignore. New keys in the footer need no new version. */
const FORMAT_VERSION = 3;
/** Stands for the rule of the source itself among the globs. */
export const SOURCE_RULE = "";
/** A stand-in raises a revision by this much, because the absent node may have later revisions that it has not uploaded. */
export const STAND_IN_REVISIONS = 20;
/** The most text in one frame. */
export const FRAME_BYTES = 1024 * 1024;

/** zstd skips the frames whose magic number is from 0x184D2A50 to 0x184D2A5F. */
export const SKIPPABLE_MAGIC = { footer: 0x184d2a5a, index: 0x184d2a5b } as const;
export const SKIPPABLE_HEADER_BYTES = 8;
const SIGNATURE = "LMRS";
/** Four 32-bit numbers and the signature. */
export const TRAILER_BYTES = 20;
/** Most footers are read with one request. */
const FIRST_READ_BYTES = 64 * 1024;

/** The earliest and latest `_time`, in Unix milliseconds, both inclusive. */
export type TimeBounds = readonly [number, number];

export interface Frame extends FramePlace {
  /** The ID of its stream. */
  readonly stream: string;
  readonly lines: number;
  /** The glob under whose limits it was stored. Absent for those of the source. */
  readonly rule?: string | undefined;
  /** The CRC-32 of its text. Release 0.3 omits it. */
  readonly textCrc32?: number | undefined;
  /** The alternating sizes of kept and forgotten text, from the frame's start. Forgotten bytes are stored as newlines. */
  readonly holes?: readonly number[] | undefined;
  /** Absent if no record has a time. */
  readonly times?: TimeBounds | undefined;
}

export interface StreamFormat extends Omit<SampledFormat, "isEmpty"> {
  readonly encoding?: Encoding | undefined;
  /** Only releases up to 0.9 wrote this. */
  readonly offsetMinutes?: number;
  /** The format that detection was asked for, which has the source's time zone. */
  readonly requested?: string | undefined;
  /** The size of the stream when it was sampled. */
  readonly sampledBytes: number;
  /** The time bounds of the frames before this offset were computed with a format that reads times differently. */
  readonly timedFrom: number;
}

/** A stream is the text of one log file from its creation, wherever rotation moves it. The newest segment's entry counts. */
export interface Stream {
  /** Random, in hex. */
  readonly id: string;
  /** The path of the log before rotation, and the last path of its file. Both are relative to the source. */
  readonly log: string;
  readonly path: string;
  /** Whether no file in the source has the text anymore. */
  readonly isGone: boolean;
  readonly mtimeMs: number;
  /** Absent until text has been kept. */
  readonly fingerprint?: Fingerprint | undefined;
  readonly format?: StreamFormat | undefined;
  /** The lines that change its format, such as `#Fields:`. Absent if they are not known. */
  readonly directives?: readonly DirectiveLine[] | undefined;
  /** 16 bits of the checksum of its first line, which nominate it for a comparison. */
  readonly startHash?: number | undefined;
  /** The device, inode and birth time of its last file. */
  readonly origin?: string | undefined;
  /** What the Kubernetes API said about the pod that wrote it, or Docker about the container. */
  readonly pod?: PodMetadata | undefined;
  /** For entries of a journal, the units that select them. */
  readonly units?: readonly string[] | undefined;
  /** Its size if it has no fingerprint, which includes forgotten text. */
  readonly end?: number | undefined;
  readonly forgotten?: ForgottenSpan | undefined;
  /** For an edited version of a log, the forgotten lines that copying has yet to skip. */
  readonly omitted?: readonly ByteRange[] | undefined;
  /** The earlier streams whose text this one starts with. */
  readonly repeats?: readonly Repeat[] | undefined;
  /**
   * Another stream has the lines of this range among its first `bytes`, in any order. A query that reads both skips the range. If
   * the other may lack some of them, the merge `isPartial`, and the query only has a note.
   */
  readonly mergedInto?:
    | (ByteRange & { readonly stream: string; readonly bytes: number; readonly isPartial?: boolean })
    | undefined;
  /** A longer file has replaced its file, and may be a job's next run instead. */
  readonly mayBeRerun?: boolean | undefined;
  /** The part that a newer version of the file replaces. Queries skip it. With a `doubt`, that file may be a job's next run. */
  readonly rewritten?: (ByteRange & { readonly cause?: "doubt" }) | undefined;
  /**
   * Its file has replaced a log, and has another stream now. All of this one is `rewritten`, and its frames are being erased. They
   * may have records that were `forgotten` in that log. `omitted` has its own forgotten ranges, which the other stream skips.
   */
  readonly withdrawn?: "replaced" | "forgotten" | undefined;
  /** The path under which its frames were copied, before its file replaced a log that is `off`. */
  readonly copiedAs?: string | undefined;
  /** Its file was stored under this path, with records that were forgotten in its log, until the Unix time of the rename. */
  readonly erasedCopy?: { readonly path: string; readonly atMs: number } | undefined;
}

/** The place and the times of some lines, without anything of their text. */
export interface Outline extends ByteRange {
  readonly times?: TimeBounds | undefined;
}

/** The first and the last forgotten lines of a stream. */
export interface ForgottenSpan {
  readonly first: Outline;
  readonly last: Outline;
  /** The stream starts with this many bytes that were all forgotten, and so have not expired. Release 0.8 omits it. */
  readonly leadingBytes?: number | undefined;
}

/** Two streams have the same first `bytes`. A query that reads both skips them in one, unless they may be different events. */
export interface Repeat {
  readonly stream: string;
  readonly bytes: number;
  readonly isDoubtful?: boolean;
  /** Only their text links the streams, so the repeat lapses once both have grown beyond it. */
  readonly mayBeReplica?: boolean;
}

/** What the keeper needs to resume with a file. */
export interface KeptFile {
  readonly position: FilePosition & { readonly stream: string };
  /** Replaces `position.identity` if the inode number is 2^53 or more. Releases up to 0.9 round it there. */
  readonly exactIdentity?: string | undefined;
  /** The end of the stream's text in the segments. */
  readonly keptBytes: number;
  /** The size and mtime of the file, and how much of the stream it has. Release 0.3 omits it. */
  readonly seen?: Readonly<Record<"size" | "mtimeMs" | "textBytes", number>> | undefined;
  /** When the file was last seen with nothing left to copy, in Unix milliseconds. */
  readonly readAtMs: number;
  /** The file has been rotated, copied and idle, so that its removal loses nothing. */
  readonly isSettled: boolean;
  /** Its text may still turn out to repeat another stream. */
  readonly isUnderReview?: boolean | undefined;
  /** Set for a compressed file. It is `skipped` if it is too old, or not a log. */
  readonly archive?: "pending" | "imported" | "skipped" | undefined;
  /** For an encrypted file, the stream whose text it has. */
  readonly covers?: string | undefined;
}

/** The age after which segments are deleted. */
export interface Retention {
  readonly ageMs: number;
  /** A shorter age that has been configured, and when it takes effect. */
  readonly shorter?: { readonly ageMs: number; readonly fromMs: number } | undefined;
}

/** The limits of the frames that are stored under a glob. `maxBytes` is absent for no limit. */
export interface StoredRule extends Retention {
  readonly glob: string;
  readonly maxBytes?: number | undefined;
}

/** The last entry that has been copied from a journal. */
export interface JournalPosition {
  /** Absent before the first entry. */
  readonly cursor?: string | undefined;
  /** Its time, or the time after which copying starts, in Unix microseconds. */
  readonly timeMicros: number;
  /** When the journal was last seen with nothing left to copy, in Unix milliseconds. */
  readonly readAtMs: number;
}

/** The settings with which a node reads its logs. A stand-in uses them instead of its own. */
export interface OwnerSettings {
  /** The value of `--log-tz`, if any. */
  readonly logZone?: string | undefined;
  /** For a directory, its path and the absolute globs of `--exclude`. */
  readonly directory?: string;
  readonly excluded?: readonly string[];
  /** For a journal, the declared units. */
  readonly units?: readonly string[];
}

/** Describes all segments of a node, so that a stand-in can skip the node after reading one footer. */
export interface NodeSummary {
  /** Every record, gap and commit is within these bounds. */
  readonly times: TimeBounds;
  /** A digest of the newest stream's format, which has the columns of an empty result. */
  readonly columns: string;
}

/** Lines that a size limit has deleted before their age limit. `fromMs` and `toMs` bound their times. */
export interface Eviction extends GapTimes {
  /** The paths of all their logs start with this. */
  readonly prefix: string;
  /** The last path of one of those logs. Absent if they are unknown. */
  readonly path?: string | undefined;
  readonly pods?: PodScope | undefined;
  /** Set while a file has the text of this stream, so that queries still find the lines. */
  readonly stream?: string | undefined;
  /** The glob of the rule whose limit it was. Absent for the limit of the source. */
  readonly glob?: string | undefined;
  /** The value of that limit at the latest eviction. */
  readonly maxBytes: number;
  /** When that was, and when the last line would have expired, in Unix milliseconds. */
  readonly evictedMs: number;
  readonly expiresMs: number;
  /** A glob has been given a rule since then, which may have removed the cause. */
  readonly predatesRule?: boolean | undefined;
}

/** A segment that retention will not delete before it is too old. `fromMs` is the earliest time in it. */
export interface RetainedSegment extends Pick<SegmentNumbers, "first"> {
  readonly fromMs: number;
  readonly endMs: number;
}

/** What a keeper resumes from. Only that of the newest segment is used. */
export interface KeeperState {
  /** When keeping began, in Unix milliseconds. */
  readonly sinceMs: number;
  readonly retention: Retention;
  readonly files: readonly KeptFile[];
  /** The files with lines that no segment has, because of their type or age, or because they are damaged. */
  readonly unkept?:
    | readonly { readonly path: string; readonly mtimeMs: number; readonly isDamaged?: true }[]
    | undefined;
  readonly journal?: JournalPosition | undefined;
  /** Releases up to 0.4 omit both. The summary is also absent if any text has no time bounds. */
  readonly owner?: OwnerSettings | undefined;
  readonly summary?: NodeSummary | undefined;
  /** The early evictions before the commit `first`. Releases up to 0.4 omit it. */
  readonly evicted?: { readonly first: number; readonly lines: readonly Eviction[] } | undefined;
  /** Keeping was paused at the last commit. */
  readonly isPaused?: true | undefined;
  /** Shows the loss of the oldest segments, under the rule of the source. */
  readonly retained?: RetainedSegment | undefined;
  /** The same for the frames of each glob. */
  readonly retainedByGlob?: readonly (RetainedSegment & { readonly glob: string })[] | undefined;
}

/** A segment has the text of the commits from `first` to `last`. Of two with the same numbers, the higher revision counts. */
export interface SegmentNumbers {
  readonly first: number;
  readonly last: number;
  readonly revision: number;
}

/** A reading of `SteadyTime`, in Unix milliseconds, with the jumps of the wall clock that it does not include yet. */
export interface SteadyReading {
  readonly timeMs: number;
  readonly jumps: readonly { readonly byMs: number; readonly ageMs: number }[];
}

export interface Footer extends SegmentNumbers {
  readonly source: string;
  readonly node: string;
  /** The node's zone, or empty. */
  readonly zone: string;
  /** When the first and the last commit were made, in Unix milliseconds. */
  readonly startMs: number;
  readonly endMs: number;
  /** Everything that was written before this time is in this segment, in an earlier one, or in a gap. */
  readonly watermarkMs: number;
  /** As of the last commit. */
  readonly steady?: SteadyReading | undefined;
  /** It was written before the destination could be listed, and gets other numbers before its upload. */
  readonly isProvisional?: boolean | undefined;
  /** For a journal, the time of the last entry before this segment, in Unix microseconds. */
  readonly afterMicros?: number | undefined;
  readonly isMerged: boolean;
  /** The globs that are configured or still have frames, if any. The newest segment that names a glob has its limits. */
  readonly rules?: readonly StoredRule[] | undefined;
  /** It was rewritten without the frames of some rules, which have expired. */
  readonly isThinned?: boolean | undefined;
  /** In the order in which they are stored. */
  readonly frames: readonly Frame[];
  /** The streams that have frames, or that have changed since the previous segment. */
  readonly streams: readonly Stream[];
  readonly gaps: readonly Gap[];
  readonly state: KeeperState;
  /** The content of the index frame, if there is one. */
  readonly index?: { readonly at: number; readonly bytes: number } | undefined;
}

const NAME = /^\d{4}\/\d\d\/\d\d\/(\d{12})-(\d{12})(?:\.r(\d{1,6}))?\.zst$/;

/** Returns `YYYY/MM/DD/FIRST-LAST.zst`, which is relative to `SOURCE/NODE/`. */
export function segmentName({ first, last, revision, startMs }: SegmentNumbers & Pick<Footer, "startMs">): string {
  const day = new Date(startMs).toISOString().slice(0, 10).replaceAll("-", "/");
  const numbers = [first, last].map((number) => String(number).padStart(12, "0")).join("-");
  return `${day}/${numbers}${revision === 0 ? "" : `.r${revision}`}.zst`;
}

/** Returns undefined if the name is not that of a segment. */
export function numbersOf(name: string): SegmentNumbers | undefined {
  const [, first, last, revision = 0] = NAME.exec(name) ?? [];
  return first === undefined ? undefined : { first: Number(first), last: Number(last), revision: Number(revision) };
}

/** Whether `one` makes `other` obsolete. */
export const supersedes = (one: SegmentNumbers, other: SegmentNumbers): boolean =>
  one.first <= other.first &&
  one.last >= other.last &&
  (one.last - one.first > other.last - other.first || one.revision > other.revision);

/** Returns a frame that zstd skips. */
export function skippableFrame(magic: number, ...content: readonly Uint8Array[]): Buffer {
  const frame = Buffer.concat([Buffer.alloc(SKIPPABLE_HEADER_BYTES), ...content]);
  frame.writeUInt32LE(magic, 0);
  frame.writeUInt32LE(frame.length - SKIPPABLE_HEADER_BYTES, 4);
  return frame;
}

/** Returns the JSON that a segment stores. */
export const footerJson = (footer: Footer): Buffer => Buffer.from(JSON.stringify(footer));

/** Returns the last frame of a segment. */
export function encodeFooter(footer: Footer): Buffer {
  const json = footerJson(footer);
  const stored = compressFrame(json);
  const trailer = Buffer.alloc(TRAILER_BYTES);
  for (const [index, number] of [stored.length, json.length, crc32(stored), FORMAT_VERSION].entries())
    trailer.writeUInt32LE(number, 4 * index);
  trailer.write(SIGNATURE, TRAILER_BYTES - SIGNATURE.length);
  return skippableFrame(SKIPPABLE_MAGIC.footer, stored, trailer);
}

export const hasSignature = (end: Buffer): boolean => end.subarray(-SIGNATURE.length).toString() === SIGNATURE;

/** Why a file with the name of a segment has no footer. */
export type FooterProblem = "damaged" | "newer-version" | "archived";

/** Releases up to 0.9 also mark a repeated range as rewritten, with a cause of its own. Queries read it. */
function loadStream(stored: Stream): Stream {
  const { rewritten, ...stream } = loadFormat(stored);
  const cause: string | undefined = rewritten?.cause;
  return rewritten === undefined || cause === "repeat" ? stream : { ...stream, rewritten };
}

/** Reads the footer of a segment of `size` bytes. Throws what `read` throws. */
export async function readFooter(
  size: number,
  read: (start: number, end: number) => Promise<Buffer>,
): Promise<Footer | FooterProblem> {
  if (size < TRAILER_BYTES) return "damaged";
  let end = await read(Math.max(0, size - FIRST_READ_BYTES), size);
  if (end.length < TRAILER_BYTES || !hasSignature(end)) return "damaged";
  const [storedBytes = 0, jsonBytes = 0, sum, version = 0] = [0, 4, 8, 12].map((at) =>
    end.readUInt32LE(end.length - TRAILER_BYTES + at),
  );
  if (version > FORMAT_VERSION) return "newer-version";
  const bytes = storedBytes + TRAILER_BYTES;
  if (bytes > size) return "damaged";
  if (bytes > end.length) end = await read(size - bytes, size);
  const stored = end.subarray(-bytes, -TRAILER_BYTES);
  if (crc32(stored) !== sum) return "damaged";
  try {
    const json = decompressFrame(stored, jsonBytes).toString();
    // Releases 0.5 and 0.6 store the watermark of a footer with rules under a key of its own.
    const { ruleWatermarkMs, ...footer } = JSON.parse(json) as Footer & { ruleWatermarkMs?: number };
    return { ...footer, watermarkMs: ruleWatermarkMs ?? footer.watermarkMs, streams: footer.streams.map(loadStream) };
  } catch {
    return "damaged";
  }
}
