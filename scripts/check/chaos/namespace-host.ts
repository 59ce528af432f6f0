/**
 * Runs each node in its own network namespace, with this process's namespace as the router. All traffic between nodes
 * passes the router, where the rule `from A to B blackhole` silently drops one direction, including open connections.
 * Token buckets at both ends slow a link down.
 *
 * The namespaces and disks are mounts in this process's private mount namespace, so they disappear however the process
 * ends.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Host, Links } from "./host.js";
import { runCommand } from "./run-command.js";

const PORTS = { listen: 7400, grpc: 7401, http: 7402 } as const;
/** The bucket holds one large frame and a few small ones. Packets queued for longer than QUEUE_MS are dropped. */
const BURST_BYTES = 32 * 1024;
const QUEUE_MS = 400;

const hostOf = (node: number): string => `10.77.${node + 1}.2`;
const routerOf = (node: number): string => `10.77.${node + 1}.1`;
const deviceOf = (node: number): string => `node${node}`;

/** Must be called in private network and mount namespaces. See {@link enterNamespaces}. */
export async function openNamespaces(directory: string, nodes: number): Promise<Host> {
  mkdirSync(directory, { recursive: true });
  await runCommand("ip", ["link", "set", "lo", "up"]);
  writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
  const namespaceOf = (node: number): string => join(directory, deviceOf(node));
  for (let node = 0; node < nodes; node += 1) await openLink(node, namespaceOf(node));
  return {
    name: "namespaces",
    links: linksOf(namespaceOf),
    addressesOf: (node) => ({
      listen: `${hostOf(node)}:${PORTS.listen}`,
      grpc: `${hostOf(node)}:${PORTS.grpc}`,
      http: `${hostOf(node)}:${PORTS.http}`,
    }),
    commandOf: (node) => ["nsenter", `--net=${namespaceOf(node)}`],
    mountDisk: async (disk, bytes) => {
      mkdirSync(disk, { recursive: true });
      await runCommand("mount", ["-t", "tmpfs", "-o", `size=${bytes}`, "tmpfs", disk]);
      return true;
    },
    unmountDisk: async (disk) => {
      await runCommand("umount", ["--lazy", disk]);
    },
  };
}

async function openLink(node: number, namespace: string): Promise<void> {
  writeFileSync(namespace, "");
  await runCommand("unshare", [`--net=${namespace}`, "true"]);
  const peer = ["type", "veth", "peer", "name", "eth0", "netns", namespace];
  await runCommand("ip", ["link", "add", deviceOf(node), ...peer]);
  await runCommand(
    "ip",
    ["-batch", "-"],
    `addr add ${routerOf(node)}/24 dev ${deviceOf(node)}\nlink set ${deviceOf(node)} up\n`,
  );
  await runCommand(
    "nsenter",
    [`--net=${namespace}`, "ip", "-batch", "-"],
    `link set lo up\naddr add ${hostOf(node)}/24 dev eth0\nlink set eth0 up\nroute add default via ${routerOf(node)}\n`,
  );
}

function linksOf(namespaceOf: (node: number) => string): Links {
  const selectorOf = (from: number, to: number, port?: keyof typeof PORTS): string => {
    // Deleting a rule matches only the given fields, so without a priority it could remove the rule for a port.
    const only = port === undefined ? "priority 1" : `priority 2 ipproto tcp dport ${PORTS[port]}`;
    return `from ${hostOf(from)} to ${hostOf(to)} ${only}`;
  };
  const shaping = (node: number, end: "router" | "node", verb: "replace" | "del", bucket: readonly string[]) => {
    const device = end === "router" ? deviceOf(node) : "eth0";
    const shape = ["tc", "qdisc", verb, "dev", device, "root", ...bucket];
    const [command = "", ...args] = end === "router" ? shape : ["nsenter", `--net=${namespaceOf(node)}`, ...shape];
    return runCommand(command, args);
  };
  /** Number of active faults that cut each direction. */
  const cuts = new Map<string, number>();
  let changing: Promise<unknown> = Promise.resolve();
  const change = async (verb: "add" | "del", selector: string): Promise<void> => {
    const before = cuts.get(selector) ?? 0;
    const after = before + (verb === "add" ? 1 : -1);
    cuts.set(selector, after);
    if (before === 0 || after === 0)
      changing = changing.then(() => runCommand("ip", ["rule", verb, ...selector.split(" "), "blackhole"]));
    await changing;
  };
  return {
    cut: (...link) => change("add", selectorOf(...link)),
    restore: (...link) => change("del", selectorOf(...link)),
    limitBandwidth: async (node, bitsPerSecond) => {
      const bucket = ["tbf", "rate", `${bitsPerSecond}bit`, "burst", `${BURST_BYTES}`, "latency", `${QUEUE_MS}ms`];
      await shaping(node, "router", "replace", bucket);
      await shaping(node, "node", "replace", bucket);
    },
    restoreBandwidth: async (node) => {
      await shaping(node, "router", "del", []);
      await shaping(node, "node", "del", []);
    },
  };
}
