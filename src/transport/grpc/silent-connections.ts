/**
 * Closes the connections of a gRPC server that have gone silent. Keepalive alone can leak a TLS connection: if the client
 * resets it during a write, Node's HTTP/2 session waits for that write forever, and never closes the socket.
 */

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { SERVER_KEEPALIVE } from "./channel.js";

/** grpc-js does not expose its sockets. See https://nodejs.org/api/diagnostics_channel.html#event-netserversocket. */
export const ACCEPTED_SOCKETS = "net.server.socket";
const SWEEP_MS = 5_000;
/** A live client answers a ping sooner. Counting sweeps instead of time spares the clients of a node that was frozen. */
const MAX_SILENT_SWEEPS = Math.ceil((SERVER_KEEPALIVE.intervalMs + SERVER_KEEPALIVE.timeoutMs) / SWEEP_MS) + 1;

/** Watches the connections that `port` accepts from now on, until the returned function is called. */
export function closeSilentConnections(port: number): () => void {
  const open = new Map<Socket, { bytesRead: number; silentSweeps: number }>();
  const onAccepted = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    if (socket.destroyed || socket.localPort !== port) return;
    open.set(socket, { bytesRead: 0, silentSweeps: 0 });
    socket.once("close", () => open.delete(socket));
  };
  const timer = setInterval(() => {
    for (const [socket, last] of open) {
      last.silentSweeps = socket.bytesRead === last.bytesRead ? last.silentSweeps + 1 : 0;
      last.bytesRead = socket.bytesRead;
      if (last.silentSweeps < MAX_SILENT_SWEEPS) continue;
      open.delete(socket);
      socket.destroy();
    }
  }, SWEEP_MS).unref();
  subscribe(ACCEPTED_SOCKETS, onAccepted);
  return () => {
    clearInterval(timer);
    unsubscribe(ACCEPTED_SOCKETS, onAccepted);
  };
}
