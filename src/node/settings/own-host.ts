/** Chooses the address to advertise for a node that listens on all interfaces. */

import { existsSync } from "node:fs";
import { type NetworkInterfaceInfo, networkInterfaces } from "node:os";
import { readTextOrEmpty } from "../../runtime/cgroup-limits.js";

/** A network interface of this machine. */
export interface OwnInterface {
  readonly name: string;
  readonly addresses: readonly Pick<NetworkInterfaceInfo, "address" | "family" | "internal">[];
  /** A bridge may lead only to this machine's containers or virtual machines. */
  readonly isBridge: boolean;
  /** Whether the default route uses this interface. */
  readonly isDefault: boolean;
}

/** Link-local addresses are not routable. */
const LINK_LOCAL = /^(?:169\.254\.|fe80:)/i;

/** The names that container and virtual machine tools give to their private bridges. */
const PRIVATE_BRIDGE = /^(?:docker|br-[0-9a-f]{12}$|virbr|lx[cd]br|incusbr|cni|cbr|podman|nerdctl|kube)/;

/** Returns the address most likely to be reachable: that of the default route first, and that of a bridge last. */
export function chooseHost(interfaces: readonly OwnInterface[], needsIpv4 = false): string {
  const candidates = interfaces
    .filter(({ name, isBridge, isDefault }) => isDefault || !isBridge || !PRIVATE_BRIDGE.test(name))
    .sort(
      (left, right) =>
        Number(right.isDefault) - Number(left.isDefault) || Number(left.isBridge) - Number(right.isBridge),
    )
    .flatMap(({ addresses }) => addresses)
    .filter(({ internal, address }) => !internal && !LINK_LOCAL.test(address));
  const chosen = candidates.find(({ family }) => family === "IPv4") ?? (needsIpv4 ? undefined : candidates[0]);
  return chosen?.address ?? "127.0.0.1";
}

export function ownInterfaces(): readonly OwnInterface[] {
  // This file exists only on Linux.
  const byDefault = defaultInterface(readTextOrEmpty("/proc/net/route"));
  return Object.entries(networkInterfaces()).map(([name, addresses = []]) => ({
    name,
    addresses,
    isBridge: existsSync(`/sys/class/net/${name}/bridge`),
    isDefault: name === byDefault,
  }));
}

const DEFAULT_ROUTE = "00000000";

/** Parses /proc/net/route. Column 0 is the interface, 1 the destination, 6 the metric and 7 the mask. */
export function defaultInterface(routes: string): string | undefined {
  const rows = routes.split("\n").map((line) => line.trim().split(/\s+/));
  const defaults = rows.filter((row) => row[1] === DEFAULT_ROUTE && row[7] === DEFAULT_ROUTE);
  return defaults.sort((left, right) => Number(left[6]) - Number(right[6]))[0]?.[0];
}
