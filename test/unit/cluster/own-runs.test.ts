import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import type { ReductionEffect } from "../../../src/cluster/reduction/reduction-events.js";
import type { Manifest } from "../../../src/job/manifest.js";
import { jobIdOf } from "../../../src/job/request.js";
import { isRun, LEAF_BYTES, type SpanLevel, vertexName } from "../../../src/job/tree.js";
import { toyManifest } from "../../sim/toy-engine.js";
import { requestOf, viewOf } from "./cluster-cores.js";
import { coreOf, type Effect, of } from "./reduction-node.js";

const JOB = jobIdOf("job");
const RUN_BYTES = 80 * LEAF_BYTES;
/** In bytes per millisecond: a run takes 800 ms. */
const USUAL_RATE = RUN_BYTES / 800;

/** Four shared files. By default, each is one run and a quarter of a leaf. */
function manifestWith(leaves = 80.25, spanLevel: SpanLevel = { kind: "range", level: 1, hasRuns: true }): Manifest {
  const sizeBytes = leaves * LEAF_BYTES;
  const files = [0, 1, 2, 3].map((file) => ({ source: "web", path: `f${file}`, node: null, sizeBytes }));
  const job = { jobId: JOB, clientKey: "job", request: requestOf(), planner: nodeId("a") };
  return { ...toyManifest(files, job, spanLevel, 0), isClusterJob: true };
}

function scanIn(effects: readonly ReductionEffect[]): Effect<"scan"> {
  const [scan] = of(effects, "scan");
  if (scan === undefined) throw new Error("expected a scan");
  return scan;
}

const canceled = (effects: readonly ReductionEffect[]) => of(effects, "cancel-task").map(({ key }) => key);
const ratesIn = (effects: readonly ReductionEffect[]) =>
  of(effects, "send-hint").flatMap(({ hint }) => hint.rates?.map(({ bytesPerMs }) => bytesPerMs) ?? []);

/** Node `a`, which has one thread, has started its own spans. The root is on `b`. */
function owner(manifest = manifestWith()) {
  const node = coreOf(viewOf("a", "a b"), { scanSlots: 1 });
  return {
    ...node,
    first: scanIn(node.work(manifest, false)),
    /** Requests the whole file of a scan. */
    pullFileOf: ({ vertex }: Effect<"scan">) => node.pulled(manifest, vertexName(vertex).replace(/\..*/, ".2.0"), 1),
    finish: ({ key }: Effect<"scan">) => {
      node.values.add(key);
      return node.done(key);
    },
    peerIsIdle: () => {
      const rates = [{ job: JOB, file: 0, bytesPerMs: USUAL_RATE }];
      return node.step({ kind: "hint", from: nodeId("b"), hint: { scanned: [], split: [], idle: [JOB], rates } });
    },
  };
}

describe("A run that is too young to measure, once the other owner is idle", () => {
  /** Scans a run and the end of its file, and returns whether the second run is given up after 400 ms. */
  function isAbandoned({ runMs = 800, endMs = 3, doneBytes = 0 }): boolean {
    const node = owner();
    node.at(runMs);
    const end = scanIn(node.finish(node.first));
    node.at(runMs + endMs);
    const second = scanIn(node.finish(end));
    expect([node.first, end, second].map(({ vertex }) => isRun(vertex))).toEqual([true, false, true]);
    node.pullFileOf(second);
    node.step({ kind: "task-progress", key: second.key, doneBytes });
    const effects = [...node.at(runMs + endMs + 400), ...node.peerIsIdle()];
    return canceled(effects).includes(second.key);
  }

  it("is abandoned if the previous run was very slow", () => {
    expect(isAbandoned({ runMs: 8000, doneBytes: RUN_BYTES / 20 })).toBe(true);
  });

  it("continues if it is fast itself", () => {
    expect(isAbandoned({ runMs: 8000, doneBytes: RUN_BYTES / 2 })).toBe(false);
  });

  it("is not judged by the scan of the last lines of a file", () => {
    expect(isAbandoned({ endMs: 100 })).toBe(false);
  });
});

describe("The last lines of a file", () => {
  const movedWith = (leaves: number) => {
    const node = owner(manifestWith(leaves));
    const effects = [...node.pullFileOf(node.first), ...node.at(100), ...node.peerIsIdle(), ...node.at(200)];
    return of(effects, "pull").map(({ vertex }) => vertexName(vertex).replace(/^r\d+/, ""));
  };

  it("move to an idle node only if they fill a leaf", () => {
    expect([movedWith(80.25), movedWith(81)]).toEqual([[], [".1.5"]]);
  });

  it("do not make a peer appear as slow as this node", () => {
    const manifest = manifestWith();
    const node = owner(manifest);
    node.pullFileOf(node.first);
    const pulls = of(node.pulled(manifest, "r0.2.0", 2), "pull");
    expect(pulls.map(({ from, vertex }) => `${from} ${vertexName(vertex)}`)).toEqual(["b r0.1.0+5", "b r0.1.5"]);
    node.at(800);
    for (const { pull } of pulls) node.step({ kind: "pull-done", pull, isFound: false });
    node.step({ kind: "task-progress", key: node.first.key, doneBytes: RUN_BYTES / 20 });
    expect(canceled(node.at(1500))).toEqual([node.first.key]);
  });
});

describe("A job whose spans are single leaves", () => {
  it("is measured by them", () => {
    const node = owner(manifestWith(32, { kind: "range", level: 0 }));
    node.at(16);
    node.finish(node.first);
    expect(ratesIn(node.at(2000))).toEqual([LEAF_BYTES / 16]);
  });
});

describe("A speculative run whose requester is gone", () => {
  const orphaned = (doneBytes: number) => {
    const node = owner();
    node.pullFileOf(node.first);
    node.step({ kind: "task-progress", key: node.first.key, doneBytes });
    return { ...node, effects: node.step({ kind: "puller-gone", puller: 1 }) };
  };

  it("continues, and its value is stored", () => {
    const node = orphaned(RUN_BYTES / 2);
    expect(canceled(node.effects)).toEqual([]);
    expect(of(node.finish(node.first), "keep").map(({ key }) => key)).toEqual([node.first.key]);
  });

  it("ends with its job", () => {
    const node = orphaned(RUN_BYTES / 2);
    const effects = node.step({ kind: "rest", jobId: JOB });
    expect([canceled(effects), of(effects, "scan"), node.core.isBusy]).toEqual([[node.first.key], [], false]);
  });

  it("continues even if it has only just begun", () => {
    expect(canceled(orphaned(RUN_BYTES / 20).effects)).toEqual([]);
  });
});
