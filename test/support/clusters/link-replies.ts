/** Valid replies of a restricted node, and ways to forge them. */

import { crc32 } from "node:zlib";
import { digestOf } from "../../../src/base/digest.js";
import { encodeFooter, segmentName } from "../../../src/keep/segments/segment-format.js";
import { encodeFrame } from "../../../src/keep/segments/write-segment.js";

export const TIME_MS = Date.UTC(2026, 2, 2);
export const LOG = Buffer.from('{"time":"2026-03-02T00:00:00Z","level":"info","message":"order forged","amount":1}\n');
export const FORMAT = 'json:[["time","timestamp"],["level","string"],["message","string"],["amount","i64"]]';

const pod = { workload: "shop", labels: { team: "pay" }, container: { name: "api", project: "", image: "" } };
const traits = { format: FORMAT, doubts: ["none"], pod, hasInvalidUtf8: false };

export const fileDescription = () => ({
  ...{ path: "app.json", size: LOG.length, scanSize: LOG.length, sealedSize: 0, holeSize: 0, seekOffset: 0, ...traits },
  ...{ mtimeMs: TIME_MS, startMs: TIME_MS, firstMs: TIME_MS, lastMs: TIME_MS, generation: "one", note: "a note" },
  leafDigests: [digestOf("leaf")],
});

export const listDescription = (format = FORMAT) => ({
  ...{ glob: "**", digest: digestOf(String(Math.random())), sampleFormat: format, scanSize: LOG.length, seekOffset: 0 },
  ...{ fileCount: 1, paths: ["app.json"], notes: ["a note"], onDisk: [["app.json", LOG.length]] },
  kinds: [{ source: "app", ...traits, format, paths: ["app.json"], isEmpty: false, hasUnlistedKeys: false }],
});

const gap = { fromMs: TIME_MS, toMs: TIME_MS, path: "app.json" };

export const REMARKS = {
  gaps: [{ count: 1, kinds: ["removed"], fromMs: TIME_MS, latest: [gap], pods: { namespace: "shop" } }],
  notes: [{ text: "a note" }],
};

/** Returns a segment with {@link LOG}. `stored` replaces the bytes of its frame. */
export function segmentWith(change = (footer) => footer, number = 1, stored?: Buffer) {
  const [id, nowMs] = [number.toString(16).padStart(16, "0"), Date.now()];
  const { stored: honest, ...frame } = encodeFrame(LOG, { stream: id, offset: 0, times: [TIME_MS, TIME_MS] });
  const bytes = stored ?? honest;
  const format = {
    format: FORMAT,
    isFullySampled: true,
    hasInvalidUtf8: false,
    sampledBytes: LOG.length,
    timedFrom: 0,
  };
  const footer = {
    ...{ first: number, last: number, revision: 0, source: "app", node: "liar", zone: "", isMerged: false },
    ...{ startMs: nowMs, endMs: nowMs, watermarkMs: nowMs, gaps: [{ ...gap, kind: "removed" }] },
    frames: [{ ...frame, at: 0, storedBytes: bytes.length, crc32: crc32(bytes) }],
    streams: [{ id, log: "app.json", path: "app.json", isGone: true, mtimeMs: nowMs, format }],
    state: { sinceMs: nowMs, retention: { ageMs: 86_400_000 }, files: [], owner: { directory: "/logs", excluded: [] } },
  };
  return { name: segmentName(footer), bytes: Buffer.concat([bytes, encodeFooter(change(footer))]) };
}

/** Returns the paths of all values inside a value, such as `["files", "0", "size"]`. */
export const pathsIn = (value: unknown): string[][] =>
  typeof value === "object" && value !== null
    ? Object.entries(value).flatMap(([key, item]) => [[key], ...pathsIn(item).map((path) => [key, ...path])])
    : [];

export const valueAt = (value, path: readonly string[]) => path.reduce((parent, key) => parent?.[key], value);

/** Returns a copy with one value replaced. */
export function replaced(value, [key, ...rest]: readonly string[], lie: unknown) {
  if (key === undefined) return lie;
  return Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [key]: replaced(value?.[key], rest, lie) });
}

/** Returns extreme values of the same type, of which many are valid. */
export function liesLike(value: unknown): readonly unknown[] {
  if (typeof value === "number") return value >= TIME_MS ? [8e15, -8e15, 0.5] : [2 ** 44, 100_000, 0];
  if (typeof value === "string") return ["", "../{[*\u001b[2J\0%'\"", "__proto__"];
  if (typeof value === "boolean") return [!value];
  return Array.isArray(value) ? [[], [...value, ...value]] : [{}];
}

export function withChecksum(partial: Uint8Array): Uint8Array {
  const bytes = Buffer.from(partial);
  if (bytes.length >= 8) bytes.writeUInt32LE(crc32(bytes.subarray(0, -8)), bytes.length - 8);
  return new Uint8Array(bytes);
}
