import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { nodeId } from "../../src/base/ids.js";
import { makeCluster } from "../../src/credentials/cluster-file.js";
import { GrpcExchange } from "../../src/node/adapters/grpc/peers/exchange.js";
import { type GrpcServer, openGrpcServer } from "../../src/node/adapters/grpc/services/server.js";
import { memberAt, SLICE_REQUEST } from "../support/exchange-pair.js";
import { removeTrusts, trustOf } from "../support/secured-node.js";
import { exchangeContract } from "./exchange.js";

const openGrpc = async () => {
  const caller = new GrpcExchange();
  const server = new GrpcExchange();
  const listener: GrpcServer = await openGrpcServer("127.0.0.1:0", server.server);
  return {
    caller,
    server,
    member: memberAt(listener.address),
    kill: () => listener.stop(0),
    close: async () => {
      caller.close();
      await listener.stop(0);
    },
  };
};

const openSecuredGrpc = async () => {
  const { file } = await makeCluster();
  const [trust, callersTrust] = [await trustOf(file, "server"), await trustOf(file, "caller")];
  const caller = new GrpcExchange(callersTrust);
  const server = new GrpcExchange(trust);
  const listener = await openGrpcServer("127.0.0.1:0", server.server, trust);
  return {
    caller,
    server,
    member: { ...memberAt(listener.address), id: nodeId("server") },
    kill: () => listener.stop(0),
    close: async () => {
      caller.close();
      await listener.stop(0);
      removeTrusts();
    },
  };
};

exchangeContract("gRPC with TLS", openSecuredGrpc);
exchangeContract("gRPC", openGrpc);
exchangeContract("gRPC, for slices", openGrpc, SLICE_REQUEST);

test("An unresponsive machine that accepts connections times out long before gRPC's own timeout", async () => {
  const frozen = createServer();
  await new Promise<void>((resolve) => frozen.listen(0, "127.0.0.1", resolve));
  const { port } = frozen.address() as AddressInfo;
  const caller = new GrpcExchange();
  const member = memberAt(`127.0.0.1:${port}`);
  const question = { source: "web", glob: "*", detail: "names" } as const;
  const result = new Promise((resolve) => caller.describe(member, question, resolve));
  expect(await result).toBe("timed-out");
  caller.close();
  frozen.close();
}, 15_000);
