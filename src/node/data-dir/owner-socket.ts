/**
 * How the owner of a directory is found where its process id means nothing: in another container that has the same volume. It
 * listens on a socket in the directory, which a file system shows to all processes of its machine.
 */

import { rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { socketPath } from "./socket-path.js";

const SOCKET_FILE = "owner";

/** Whether a process of this machine listens there; one that is frozen does. */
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

/** Listens for those who ask, until it is called off. Where there can be no socket, nobody is told, and nothing else changes. */
export function showOwner(directory: string): Promise<() => void> {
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
