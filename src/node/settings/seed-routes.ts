/** Finds the address of this machine that leads to a node's seeds. */

import { createSocket } from "node:dgram";
import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { isLoopback, parseHostPort } from "../../base/host-port.js";
import { messageOf } from "../../base/message-of.js";
import { loopbackAliasOf } from "../../runtime/host-addresses.js";

export interface SeedRoutes {
  /** The source address of the first route that is not through loopback. Later seeds are not examined. */
  remote?: string;
  /** The source address for a seed on loopback. */
  local?: string;
  /** Whether a seed is this machine's name, which resolves to loopback only here. */
  hasOwnName: boolean;
  /** `isUnrouted` means that the seed resolves, but that no interface leads to it. */
  readonly failures: { readonly text: string; readonly isUnrouted: boolean }[];
}

/** Sends no packet, apart from DNS lookups. With `needsIpv4`, the seeds' IPv6 addresses are ignored. */
export async function seedRoutes(seeds: readonly string[], needsIpv4 = false): Promise<Readonly<SeedRoutes>> {
  const routes: SeedRoutes = { hasOwnName: false, failures: [] };
  for (const seed of seeds) {
    let targets: readonly LookupAddress[] = [];
    try {
      const { host, port } = parseHostPort(seed);
      targets = (await lookup(host, { all: true })).filter(({ family }) => family === 4 || !needsIpv4);
      const source = await sourceFor(targets, port);
      if (!isLoopback(source)) return { ...routes, remote: source };
      routes.local ??= source;
      routes.hasOwnName ||= (await loopbackAliasOf(host)) !== undefined;
    } catch (error) {
      routes.failures.push({ text: `${seed}: ${messageOf(error)}`, isUnrouted: targets.length > 0 });
    }
  }
  return routes;
}

/** Returns the source address for the first target that has a route. */
async function sourceFor(targets: readonly LookupAddress[], port: number): Promise<string> {
  let failure: unknown = new Error("no IPv4 address");
  for (const { address, family } of targets) {
    const socket = createSocket(family === 6 ? "udp6" : "udp4");
    try {
      socket.connect(port, address);
      await once(socket, "connect");
      return socket.address().address;
    } catch (error) {
      failure = error;
    } finally {
      socket.close();
    }
  }
  throw failure;
}
