/** Forwards connections to a port on loopback, except during an outage. */

import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface OutageProxy {
  readonly port: number;
  /** An outage resets all connections, and each new one. */
  setDown(isDown: boolean): void;
  close(): void;
}

export async function startOutageProxy(target: number, host = "127.0.0.1"): Promise<OutageProxy> {
  const sockets = new Set<Socket>();
  let isDown = false;
  const server = createServer((client) => {
    if (isDown) return void client.resetAndDestroy();
    const upstream = connect(target, "127.0.0.1");
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from);
      from.pipe(to);
      from.on("error", () => to.destroy()).on("close", () => sockets.delete(from));
    }
  });
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  const setDown = (down: boolean): void => {
    isDown = down;
    if (down) for (const socket of sockets) socket.destroy();
  };
  const close = (): void => {
    setDown(true);
    server.close();
  };
  return { port: (server.address() as AddressInfo).port, setDown, close };
}
