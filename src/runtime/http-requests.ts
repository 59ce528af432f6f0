/** Serves HTTP requests so that an exception fails one request instead of the process. */

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";

export interface RequestHandler {
  respond(request: IncomingMessage, response: ServerResponse): Promise<void>;
  /** Writes the response for an error that `respond` threw before it sent the headers. */
  respondWithError(response: ServerResponse, error: unknown): void;
}

/** Call it once `server` is listening. Any other failure closes the request's connection. */
export function serveRequests(server: Server, handler: RequestHandler): void {
  // A failure to accept one connection, as when file descriptors run out, leaves the server listening.
  server.on("error", () => undefined);
  server.on("request", async (request, response) => {
    const close = (): void => void response.destroy();
    response.on("error", close);
    await handler
      .respond(request, response)
      // The client must not mistake a partial body for the whole result.
      .catch((error: unknown) => (response.headersSent ? close() : handler.respondWithError(response, error)))
      .catch(close);
  });
}

/** The responses of each connection that have not ended. */
const openResponses = new WeakMap<Socket, Set<AbortController>>();

/**
 * Returns a signal that is aborted when the response has ended or its connection has closed. The `close` event of the
 * response is not enough, because a pipelined response that is still queued never emits it.
 */
export function closeSignalOf({ socket }: IncomingMessage, response: ServerResponse): AbortSignal {
  const closed = new AbortController();
  const open = openResponses.get(socket) ?? watchConnection(socket);
  open.add(closed);
  response.once("close", () => {
    open.delete(closed);
    closed.abort();
  });
  return closed.signal;
}

function watchConnection(socket: Socket): Set<AbortController> {
  const open = new Set<AbortController>();
  openResponses.set(socket, open);
  socket.once("close", () => {
    for (const closed of open) closed.abort();
  });
  return open;
}
