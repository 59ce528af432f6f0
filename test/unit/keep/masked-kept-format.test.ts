/** The keeper infers a format from the original text, so the stored format may quote a secret. */

import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parseMask, withMasks } from "../../../src/job/masks.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { encodeFrame, writeSegment } from "../../../src/keep/segments/write-segment.js";
import { describeKept } from "../../../src/keep/serving/describe-kept.js";
import { selectStreams } from "../../../src/keep/serving/select-streams.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { formatOf } from "../../../src/sources/reading/sample.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const START_MS = Date.UTC(2026, 2, 2);
const SECRET = "q7XaB3dE9fGh2jKm";
const lineOf = (words: string): string => `time=2026-03-02T00:00:00Z level=info msg=run ${words} status=200 user=ann\n`;

const directory = temporaryDirectory("masked-kept-format");
afterAll(() => removeDirectory(directory));

test.each([`Bearer ${SECRET}`, `header=Bearer ${SECRET}==`, `cookie=lang=en; remember_${SECRET}=1`])(
  "The secret in %s is not the name of a column in a masked query",
  async (words) => {
    await loadZstd();
    const text = Buffer.from(lineOf("ok") + lineOf(words));
    const local = new DirectoryStore(mkdtempSync(join(directory, "kept-")));
    const id = "1".repeat(16);
    const detected = formatOf({ bytes: text, isWhole: true, referenceMs: START_MS }, undefined).format;
    const format = { format: detected, sampledBytes: text.length, timedFrom: 0 };
    const header = {
      ...{ source: "web", node: "a", zone: "", first: 1, last: 1, revision: 0, isMerged: false, gaps: [] },
      ...{ startMs: START_MS, endMs: START_MS, watermarkMs: START_MS },
      state: { sinceMs: 0, retention: { ageMs: 1e9 }, files: [] },
      streams: [{ id, log: "app.log", path: "app.log", isGone: true, mtimeMs: START_MS, format }],
    };
    await writeSegment(local, header, [encodeFrame(text, { stream: id, offset: 0, times: [START_MS, START_MS] })]);
    const archive = new SegmentArchive({ local }, () => undefined, { nowMs: () => 0, wallMs: () => START_MS });
    await archive.load();
    const describe = async (requested?: string): Promise<string> => {
      const request = { source: "web", glob: "**", detail: "formats", format: requested };
      const { streams } = selectStreams(archive.set, { request, excludes: () => false });
      return JSON.stringify(await describeKept(streams, request, { needsColumns: true }));
    };
    expect(await describe()).toContain(SECRET);
    const masked = await describe(withMasks(undefined, { requested: parseMask("secrets") }));
    expect(masked).toContain("logfmt");
    expect(masked).not.toContain(SECRET);
  },
);
