/** Gives each node a network namespace, so that a port can be blocked for one peer. */

import { parseHostPort } from "../../../src/base/host-port.js";
import type { Host } from "../chaos/host.js";
import { openNamespaces } from "../chaos/namespace-host.js";
import { runCommand } from "../chaos/run-command.js";

/** The address of the bucket and the webhook. A node needs 127.0.0.1 itself, for the tunnel to a relay. */
export const SERVICE_HOST = "127.0.0.2";

const ROUTE_LOOPBACK = "echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet";

function runOn(host: Host, node: number, script: string): Promise<string> {
  const [command = "", ...words] = [...host.commandOf(node), "bash", "-c", script];
  return runCommand(command, words);
}

/**
 * Must be called in private namespaces. On a full node, {@link SERVICE_HOST} leads to this process.
 * The restricted node comes last, and cannot reach it.
 */
export async function openNetwork(directory: string, nodes: number): Promise<Host> {
  const host = await openNamespaces(directory, nodes);
  await runCommand("sh", ["-c", ROUTE_LOOPBACK]);
  for (let node = 0; node < nodes - 1; node += 1)
    await runOn(host, node, `${ROUTE_LOOPBACK} && ip addr del 127.0.0.1/8 dev lo && ip addr add 127.0.0.1/32 dev lo`);
  return host;
}

/** Whether a connection from a node to `address` times out. */
export async function isDropped(host: Host, from: number, address: string): Promise<boolean> {
  const target = parseHostPort(address);
  const code = await runOn(host, from, `timeout 2 bash -c ': </dev/tcp/${target.host}/${target.port}'; echo $?`);
  return code.trim() === "124";
}
