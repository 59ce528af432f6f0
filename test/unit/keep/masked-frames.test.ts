/** A query with a time range skips frames of a kept log, although a mask in the other frames may depend on their text. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { maskedReader } from "../../../src/engine/masking/masked-reader.js";
import { parseMask, withMasks } from "../../../src/job/masks.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { encodeFrame, writeSegment } from "../../../src/keep/segments/write-segment.js";
import { describeKept } from "../../../src/keep/serving/describe-kept.js";
import { parseGeneration } from "../../../src/keep/serving/kept-version.js";
import { openKept } from "../../../src/keep/serving/open-kept.js";
import { selectStreams } from "../../../src/keep/serving/select-streams.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { readRange } from "../../../src/sources/files/read-at.js";
import { FrameReader } from "../../../src/sources/kept/frame-reader.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const START_MS = Date.UTC(2026, 2, 2);
const BODY = `MII${"Aa".repeat(30)}x`;
const KEY_HEADER = `${"-".repeat(5)}BEGIN PRIVATE KEY${"-".repeat(5)}`;
const FILLER = "filler\n".repeat(10_000);
/** One frame per second. */
const TEXTS = ["old\n", FILLER, `${KEY_HEADER}\n`, `${BODY}\n`, `${BODY}\n`, FILLER, "new\n"];
const offsetOf = (frame: number): number => TEXTS.slice(0, frame).join("").length;
const MASKED = withMasks(undefined, { requested: parseMask("secrets") });

const directory = temporaryDirectory("masked-frames");
const local = new DirectoryStore(directory);
const archive = new SegmentArchive({ local }, () => undefined, { nowMs: () => 0, wallMs: () => START_MS });
afterAll(() => removeDirectory(directory));
beforeAll(async () => {
  await loadZstd();
  const id = "1".repeat(16);
  const format = { format: "plain", sampledBytes: 4, timedFrom: 0 };
  const header = {
    source: "web",
    node: "a",
    zone: "",
    first: 1,
    last: 1,
    revision: 0,
    isMerged: false,
    startMs: START_MS,
    endMs: START_MS,
    watermarkMs: START_MS,
    gaps: [],
    state: { sinceMs: 0, retention: { ageMs: 1e9 }, files: [] },
    streams: [{ id, log: "app.log", path: "app.log", isGone: true, mtimeMs: START_MS, format }],
  };
  const frames = TEXTS.map((text, frame) => {
    const timeMs = START_MS + 1000 * frame;
    return encodeFrame(Buffer.from(text), { stream: id, offset: offsetOf(frame), times: [timeMs, timeMs] });
  });
  await writeSegment(local, header, frames);
  await archive.load();
});

/** Returns what a query for a time range reads. */
async function versionOf(extent, format?: string) {
  const request = { source: "web", glob: "**", detail: "versions", format, extent };
  const { streams } = selectStreams(archive.set, { request, excludes: () => false });
  const [file] = await describeKept(streams, request, { needsColumns: false });
  return parseGeneration(file.generation);
}

const recentVersion = (format?: string) => versionOf({ sinceMs: START_MS + 4000 }, format);

test("A masked query also selects the frames that may have the header of a private key, and no earlier ones", async () => {
  const end = offsetOf(TEXTS.length);
  expect((await recentVersion()).ranges).toEqual([{ start: offsetOf(4), end }]);
  expect((await recentVersion(MASKED)).ranges).toEqual([{ start: offsetOf(1), end }]);
});

test("A masked query also selects the frames that may have the footer of a private key, and no later ones", async () => {
  const firstFrame = { untilMs: START_MS + 1000 };
  expect((await versionOf(firstFrame)).ranges).toEqual([{ start: 0, end: offsetOf(2) }]);
  expect((await versionOf(firstFrame, MASKED)).ranges).toEqual([{ start: 0, end: offsetOf(6) }]);
});

test("The body of a private key is masked if its header is outside the time range", async () => {
  const scanSize = offsetOf(TEXTS.length);
  const { locator } = openKept(archive, await recentVersion(MASKED), { scanSize });
  const frames = new FrameReader(locator, "app.log");
  const { read } = maskedReader(frames, { mask: { layers: ["secrets"] }, format: "plain", scanSize });
  const text = Buffer.from(readRange(read, offsetOf(4), BODY.length)).toString();
  frames.close();
  expect(text).toBe("*".repeat(BODY.length));
});
