import { EventEmitter } from "node:events";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { THREAD_PROGRAM } from "../../../src/executor/thread-program.js";
import { ThreadSet } from "../../../src/executor/thread-set.js";

const workers = new Set<FakeWorker>();

class FakeWorker extends EventEmitter {
  request;
  postMessage(request) {
    this.request = request;
  }
  terminate() {
    workers.delete(this);
  }
}

vi.mock("../../../src/executor/thread-program.js", async (original) => ({
  ...(await original()),
  startThread: () => [...workers.add(new FakeWorker())].at(-1),
}));

beforeEach(() => {
  workers.clear();
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

function setOf(threads: number) {
  const set = new ThreadSet(threads, THREAD_PROGRAM, { bytes: 2 ** 28, directory: "", wayOut: "" }, undefined);
  return (work, urgency, kind = "scan", bytes = 2 ** 28) =>
    set.run({
      request: { kind, work, chunks: [{ start: 0, end: bytes }], partials: [{ bytes }] },
      urgency,
      onReply() {},
      onDied() {},
    });
}

const running = () => [...workers].flatMap(({ request }) => request?.work ?? []);

function finish(work: string, usedBytes = 0, hasLowPriority = false) {
  const worker = [...workers].find(({ request }) => request?.work === work);
  worker.request = undefined;
  worker.emit("message", { kind: "partial", usedBytes, hasLowPriority });
}

test("an idle node has no thread, and small tasks share one", () => {
  const run = setOf(32);
  expect(workers.size).toBe(0);
  for (const work of "abc") run(work, "small");
  for (const work of "abc") finish(work);
  expect(workers.size).toBe(1);
  vi.advanceTimersByTime(41_000);
  expect(workers.size).toBe(0);
});

test("a task that recurs every minute keeps its thread", () => {
  const run = setOf(2);
  const counts = [..."abc"].map((work) => {
    run(work, "small");
    finish(work);
    vi.advanceTimersByTime(60_000);
    return workers.size;
  });
  expect(counts).toEqual([0, 1, 1]);
});

test.each([
  ["bulk", true, [3, 3, 1, 0]],
  ["interactive", false, [1, 1, 0, 0]],
])("a large %s job (low priority: %s) uses all threads, and %j of them stay over time", (urgency, isLow, counts) => {
  const run = setOf(3);
  for (const work of "abcd") run(work, urgency);
  expect(running()).toEqual([..."abc"]);
  for (const work of "abcd") finish(work, 2 ** 27, isLow);
  expect([4000, 30_000, 25_000, 250_000].map((ms) => vi.advanceTimersByTime(ms) && workers.size)).toEqual(counts);
});

test.each([
  ["small", [false, false, false]],
  ["interactive", [false, false, true]],
  ["bulk", [true, true, true]],
])("successive %s scans of 256 MiB lower the priority: %j", (urgency, expected) => {
  const run = setOf(1);
  const yields = [..."abc"].map((work) => {
    run(work, urgency);
    const { request } = [...workers][0];
    finish(work);
    return request.yields === true;
  });
  expect(yields).toEqual(expected);
});

test("a brief bulk task does not make its thread end early", () => {
  setOf(1)("a", "bulk", "scan", 2 ** 20);
  finish("a", 40 * 2 ** 20);
  vi.advanceTimersByTime(30_000);
  expect(workers.size).toBe(1);
});

test("no thread ends while another one works on a large job", () => {
  const run = setOf(2);
  for (const work of "ab") run(work, "bulk");
  finish("b");
  vi.advanceTimersByTime(50_000);
  expect(workers.size).toBe(2);
});

test.each([
  ["bulk", "scan", 2 ** 28, "reused"],
  ["bulk", "merge", 2 ** 10, "reused"],
  ["bulk", "scan", 2 ** 20, "kept"],
  ["small", "scan", 2 ** 25, "kept"],
  ["interactive", "scan", 2 ** 25, "replaced"],
  ["interactive", "scan", 2 ** 28, "reused"],
])("for a %s %s of %d bytes after a pause, a thread with a low priority is %s", (urgency, kind, bytes, expected) => {
  const run = setOf(1);
  run("large", "bulk");
  finish("large", 0, true);
  const [warm] = workers;
  vi.advanceTimersByTime(30_000);
  run("next", urgency, kind, bytes);
  expect(running()).toEqual(["next"]);
  expect(warm.request ? "reused" : workers.has(warm) ? "kept" : "replaced").toBe(expected);
});

test("a small task does not wait for bulk tasks", () => {
  const run = setOf(1);
  for (const work of "ab") run(work, "bulk", "merge");
  run("search", "small");
  expect(running()).toEqual(["a", "search"]);
  finish("search");
  expect(running()).toEqual(["a"]);
});

test("a brief bulk task starts no spare thread, unless it turns out to be slow", () => {
  const run = setOf(1);
  run("a", "bulk", "scan", 2 ** 20);
  run("search", "small");
  expect(running()).toEqual(["a"]);
  vi.advanceTimersByTime(5000);
  expect(running()).toEqual(["a", "search"]);
});

test("large finishes take turns, because they share the memory for results", () => {
  const run = setOf(4);
  for (const work of "ab") run(work, "bulk", "finish");
  run("scan", "bulk");
  expect(running()).toEqual(["a", "scan"]);
  finish("a");
  expect(running()).toEqual(["b", "scan"]);
});
