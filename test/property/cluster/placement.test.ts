import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type NodeId, nodeId } from "../../../src/base/ids.js";
import { ringHash } from "../../../src/base/ring-hash.js";
import type { Member, View } from "../../../src/cluster/member.js";
import { LOAD_BOUND, Placement, placementOf } from "../../../src/cluster/placement/placement.js";
import { buildRing } from "../../../src/cluster/placement/ring.js";
import { rootRanks, successorsOf } from "../../../src/cluster/placement/successors.js";
import { type Manifest, SEMANTICS_VERSION, treeShapeOf } from "../../../src/job/manifest.js";
import { DEFAULT_MAX_RESULT_BYTES, jobIdOf } from "../../../src/job/request.js";
import { bytesOf, childrenOf, LEAF_BYTES, rootOf, spansOf, type Vertex, vertexName } from "../../../src/job/tree.js";
import { toyManifest } from "../../sim/toy-engine.js";

const member = (id: string, threads = 2, sources = ["web"], state: Member["state"] = "alive"): Member => ({
  id: nodeId(id),
  name: id,
  incarnation: 1,
  listen: "",
  grpc: "",
  http: "",
  threads,
  zone: "",
  sources: sources.map((name) => ({ name, shared: true })),
  protocolVersion: 1,
  semanticsVersion: SEMANTICS_VERSION,
  state,
});

const viewOf = (members: readonly Member[], self = "m0"): View => ({
  self: nodeId(self),
  members: [...members].sort((left, right) => (left.id < right.id ? -1 : 1)),
});

const manifestOf = (leaves: readonly number[], node: NodeId | null = null): Manifest =>
  toyManifest(
    leaves.map((count, index) => ({ source: "web", path: `f${index}`, node, sizeBytes: count * LEAF_BYTES })),
    {
      jobId: jobIdOf("k"),
      clientKey: "k",
      request: { sql: "", allowIncomplete: false, deadlineMs: 1, maxResultBytes: DEFAULT_MAX_RESULT_BYTES },
      planner: nodeId("m0"),
    },
    { kind: "range", level: 0 },
    0,
  );

const allSpans = (manifest: Manifest): readonly Vertex[] => {
  const shape = treeShapeOf(manifest);
  return spansOf(shape, rootOf(shape));
};

const clusters = fc
  .uniqueArray(fc.tuple(fc.integer({ min: 0, max: 999 }), fc.integer({ min: 1, max: 8 })), {
    minLength: 1,
    maxLength: 8,
    selector: ([id]) => id,
  })
  .map((entries) => entries.map(([id, threads]) => member(`m${id}`, threads)));

const fileLeaves = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 6 });

describe("The ring", () => {
  it("gives each member about its weighted share of 100,000 positions", () => {
    const members = [member("a", 1), member("b", 1), member("c", 2), member("d", 4)];
    const ring = buildRing(members);
    const shares = new Map<NodeId, number>();
    const positions = 100_000;
    for (let position = 0; position < positions; position += 1) {
      const [owner] = ring.orderFrom(ringHash(`place ${position}`));
      if (owner !== undefined) shares.set(owner, (shares.get(owner) ?? 0) + 1);
    }
    for (const { id, threads } of members) {
      const share = (shares.get(id) ?? 0) / ((positions * threads) / 8);
      expect(share).toBeGreaterThan(0.75);
      expect(share).toBeLessThan(1.3);
    }
  });

  it("moves positions only to a member that joins, and only from one that leaves", () => {
    fc.assert(
      fc.property(clusters, fc.array(fc.string(), { minLength: 1, maxLength: 50 }), (members, positions) => {
        const before = buildRing(members);
        const newcomer = member("newcomer", 3);
        const after = buildRing([...members, newcomer]);
        for (const position of positions) {
          const [old] = before.orderFrom(ringHash(position));
          const [owner] = after.orderFrom(ringHash(position));
          expect([old, newcomer.id]).toContain(owner);
          expect(after.orderFrom(ringHash(position)).filter((id) => id !== newcomer.id)).toEqual(
            before.orderFrom(ringHash(position)),
          );
        }
      }),
      { numRuns: 30 },
    );
  });
});

describe("A walk along the ring", () => {
  it("finds the first matching member in ring order, or none", () => {
    fc.assert(
      fc.property(clusters, fc.string(), fc.uniqueArray(fc.nat(7)), (members, position, indices) => {
        const ring = buildRing(members);
        const order = ring.orderFrom(ringHash(position));
        expect([...order].sort()).toEqual([...ring.members].sort());
        const wanted = new Set(indices.map((index) => members[index]?.id));
        const isWanted = (id: NodeId): boolean => wanted.has(id);
        expect(ring.firstFrom(ringHash(position), isWanted)).toBe(order.find(isWanted));
      }),
      { numRuns: 100 },
    );
  });
});

describe("Placement", () => {
  it("is the same for equal views, on any node and in any order of discovery", () => {
    fc.assert(
      fc.property(clusters, fileLeaves, (members, leaves) => {
        const manifest = manifestOf(leaves);
        const one = new Placement(manifest, viewOf(members, "x"));
        const other = new Placement(manifest, viewOf([...members].reverse(), "y"));
        for (const span of allSpans(manifest)) {
          expect(one.ownerOf(span)).toBe(other.ownerOf(span));
          expect(one.candidatesOf(span)).toEqual(other.candidatesOf(span));
        }
      }),
      { numRuns: 50 },
    );
  });

  it("gives every span one owner, and no member more than its bounded share in whole spans", () => {
    fc.assert(
      fc.property(clusters, fileLeaves, (members, leaves) => {
        const manifest = manifestOf(leaves);
        const shape = treeShapeOf(manifest);
        const placement = new Placement(manifest, viewOf(members));
        const loads = new Map<NodeId, number>();
        for (const span of allSpans(manifest)) {
          const owner = placement.ownerOf(span);
          expect(owner).toBeDefined();
          if (owner !== undefined) loads.set(owner, (loads.get(owner) ?? 0) + bytesOf(shape, span));
        }
        const total = bytesOf(shape, rootOf(shape));
        const weights = members.reduce((sum, { threads }) => sum + threads, 0);
        for (const { id, threads } of members) {
          const spans = Math.ceil((LOAD_BOUND * total * threads) / weights / LEAF_BYTES - 1e-9);
          expect(loads.get(id) ?? 0).toBeLessThanOrEqual(spans * LEAF_BYTES);
        }
        const owned = members.flatMap(({ id }) => placement.spansOwnedBy(id).map(vertexName));
        expect(owned.sort()).toEqual(allSpans(manifest).map(vertexName).sort());
      }),
      { numRuns: 50 },
    );
  });

  it.each([3, 5, 9])(
    "gives each of %i members about its share, and moves little more than that when one joins",
    (size) => {
      const manifest = manifestOf([200, 200, 200]);
      const spans = allSpans(manifest);
      const members = Array.from({ length: size }, (_, index) => member(`node-${index}`));
      const before = new Placement(manifest, viewOf(members));
      const after = new Placement(manifest, viewOf([...members, member("newcomer")]));
      for (const { id } of members) {
        const share = before.spansOwnedBy(id).length / (spans.length / size);
        expect(share).toBeGreaterThan(0.6);
        expect(share).toBeLessThanOrEqual(LOAD_BOUND + size / spans.length);
      }
      const moved = spans.filter((span) => before.ownerOf(span) !== after.ownerOf(span));
      const aside = moved.filter((span) => after.ownerOf(span) !== "newcomer");
      // A member with spare capacity takes back spans that the load bound had moved elsewhere.
      expect(moved.length).toBeLessThan((2 * spans.length) / (size + 1));
      expect(aside.length).toBeLessThan(spans.length / (size + 1));
    },
  );

  it("assigns spans in proportion to threads", () => {
    const manifest = manifestOf([500]);
    const placement = new Placement(manifest, viewOf([member("small", 1), member("large", 4)]));
    const share = placement.spansOwnedBy(nodeId("large")).length / 500;
    expect(share).toBeGreaterThan(0.7);
    expect(share).toBeLessThanOrEqual(1);
  });

  it("uses only holders for a span: the nodes that offer the shared source, or a private file's node", () => {
    const members = [member("m0"), member("m1", 2, ["other"]), member("m2"), member("m3", 2, ["web"], "dead")];
    const shared = manifestOf([3]);
    for (const span of allSpans(shared)) {
      expect([...new Placement(shared, viewOf(members)).candidatesOf(span)].sort()).toEqual(["m0", "m2"]);
    }
    const own = manifestOf([3], nodeId("m1"));
    for (const span of allSpans(own)) {
      expect(new Placement(own, viewOf(members)).candidatesOf(span)).toEqual(["m1"]);
    }
    const lost = new Placement(manifestOf([3], nodeId("m3")), viewOf(members));
    expect(lost.unreadableFiles()).toEqual([0]);
    expect(lost.candidatesOf({ kind: "range", file: 0, level: 0, index: 0 })).toEqual([]);
  });

  it.each([
    ["suspects", member("m0", 2, ["web"], "suspect")],
    ["degraded nodes", { ...member("m0"), demoted: true }],
  ])("tries %s last, and gives them nothing that others can read", (_who, doubtful) => {
    const members = [doubtful, member("m1"), member("m2")];
    const manifest = manifestOf([8, 8]);
    const placement = new Placement(manifest, viewOf(members));
    for (const span of allSpans(manifest)) {
      expect(placement.candidatesOf(span).at(-1)).toBe("m0");
      expect(placement.ownerOf(span)).not.toBe("m0");
    }
  });

  it("uses only members with the manifest's semantics version", () => {
    const manifest = manifestOf([8, 8]);
    const other = { ...member("m0"), semanticsVersion: SEMANTICS_VERSION + 1 };
    const placement = new Placement(manifest, viewOf([other, member("m1"), member("m2")]));
    const shape = treeShapeOf(manifest);
    for (const vertex of [...allSpans(manifest), rootOf(shape)]) {
      expect([...placement.candidatesOf(vertex)].sort()).toEqual(["m1", "m2"]);
    }
    expect(new Placement(manifest, viewOf([other])).unreadableFiles()).toEqual([0, 1]);
  });

  it("prefers the owner of a vertex's first child", () => {
    const manifest = manifestOf([30, 30, 5]);
    const shape = treeShapeOf(manifest);
    const placement = new Placement(manifest, viewOf([member("m0"), member("m1"), member("m2")]));
    const [file] = childrenOf(shape, rootOf(shape));
    if (file === undefined) throw new Error("expected the root to have children");
    const [firstSpan] = spansOf(shape, file);
    if (firstSpan === undefined) throw new Error("expected the file to have spans");
    expect(placement.candidatesOf(file)[0]).toBe(placement.ownerOf(firstSpan));
  });
});

describe("A cached placement", () => {
  const changes = fc.record(
    {
      incarnation: fc.nat(9),
      threads: fc.integer({ min: 1, max: 3 }),
      state: fc.constantFrom<Member["state"]>("alive", "suspect", "dead"),
      demoted: fc.boolean(),
      semanticsVersion: fc.constantFrom(SEMANTICS_VERSION, SEMANTICS_VERSION + 1),
      sources: fc.constantFrom([{ name: "web", shared: true }], [{ name: "web", shared: false }], []),
    },
    { requiredKeys: [] },
  );

  it("depends only on the view, not on earlier placements", () => {
    const manifest = manifestOf([9, 20]);
    fc.assert(
      fc.property(clusters, fc.array(fc.tuple(fc.nat(), changes), { maxLength: 12 }), (members, steps) => {
        let view = viewOf(members);
        for (const [position, change] of steps) {
          const changed = position % members.length;
          view = viewOf(view.members.map((known, index) => (index === changed ? { ...known, ...change } : known)));
          const fresh = new Placement(manifest, view);
          const known = placementOf(manifest, view);
          for (const span of fresh.spans) expect(known.candidatesOf(span)).toEqual(fresh.candidatesOf(span));
        }
      }),
    );
  });

  it("is not recomputed for irrelevant changes to members", () => {
    const manifest = manifestOf([3]);
    const [first, second] = [member("m0"), member("m1")];
    const before = placementOf(manifest, viewOf([first, second]));
    expect(placementOf(manifest, viewOf([first, { ...second, incarnation: 2 }]))).toBe(before);
  });
});

describe("Successors", () => {
  it("are alive, distinct, and the first of the root's ranks", () => {
    const members = [
      member("m0"),
      member("m1"),
      member("m2", 2, [], "dead"),
      member("m3", 2, [], "suspect"),
      member("m4"),
    ];
    const id = jobIdOf("some job");
    const ranks = rootRanks(id, viewOf(members));
    expect([...ranks].sort()).toEqual(["m0", "m1", "m4"]);
    expect(successorsOf(id, viewOf(members), 2)).toEqual(ranks.slice(0, 2));
    expect(successorsOf(id, viewOf(members), 9)).toEqual(ranks);
  });

  it.each(["a", "b", "c", "d"])("are in as many zones as possible, and never ephemeral: job %s", (key) => {
    const zones = ["east", "east", "east", "east", "west", "west", "north"];
    const members = zones.map((zone, index) => ({ ...member(`m${index}`), zone, ephemeral: zone === "north" }));
    const zonesOf = (ids: readonly NodeId[]) => ids.map((id) => members.find((one) => one.id === id)?.zone);
    expect(zonesOf(successorsOf(jobIdOf(key), viewOf(members), 2)).sort()).toEqual(["east", "west"]);
    expect(new Set(successorsOf(jobIdOf(key), viewOf(members), 9)).size).toBe(6);
    expect(zonesOf(rootRanks(jobIdOf(key), viewOf(members))).indexOf("north")).toBe(6);
  });
});
