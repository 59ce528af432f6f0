import { mkdirSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { Client, credentials, type ServiceError, status } from "@grpc/grpc-js";
import { open } from "lmdb";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { JobId } from "../../../src/base/ids.js";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { runningRecord } from "../../../src/cluster/job/job-record.js";
import { encodeRecord } from "../../../src/cluster/job/record-codec.js";
import { manifestDigest } from "../../../src/job/manifest.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { type NodeProcess, Processes, runClient, runNode } from "../../support/node-process.js";
import { freeListeners } from "../../support/spawn-node.js";
import { manifestOf, memberOf } from "../../unit/cluster/cluster-cores.js";

const SQL = "SELECT count(*) AS n FROM 'web:*.log'";
const LINE = '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7 "-" "-"\n';
const OVER_CAP_BYTES = 5 * 1024 * 1024;

const processes = new Processes();
const logs = join(processes.directory, "logs");
let node: NodeProcess;

beforeAll(async () => {
  mkdirSync(logs);
  writeFileSync(join(logs, "access.log"), LINE.repeat(3));
  writeFileSync(join(processes.directory, "secret.log"), LINE);
  node = await processes.node(["--logs", `web=${logs}`, "--threads", "1"]);
  expect((await runClient(["submit", SQL, "--node", node.grpc, "--id", "before", "--wait"])).stdout).toBe('{"n":3}\n');
});
afterAll(() => processes.close());

/** Checks that the node still responds and has kept its state. */
async function expectAlive(): Promise<void> {
  const client = new NodeClient(node.grpc);
  const { table } = await client.result((await client.jobs())[0]?.id ?? "");
  client.close();
  expect([...table.rows]).toEqual([[3n]]);
}

/** Makes a call with a raw payload. */
function callRaw(method: string, bytes: Buffer): Promise<ServiceError | null> {
  const options = { "grpc.max_send_message_length": -1 };
  const client = new Client(node.grpc, credentials.createInsecure(), options);
  const identity = (message: Buffer): Buffer => message;
  return new Promise<ServiceError | null>((resolve) => {
    client.makeUnaryRequest(method, identity, identity, bytes, (error) => resolve(error));
  }).finally(() => client.close());
}

describe("A node rejects, and survives,", () => {
  test.each([
    ["Submit", "logmr.v1.Jobs"],
    ["GetStatus", "logmr.v1.Jobs"],
    ["ListSources", "logmr.v1.Cluster"],
  ])("an invalid message: %s", async (method, service) => {
    const error = await callRaw(`/${service}/${method}`, Buffer.from([0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f, 1]));
    expect(error?.code).toBe(status.INTERNAL);
    await expectAlive();
  });

  test("a message over the size limit", async () => {
    const error = await callRaw("/logmr.v1.Jobs/Submit", Buffer.alloc(OVER_CAP_BYTES));
    expect(error?.code).toBe(status.RESOURCE_EXHAUSTED);
    await expectAlive();
  });

  test("an unknown method", async () => {
    expect((await callRaw("/logmr.v1.Jobs/Drop", Buffer.alloc(0)))?.code).toBe(status.UNIMPLEMENTED);
    await expectAlive();
  });

  test.each(["listen", "grpc", "http"] as const)("garbage sent to its %s listener", async (listener) => {
    const [host = "", port] = node[listener].split(":");
    await new Promise<void>((resolve) => {
      const socket = connect(Number(port), host, () => socket.end(Buffer.alloc(100_000, "no protocol \0\xff\r\n\r\n")));
      socket.on("error", () => undefined);
      // The node's response must be drained, or the end of the stream never arrives.
      socket.resume();
      socket.on("close", () => resolve());
    });
    await expectAlive();
  });

  test.each([
    ["an unknown job", ["status", "0123456789abcdef0123"], 3, /was not found on any reachable node/],
    ["an invalid job ID", ["result", "../../etc/shadow"], 3, /was not found on any reachable node/],
    [
      "a reused key with a different request",
      ["submit", `${SQL} WHERE status = 1`, "--id", "before"],
      2,
      /another --id/,
    ],
    ["an unknown source", ["submit", "SELECT 1 FROM 'wab:*'"], 3, /did you mean "web"/],
    [
      "a path that escapes the source",
      ["query", "SELECT count(*) FROM 'web:../secret.log'"],
      3,
      /no file of "web" matches/,
    ],
    ["a system file", ["query", "SELECT count(*) FROM 'web:../../etc/shadow'"], 3, /no file of "web" matches/],
    ["a system file by its path", ["query", "SELECT count(*) FROM 'web:/etc/shadow'"], 3, /no file of "web" matches/],
    [
      "more expected holders than exist",
      ["query", SQL, "--expect-holders", "2"],
      5,
      /expected 2 holders of "\w+", but found 1/,
    ],
    [
      "more replicas than the cluster can store",
      ["submit", `${SQL} LIMIT 9`, "--durability", "2"],
      5,
      /1 of 2 requested durable replicas/,
    ],
    [
      "a query with more replicas than the cluster can store",
      ["query", SQL, "--durability", "2"],
      5,
      /1 of 2 requested durable replicas/,
    ],
    ["an unknown priority", ["submit", SQL, "--priority", "urgent"], 2, /low, normal, high/],
  ])("%s", async (_what, command, code, message) => {
    const refused = await runClient([...command, "--node", node.grpc]);
    expect(refused).toMatchObject({ code, stdout: "", stderr: expect.stringMatching(message) });
    await expectAlive();
  });

  test("a pull for a manifest with another semantics version", async () => {
    const exchange = new GrpcExchange();
    const member = { ...memberOf("it"), grpc: node.grpc };
    const manifest = {
      ...manifestOf([1], { key: "of the future" }),
      semanticsVersion: 99,
      isClusterJob: true,
    };
    const record = encodeRecord(runningRecord(manifest));
    const durable = await new Promise((resolve) => exchange.replicate(member, record, resolve));
    expect(durable).toBe(true);
    const request = { kind: "map" as const, vertex: "r0.0.0", manifestDigest: manifestDigest(manifest) };
    const refused = await new Promise((resolve) => {
      exchange.pull(
        member,
        { jobId: manifest.jobId as JobId, ...request },
        {
          onProgress: () => undefined,
          onPartial: () => resolve("a partial"),
          onFailure: (failure, detail) => resolve({ failure, detail }),
        },
      );
    });
    exchange.close();
    expect(refused).toMatchObject({ failure: "declined", detail: expect.stringContaining("semantics version") });
    const job = JSON.parse((await runClient(["status", manifest.jobId, "--node", node.grpc])).stdout);
    expect(job).toMatchObject({ state: "FAILED", bytesDone: 0 });
    expect(JSON.stringify(job)).toContain("planned by another version of logmr");
  });
});

describe("A node does not start", () => {
  const free = freeListeners();

  test("with a foreign LMDB file, which it leaves untouched", async () => {
    const dataDir = join(processes.directory, "foreign");
    mkdirSync(dataDir);
    const foreign = open({ path: join(dataDir, "store.lmdb"), noSubdir: true });
    await foreign.put("hello", "world");
    await foreign.close();
    const refused = await runNode([...free, "--data-dir", dataDir]);
    expect(refused).toMatchObject({ code: 1, stdout: "", stderr: expect.stringMatching(/not a logmr store .*hello/) });
    const kept = open({ path: join(dataDir, "store.lmdb"), noSubdir: true });
    expect(kept.get("hello")).toBe("world");
    await kept.close();
  });

  test("with an unreadable peers file", async () => {
    const refused = await runNode([...free, "--peers-file", join(processes.directory, "nowhere")]);
    expect(refused).toMatchObject({
      code: 2,
      stdout: "",
      stderr: expect.stringContaining("cannot read the peers file"),
    });
  });
});

test("A node joins a peer that is added to its peers file later", async () => {
  const peers = join(processes.directory, "peers");
  writeFileSync(peers, "# nobody yet\n");
  const alone = await processes.node(["--peers-file", peers, "--name", "alone"]);
  writeFileSync(peers, `${node.listen}\n`);
  const client = new NodeClient(alone.grpc);
  for (let states: readonly string[] = []; states.length < 2; ) {
    states = (await client.members()).filter(({ state }) => state === "alive").map(({ id }) => id);
  }
  expect((await client.sources()).files.map(({ path }) => path)).toEqual(["access.log"]);
  client.close();
});
