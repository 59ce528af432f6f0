/**
 * Reserves ports for servers that restart or start late. A port that the system picks can go to any listener or outgoing connection
 * while it is closed. These are below the ephemeral range, and a process claims a block of them by listening on its first port.
 */

import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";

/** The ephemeral range starts at 32768 on Linux, and higher elsewhere. */
const FIRST_PORT = 20_000;
const BLOCKS = 300;
const BLOCK_PORTS = 32;
const MAX_ATTEMPTS = 1000;

const unused: number[] = [];

/** Resolves with undefined if the port is taken. */
function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((resolve) =>
    server.once("error", () => resolve(undefined)).listen(port, "127.0.0.1", () => resolve(server)),
  );
}

async function claimBlock(): Promise<void> {
  const first = FIRST_PORT + randomInt(BLOCKS) * BLOCK_PORTS;
  const claim = await listenOn(first);
  if (claim === undefined) return;
  claim.unref();
  for (let offset = 1; offset < BLOCK_PORTS; offset += 1) unused.push(first + offset);
}

/** Returns a free loopback port that no other test gets until this process exits. */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const port = unused.pop();
    if (port === undefined) {
      await claimBlock();
      continue;
    }
    const probe = await listenOn(port);
    if (probe !== undefined) return await new Promise((resolve) => probe.close(() => resolve(port)));
  }
  throw new Error(`no loopback port from ${FIRST_PORT} to ${FIRST_PORT + BLOCKS * BLOCK_PORTS} is free`);
}

/** Returns the addresses for a node that will restart on them. */
export async function reservedAddresses(): Promise<Record<"listen" | "grpc" | "http", string>> {
  const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
  return { listen: await address(), grpc: await address(), http: await address() };
}

/** Like {@link reservedAddresses}, as flags. */
export const reservedListeners = async (): Promise<string[]> =>
  Object.entries(await reservedAddresses()).flatMap(([name, address]) => [`--${name}`, address]);
