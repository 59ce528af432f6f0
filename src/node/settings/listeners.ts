/** Chooses the addresses that a node listens on and advertises, and refuses unsafe ones. */

import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import { formatHostPort, isLoopback, parseHostPort } from "../../base/host-port.js";
import { messageOf } from "../../base/message-of.js";
import type { Log } from "../../ports/log.js";
import { ConfigError, type NodeConfig } from "./config.js";
import { isSecured } from "./credentials.js";
import { chooseHost, ownInterfaces } from "./own-host.js";

export interface Listeners {
  readonly listen: string;
  readonly grpc: string;
  readonly http: string;
}

const DEFAULT_PORTS = { listen: 7400, grpc: 7401, http: 7402 } as const;
const ROUTE_RETRY_MS = 1_000;

/** No interface can be chosen yet. Lists the lookup or routing error of each seed. */
export interface UnresolvedSeeds {
  readonly unresolved: readonly string[];
}

/**
 * Resolves the listener addresses. The default host is loopback or, with seeds, the interface that routes to the first
 * seed with a route. Throws a {@link ConfigError} for a non-loopback listener without credentials or `--insecure`.
 */
export async function resolveListeners(
  config: NodeConfig,
  seeds: () => Promise<readonly string[]> = async () => config.join,
): Promise<Listeners | UnresolvedSeeds> {
  const host = config.listen === undefined ? await defaultHost(await seeds()) : parseHostPort(config.listen).host;
  if (typeof host !== "string") return host;
  const listen = config.listen ?? formatHostPort({ host, port: DEFAULT_PORTS.listen });
  const listeners = {
    listen,
    grpc: config.grpc ?? formatHostPort({ host, port: DEFAULT_PORTS.grpc }),
    http: config.http ?? formatHostPort({ host, port: DEFAULT_PORTS.http }),
  };
  if (!isSecured(config) && !config.insecure) await refuseOpenListeners(listeners);
  return listeners;
}

async function refuseOpenListeners(listeners: Listeners): Promise<void> {
  for (const [name, address] of Object.entries(listeners)) {
    const { host } = parseHostPort(address);
    const addresses = isLoopback(host) ? [] : await lookup(host, { all: true });
    if (addresses.every((found) => isLoopback(found.address))) continue;
    throw new ConfigError(
      "insecure-listener",
      `refusing to listen on ${address} (--${name}) without credentials; pass --new-cluster (first node), --token TOKEN ` +
        "(other nodes), or --insecure to let anyone who can connect read the logs",
    );
  }
}

async function defaultHost(seeds: readonly string[]): Promise<string | UnresolvedSeeds> {
  if (seeds.length === 0) return "127.0.0.1";
  const unresolved: string[] = [];
  for (const seed of seeds) {
    try {
      return await hostThatReaches(seed);
    } catch (error) {
      unresolved.push(`${seed}: ${messageOf(error)}`);
    }
  }
  return { unresolved };
}

/** The address resolves, but no interface leads to it. */
class NoRouteError extends Error {}

/** Returns the source address of the route to `address`. No packet is sent. */
async function hostThatReaches(address: string): Promise<string> {
  const { host, port } = parseHostPort(address);
  const found = await lookup(host);
  const socket = createSocket(found.family === 6 ? "udp6" : "udp4");
  try {
    socket.connect(port, found.address);
    await once(socket, "connect");
    return socket.address().address;
  } catch (cause) {
    throw new NoRouteError(messageOf(cause), { cause });
  } finally {
    socket.close();
  }
}

interface AdvertiseOptions {
  /** The peer-to-peer addresses of the members from the node's previous run. */
  readonly formerPeers?: readonly string[];
  readonly log?: Log;
}

/**
 * Returns the addresses to advertise: `--advertise`, the listener's host, or a concrete address for a wildcard. A node
 * with peers waits for the network, because it keeps these addresses until it restarts.
 */
export async function advertised(
  bound: Listeners,
  config: NodeConfig,
  { formerPeers = [], log }: AdvertiseOptions = {},
): Promise<Listeners> {
  const awaitHost = async (): Promise<string> => {
    for (;;) {
      const host = await reachableHost(config.join, formerPeers);
      if (host !== undefined) return host;
      log?.warn({ join: config.join }, "No route to the other members; retrying. To start anyway, set --advertise");
      await setTimeout(ROUTE_RETRY_MS);
    }
  };
  const advertise = async (address: string): Promise<string> => {
    const { host, port } = parseHostPort(address);
    const isWildcard = host === "0.0.0.0" || host === "::";
    return formatHostPort({ host: config.advertise ?? (isWildcard ? await awaitHost() : host), port });
  };
  return {
    listen: await advertise(bound.listen),
    grpc: await advertise(bound.grpc),
    http: await advertise(bound.http),
  };
}

/** Returns undefined if the node has peers on other machines, and the network that leads to them is down. */
async function reachableHost(seeds: readonly string[], formerPeers: readonly string[]): Promise<string | undefined> {
  const failures: unknown[] = [];
  for (const seed of seeds) {
    try {
      return await hostThatReaches(seed);
    } catch (error) {
      failures.push(error);
    }
  }
  if (failures.length > 0 && failures.every((error) => error instanceof NoRouteError)) return undefined;
  const host = chooseHost(ownInterfaces());
  const hasRemotePeers = [...seeds, ...formerPeers].some((peer) => !isLoopback(parseHostPort(peer).host));
  return hasRemotePeers && isLoopback(host) ? undefined : host;
}
