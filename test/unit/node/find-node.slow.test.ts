import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { findNode } from "../../../src/client/remote/find-node.js";
import { makeCluster } from "../../../src/credentials/cluster-file.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { openPeerNetwork } from "../../../src/node/adapters/libp2p/peer-network.js";
import { nodeProblem, tokenProblem } from "../../../src/transport/grpc/node-problem.js";
import { temporaryIdentity } from "../../../src/transport/libp2p/identity.js";
import { removeTrusts, trustOf } from "../../support/secured-node.js";

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

const problemAt = (address: string): Promise<string | undefined> => nodeProblem(address, new AbortController().signal);

async function addressOf(server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  closers.push(() => new Promise((resolve) => server.close(resolve)));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe("The problem with an address", () => {
  test("is none if a gRPC server responds", async () => {
    const node = await openGrpcServer("127.0.0.1:0", new GrpcExchange().server);
    closers.push(() => node.stop(0));
    expect(await problemAt(node.address)).toBeUndefined();
  });

  test("is that it is a peer-to-peer port", async () => {
    const network = await openPeerNetwork(await temporaryIdentity(), "127.0.0.1:0");
    closers.push(() => network.stop());
    expect(await problemAt(network.listen)).toContain("peer-to-peer port, used for --join");
  });

  test("is that it is an HTTP port", async () => {
    expect(await problemAt(await addressOf(createHttpServer()))).toContain("HTTP port");
  });

  test("is that the listener is not a node", async () => {
    const rude = createServer((socket) => socket.destroy());
    expect(await problemAt(await addressOf(rude))).toContain("not a logmr node");
    const foreign = createServer((socket) => socket.resume().end("220 mail.example.com ESMTP\r\n"));
    expect(await problemAt(await addressOf(foreign))).toContain("not a logmr node");
  });

  test("is, for a token, that it is the gRPC port", async () => {
    const trust = await trustOf((await makeCluster()).file, "server");
    const node = await openGrpcServer("127.0.0.1:0", new GrpcExchange(trust).server, trust);
    closers.push(() => node.stop(0), removeTrusts);
    expect(await tokenProblem(node.address, new Error("Encryption failed"))).toContain("on the --listen port");
    const network = await openPeerNetwork(await temporaryIdentity(), "127.0.0.1:0");
    closers.push(() => network.stop());
    expect(await tokenProblem(network.listen, new Error("Encryption failed"))).toBe("Encryption failed");
  });

  test("is a refused connection", async () => {
    const server = createServer();
    const address = await addressOf(server);
    await new Promise((resolve) => server.close(resolve));
    expect(await problemAt(address)).toContain("connection refused");
  });

  test("is an unknown host", async () => {
    expect(await problemAt("no-such-host.invalid:7401")).toMatch(/no-such-host\.invalid/);
  });
});

describe("Of several nodes", () => {
  const answering = (...addresses: string[]) => {
    const requested: string[] = [];
    const find = (all: readonly string[]) =>
      findNode(all, async (address) => {
        requested.push(address);
        return addresses.includes(address) ? undefined : "silence";
      });
    return { asked: requested, find };
  };

  test("the first that responds is used, and later ones are not tried", async () => {
    const { asked, find } = answering("b:1", "c:1");
    expect(await find(["a:1", "b:1", "c:1"])).toBe("b:1");
    expect(asked).toEqual(["a:1", "b:1"]);
  });

  test("an unresponsive one does not block the next", async () => {
    const silent = new Promise<undefined>(() => undefined);
    const found = await findNode(["a:1", "b:1"], (address) =>
      address === "a:1" ? silent : Promise.resolve(undefined),
    );
    expect(found).toBe("b:1");
  });

  test("each is reported if none responds", async () => {
    const unanswered = ["a:1", "b:1"].map((address) => ({ address, problem: "silence" }));
    expect(await answering().find(["a:1", "b:1"])).toEqual(unanswered);
  });
});
