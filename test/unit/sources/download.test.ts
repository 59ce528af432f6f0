import { Worker } from "node:worker_threads";
import { describe, expect, onTestFinished, test } from "vitest";
import { waitForProgress } from "../../../src/sources/objects/download.js";

const newCounter = () => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

describe("Waiting for a download", () => {
  test("times out without progress", () => {
    expect(() => waitForProgress(newCounter(), 0, 1)).toThrow("no data arrived for 0.001 s");
  });

  test("does not mistake a late wake-up for a timeout", () => {
    const progress = newCounter();
    const wakeOnce = 'while (Atomics.notify(require("node:worker_threads").workerData, 0) === 0);';
    const thread = new Worker(wakeOnce, { eval: true, workerData: progress });
    onTestFinished(async () => void (await thread.terminate()));
    expect(() => waitForProgress(progress, 0)).not.toThrow();
  });
});
