import { credentials, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { JobId, NodeId } from "../../../src/base/ids.js";
import { exitCodeOf } from "../../../src/client/exit-codes.js";
import { NodeClient, type NodeClientError } from "../../../src/client/remote/node-client.js";
import { JobsClient } from "../../../src/generated/logmr/v1/jobs.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../../src/job/request.js";
import type { JobStatus } from "../../../src/job/status.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { type GrpcServer, openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import type { NodeService, SubmitRefusal } from "../../../src/node/node-service.js";
import { failureOf } from "../../../src/service/failure.js";
import { errorInfoOf } from "../../../src/wire/error-details.js";
import { answerWith } from "./answering-node.js";
import { ID, STATUS } from "./job-status-sample.js";

let server: GrpcServer;
let client: NodeClient;
const nothing = (): void => undefined;

const serve = (results: Partial<NodeService>): void => answerWith(server, results);

beforeEach(async () => {
  server = await openGrpcServer("127.0.0.1:0", new GrpcExchange().server);
  client = new NodeClient(server.address);
});
afterEach(async () => {
  client.close();
  await server.stop(0);
});

const REQUEST: JobRequest = {
  sql: "SELECT count(*) FROM 'web:*'",
  format: "combined",
  sinceMs: -5,
  untilMs: 1_700_000_000_000,
  allowIncomplete: true,
  deadlineMs: 1_000,
  maxResultBytes: 2_000,
  durability: 3,
  also: ["SELECT status, count(*) FROM logs GROUP BY 1"],
  title: "report of web:*",
  continues: ID,
};

test("Query reports a stall, and its refusal for overload has exit code 5 and status 503", async () => {
  const seen = [];
  answerWith(server, {}, undefined, {
    run({ isFollowUp, omitsLateNodes, onStalled }, done) {
      seen.push({ isFollowUp, omitsLateNodes });
      onStalled(["web-2"]);
      done({ kind: "refused", refusal: { code: "full", message: "this node has too many queries" } });
      return nothing;
    },
  });
  const call = { clientKey: "key", request: REQUEST, isFollowUp: true, omitsLateNodes: true };
  const error = await client.query(call, { onStalled: (nodes) => seen.push(nodes) }).catch((thrown) => thrown);
  expect(seen).toEqual([{ isFollowUp: true, omitsLateNodes: true }, ["web-2"]]);
  expect([error.cause.code, exitCodeOf(error)]).toEqual([status.RESOURCE_EXHAUSTED, 5]);
  expect(failureOf(error)).toEqual({ status: 503, code: "busy", message: "this node has too many queries" });
});

describe("Submit", () => {
  test("forwards the whole request, and acknowledges with the ID and replica count", async () => {
    const seen: unknown[] = [];
    serve({
      submit: (key, request, done) => {
        seen.push([key, request]);
        done({ jobId: ID, copies: 2 });
      },
    });
    expect(await client.submit("key", REQUEST)).toEqual({ jobId: ID, copies: 2 });
    expect(seen).toEqual([["key", REQUEST]]);
  });

  test("fills in defaults, and a new key each time", async () => {
    const seen: [string, JobRequest][] = [];
    serve({
      submit: (key, request, done) => {
        seen.push([key, request]);
        done({ jobId: ID, copies: 1 });
      },
    });
    const raw = new JobsClient(server.address, credentials.createInsecure());
    for (let time = 0; time < 2; time += 1) {
      await new Promise<void>((resolve, reject) => {
        const request = { sql: "SELECT 1", allowIncomplete: false };
        const message = {
          clientKey: "",
          request: {
            ...request,
            format: undefined,
            sinceMs: undefined,
            untilMs: undefined,
            deadlineMs: undefined,
            maxResultBytes: undefined,
            durability: undefined,
            priority: 0 as const,
            lookups: [],
            also: [],
            title: undefined,
            continues: undefined,
            accessLogsOnly: false,
            inputs: [],
          },
        };
        raw.submit(message, new Metadata(), (error) => (error === null ? resolve() : reject(error)));
      });
    }
    raw.close();
    expect(seen[0]?.[1]).toEqual({
      sql: "SELECT 1",
      allowIncomplete: false,
      deadlineMs: DEFAULT_DEADLINE_MS,
      maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
    });
    expect(seen[0]?.[0]).not.toBe(seen[1]?.[0]);
    expect(seen[0]?.[0]).not.toBe("");
  });

  test.each<[SubmitRefusal, string, RegExp]>([
    [{ code: "invalid-query", message: "bad" }, "invalid", /^bad$/],
    [{ code: "invalid-argument", message: "bad" }, "invalid", /^bad$/],
    [{ code: "source-unknown", message: "none" }, "unknown", /^none$/],
    [{ code: "no-files", message: "none" }, "unknown", /^none$/],
    [{ code: "holders-missing", message: "b is dead" }, "precondition", /^b is dead$/],
    [{ code: "key-conflict", message: "other request" }, "conflict", /^other request$/],
    [{ code: "not-joined", message: "not yet" }, "unavailable", /^not yet$/],
    [{ code: "leaving", message: "it goes" }, "unavailable", /^it goes$/],
    [{ code: "full", message: "9 of 9" }, "limit", /^9 of 9$/],
    [{ code: "result-cap", message: "2 of 1" }, "limit", /^2 of 1$/],
    [{ code: "too-few-copies", message: "1 of 3", jobId: ID, copies: 1 }, "unavailable", new RegExp(ID)],
  ])("rejects %j with a code, a message and a machine-readable reason", async (refusal, clientCode, message) => {
    serve({ submit: (_key, _request, done) => done(refusal) });
    const refused = client.submit("key", REQUEST);
    const reason = refusal.code.toUpperCase().replaceAll("-", "_");
    await expect(refused).rejects.toMatchObject({ code: clientCode, reason });
    await expect(refused).rejects.toThrow(message);
  });

  test("puts the details where any gRPC library expects them", async () => {
    const refused: SubmitRefusal = { code: "too-few-copies", message: "1 of 3", jobId: ID, copies: 1 };
    serve({ submit: (_key, _request, done) => done(refused) });
    const error = await client.submit("key", REQUEST).catch((reason: NodeClientError) => reason);
    const metadata = { job_id: ID, copies: "1" };
    const { cause } = error as NodeClientError;
    expect(errorInfoOf((cause as ServiceError).metadata)).toEqual({ reason: "TOO_FEW_COPIES", metadata });
  });

  test.each([
    ["half a character", "one \ud83d only", "one \ufffd only"],
    [
      "more bytes than fit in a header",
      `begin ${"é".repeat(50_000)} end`,
      expect.stringMatching(/^begin é+ … é+ end$/),
    ],
  ])("rejects with a message of %s", async (_, message, shown) => {
    serve({ submit: (_key, _request, done) => done({ code: "invalid-query", message }) });
    const refused = client.submit("key", REQUEST);
    await expect(refused).rejects.toMatchObject({ code: "invalid", reason: "INVALID_QUERY", message: shown });
  });

  test.each([undefined, Buffer.from("not a message \xff"), Buffer.alloc(0)])(
    "a foreign trailer yields no reason: %j",
    (trailer) => {
      const metadata = new Metadata();
      if (trailer !== undefined) metadata.set("grpc-status-details-bin", trailer);
      expect(errorInfoOf(metadata)).toBeUndefined();
    },
  );

  test.each<[Partial<JobRequest>, string, string, RegExp]>([
    [{ sql: " \n" }, "key", "invalid", /sql is empty/],
    [{ sql: "x".repeat(64 * 1024 + 1) }, "key", "limit", /65537 bytes/],
    [{ also: ["SELECT 1", "x".repeat(64 * 1024 + 1)] }, "key", "limit", /65537 bytes/],
    [{ also: Array.from({ length: 101 }, () => "SELECT 1") }, "key", "invalid", /101 queries; the maximum is 100/],
    [{ also: ["SELECT 1", " "] }, "key", "invalid", /also has an empty query/],
    [{ continues: "../job" as JobId }, "key", "invalid", /"\.\.\/job", which is not a valid job id/],
    [{ title: "t".repeat(257) }, "key", "invalid", /257 bytes/],
    [{}, "k".repeat(257), "invalid", /257 bytes/],
    [{ deadlineMs: 0 }, "key", "limit", /deadline_ms is 0/],
    [{ maxResultBytes: -1 }, "key", "limit", /max_result_bytes is -1/],
    [{ durability: -2 }, "key", "limit", /durability is -2/],
    [{ expectHolders: 2 ** 31 - 1 }, "key", "limit", /expect_holders is 2147483647; the maximum is 10000/],
  ])("rejects %j before it reaches the node", async (change, key, clientCode, message) => {
    serve({});
    const refused = client.submit(key, { ...REQUEST, ...change });
    await expect(refused).rejects.toMatchObject({ code: clientCode });
    await expect(refused).rejects.toThrow(message);
  });
});

describe("GetStatus, Cancel, List", () => {
  test("return complete statuses", async () => {
    const cancelled: JobStatus = { ...STATUS, state: "CANCELLED", root: null, error: "by hand" };
    serve({
      status: (_id, done) => {
        done(STATUS);
        return nothing;
      },
      cancel: (_id, done) => done(cancelled),
      fetchRunningJobs: (done) => done(),
      jobs: () => [STATUS, cancelled],
    });
    expect(await client.status(ID)).toEqual(STATUS);
    expect(await client.cancel(ID)).toEqual(cancelled);
    expect(await client.jobs()).toEqual([STATUS, cancelled]);
  });

  test("list the first jobs that fit in one message", async () => {
    const jobs = Array.from({ length: 100 }, (_, index) => ({ ...STATUS, copies: index, sql: "x".repeat(60_000) }));
    serve({ fetchRunningJobs: (done) => done(), jobs: () => jobs });
    const listed = await client.jobs();
    expect(listed.map(({ copies }) => copies)).toEqual(Array.from(listed.keys()));
    expect(listed.length).toBeGreaterThan(60);
    expect(listed.length).toBeLessThan(70);
  });

  test("return NOT_FOUND for an unknown job", async () => {
    const unknown = (_id: JobId, done: (found: undefined) => void) => {
      done(undefined);
      return nothing;
    };
    serve({ status: unknown, cancel: unknown, watch: unknown, result: unknown });
    for (const pending of [client.status(ID), client.cancel(ID), client.watch(ID, nothing), client.result(ID)]) {
      await expect(pending).rejects.toMatchObject({ code: "unknown", message: expect.stringContaining(ID) });
    }
  });
});

test("A job that only unresponsive members may have is UNAVAILABLE, with a retry delay", async () => {
  const silent = ["b" as NodeId, "c" as NodeId];
  const unanswered = (_id: JobId, done: (found: undefined, silent: readonly NodeId[]) => void) => {
    done(undefined, silent);
    return nothing;
  };
  serve({ status: unanswered, cancel: unanswered, watch: unanswered, result: unanswered, preview: unanswered });
  for (const pending of [
    client.status(ID),
    client.cancel(ID),
    client.watch(ID, nothing),
    client.result(ID),
    client.result(ID, true),
  ]) {
    const message = expect.stringMatching(/2 members .* are not responding; retry in 1000 ms/);
    await expect(pending).rejects.toMatchObject({ code: "unavailable", reason: "JOB_UNANSWERED", message });
  }
});

test.each(["", "nope", "0123456789ABCDEF0123", "x".repeat(10_000)])(
  "No lookup is made for %j, which is not a valid job id",
  async (id) => {
    serve({});
    for (const pending of [client.status(id), client.cancel(id), client.watch(id, nothing), client.result(id)]) {
      await expect(pending).rejects.toMatchObject({ code: "unknown" });
    }
  },
);

test("WatchStatus shows each change and ends with the terminal one", async () => {
  serve({
    watch: (_id, onStatus) => {
      onStatus({ ...STATUS, state: "RUNNING", coverage: 0 });
      onStatus({ ...STATUS, state: "RUNNING", coverage: 0.25 });
      onStatus(STATUS);
      return nothing;
    },
  });
  const seen: number[] = [];
  await client.watch(ID, (status) => seen.push(status.coverage));
  expect(seen).toEqual([0, 0.25, 0.5]);
});

test("A watcher that disconnects is released by the node", async () => {
  let forgotten: () => void = nothing;
  const gone = new Promise<void>((resolve) => {
    forgotten = resolve;
  });
  serve({
    watch: (_id, onStatus) => {
      onStatus({ ...STATUS, state: "RUNNING" });
      return forgotten;
    },
  });
  const raw = new JobsClient(server.address, credentials.createInsecure());
  const call = raw.watchStatus({ jobId: ID });
  call.on("error", nothing);
  call.once("data", () => call.cancel());
  await gone;
  raw.close();
});
