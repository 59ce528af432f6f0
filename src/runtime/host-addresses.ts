/** Resolves host names, and compares them with this machine's addresses. */

import { lookup } from "node:dns/promises";
import { networkInterfaces } from "node:os";
import { isLoopback } from "../base/host-port.js";

export const isWildcard = (host: string): boolean => host === "0.0.0.0" || host === "::";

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
