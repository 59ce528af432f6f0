import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { Placement } from "../../../src/cluster/placement/placement.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { VertexTask } from "../../../src/cluster/reduction/computing/vertex-task.js";
import { JobContext } from "../../../src/cluster/reduction/job-context.js";
import type { PulledWant, ReductionEffect } from "../../../src/cluster/reduction/reduction-events.js";
import { bucketBitsFor } from "../../../src/cluster/reduction/root-buckets.js";
import { keyOfWant } from "../../../src/cluster/reduction/vertex-want.js";
import {
  CANDIDATE_HASH_BITS,
  type FinishedVertex,
  hashBuckets,
  MAX_BUCKET_BITS,
  type TopKOrder,
} from "../../../src/job/hash-bucket.js";
import { vertexName } from "../../../src/job/tree.js";
import { manifestOf, memberOf, viewOf } from "./cluster-cores.js";
import { coreOf, type Effect, elsewhere, FINISH, finishedAt, keyOf, of } from "./reduction-node.js";

const MIB = 1024 * 1024;
const PART_BYTES = protocolWith().partBytes;

/** A root at `a` over two files of one span each, and its pulls. */
function rootAt(view: string, manifest = manifestOf([1, 1]), order?: TopKOrder) {
  const node = coreOf(viewOf("a", view), { hasBuckets: true, ...(order === undefined ? {} : { order }) });
  const all: ReductionEffect[] = [];
  const take = (effects: readonly ReductionEffect[]): readonly ReductionEffect[] => {
    all.push(...effects);
    return effects;
  };
  const open = (kind: PulledWant["kind"]): readonly Effect<"pull">[] =>
    of(all, "pull").filter(({ want }) => want.kind === kind);
  const placed = (pull: Effect<"pull">, finished: readonly FinishedVertex[]) =>
    take(node.step({ kind: "pull-placed", pull: pull.pull, finished, isFound: false }));
  return { node, manifest, all, take, open, placed };
}

/** Replies to each pulled span with its location, and computes the local ones. */
function placeAll({ node, manifest, take, open, placed }: ReturnType<typeof rootAt>, bytes = 4 * PART_BYTES): void {
  const effects = take(node.work(manifest));
  for (const { key } of of(effects, "scan")) {
    node.sizes.set(key, { bytes, groups: 100, partialDigest: `partialDigest of ${key}` });
    node.values.add(key);
    take(node.done(key));
  }
  for (const pull of [...open("value")]) placed(pull, [finishedAt(pull.from, vertexName(pull.vertex), bytes)]);
}

describe("The number of hash buckets", () => {
  it.each([
    [[], 0],
    [[PART_BYTES], 0],
    [[PART_BYTES, 1], 1],
    [[5 * PART_BYTES, 5 * PART_BYTES], 4],
    [[1e15], 10],
  ])("follows from the sizes %o: 2^%i", (sizes, bits) => {
    const finished = sizes.map((bytes) => finishedAt("a", "r0.0.0", bytes));
    expect(bucketBitsFor(finished, PART_BYTES)).toBe(bits);
  });

  it("is lower if there are very many partials to slice", () => {
    const finished = Array.from({ length: 2048 }, () => finishedAt("a", "r0.0.0", PART_BYTES));
    expect(bucketBitsFor(finished, PART_BYTES)).toBe(1);
  });
});

describe("A bucket that is merged locally", () => {
  /** With the given number of partials, whose slices have this size. */
  const partOf = (partials: number, sliceBytes: number): VertexTask => {
    const context = new JobContext(manifestOf([64]));
    const finished = Array.from({ length: partials }, (_, index) => finishedAt("b", `r0.0.${index}`, 8 * sliceBytes));
    return new VertexTask(
      context,
      context.root,
      {
        kind: "part",
        part: { bits: 3, prefix: 5 },
        finished,
        finish: FINISH,
      },
      viewOf("a", "a b"),
    );
  };

  it.each([
    ["all", 64, MIB / 4, 64],
    ["as many as fit in one response", 64, MIB / 2, 32],
    ["some from each node, regardless of size", 64, 100 * MIB, 16],
  ])("requests %s of its slices at a time", (_, partials, sliceBytes, open) => {
    const task = partOf(partials, sliceBytes);
    for (const together of task.children) task.fetchSeparately(together);
    expect(task.wantedChildren).toHaveLength(open);
  });

  it("requests all slices from each node at once, up to the size of one response", () => {
    const children = partOf(64, MIB).children.map(({ want }) => (want.kind === "slices" ? want.finished.length : 1));
    expect(children).toEqual([16, 16, 16, 16]);
  });
});

describe("The owners of buckets", () => {
  it.each([2, 3, 5, 8, 13])("get no more than their share among %i equal members", (count) => {
    const names = Array.from({ length: count }, (_, index) => `n${index}`);
    const placement = new Placement(manifestOf([1]), viewOf("n0", names.join(" ")));
    const owned = new Map<string, number>();
    for (const part of hashBuckets(5)) {
      const candidates = placement.candidatesOfBucket(part);
      expect([...candidates].sort()).toEqual([...names].sort());
      const owner = candidates[0] ?? "";
      owned.set(owner, (owned.get(owner) ?? 0) + 1);
    }
    expect(Math.max(...owned.values())).toBeLessThanOrEqual(Math.ceil(32 / count));
  });

  it("get shares in proportion to their threads, and are never suspect", () => {
    const members = [{ ...memberOf("a"), threads: 3 }, memberOf("b"), memberOf("c", "suspect")];
    const placement = new Placement(manifestOf([1]), { self: nodeId("a"), members });
    const owners = hashBuckets(3).map((part) => placement.candidatesOfBucket(part)[0]);
    expect(owners.filter((owner) => owner === "a")).toHaveLength(6);
    expect(owners.filter((owner) => owner === "b")).toHaveLength(2);
  });
});

describe("A root with a child that is too large to send", () => {
  it("is merged by bucket on all members, from slices of the same partials", () => {
    const root = rootAt("a b c", elsewhere("a b c"));
    placeAll(root);
    expect(of(root.all, "merge")).toEqual([]);
    const parts = root.open("part");
    expect(parts.length).toBeGreaterThan(2);
    expect(new Set(parts.map(({ from }) => from)).size).toBe(2);
    for (const { want } of parts) {
      if (want.kind !== "part") throw new Error("expected a bucket request");
      expect(want.finished.map(({ vertex }) => vertexName(vertex))).toEqual(["r0.0.0", "r1.0.0"]);
    }
  });

  it("is ready once every bucket has arrived, and counts each once", () => {
    const root = rootAt("a b c", elsewhere("a b c"));
    placeAll(root);
    for (const { pull } of root.open("part")) root.take(root.node.step({ kind: "pull-done", pull, isFound: false }));
    expect(of(root.all, "parts-ready")).toEqual([]);
    // The remaining buckets are local. Their slices come from the other nodes.
    for (const { pull } of [...root.open("slice")]) {
      root.take(root.node.step({ kind: "pull-done", pull, isFound: false }));
    }
    const own = of(root.all, "merge");
    expect(own.length).toBeGreaterThan(0);
    for (const merge of own) {
      expect(merge.part?.bits).toBe(3);
      root.take(root.node.done(merge.key));
    }
    const [ready, ...others] = of(root.all, "parts-ready");
    expect(others).toEqual([]);
    expect(new Set(ready?.parts).size).toBe(hashBuckets(3).length);
    expect(ready?.key).not.toBe(keyOf(root.manifest, "f1.0"));
  });

  it("is merged by one member if there is only one bucket", () => {
    const root = rootAt("a b c", elsewhere("a b c"));
    placeAll(root, PART_BYTES / 4);
    const [first] = root.open("part").length > 0 ? root.open("part") : root.open("slice");
    expect(first?.want).toMatchObject({ part: { bits: 0, prefix: 0 } });
    expect(root.open("value").filter(({ want }) => want.kind === "value" && want.inlineBytes === undefined)).toEqual(
      [],
    );
  });

  it("restarts without buckets if no node can provide one", () => {
    const root = rootAt("a b", elsewhere("a b"));
    let nowMs = 0;
    const refuseParts = (): void => {
      const requested = root.open("value").length;
      for (let round = 0; round < 60 && root.open("value").length === requested; round += 1) {
        for (const { pull } of [...root.open("part"), ...root.open("slice")]) {
          root.take(root.node.step({ kind: "pull-failed", pull, failure: "failed", detail: "another partialDigest" }));
        }
        for (const { key } of of(root.all, "scan")) {
          root.take(root.node.step({ kind: "task-failed", key, failure: "failed", detail: "no memory" }));
        }
        nowMs += 10_000;
        root.take(root.node.at(nowMs));
      }
    };
    placeAll(root);
    for (let attempt = 0; attempt < 2; attempt += 1) {
      refuseParts();
      for (const pull of root.open("value").slice(-2)) {
        root.placed(pull, [finishedAt(pull.from, vertexName(pull.vertex), 4 * PART_BYTES)]);
      }
    }
    const last = root.open("value").slice(-2);
    for (const { want } of last) expect(want).toEqual({ kind: "value" });
    for (const { pull } of last) root.take(root.node.step({ kind: "pull-done", pull, isFound: false }));
    expect(of(root.all, "merge").at(-1)).toMatchObject({ key: keyOf(root.manifest, "f1.0"), part: undefined });
  });

  describe("whose top-k candidates determine the groups in the result", () => {
    const mergeFew = () => {
      const root = rootAt("a b c", elsewhere("a b c"), { by: 1, rows: 2 });
      root.take(root.node.work(root.manifest));
      const groupOf = (prefix: number): number => prefix * 2 ** (CANDIDATE_HASH_BITS - MAX_BUCKET_BITS);
      const candidates = { by: 1, groups: [groupOf(7), groupOf(900), groupOf(40)], values: [50, 30, 2] };
      const place = (pulls: readonly Effect<"pull">[]): void => {
        for (const pull of pulls) {
          root.placed(pull, [{ ...finishedAt(pull.from, vertexName(pull.vertex), 4 * PART_BYTES), candidates }]);
        }
      };
      place([...root.open("value")]);
      expect(root.open("part")).toEqual([]);
      const slices = root.open("slice");
      expect(slices).toHaveLength(2);
      for (const { want } of slices) expect(want).toMatchObject({ part: { bits: 0, prefix: 0, only: [0, 7, 900] } });
      for (const { pull } of slices) root.take(root.node.step({ kind: "pull-done", pull, isFound: true }));
      const [merge] = of(root.all, "merge");
      expect(merge?.part?.threshold).toBeCloseTo(60);
      return { root, place, key: merge?.key ?? keyOf(root.manifest, "f1.0") };
    };

    it("is merged locally from those few", () => {
      const { root, key } = mergeFew();
      root.take(root.node.done(key));
      expect(of(root.all, "parts-ready")).toMatchObject([{ parts: [key] }]);
    });

    describe("and whose candidates come with their rows", () => {
      const groupsOf = (prefixes: readonly number[]): readonly number[] =>
        prefixes.map((prefix) => prefix * 2 ** (CANDIDATE_HASH_BITS - MAX_BUCKET_BITS));
      /** The result has the groups 7 and 900. */
      const placeRows = (count: number, prefixes = [7, 900, 40], values = [50, 30, 2]) => {
        const root = rootAt("a b c", elsewhere("a b c"), { by: 1, rows: 2 });
        root.take(root.node.work(root.manifest));
        const place = (pulls: readonly Effect<"pull">[]): void => {
          for (const pull of pulls) {
            const rows = { count, partial: Uint8Array.of(pull.vertex.index) };
            const candidates = { by: 1, groups: groupsOf(prefixes), values, rows };
            root.placed(pull, [{ ...finishedAt(pull.from, vertexName(pull.vertex), 4 * PART_BYTES), candidates }]);
          }
        };
        place([...root.open("value")]);
        return { root, place };
      };

      it("is merged from those rows, with no further requests", () => {
        const { root } = placeRows(2);
        expect(of(root.all, "pull")).toHaveLength(2);
        const [ready, ...others] = of(root.all, "candidates-ready");
        expect(others).toEqual([]);
        expect(ready?.partials).toHaveLength(2);
        expect(ready?.threshold).toBeCloseTo(60);
      });

      it.each([
        ["a result row is missing", 1, [7, 900, 40], [50, 30, 2]],
        ["other groups might rank higher", 2, [7, 900, 40], [50, 30, -2]],
        ["two candidates are indistinguishable", 2, [7, 900, 900], [50, 30, 2]],
      ])("is merged from slices if %s", (_, count, prefixes, values) => {
        const { root } = placeRows(count, prefixes, values);
        expect(of(root.all, "candidates-ready")).toEqual([]);
        expect(root.open("slice")).toHaveLength(2);
      });

      it("is merged by bucket if the rows turn out to be insufficient", () => {
        const { root, place } = placeRows(2);
        const effects = root.take(root.node.step({ kind: "candidates-failed", jobId: root.manifest.jobId }));
        place(of(effects, "pull"));
        expect(of(root.all, "candidates-ready")).toHaveLength(1);
        const parts = [...root.open("part"), ...root.open("slice")];
        expect(parts.length).toBeGreaterThan(0);
        for (const { want } of parts) expect(want).not.toHaveProperty("part.only");
      });
    });

    it("is merged from those few even if one partial was small enough to be sent", () => {
      const root = rootAt("a b c", elsewhere("a b c"), { by: 1, rows: 2 });
      root.take(root.node.work(root.manifest));
      const candidates = { by: 1, groups: [7, 9, 4], values: [50, 30, 2] };
      const [large, small] = root.open("value");
      if (large === undefined || small === undefined) throw new Error("expected two span requests");
      const key = keyOf(root.manifest, vertexName(small.vertex));
      root.node.values.add(key);
      root.node.sizes.set(key, { bytes: 1000, groups: 3, partialDigest: "small", candidates });
      root.take(root.node.step({ kind: "pull-done", pull: small.pull, isFound: false }));
      root.placed(large, [{ ...finishedAt(large.from, vertexName(large.vertex), 4 * PART_BYTES), candidates }]);
      expect(root.open("part")).toEqual([]);
      const slices = root.open("slice");
      expect(slices.length).toBeGreaterThan(0);
      for (const { want } of slices) expect(want).toHaveProperty("part.only");
    });

    it("is merged by bucket as soon as the result turns out to need other groups", () => {
      const { root, place, key } = mergeFew();
      const effects = root.take(root.node.step({ kind: "task-failed", key, failure: "failed", detail: "others" }));
      expect(of(effects, "pull")).toHaveLength(2);
      place(of(effects, "pull"));
      const parts = [...root.open("part"), ...root.open("slice").slice(2)];
      expect(parts.length).toBeGreaterThan(0);
      for (const { want } of parts) expect(want).not.toHaveProperty("part.only");
    });
  });

  it("is not recomputed if its result exists", () => {
    const manifest = manifestOf([1, 1]);
    const root = rootAt("a b", manifest);
    const key = keyOfWant(keyOf(manifest, "f1.0"), { kind: "answer", finish: FINISH });
    root.node.values.add(key);
    expect(of(root.take(root.node.work(manifest)), "root-ready")).toMatchObject([{ key }]);
    expect(of(root.all, "pull")).toEqual([]);
  });
});
