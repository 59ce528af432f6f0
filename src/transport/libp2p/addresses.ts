/** Converts between `HOST:PORT` and libp2p multiaddrs. */

import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { type Multiaddr, multiaddr } from "@multiformats/multiaddr";
import { type HostPort, parseHostPort } from "../../base/host-port.js";

/** Returns one multiaddr per address of the host. Throws if the name does not resolve. */
export async function resolveMultiaddrs(address: string): Promise<readonly Multiaddr[]> {
  const { host, port } = parseHostPort(address);
  const found = await lookup(host, { all: true });
  return found.map(({ address: ip }) => tcpMultiaddr(ip, port));
}

/** Parses `/ip4/10.0.0.1/tcp/7400`, with any suffix. */
export function hostPortOf(address: Multiaddr | string): HostPort | undefined {
  const [, host, port] = /^\/ip[46]\/([^/]+)\/tcp\/(\d+)/.exec(address.toString()) ?? [];
  return host === undefined ? undefined : { host, port: Number(port) };
}

const tcpMultiaddr = (ip: string, port: number): Multiaddr =>
  multiaddr(`/${isIPv4(ip) ? "ip4" : "ip6"}/${ip}/tcp/${port}`);
