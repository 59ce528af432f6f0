/**
 * Checks the footer of a segment that a restricted node uploads, which full nodes will read as stand-ins. The segment is stored
 * unchanged, so a rule here can only accept or reject a value. Frames are checked whenever they are read.
 */

import { crc32 } from "node:zlib";
import { orElse } from "../../../../base/or-else.js";
import type { Gap, GapDirectory } from "../../../../job/gaps.js";
import { countValues, FOOTER_LIMITS } from "../../../../keep/segments/footer-limits.js";
import type * as stored from "../../../../keep/segments/segment-format.js";
import {
  FRAME_BYTES,
  hasSignature,
  readFooter,
  segmentName,
  TRAILER_BYTES,
} from "../../../../keep/segments/segment-format.js";
import { decompressFrame } from "../../../../sources/kept/zstd-codec.js";
import { ZONE_REASONS } from "../../../../sources/model/source.js";
import { InvalidReply } from "../link-protocol.js";
import { encoding, format, metadata, podScope, words } from "./listing-rules.js";
import * as rule from "./rules.js";

/** Keeps the memory of a parsed footer proportional to its size. The smallest real object is a range. */
const MIN_BYTES_PER_CONTAINER = 16;
const MAX_ITEMS = FOOTER_LIMITS.items;
const MAX_GLOBS = 1_024;

const { list, object, optional, size, text, time } = rule;
const [flag, path, id] = [optional(rule.flag), text(), rule.matching(/^[\w-]{1,64}$/)];
const [uint32, commit] = [rule.count(2 ** 32), rule.count(10 ** 12 - 1)];
/** JSON has null for an infinity. */
const orNull =
  (finite: rule.Rule<number>): rule.Rule<number> =>
  (value, name) =>
    value === null ? 0 : finite(value, name);
const [amount, bound] = [orNull(rule.between(-(2 ** 63), 2 ** 63)), orNull(time)];
const range = { start: size, end: amount };
const names = optional(list(path, MAX_GLOBS));

const times: rule.Rule<stored.TimeBounds> = (value, name) => {
  const [min, max] = list((item) => item, 2)(value, name);
  return [bound(min, name), bound(max, name)];
};

const frame = object<stored.Frame>({
  ...{ stream: id, offset: size, bytes: rule.count(FRAME_BYTES), lines: uint32, rule: optional(path) },
  ...{ at: size, storedBytes: rule.count(2 * FRAME_BYTES, 1), crc32: uint32, textCrc32: optional(uint32) },
  ...{ holes: optional(list(rule.count(FRAME_BYTES), FRAME_BYTES)), times: optional(times) },
});

const streamFormat = object<stored.StreamFormat>({
  format,
  encoding,
  requested: optional(format),
  sampledBytes: amount,
  timedFrom: amount,
  offsetMinutes: optional(rule.count(1_440, -1_440)),
  zoneReason: optional(rule.oneOf(ZONE_REASONS)),
  ...{ isFullySampled: rule.flag, hasInvalidUtf8: rule.flag, doubts: optional(words), mask: rule.oneOf([undefined]) },
});

type OfStream<Key extends keyof stored.Stream> = NonNullable<stored.Stream[Key]>;
const outline = object<stored.Outline>({ ...range, times: optional(times) });

const stream = object<stored.Stream>({
  ...{ id, log: path, path, isGone: rule.flag, mtimeMs: time, format: optional(streamFormat), units: names },
  ...{ startHash: optional(uint32), origin: optional(path), pod: optional(metadata), end: optional(size) },
  ...{ mayBeRerun: flag, withdrawn: rule.oneOf([undefined, "replaced", "forgotten"]), copiedAs: optional(path) },
  fingerprint: optional(object({ offset: size, headBytes: uint32, headCrc32: uint32, lastCrc32: uint32 })),
  directives: optional(list(object({ start: size, text: format }), MAX_ITEMS)),
  forgotten: optional(object<stored.ForgottenSpan>({ first: outline, last: outline, leadingBytes: optional(size) })),
  omitted: optional(list(object(range), FOOTER_LIMITS.values)),
  repeats: optional(
    list(object<stored.Repeat>({ stream: id, bytes: size, isDoubtful: flag, mayBeReplica: flag }), MAX_ITEMS),
  ),
  mergedInto: optional(object<OfStream<"mergedInto">>({ ...range, stream: id, bytes: size, isPartial: flag })),
  rewritten: optional(object<OfStream<"rewritten">>({ ...range, cause: rule.oneOf([undefined, "doubt"]) })),
  erasedCopy: optional(object({ path, atMs: time })),
});

const mark = rule.oneOf([undefined, true]);

const gap = object<Gap>({
  ...{ kind: rule.matching<Gap["kind"]>(/^[a-z-]{1,40}$/), fromMs: bound, toMs: bound, path: optional(path) },
  directories: optional(list(object<GapDirectory>({ path, hasPods: mark }), MAX_ITEMS)),
});

const eviction = object<stored.Eviction>({
  ...{ fromMs: bound, toMs: bound, prefix: path, path: optional(path), pods: optional(podScope), stream: optional(id) },
  ...{ glob: optional(path), maxBytes: amount, evictedMs: time, expiresMs: amount, predatesRule: flag },
});

type Unkept = NonNullable<stored.KeeperState["unkept"]>[number];
const retention = { ageMs: amount, shorter: optional(object({ ageMs: amount, fromMs: time })) };
const retained = { first: commit, fromMs: bound, endMs: time };

const state = object<stored.KeeperState>({
  ...{ sinceMs: time, retention: object<stored.Retention>(retention), isPaused: mark },
  // Only the node itself resumes from these.
  files: list(
    rule.where((file) => typeof file === "object" && file !== null && "position" in file),
    MAX_ITEMS,
  ),
  journal: rule.dropped,
  unkept: optional(list(object<Unkept>({ path, mtimeMs: time, isDamaged: mark }), MAX_ITEMS)),
  owner: optional(
    object<stored.OwnerSettings>({
      logZone: optional(text(64)),
      directory: optional(path),
      excluded: names,
      units: names,
    }),
  ),
  summary: optional(object({ times, columns: text(64) })),
  evicted: optional(object({ first: commit, lines: list(eviction, MAX_ITEMS) })),
  retained: optional(object(retained)),
  retainedByGlob: optional(list(object({ ...retained, glob: path }), MAX_GLOBS)),
});

const footer = object<stored.Footer>({
  ...{ first: commit, last: commit, revision: uint32, source: path, node: path, zone: rule.zone, state },
  ...{ startMs: time, endMs: time, watermarkMs: time, afterMicros: optional(amount) },
  ...{ isProvisional: flag, isMerged: rule.flag, isThinned: flag },
  ...{ frames: list(frame, MAX_ITEMS), streams: list(stream, MAX_ITEMS), gaps: list(gap, MAX_ITEMS) },
  steady: optional(object({ timeMs: time, jumps: list(object({ byMs: amount, ageMs: amount }), MAX_ITEMS) })),
  rules: optional(list(object<stored.StoredRule>({ ...retention, glob: path, maxBytes: optional(amount) }), MAX_GLOBS)),
  index: optional(object({ at: size, bytes: size })),
});

/** Two bytes of JSON can become an object, so they are counted before they are parsed. */
function hasTooManyValues(json: Buffer): boolean {
  const { values, containers } = countValues(json);
  return values > FOOTER_LIMITS.values || containers * MIN_BYTES_PER_CONTAINER > json.length;
}

/**
 * Returns the checked footer, or undefined if it fails its checksum. Nothing parses such a footer, and a damaged segment must not
 * hold up later ones. Throws an {@link InvalidReply}. Needs `loadZstd`.
 */
export async function uploadedFooterOf(name: string, segment: Buffer): Promise<stored.Footer | undefined> {
  const end = segment.length - TRAILER_BYTES;
  if (end < 0 || !hasSignature(segment)) return undefined;
  const [storedBytes = 0, jsonBytes = 0, sum] = [0, 4, 8].map((at) => segment.readUInt32LE(end + at));
  const compressed = segment.subarray(end - storedBytes, end);
  if (storedBytes > end || crc32(compressed) !== sum) return undefined;
  const json =
    jsonBytes > FOOTER_LIMITS.bytes ? undefined : orElse(() => decompressFrame(compressed, jsonBytes), undefined);
  if (json === undefined || hasTooManyValues(json)) throw new InvalidReply("footer is invalid or too large");
  const checked = footer(await readFooter(segment.length, async (from, to) => segment.subarray(from, to)), "footer");
  if (segmentName(checked) !== name || checked.first > checked.last)
    throw new InvalidReply("footer belongs to another segment");
  const { frames, streams, index = { at: 0, bytes: 0 } } = checked;
  const ids = new Set(streams.map((one) => one.id));
  const isPlaced = (one: stored.Frame, at: number): boolean =>
    ids.has(one.stream) && one.at + one.storedBytes <= (frames[at + 1]?.at ?? end);
  if (!frames.every(isPlaced) || index.at + index.bytes > end) throw new InvalidReply("footer has misplaced frames");
  return checked;
}
