/** Real peers behind a proxy that loses some of the traffic. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { parseHostPort } from "../../../src/base/host-port.js";
import { createIssuer, issueNodeCredential } from "../../../src/credentials/certificates.js";
import { secureContextOf } from "../../../src/credentials/secure-context.js";
import { ProbeOutcome } from "../../../src/generated/logmr/v1/cluster.js";
import { probeMember } from "../../../src/node/adapters/grpc/peers/probe-member.js";
import { openPeerNetwork } from "../../../src/node/adapters/libp2p/peer-network.js";
import { temporaryIdentity } from "../../../src/transport/libp2p/identity.js";
import { dropsLargePackets, isOvertaken } from "../../../src/transport/libp2p/probe-peer-port.js";

async function openPeer() {
  const network = await openPeerNetwork(await temporaryIdentity(), "127.0.0.1:0");
  onTestFinished(() => network.stop());
  const handlers = {
    onConnected: vi.fn(),
    onDisconnected: vi.fn(),
    onDialFailed: vi.fn(),
    onMessage: vi.fn(),
    onGossip: vi.fn(),
  };
  network.start(handlers);
  return { network, ...handlers };
}

/** `forget` silences the connections that are open. */
async function openProxy(target: string, maxBytes = Number.POSITIVE_INFINITY, forwardsClose = false) {
  const sockets: Socket[] = [];
  const carry = (from: Socket, to: Socket): void => {
    sockets.push(from.on("error", () => undefined).on("data", (data) => data.length <= maxBytes && to.write(data)));
  };
  const server = createServer((inner) => {
    const outer = connect(parseHostPort(target));
    if (forwardsClose) outer.on("close", () => inner.destroy());
    carry(inner, outer);
    carry(outer, inner);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return {
    listen: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    forget: () => sockets.map((socket) => socket.pause()),
  };
}

const called = (handler: unknown): Promise<void> => vi.waitFor(() => expect(handler).toHaveBeenCalled(), 30_000);

test("Both ends close a connection that a firewall has forgotten", async () => {
  const [caller, callee] = [await openPeer(), await openPeer()];
  const { listen, forget } = await openProxy(callee.network.listen);
  caller.network.dial(listen);
  await Promise.all([called(caller.onConnected), called(callee.onConnected)]);
  forget();
  caller.network.checkConnection?.(callee.network.self, [{ id: callee.network.self, listen }]);
  await called(caller.onDisconnected);
  expect(callee.onDisconnected).not.toHaveBeenCalled();
  caller.network.dial(listen);
  await called(callee.onDisconnected);
});

test("Only a path that drops large packets is reported as one", async () => {
  const { network } = await openPeer();
  expect(await dropsLargePackets(network.listen)).toBe(false);
  expect(await dropsLargePackets((await openProxy(network.listen, 1400)).listen)).toBe(true);
});

test("The path is not blamed if the peer answers nothing at all", async () => {
  expect(await isOvertaken(new Promise(() => undefined), async () => false)).toBe(false);
});

test("A late response is blamed on the path only if the member's certificates are lost", async () => {
  const { self: id, listen } = (await openPeer()).network;
  const cluster = "a".repeat(32);
  const credential = await issueNodeCredential({ cluster, ...(await createIssuer(cluster, 1)) }, id);
  // Like a busy node, it completes handshakes, but does not answer a call in time.
  const options = { ...secureContextOf(credential), ALPNProtocols: ["h2"] };
  const busy = createTlsServer(options, (socket) => socket.on("error", () => undefined).resume());
  await once(busy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void busy.close());
  const direct = `127.0.0.1:${(busy.address() as AddressInfo).port}`;
  const lossy = (await openProxy(direct, 600, true)).listen;
  const outcomes = await Promise.all([direct, lossy].map((grpc) => probeMember({ id, listen, grpc }, credential)));
  expect(outcomes).toEqual([ProbeOutcome.RUNNING, ProbeOutcome.SMALL_PACKETS]);
});
