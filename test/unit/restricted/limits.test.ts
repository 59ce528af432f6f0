/** An honest node keeps to the guard's limits, or says which one it exceeds. e2e/restricted/odd-logs.test.ts has real logs. */

import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { withBoundedFindings } from "../../../src/engine/partial/bounded-findings.js";
import { endOfPartial, remarksIn } from "../../../src/engine/partial/partial-format.js";
import { emptyPartial, vetPartial } from "../../../src/engine/partial/vet-partial.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { NodeHealth } from "../../../src/generated/logmr/v1/cluster.js";
import { boundedDoubt } from "../../../src/job/description-limits.js";
import { DROP_CAUSES } from "../../../src/job/dropped-values.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { listingReplyOf } from "../../../src/node/adapters/links/guard/listing-rules.js";
import { uploadedFooterOf } from "../../../src/node/adapters/links/guard/segment-rules.js";
import { MAX_REPORT_BYTES } from "../../../src/node/adapters/links/link-protocol.js";
import { encodeHealth, encodeListings } from "../../../src/node/adapters/links/restricted/bounded-replies.js";
import { withinOrderedFiles } from "../../../src/planner/restricted-files.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { boundedFiles } from "../../../src/sources/model/bounded-files.js";
import { fieldsOfFiles } from "../../../src/sources/model/format-fields.js";
import { fileDescription, listDescription, replaced, segmentWith } from "../../support/clusters/link-replies.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { memberOf } from "../planner/planned-cluster.js";

const QUESTIONS = [{ source: "app", glob: "**", detail: "versions" }];
const times = (count: number, make) => Array.from({ length: count }, (_, index) => make(index));
const formatOf = (keys: readonly string[]): string => `json:${JSON.stringify(keys.map((key) => [key, "i64"]))}`;

function throughGuard(listing) {
  const { message } = encodeListings({ listings: [{ ...listing, files: boundedFiles(listing.files) }] }, QUESTIONS);
  return listingReplyOf(message, QUESTIONS, ["app"]).listings[0];
}

test.each([
  [{ path: "x".repeat(5_000) }, "its name is too long"],
  [{ mtimeMs: 9e15 }, "its modification time is out of range"],
  [{ format: `w3c:${"field ".repeat(50_000)}` }, "its columns are too many"],
])("A file that cannot be described is named, and hides no other", (change, problem) => {
  const { files } = throughGuard({ files: [{ ...fileDescription(), ...change }, fileDescription()] });
  expect(files.map((file) => file.problem)).toEqual([expect.stringContaining(problem), undefined]);
});

test("Formats that are too long together lose their longest keys", () => {
  const long = (index: number): string => formatOf(["id", `${index}`.padEnd(120_000, "k")]);
  const files = times(12, (index) => ({ ...fileDescription(), format: long(index), isFullySampled: true }));
  expect(throughGuard({ files }).files).toMatchObject(
    times(12, () => ({ format: formatOf(["id"]), isFullySampled: false })),
  );
});

test("A listing beyond a limit has that limit as its problem, and long lists are cut", () => {
  const files = times(1_025, (index) => ({ ...fileDescription(), format: formatOf([`key${index}`]) }));
  expect(throughGuard({ files }).files).toMatchObject([{ problem: expect.stringContaining("more than 1024 formats") }]);
  const narrowed = times(5_000, (index) => ({ generation: `${index}`, ruledOutBytes: 1 }));
  const listing = throughGuard({ files: [], narrowed, notes: times(150, () => ({ text: "note" })) });
  expect([listing.narrowed.length, listing.notes.at(-1).text]).toEqual([4_096, expect.stringMatching(/^51 more/)]);
});

test("A gap without bounds stays a gap", () => {
  const gaps = [{ count: 1, kinds: ["evicted"], fromMs: -Infinity, latest: [{ fromMs: -Infinity, toMs: 9e15 }] }];
  expect(throughGuard({ files: [], gaps }).gaps).toMatchObject([{ latest: [{ fromMs: -8e15, toMs: 8e15 }] }]);
});

test.each([
  [2_000, 10, 1_024],
  [100, 4_096, 32],
])("Of %d findings with names of %d characters, the guard accepts the first %d", (count, length, kept) => {
  const { map } = compileQuery("SELECT count(*)", { nowMs: 0, ...fieldsOfFiles(["plain"]) });
  const findings = times(count, (index) => ({ field: `${index}`.padStart(length, "0"), tokenClass: 1, position: 0 }));
  const dropped = [{ column: "rows", cause: DROP_CAUSES[0], count: 2, example: "1,250" }];
  const rows = emptyPartial(map).subarray(0, -8);
  const partial = Buffer.concat([rows, endOfPartial(crc32(rows), { counters: { findings, dropped } })]);
  const vet = (bytes) => vetPartial(new VertexAccumulator(Kernels.instantiate(), map), map, bytes, { node: "edge" });
  expect(() => vet(partial)).toThrow("its findings are invalid");
  vet(withBoundedFindings(partial));
  expect(remarksIn(withBoundedFindings(partial))).toEqual({ findings: findings.slice(0, kept), dropped });
});

test("The health report of sixteen sources with long names fits", () => {
  const largest = times(20, (index) => ({ name: `${index}`.repeat(200), storedBytes: 1 }));
  const empty = NodeHealth.decode(Buffer.of(0x1a, 0));
  const keepers = times(16, () => ({ ...empty.keepers[0], largest, largestWithoutQuota: largest }));
  const encoded = encodeHealth({ ...empty, keepers });
  expect(encoded.length).toBeLessThan(MAX_REPORT_BYTES);
  expect(NodeHealth.decode(encoded).keepers.map((keeper) => keeper.largest.length > 0)).toEqual(times(16, () => true));
});

test("A segment that an earlier release wrote beyond the limits is uploaded as its next revision", async () => {
  await loadZstd();
  const directory = temporaryDirectory("stuck");
  const [local, remote] = ["local", "remote"].map((name) => new DirectoryStore(directory).below(name));
  const doubt = `blank ${"k".repeat(600)}`;
  const { name, bytes } = segmentWith((footer) => replaced(footer, ["streams", "0", "format", "doubts"], [doubt]));
  await expect(uploadedFooterOf(name, bytes)).rejects.toThrow("doubts is invalid");
  await local.put(name, [bytes]);
  const archive = new SegmentArchive({ local, remote, isGuarded: true }, () => undefined);
  await archive.load();
  await archive.flush();
  const [object, ...others] = await remote.list();
  const footer = await uploadedFooterOf(object.name, await remote.read(object, 0, object.bytes));
  expect([others, footer.revision, footer.streams[0].format.doubts]).toEqual([[], 1, [boundedDoubt(doubt)]]);
  removeDirectory(directory);
});

const WIDE = formatOf(times(2_000, (index) => `${index}`.padEnd(100, "k")));
const LABELS = Object.fromEntries(times(4, (index) => [`label${index}`, "v".repeat(60_000)]));
const withStreams = (footer, change) => ({
  ...footer,
  streams: [...footer.streams, ...times(200, (index) => ({ ...footer.streams[0], id: `s${index}`, ...change }))],
});
const withFiles = (footer, count: number) => {
  const position = { id: 1, path: "a.log", log: "a.log", identity: "2049 77", birthtimeMs: 1, offset: 5, stream: "s" };
  const seen = { size: 5, mtimeMs: 1, textBytes: 5 };
  const fingerprint = { headBytes: 5, headCrc32: 1, lastCrc32: 1, isIgnored: false };
  const file = { position: { ...position, ...fingerprint }, keptBytes: 5, seen, readAtMs: 1, isSettled: false };
  return { ...footer, state: { ...footer.state, files: times(count, () => ({ ...file, isUnderReview: true })) } };
};

test.each([
  [
    "long formats",
    (footer) => withStreams(withFiles(footer, 1), { format: { ...footer.streams[0].format, format: WIDE } }),
    { hasFormats: false, files: 1, streams: 201 },
  ],
  ["many files", (footer) => withFiles(footer, 100_000), { hasFormats: true, files: 0, streams: 1 }],
  [
    "long labels",
    (footer) => withStreams(withFiles(footer, 1), { pod: { workload: "shop", labels: LABELS } }),
    { hasFormats: false, files: 1, streams: 201 },
  ],
])(
  "A footer that is too large because of %s is uploaded with all its streams",
  { timeout: 60_000 },
  async (_, change, expected) => {
    await loadZstd();
    const directory = temporaryDirectory("large");
    const [local, remote] = ["local", "remote"].map((name) => new DirectoryStore(directory).below(name));
    const { name, bytes } = segmentWith(change);
    await expect(uploadedFooterOf(name, bytes)).rejects.toThrow("too large");
    await local.put(name, [bytes]);
    const archive = new SegmentArchive({ local, remote, isGuarded: true }, () => undefined);
    await archive.load();
    await archive.flush();
    const [object] = await remote.list();
    const { streams, state } = await uploadedFooterOf(object.name, await remote.read(object, 0, object.bytes));
    const hasFormats = streams.some(({ format }) => format !== undefined);
    expect({ hasFormats, files: state.files.length, streams: streams.length }).toEqual(expected);
    removeDirectory(directory);
  },
);

test.each([
  ["one node with many sources", 1, 16, {}, ["full"]],
  [
    "several nodes within their limit, in a search",
    6,
    1,
    { dropsHolders: true },
    ["full", "r1", "r2", "r3", "r4", "r5"],
  ],
  ["several nodes within their limit, in a query", 6, 1, {}, ["full", "r0", "r1", "r2", "r3", "r4", "r5"]],
  ["one node while all files can be ordered", 1, 5, {}, ["full", "r0"]],
])("The files of restricted nodes leave room for an order: %s", (_, nodes, sources, request, read) => {
  const listOf = (name: string, fileCount: number, restricted?) => ({
    node: name,
    holders: [memberOf({ name, restricted })],
    list: { ...listDescription(), fileCount },
  });
  const inputs = times(sources, (source) => {
    const lists = [listOf("full", 1), ...times(nodes, (node) => listOf(`r${node}`, 100_000, { sources: [] }))];
    return { source: `s${source}`, glob: "**", found: { files: [], lists, notes: [] } };
  });
  for (const { found } of withinOrderedFiles(inputs, request)) {
    expect(found.lists.map(({ node }) => node)).toEqual(read);
    const omitted = read.includes("r0") ? [] : [expect.stringContaining("logs of r0 were skipped")];
    expect([found.notes.map(({ text }) => text), found.files.length]).toEqual([omitted, omitted.length]);
  }
});
