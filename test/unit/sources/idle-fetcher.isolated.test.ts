import { EventEmitter } from "node:events";
import { expect, onTestFinished, test, vi } from "vitest";
import { Download } from "../../../src/sources/objects/download.js";

const threads = vi.hoisted(() => ({ started: 0, running: 0 }));

vi.mock("node:worker_threads", async (original) => ({
  ...(await original()),
  Worker: class extends EventEmitter {
    constructor() {
      super();
      threads.started += 1;
      threads.running += 1;
    }
    unref() {}
    terminate() {
      threads.running -= 1;
    }
  },
}));

test("the thread that downloads ends once no download is open, and the next download starts another", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const download = () => new Download({ url: "http://127.0.0.1:9/a.log", size: 10 }, 0, 10);
  const [first, second] = [download(), download()];
  first.release();
  vi.advanceTimersByTime(200_000);
  expect(threads).toEqual({ started: 1, running: 1 });
  second.release();
  vi.advanceTimersByTime(30_000);
  expect(threads).toEqual({ started: 1, running: 1 });
  vi.advanceTimersByTime(11_000);
  expect(threads).toEqual({ started: 1, running: 0 });
  download().release();
  expect(threads).toEqual({ started: 2, running: 1 });
});
