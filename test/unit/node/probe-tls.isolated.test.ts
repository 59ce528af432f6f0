import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { makeCluster } from "../../../src/credentials/cluster-file.js";
import { secureContextOf } from "../../../src/credentials/secure-context.js";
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
