/** Resolves host names, and compares them with this machine's addresses. */

import { lookup } from "node:dns/promises";
import { createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { type HostPort, isLoopback } from "../base/host-port.js";

export const isWildcard = (host: string): boolean => host === "0.0.0.0" || host === "::";

/** Replaces the IPv6 wildcard, which also accepts IPv4, with the IPv4 wildcard on a kernel without IPv6. */
export function withUsableWildcard(address: HostPort): Promise<HostPort> {
  if (address.host !== "::") return Promise.resolve(address);
  return new Promise((resolve) => {
    const probe = createServer().once("error", () => resolve({ ...address, host: "0.0.0.0" }));
    probe.listen({ host: address.host, port: 0 }, () => probe.close(() => resolve(address)));
  });
}

/** Returns the IP addresses of a host, or none if it does not resolve. */
export const addressesOfHost = async (host: string): Promise<readonly string[]> =>
  (await lookup(host, { all: true }).catch(() => [])).map(({ address }) => address);

/** Returns the address of a name that unexpectedly resolves to loopback. Debian maps a machine's name to 127.0.1.1. */
export async function loopbackAliasOf(host: string): Promise<string | undefined> {
  if (isLoopback(host) || /\blocalhost|^ip6-loopback$/i.test(host)) return undefined;
  const [first] = await addressesOfHost(host);
  return first !== undefined && isLoopback(first) ? first : undefined;
}

/** Returns the name of the running network interface that has an IP address. */
export const interfaceWith = (address: string): string | undefined =>
  Object.entries(networkInterfaces()).find(([, own]) => own?.some((each) => each.address === address))?.[0];
