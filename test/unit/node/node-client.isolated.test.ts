import { status as code, Server, ServerCredentials, type sendUnaryData } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { ClusterService } from "../../../src/generated/logmr/v1/cluster.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { type GrpcServer, openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { answerWith } from "./answering-node.js";

let server: GrpcServer;
let client: NodeClient;

beforeEach(async () => {
  server = await openGrpcServer("127.0.0.1:0", new GrpcExchange().server);
  client = new NodeClient(server.address);
});
afterEach(async () => {
  client.close();
  await server.stop(0);
});

test("A missing node is reported as unreachable, with its address", async () => {
  await server.stop(0);
  await expect(client.members()).rejects.toMatchObject({
    code: "unreachable",
    message: expect.stringContaining(server.address),
  });
});

test("An HTTP proxy in the environment is not used to reach a node", async () => {
  vi.stubEnv("http_proxy", "http://127.0.0.1:1");
  vi.stubEnv("grpc_proxy", "http://127.0.0.1:1");
  const direct = new NodeClient(server.address);
  try {
    answerWith(server, {});
    expect(await direct.members()).toEqual([]);
  } finally {
    direct.close();
    vi.unstubAllEnvs();
  }
});

const listenOn = (stranger: Server): Promise<number> =>
  new Promise((resolve, reject) => {
    stranger.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });

test("A gRPC server that is not a node is reported as unreachable", async () => {
  const stranger = new Server();
  const caller = new NodeClient(`127.0.0.1:${await listenOn(stranger)}`);
  await expect(caller.members()).rejects.toMatchObject({
    code: "unreachable",
    message: expect.stringContaining("not a logmr node"),
  });
  caller.close();
  stranger.forceShutdown();
});

test("A node is unreachable whenever gRPC abandons a call, whatever the message", async () => {
  const silent = new Server();
  const details = "Stream refused by server";
  silent.addService(ClusterService, {
    listMembers: (_: unknown, callback: sendUnaryData<never>) => callback({ code: code.UNAVAILABLE, details }),
  });
  const caller = new NodeClient(`127.0.0.1:${await listenOn(silent)}`);
  await expect(caller.members()).rejects.toMatchObject({ code: "unreachable", cause: { details } });
  caller.close();
  silent.forceShutdown();
});

test("A listing of the sources has a later deadline than other calls, because a node samples each new file", async () => {
  const deadlines: number[] = [];
  const record = (call, callback) => {
    deadlines.push(Number(call.getDeadline()));
    callback({ code: code.NOT_FOUND });
  };
  const node = new Server();
  node.addService(ClusterService, { listSources: record, listMembers: record });
  const caller = new NodeClient(`127.0.0.1:${await listenOn(node)}`);
  await expect(caller.sources()).rejects.toThrow();
  await expect(caller.members()).rejects.toThrow();
  expect(deadlines[0]).toBeGreaterThan(deadlines[1] + 60_000);
  expect(deadlines[0]).toBeLessThan(Number.POSITIVE_INFINITY);
  caller.close();
  node.forceShutdown();
});

test("The job service is unavailable until the node is serving", async () => {
  await expect(client.jobs()).rejects.toMatchObject({ cause: { code: code.UNIMPLEMENTED } });
});
