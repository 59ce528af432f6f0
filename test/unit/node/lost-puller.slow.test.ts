import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, test } from "vitest";
import { parseHostPort } from "../../../src/base/host-port.js";
import { nodeId } from "../../../src/base/ids.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import { memberAt, SLICE_REQUEST } from "../../support/exchange-pair.js";

/** A proxy to an address that can stop forwarding without closing, like a broken network. */
async function silencedWayTo(address: string) {
  const { host, port } = parseHostPort(address);
  const sockets: Socket[] = [];
  const way = createServer((near) => {
    const far = connect(port, host);
    for (const socket of [near, far]) socket.on("error", () => undefined);
    near.pipe(far);
    far.pipe(near);
    sockets.push(near, far);
  });
  way.listen(0, "127.0.0.1");
  await once(way, "listening");
  return {
    address: `127.0.0.1:${(way.address() as AddressInfo).port}`,
    silence: () => {
      for (const socket of sockets) socket.unpipe().pause();
    },
    close: () => {
      for (const socket of sockets) socket.destroy();
      way.close();
    },
  };
}

test("a node stops working for a puller that it can no longer reach", { timeout: 60_000 }, async () => {
  const [puller, server] = [new GrpcExchange(), new GrpcExchange()];
  const listener = await openGrpcServer("127.0.0.1:0", server.server);
  const way = await silencedWayTo(listener.address);
  const withdrawn = new Promise<void>((resolve) => {
    server.start({
      onWho: () => ({ id: nodeId("server"), cluster: "" }),
      onPull: () => {
        way.silence();
        return resolve;
      },
      onReplicate: () => undefined,
      onFetchRecord: () => undefined,
      onDescribe: () => undefined,
    });
  });
  puller.pull(memberAt(way.address), SLICE_REQUEST, {
    onProgress: () => undefined,
    onPartial: () => expect.fail("nothing is given"),
    onFailure: () => undefined,
  });
  await withdrawn;
  way.close();
  puller.close();
  await listener.stop(0);
});
