/** Sends HTTPS requests through the tunnels of a proxy. */

import { once } from "node:events";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { HttpsProxyAgent } from "https-proxy-agent";

export class TunnelAgent extends HttpsProxyAgent<string> {
  /** Resolves after the TLS handshake. Rejects if that fails, or stalls for the agent's `timeout`. */
  override async connect(...parameters: Parameters<HttpsProxyAgent<string>["connect"]>): Promise<Socket> {
    const socket = await super.connect(...parameters);
    // Any other socket replays the proxy's refusal.
    if (!(socket instanceof TLSSocket)) return socket;
    // Node.js 24 fails a request whose socket has unread data, even if that is the server's part of the handshake.
    const timeOut = (): void =>
      void socket.destroy(Object.assign(new Error("the TLS handshake timed out"), { code: "ETIMEDOUT" }));
    await once(socket.once("timeout", timeOut), "secureConnect");
    return socket.off("timeout", timeOut);
  }
}
