/** Runs all nodes on 127.0.0.1 when namespaces are unavailable. Links and disks cannot fail. */

import { freePort } from "../../../test/support/ports.js";
import type { Host, NodeAddresses } from "./host.js";

/** Picks free ports for the nodes, which keep them across restarts. */
export async function openLoopback(nodes: number): Promise<Host> {
  const ports: number[] = [];
  while (ports.length < nodes * 3) ports.push(await freePort());
  const address = (index: number): string => `127.0.0.1:${ports[index] ?? 0}`;
  return {
    name: "loopback",
    links: undefined,
    addressesOf: (node): NodeAddresses => ({
      listen: address(node * 3),
      grpc: address(node * 3 + 1),
      http: address(node * 3 + 2),
    }),
    commandOf: () => [],
    mountDisk: async () => false,
    unmountDisk: async () => undefined,
  };
}
