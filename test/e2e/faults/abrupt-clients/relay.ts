/** Relays one connection on loopback, so that it can be stalled or cut at any byte, even inside a TLS record. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { isHostPort, parseHostPort } from "../../../../src/base/host-port.js";

export interface Relay {
  readonly port: number;
  /** Stops reading what the server sends. */
  stall(): void;
  /** Closes the connection to the server: with a FIN after the pending data, by closing the socket, or with a RST. */
  cut(how: "end" | "close" | "reset"): void;
  /** Releases both sockets. */
  close(): void;
}

const ignore = (): void => undefined;

/** `address` is `HOST:PORT` or the path of a Unix socket. The connection closes after `maxBytes` from the client. */
export async function openRelay(address: string, maxBytes: number): Promise<Relay> {
  const isTcp = isHostPort(address);
  const server = connect(isTcp ? { ...parseHostPort(address), noDelay: true } : { path: address }).on("error", ignore);
  let client: Socket | undefined;
  let leftBytes = maxBytes;
  const listener = createServer({ noDelay: true }, (socket) => {
    client = socket.on("error", ignore).on("data", (data: Buffer) => {
      if (server.writable) server.write(data.subarray(0, leftBytes));
      leftBytes = Math.max(0, leftBytes - data.length);
      if (leftBytes === 0) server.end();
    });
    server.pipe(socket.on("end", () => server.end()));
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  return {
    port: (listener.address() as AddressInfo).port,
    stall: () => void server.unpipe().pause(),
    cut(how) {
      if (how === "end") server.end();
      else if (how === "reset" && isTcp && server.readyState === "open") server.resetAndDestroy();
      else server.destroy();
    },
    close() {
      server.destroy();
      client?.destroy();
      listener.close();
    },
  };
}
