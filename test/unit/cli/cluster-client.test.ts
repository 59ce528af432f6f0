import { status } from "@grpc/grpc-js";
import { describe, expect, it } from "vitest";
import { EXIT } from "../../../src/client/exit-codes.js";
import { jobRequestOf, runJob, submitJob, withdraw } from "../../../src/client/remote/jobs.js";
import { NodeClientError, type SubmittedJob } from "../../../src/client/remote/node-client.js";
import { type NodeCalls, RoamingClient } from "../../../src/client/remote/roaming-client.js";
import { refusal } from "../../../src/wire/error-details.js";

const unexpectedCall = (): never => {
  throw new Error("unexpected call");
};

const REQUEST = await jobRequestOf(clientOf({}), { inputs: ["web:"] }, { sql: "SELECT count(*)" });

function clientOf(calls: Partial<NodeCalls>): RoamingClient {
  const node: NodeCalls = {
    address: "a:1",
    submit: unexpectedCall,
    status: unexpectedCall,
    cancel: unexpectedCall,
    jobs: unexpectedCall,
    members: unexpectedCall,
    cluster: unexpectedCall,
    retire: unexpectedCall,
    call: unexpectedCall,
    sources: unexpectedCall,
    watch: unexpectedCall,
    result: unexpectedCall,
    close: () => undefined,
    ...calls,
  };
  return new RoamingClient("a:1", [], { open: () => node, find: async () => "a:1" });
}

/** A client whose first acknowledgment times out. `keys` records the key of each submission. */
const slowNode = (keys: string[]): RoamingClient =>
  clientOf({
    submit: async (key) => {
      keys.push(key);
      if (keys.length === 1) throw new NodeClientError("unavailable", "a:1", "0 of 1 requested durable replicas");
      return { jobId: "job", copies: 1 };
    },
  });

describe("A submission that was not acknowledged in time", () => {
  it("is retried with the same key", async () => {
    const keys: string[] = [];
    expect(await submitJob(slowNode(keys), REQUEST, {})).toEqual({ jobId: "job", copies: 1 });
    expect(keys).toHaveLength(2);
    expect(keys[0]).toBe(keys[1]);
  });

  it("is an error if a number of replicas was requested", async () => {
    const keys: string[] = [];
    await expect(submitJob(slowNode(keys), { ...REQUEST, durability: 2 }, {})).rejects.toMatchObject({
      code: "unavailable",
    });
    expect(keys).toHaveLength(1);
  });

  it("reports the key of a job with fewer replicas than requested", async () => {
    const keys: string[] = [];
    const refused = refusal(status.UNAVAILABLE, "1 of 2", { reason: "TOO_FEW_COPIES" });
    const client = clientOf({
      submit: async (key) => {
        keys.push(key);
        throw new NodeClientError("unavailable", "a:1", refused.details, Object.assign(new Error(), refused));
      },
    });
    const submission = submitJob(client, { ...REQUEST, durability: 2 }, {});
    await expect(submission).rejects.toMatchObject({ code: EXIT.failed });
    await expect(submission).rejects.toThrow(`1 of 2: --id ${keys[0]}`);
  });
});

describe("A job that is withdrawn", () => {
  it.each([
    ["taken", "hers", (done: (job: SubmittedJob) => void) => done({ jobId: "hers", copies: 1 })],
    ["refused", "job", (_done: unknown, fail: (reason: Error) => void) => fail(new Error("no such source"))],
  ])("is canceled once it was %s, and not before any node knows it", async (_end, cancelled, finish) => {
    const requested: string[] = [];
    const client = clientOf({
      cancel: async (jobId) => {
        requested.push(jobId);
        throw new NodeClientError("unknown", "a:1", "no such job");
      },
    });
    let settle = (): void => undefined;
    const submission = new Promise<SubmittedJob>((resolve, reject) => {
      settle = () => finish(resolve, reject);
    });
    const withdrawn = withdraw(client, submission, "job");
    await new Promise(setImmediate);
    expect(requested).toEqual([]);
    settle();
    await withdrawn;
    expect(requested).toEqual([cancelled]);
  });
});

describe("A query whose job fails", () => {
  it.each([
    ["starts over twice if its input changed", { cause: "INPUT_CHANGED" }, {}, 3],
    ["is not repeated if it has a key", { cause: "INPUT_CHANGED" }, { clientKey: "key" }, 1],
    ["is not repeated for another reason", {}, {}, 1],
  ])("%s", async (_, metadata, options, jobs) => {
    const keys: string[] = [];
    const message = "the job has no result";
    const refused = refusal(status.FAILED_PRECONDITION, message, { reason: "NO_RESULT", metadata });
    const client = clientOf({
      members: async () => [],
      submit: async (key) => ({ jobId: String(keys.push(key)), copies: 1 }),
      result: async () => {
        throw new NodeClientError("invalid", "a:1", message, Object.assign(new Error(), refused));
      },
    });
    await expect(runJob(client, { inputs: ["web:"], ...options }, { sql: "SELECT count(*)" })).rejects.toThrow(message);
    expect(keys).toHaveLength(jobs);
    expect(new Set(keys).size).toBe(jobs);
  });
});
