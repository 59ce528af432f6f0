/** The trees and keys of jobs whose spans are scanned as runs. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import { treeShapeOf } from "../../../src/job/manifest.js";
import {
  bytesOf,
  hasVertex,
  isRun,
  LEAF_BYTES,
  parseVertexName,
  prefixOf,
  rootOf,
  scanRangesOf,
  spansOf,
  vertexName,
} from "../../../src/job/tree.js";
import { vertexKeysOf } from "../../../src/job/vertex-key.js";
import { chooseSpans } from "../../../src/planner/choose-spans.js";
import { manifestFiles } from "../../../src/planner/manifest-files.js";

const NOW_MS = 1e12;

/** Plans a job over files that are idle, with the production planner's choices. */
function planned(sizes: readonly number[], threads: number, request = {}, editedLeaf = -1) {
  const found = sizes.map((size, file) => {
    const leafDigests = Array.from({ length: Math.ceil(size / LEAF_BYTES) }, (_, leaf) =>
      digestOf(`${file} ${leaf} ${leaf === editedLeaf}`),
    );
    const description = { path: `f${file}`, size, scanSize: size, sealedSize: size, mtimeMs: size, leafDigests };
    return { source: "web", node: null, holders: [], description };
  });
  const choice = chooseSpans(found, {
    threads,
    seek: undefined,
    repeats: false,
    nowMs: NOW_MS,
    allowsRuns: true,
    ...request,
  });
  const files = manifestFiles(found, {
    ...choice,
    formats: sizes.map(() => "combined"),
    seek: undefined,
    nowMs: NOW_MS,
  });
  const manifest = {
    request: {},
    spanLevel: choice.spanLevel,
    files,
    planDigest: digestOf("plan"),
    semanticsVersion: 1,
    nowMs: NOW_MS,
  };
  const shape = treeShapeOf(manifest);
  return { shape, spans: spansOf(shape, rootOf(shape)), keys: vertexKeysOf(manifest) };
}

const fileSizes = fc.array(
  fc
    .integer({ min: 1, max: 700 })
    .chain((leaves) => fc.constantFrom(0, 1, 5000).map((less) => leaves * LEAF_BYTES - less)),
  {
    minLength: 1,
    maxLength: 5,
  },
);
const LOGS = Array.from({ length: 24 }, () => Math.round((2048 * LEAF_BYTES) / 24));

test("Spans and runs cover each file once, and no run reaches its end", () => {
  fc.assert(
    fc.property(fileSizes, fc.integer({ min: 1, max: 16 }), (sizes, threads) => {
      const { shape, spans } = planned(sizes, threads);
      const ends = sizes.map(() => 0);
      for (const span of spans) {
        expect([hasVertex(shape, span), parseVertexName(vertexName(span))]).toEqual([true, span]);
        for (const { file, start, end } of scanRangesOf(shape, span)) {
          expect([start, isRun(span) && end >= sizes[file]]).toEqual([ends[file], false]);
          ends[file] = end;
        }
        if (isRun(span)) expect(hasVertex(shape, { ...span, count: span.count + 1 })).toBe(false);
      }
      expect(ends).toEqual(sizes);
    }),
    { numRuns: 60, seed: 1 },
  );
});

test("A run's key changes with any of its leaves, and with no other", () => {
  const before = planned(LOGS, 8);
  for (const leaf of [0, 17, 79, 80, 84, 85]) {
    const after = planned(LOGS, 8, {}, leaf);
    const changed = before.spans.filter(
      (span) => span.file === 0 && before.keys.keyOf(span) !== after.keys.keyOf(span),
    );
    expect(changed.map(vertexName)).toEqual([leaf < 80 ? "r0.1.0+5" : leaf < 85 ? "r0.0.80+5" : "r0.0.85"]);
  }
});

test("One node, eight nodes and a node with an eighth of the files divide them alike", () => {
  const firstOf = ({ spans }): readonly string[] => spans.filter(({ file }) => file < 3).map(vertexName);
  expect(firstOf(planned(LOGS, 8))).toHaveLength(9);
  for (const other of [planned(LOGS, 1), planned(LOGS.slice(0, 3), 1), planned(LOGS, 9)])
    expect(firstOf(other)).toEqual(firstOf(planned(LOGS, 8)));
});

test("After a 1% append to every file, less than 5% is outside of cached prefixes", () => {
  const [before, after] = [
    planned(LOGS, 8),
    planned(
      LOGS.map((size) => Math.round(1.01 * size)),
      8,
    ),
  ];
  const cached = new Set(before.spans.map((span) => before.keys.keyOf(span)));
  const reusedBytes = after.spans
    .flatMap((span) => Array.from({ length: span.count ?? 1 }, (_, spans) => prefixOf(span, spans + 1)))
    .filter((prefix) => cached.has(after.keys.keyOf(prefix)))
    .reduce((sum, prefix) => sum + bytesOf(after.shape, prefix), 0);
  expect(reusedBytes).toBeGreaterThan(0.95 * 2048 * LEAF_BYTES);
});

test.each([
  ["beside a node of the previous release", LOGS, 8, { allowsRuns: false }],
  ["over a time range", LOGS, 8, { extent: { sinceMs: 0 } }],
  ["with less than a run and a half per thread", LOGS, 16, {}],
  ["that is small", [150 * LEAF_BYTES], 1, {}],
])("A job %s has no runs", (_name, sizes, threads, request) => {
  expect(planned(sizes, threads, request).spans.filter(isRun)).toEqual([]);
});
