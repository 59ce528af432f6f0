/** A TCP proxy that can simulate dropped packets: connections stay open, but no data passes. */

import { connect, createServer, type Server, type Socket } from "node:net";

export class SilentProxy {
  readonly #sockets = new Set<Socket>();
  readonly #servers: Server[] = [];
  #isSilent = false;

  /** Accepts connections at `host` and `port`, and forwards them to the same port on `target`. */
  async forward(host: string, port: number, target: string): Promise<void> {
    const server = createServer({ allowHalfOpen: true }, (inner) => {
      this.#sockets.add(inner);
      if (this.#isSilent) return;
      const outer = connect({ host: target, port, allowHalfOpen: true });
      this.#sockets.add(outer);
      for (const [from, to] of [
        [inner, outer],
        [outer, inner],
      ] as const) {
        from.pipe(to);
        from.on("error", () => to.destroy());
      }
    });
    this.#servers.push(server);
    await new Promise<void>((resolve, reject) => server.once("error", reject).listen(port, host, resolve));
  }

  /** Stops forwarding without closing any connection. */
  fallSilent(): void {
    this.#isSilent = true;
    for (const socket of this.#sockets) {
      socket.unpipe();
      socket.pause();
    }
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
