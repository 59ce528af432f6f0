import { once } from "node:events";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { createServer } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { makeCluster } from "../../../src/credentials/cluster-file.js";
import { secureContextOf } from "../../../src/credentials/secure-context.js";
import { nodeProblem } from "../../../src/transport/grpc/node-problem.js";
import { probeTls } from "../../../src/transport/grpc/probe-tls.js";
import { credentialOf, removeTrusts, trustOf } from "../../support/secured-node.js";

test.each([
  ["stalls", "silent"],
  ["disconnects", "refused"],
  ["gives up", "silent"],
])("A node that %s after the TLS handshake counts as %s", async (behavior, kind) => {
  const { file } = await makeCluster();
  const [node, user] = [await trustOf(file, "web-1"), await credentialOf(file, { roles: ["read"] })];
  const server = createServer({ ...secureContextOf(node.credential), requestCert: true }, (socket) => {
    socket.on("error", () => undefined).resume();
    if (behavior === "gives up") vi.advanceTimersByTime(5_000);
    if (behavior === "stalls") vi.runOnlyPendingTimers();
    else socket.destroy();
  });
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
    removeTrusts();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await probeTls(address, user, new AbortController().signal)).toMatchObject({ kind, cluster: node.cluster });
});

test.each([
  [5_000, /may be frozen or overloaded/],
  [0, /is not a logmr node/],
])("A port that closes a TLS handshake after %i ms is diagnosed as %s", async (delayMs, diagnosis) => {
  const TLS_HANDSHAKE = 0x16;
  const server = createTcpServer((socket) =>
    socket
      .on("error", () => undefined)
      .once("data", (first) => {
        if (first[0] === TLS_HANDSHAKE) vi.advanceTimersByTime(delayMs);
        socket.destroy();
      }),
  );
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await nodeProblem(address, new AbortController().signal)).toMatch(diagnosis);
});
