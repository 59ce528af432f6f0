/**
 * Detects a directory's owner in another container with the same volume, where process ids are meaningless. The owner
 * listens on a Unix socket in the directory, which is visible across containers.
 */

import { rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { socketPath } from "../../transport/local/socket-path.js";

const SOCKET_FILE = "owner";

/** Whether a process is listening on the socket. A stopped process counts as listening. */
export function isOwned(directory: string): Promise<boolean> {
  const path = socketPath(directory, SOCKET_FILE);
  if (path === undefined) return Promise.resolve(false);
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}

/** Listens until the returned function is called. Does nothing if the socket cannot be created. */
export function listenAsOwner(directory: string): Promise<() => void> {
  const path = socketPath(directory, SOCKET_FILE);
  if (path === undefined) return Promise.resolve(() => undefined);
  rmSync(path, { force: true });
  const server = createServer((socket) => socket.destroy());
  const stop = (): void => void server.close();
  return new Promise((resolve) => {
    server.once("error", () => resolve(() => undefined));
    server.listen(path, () => resolve(stop)).unref();
  });
}
