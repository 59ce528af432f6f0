import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { type Manifest, treeShapeOf } from "../../../src/job/manifest.js";
import { DEFAULT_MAX_RESULT_BYTES, jobIdOf } from "../../../src/job/request.js";
import {
  bytesOf,
  childrenOf,
  hasVertex,
  isSpan,
  LEAF_BYTES,
  parseVertexName,
  rootOf,
  type SpanLevel,
  spansOf,
  type TreeShape,
  type Vertex,
  vertexName,
} from "../../../src/job/tree.js";
import { VertexKeys } from "../../../src/job/vertex-key.js";
import { toyManifest } from "../../sim/toy-engine.js";

const request = { sql: "", allowIncomplete: false, deadlineMs: 1, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
const JOB = { jobId: jobIdOf("k"), clientKey: "k", request, planner: nodeId("east") };

/** Each node is named after its zone. East has three threads for the shared files, west one, and north none. */
function manifestOf(files: readonly { leaves: number; holder: string | null }[], spanLevel: SpanLevel): Manifest {
  const toys = files.map(({ leaves, holder }, at) => ({
    source: "web",
    path: `${at}.log`,
    node: holder === null ? null : nodeId(holder),
    sizeBytes: leaves * LEAF_BYTES,
  }));
  const plain = toyManifest(toys, JOB, spanLevel, 0);
  return {
    ...plain,
    files: plain.files.map((file) => (file.node === null ? file : { ...file, zone: file.node })),
    zones: [
      { name: "east", shares: [["web", 3]] },
      { name: "north", shares: [] },
      { name: "west", shares: [["web", 1]] },
    ],
  };
}

const LEAVES: SpanLevel = { kind: "range", level: 0 };
const manifests = fc
  .tuple(
    fc.array(fc.record({ leaves: fc.nat(20), holder: fc.constantFrom(null, "east", "north", "west") }), {
      maxLength: 20,
      size: "max",
    }),
    fc.constantFrom<SpanLevel>(LEAVES, { kind: "range", level: 1 }, { kind: "files", level: 1 }),
  )
  .map(([files, spanLevel]) => manifestOf(files, spanLevel));

const treeOf = (shape: TreeShape, vertex: Vertex): readonly Vertex[] =>
  isSpan(shape, vertex) ? [vertex] : [vertex, ...childrenOf(shape, vertex).flatMap((child) => treeOf(shape, child))];

describe("the tree of a job in several zones", () => {
  test("reaches every span once, through vertices with valid names and distinct keys", () => {
    const property = fc.property(manifests, (manifest) => {
      const shape = treeShapeOf(manifest);
      const tree = treeOf(shape, rootOf(shape));
      const spans = tree.filter((vertex) => isSpan(shape, vertex));
      expect(spans.map(vertexName).sort()).toEqual(spansOf(shape, rootOf(shape)).map(vertexName).sort());
      expect(tree.filter((vertex) => !hasVertex(shape, vertex))).toEqual([]);
      expect(tree.map((vertex) => parseVertexName(vertexName(vertex)))).toEqual(tree);
      const keys = new VertexKeys(manifest);
      expect(new Set(tree.map((vertex) => keys.keyOf(vertex))).size).toBe(tree.length);
    });
    fc.assert(property, { numRuns: 30 });
  });

  test("divides a shared source by threads, and leaves a private file in its zone", () => {
    const shape = treeShapeOf(
      manifestOf(
        [
          { leaves: 40, holder: null },
          { leaves: 5, holder: "north" },
        ],
        LEAVES,
      ),
    );
    const leaves = childrenOf(shape, rootOf(shape)).map((zone) => [zone.zone, bytesOf(shape, zone) / LEAF_BYTES]);
    expect(Object.fromEntries(leaves)).toEqual({ 0: 30, 1: 5, 2: 10 });
  });

  test("has the keys of a cluster without zones, except for files whose _zone differs", () => {
    const rootKey = (manifest: Manifest): string => new VertexKeys(manifest).keyOf(rootOf(treeShapeOf(manifest)));
    const shared = manifestOf(
      [
        { leaves: 3, holder: null },
        { leaves: 2, holder: null },
      ],
      LEAVES,
    );
    const { zones: _, ...unzoned } = shared;
    expect(rootKey(shared)).toBe(rootKey(unzoned));
    const own = manifestOf([{ leaves: 3, holder: "east" }], LEAVES);
    expect(rootKey(own)).not.toBe(rootKey({ ...own, files: own.files.map((file) => ({ ...file, zone: "west" })) }));
  });
});
