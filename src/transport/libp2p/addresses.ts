/** Converts `HOST:PORT` to libp2p multiaddrs. */

import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { type Multiaddr, multiaddr } from "@multiformats/multiaddr";
import { parseHostPort } from "../../base/host-port.js";

/** Returns one multiaddr per address of the host. Throws if the name does not resolve. */
export async function resolveMultiaddrs(address: string): Promise<readonly Multiaddr[]> {
  const { host, port } = parseHostPort(address);
  const found = await lookup(host, { all: true });
  return found.map(({ address: ip }) => tcpMultiaddr(ip, port));
}

const tcpMultiaddr = (ip: string, port: number): Multiaddr =>
  multiaddr(`/${isIPv4(ip) ? "ip4" : "ip6"}/${ip}/tcp/${port}`);
