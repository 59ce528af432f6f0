/**
 * Re-executes this program in new network, mount and PID namespaces. All nodes, links and mounts disappear when the
 * inner process exits, even if it is killed.
 */

import { spawn, spawnSync } from "node:child_process";

/**
 * Environment variable that passes the work directory to the inner process. The outer process creates and removes it.
 */
const DIRECTORY = "CHAOS_DIRECTORY";

const UNSHARE = ["--net", "--mount", "--pid", "--fork", "--kill-child=SIGKILL", "--mount-proc"];
/** Operations that the run needs. They are tried before the program is re-executed. */
const PROBE = [
  "ip link set lo up",
  "ip rule add from 10.77.1.2 to 10.77.2.2 ipproto tcp dport 7401 blackhole",
  "ip link add trial0 type veth peer name trial1",
  "tc qdisc add dev trial0 root tbf rate 1mbit burst 32kb latency 400ms",
  "echo 1 > /proc/sys/net/ipv4/ip_forward",
  "mount -t tmpfs tmpfs /tmp",
].join(" && ");

/** Returns the work directory in the inner process, and undefined in the outer one. */
export const insideDirectory = (): string | undefined => process.env[DIRECTORY];

const unshareFlags = (): readonly string[] => (process.getuid?.() === 0 ? UNSHARE : [...UNSHARE, "--map-root-user"]);

/** Returns the reason why namespaces are unavailable, or undefined if they work. */
export function namespaceProblem(): string | undefined {
  const probe = spawnSync("unshare", [...unshareFlags(), "sh", "-c", PROBE], { encoding: "utf8" });
  if (probe.error !== undefined) return probe.error.message;
  if (probe.status === 0) return undefined;
  return probe.stderr.trim().split("\n").at(-1) ?? `the namespace check exited with ${probe.status}`;
}

/** Runs the same command in the namespaces and resolves with its exit code. Termination signals are forwarded. */
export function enterNamespaces(directory: string): Promise<number> {
  const command = [...unshareFlags(), process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  // The inner process exits when its stdin closes, however this process ends.
  const child = spawn("unshare", command, {
    stdio: ["pipe", "inherit", "inherit"],
    env: { ...process.env, [DIRECTORY]: directory },
    detached: true,
  });
  // The inner process has its own process group, so closing stdin is the only notification that it gets.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => child.stdin?.end());
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => resolve(code ?? 1));
  });
}

/** Calls `end` when the outer process exits or receives a termination signal. */
export function onOuterEnd(end: () => void): void {
  process.stdin.on("end", end).on("error", end).resume();
}
