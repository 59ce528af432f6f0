import { expect, test, vi } from "vitest";
import type { JobId } from "../../../src/base/ids.js";
import { NO_COUNTERS } from "../../../src/job/result.js";
import type { FinishedJob, SubmitRefusal } from "../../../src/node/node-service.js";
import { JobQueue } from "../../../src/node/queue/job-queue.js";
import { processClock } from "../../../src/runtime/clock.js";
import type { QueueMessage } from "../../../src/transport/nats/broker.js";
import { runningStatus } from "./running-status.js";

const COMPLETED: FinishedJob = {
  status: { ...runningStatus, state: "COMPLETED" },
  table: { columns: [{ name: "n", type: "i64" }], rows: [[2n ** 60n]], counters: NO_COUNTERS },
};
const FAILED: FinishedJob = { status: { ...runningStatus, state: "FAILED", error: "a file changed" } };
const MISSING: SubmitRefusal = { code: "holders-missing", message: "web-3 is not responding" };

interface Case {
  /** What each submission leads to. */
  readonly outcomes?: readonly (FinishedJob | SubmitRefusal)[];
  readonly deliveries?: number;
  readonly isRevoked?: boolean;
  readonly canPublish?: boolean;
  /** How often the node refuses to admit the job. */
  readonly refusals?: number;
}

/** Delivers one message, and returns its result or `released`, with the client keys that were submitted. */
async function deliver({ outcomes = [], deliveries = 1, isRevoked = false, canPublish = true, refusals = 0 }: Case) {
  let admissions = 0;
  const keys: string[] = [];
  const audit = vi.fn();
  let end = (_: string): void => undefined;
  const ended = new Promise<string>((resolve) => {
    end = resolve;
  });
  const messages: QueueMessage[] = [
    {
      ...{ id: "m", serial: "1-0", body: "SELECT 1", publishedMs: 0, deliveries, extend: () => undefined },
      release: () => end("released"),
      finish: async (_, result) => (canPublish ? end(result) : Promise.reject(new Error("the stream is full"))),
    },
  ];
  const next = async (): Promise<QueueMessage> => messages.shift() ?? new Promise(() => undefined);
  const config = { url: "nats://127.0.0.1", name: "logmr", submitter: { name: "ci", sources: ["web"] } };
  const queue = new JobQueue(
    { ...config, credentialsFile: undefined },
    {
      node: {
        isReady: () => true,
        status: vi.fn(),
        submit(key, _, done) {
          const outcome = outcomes[keys.push(key) - 1] ?? FAILED;
          done("code" in outcome ? outcome : { jobId: key as JobId, copies: 1 });
        },
        result(_, done) {
          done(outcomes[keys.length - 1] as FinishedJob);
          return () => undefined;
        },
      },
      admission: {
        admitJob(_key, _request, done) {
          admissions += 1;
          done(admissions > refusals ? undefined : { code: "full", message: "too many queries" });
          return () => undefined;
        },
      },
      openBroker: async () => ({ maxResultBytes: 10_000, next, close: async () => undefined }),
      ...{
        isRevoked: () => isRevoked,
        audit,
        clock: { ...processClock, setTimer: (ms, fire) => processClock.setTimer(ms / 1000, fire) },
        log: { info: vi.fn(), warn: vi.fn(), error: vi.fn() },
      },
    },
  );
  void queue.run();
  const result = await ended;
  await queue.stop();
  expect(audit.mock.calls).toMatchObject(keys.map(() => [{ name: "ci", call: "Queue.Submit", sql: "SELECT 1" }]));
  expect(admissions).toBe(refusals + keys.length);
  return { result, keys };
}

test.each<[string, Case, string, readonly string[]]>([
  ["a result keeps all digits", { outcomes: [COMPLETED] }, '"rows":[{"n":1152921504606846976}]', ["m"]],
  [
    "a result that cannot be stored is not acknowledged",
    { outcomes: [COMPLETED], canPublish: false },
    "released",
    ["m"],
  ],
  ["a missing node delays the message", { outcomes: [MISSING] }, "released", ["m"]],
  ["the last delivery reports the missing node", { outcomes: [MISSING], deliveries: 35 }, "web-3", ["m"]],
  ["a message that keeps killing nodes is not run again", { deliveries: 36 }, "too-many-deliveries", []],
  ["a failed job is run again", { outcomes: [FAILED, COMPLETED] }, "COMPLETED", ["m", "m\n2"]],
  ["the third failure is final", { outcomes: [FAILED, FAILED, FAILED] }, "a file changed", ["m", "m\n2", "m\n3"]],
  ["a job waits for admission", { outcomes: [COMPLETED], refusals: 3, deliveries: 35 }, "COMPLETED", ["m"]],
  ["a revoked user runs nothing", { isRevoked: true }, "forbidden", []],
])("%s", async (_, given, result, keys) => {
  expect(await deliver(given)).toEqual({ result: expect.stringContaining(result), keys });
});
