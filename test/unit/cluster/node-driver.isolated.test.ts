import { describe, expect, it, vi } from "vitest";
import { jobId, nodeId } from "../../../src/base/ids.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import { SEMANTICS_VERSION } from "../../../src/job/manifest.js";
import { DEFAULT_MAX_RESULT_BYTES, type JobRequest, jobIdOf } from "../../../src/job/request.js";
import { LEAF_BYTES, wholeJobSpan } from "../../../src/job/tree.js";
import { NodeDriver } from "../../../src/node/driver/node-driver.js";
import type { FinishedJob, SubmitRefusal, Submitted } from "../../../src/node/node-service.js";
import type { Clock } from "../../../src/ports/clock.js";
import type { Exchange, ExchangeHandlers } from "../../../src/ports/exchange.js";
import type { Store } from "../../../src/ports/store.js";
import { oracleTable } from "../../sim/oracle.js";
import { ToyCatalog, ToyExecutor, type ToyFile, type ToyOptions, ToyPlanner } from "../../sim/toy-engine.js";

/** A stopped clock, on which timers never fire. */
const frozenClock = (timers: { count: number }): Clock => ({
  nowMs: () => 1000,
  wallMs: () => 1_700_000_000_000,
  setTimer: () => {
    timers.count += 1;
    return () => undefined;
  },
});

const forbidden = (): never => {
  throw new Error("unexpected call in a local query");
};

const singleNodeExchange: Exchange = {
  start: () => undefined,
  pull: forbidden,
  replicate: forbidden,
  fetchRecord: forbidden,
  describe: forbidden,
};

const forbiddenStore: Store = {
  loadRecords: forbidden,
  putRecord: forbidden,
  deleteRecord: forbidden,
  getState: forbidden,
  putState: forbidden,
  getVertex: () => undefined,
  hasVertex: forbidden,
  putVertex: forbidden,
};

const FILES: readonly ToyFile[] = [
  { source: "", path: "a.log", node: null, sizeBytes: 3 * LEAF_BYTES + 5 },
  { source: "", path: "b.log", node: null, sizeBytes: 20 * LEAF_BYTES },
];

const REQUEST: JobRequest = {
  sql: "SELECT key, count(*)",
  allowIncomplete: false,
  deadlineMs: 60_000,
  maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
};

function local(files: readonly ToyFile[] = FILES) {
  const timers = { count: 0 };
  const clock = frozenClock(timers);
  const spanLevel = wholeJobSpan(files.map(({ sizeBytes }) => sizeBytes));
  const options: ToyOptions = { clock, self: nodeId("me"), files, spanLevel, taskMs: () => 0 };
  const executor = new ToyExecutor(options);
  const catalog = new ToyCatalog(options);
  const planner = new ToyPlanner(options);
  let peers: ExchangeHandlers | undefined;
  const exchange: Exchange = {
    ...singleNodeExchange,
    start: (handlers) => {
      peers = handlers;
    },
  };
  const driver = new NodeDriver(
    {
      clock,
      random: { next: () => 0.5 },
      peerNetwork: null,
      exchange,
      store: forbiddenStore,
      executor,
      catalog,
      planner,
    },
    {
      self: {
        id: nodeId("me"),
        name: "me",
        incarnation: 1,
        listen: "",
        grpc: "",
        http: "",
        threads: 2,
        zone: "",
        sources: [],
        protocolVersion: 1,
        semanticsVersion: SEMANTICS_VERSION,
        isClusterJob: true,
      },
      seeds: [],
      protocol: protocolWith(),
      scanSlots: 1,
      isDurable: false,
    },
  );
  driver.start();
  const submitted: (Submitted | SubmitRefusal)[] = [];
  const finished: (FinishedJob | undefined)[] = [];
  if (peers === undefined) throw new Error("the node serves no peers");
  return { driver, executor, catalog, planner, timers, submitted, finished, peers };
}

describe("A standalone node", () => {
  it("responds synchronously if its ports do, without timers, encoded partials or a store", () => {
    const { driver, executor, submitted, finished } = local();
    driver.submit("key", REQUEST, (outcome) => submitted.push(outcome));
    driver.result(jobIdOf("key"), (job) => finished.push(job));
    expect(submitted).toEqual([{ jobId: jobIdOf("key"), copies: 1 }]);
    expect(finished).toHaveLength(1);
    expect(finished[0]?.table).toEqual(oracleTable(FILES));
    expect(finished[0]?.status).toMatchObject({ state: "COMPLETED", coverage: 1, chunksDone: 1, chunksTotal: 1 });
    expect(executor.encodings).toBe(0);
    expect([...executor.scans.values()]).toEqual([1, 1]);
  });

  it("leaves no timer running once its jobs have ended", () => {
    const { driver, timers } = local();
    driver.submit("key", REQUEST, () => undefined);
    expect(timers.count).toBe(0);
  });

  it("releases the callback of a submitter that disconnects during planning, and still runs the job", () => {
    const { driver, planner, submitted } = local();
    const plan = vi.spyOn(planner, "plan").mockImplementationOnce(() => undefined);
    const gone = new AbortController();
    driver.submit("key", REQUEST, (outcome) => submitted.push(outcome), { gone: gone.signal });
    gone.abort();
    for (const call of [...plan.mock.calls]) planner.plan(...call);
    expect(driver.jobs()).toHaveLength(1);
    expect(submitted).toEqual([]);
  });

  it("answers a job over no files", () => {
    const { driver, finished } = local([]);
    driver.submit("empty", REQUEST, () => undefined);
    driver.result(jobIdOf("empty"), (job) => finished.push(job));
    expect(finished[0]?.table).toEqual(oracleTable([]));
  });

  it("treats the same key and request as the same job, and rejects a different request with that key", () => {
    const { driver, submitted } = local();
    for (const sql of ["SELECT 1", "SELECT 1", "SELECT 2"]) {
      driver.submit("key", { ...REQUEST, sql }, (outcome) => submitted.push(outcome));
    }
    expect(submitted.map((outcome) => ("code" in outcome ? outcome.code : outcome.copies))).toEqual([
      1,
      1,
      "key-conflict",
    ]);
    expect(driver.jobs()).toHaveLength(1);
  });

  it("reports a job that was never submitted as unknown", () => {
    const { driver } = local();
    const received: unknown[] = [];
    driver.status(jobId("nobody"), (status) => received.push(status));
    driver.watch(jobId("nobody"), (status) => received.push(status));
    driver.result(jobId("nobody"), (job) => received.push(job));
    driver.cancel(jobId("nobody"), (status) => received.push(status));
    expect(received).toEqual([undefined, undefined, undefined, undefined]);
  });

  it.each([
    ["changed", "a.log changed while the job was reading it; resubmit with a new --id"],
    ["absent", "b.log is missing or shorter than when the job was planned"],
  ] as const)("fails at once when a file is %s, naming it", (what, message) => {
    const { driver, catalog, finished } = local();
    catalog[what].add(message.slice(0, 5));
    driver.submit("key", REQUEST, () => undefined);
    driver.result(jobIdOf("key"), (job) => finished.push(job));
    expect(finished[0]?.status).toMatchObject({ state: "FAILED", error: message });
    expect(finished[0]?.table).toBeUndefined();
  });

  it("fails at once when the scan fails, with its message", () => {
    const { driver, executor, finished } = local();
    executor.broken = "the scanner broke";
    driver.submit("key", REQUEST, () => undefined);
    driver.result(jobIdOf("key"), (job) => finished.push(job));
    expect(finished[0]?.status).toMatchObject({ state: "FAILED", error: "the scanner broke" });
  });
});

describe("A node that works for a job whose submitter may not read its source", () => {
  const files = FILES.map((file) => ({ ...file, source: "app" }));
  const submitter = { name: "ada", sources: ["web"] };
  const reason = "ada may not read app (allowed: web)";

  it("fails the job without reading anything, even if another job has cached the result", () => {
    const { driver, executor, finished, peers } = local(files);
    driver.submit("key", REQUEST, () => undefined);
    const scans = [...executor.scans.values()];
    driver.submit("key", { ...REQUEST, submitter }, () => undefined);
    const jobId = jobIdOf("key", "ada");
    driver.result(jobId, (job) => finished.push(job));
    expect(finished[0]?.status).toMatchObject({ state: "FAILED", error: reason, submitter: "ada", sources: ["app"] });
    expect([...executor.scans.values()]).toEqual(scans);
    const { manifestDigest } = finished[0]?.status ?? expect.fail("no job");
    const failures: unknown[] = [];
    const ignored = { progress: () => undefined, partial: expect.fail, places: expect.fail };
    const pull = { jobId, kind: "reduce", vertex: "f1.0", manifestDigest } as const;
    peers.onPull(pull, { ...ignored, fail: (...failure) => failures.push(failure) });
    expect(failures).toEqual([["declined", reason]]);
  });

  it("describes no file", () => {
    const { peers } = local(files);
    const results: unknown[] = [];
    peers.onDescribe({ source: "app", glob: "**", detail: "names", submitter }, (found) => results.push(found));
    expect(results).toEqual(["forbidden"]);
  });
});
