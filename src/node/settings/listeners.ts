/** Chooses the addresses that a node listens on and advertises, and refuses unsafe ones. */

import { lookup } from "node:dns/promises";
import { isIPv6 } from "node:net";
import { setTimeout } from "node:timers/promises";
import { formatHostPort, isLoopback, parseHostPort } from "../../base/host-port.js";
import type { Log } from "../../ports/log.js";
import { interfaceWith, isWildcard, loopbackAliasOf, withUsableWildcard } from "../../runtime/host-addresses.js";
import { ConfigError, type NodeConfig } from "./config.js";
import { isSecured } from "./credentials.js";
import { chooseHost, ownInterfaces } from "./own-host.js";
import { seedRoutes } from "./seed-routes.js";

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
 * seed on another machine. Throws a {@link ConfigError} for a non-loopback listener without credentials or `--insecure`.
 */
export async function resolveListeners(
  config: NodeConfig,
  seeds: () => Promise<readonly string[]> = async () => config.join,
): Promise<Listeners | UnresolvedSeeds> {
  const mayBeOpen = isSecured(config) || config.insecure;
  const host =
    config.listen === undefined ? await defaultHost(await seeds(), mayBeOpen) : parseHostPort(config.listen).host;
  if (typeof host !== "string") return host;
  const addressOf = async (name: keyof Listeners): Promise<string> => {
    const address = config[name] ?? formatHostPort({ host, port: DEFAULT_PORTS[name] });
    const wanted = parseHostPort(address);
    if (isWildcard(wanted.host)) return await wildcardFor(address, config);
    if (!mayBeOpen || (await loopbackAliasOf(wanted.host)) === undefined) return address;
    // Members on other machines could never connect to it.
    return formatHostPort({ ...wanted, host: (await seedRoutes(await seeds())).remote ?? wanted.host });
  };
  const listeners = { listen: await addressOf("listen"), grpc: await addressOf("grpc"), http: await addressOf("http") };
  if (!mayBeOpen) await refuseOpenListeners(listeners);
  return listeners;
}

/** Returns the wildcard that covers `--advertise`, if that is an IPv6 address of this machine, as in a pod of an IPv6 cluster. */
async function wildcardFor(address: string, { advertise = "" }: NodeConfig): Promise<string> {
  const wanted = parseHostPort(address);
  const needsIpv6 = isIPv6(advertise) && interfaceWith(advertise) !== undefined;
  return formatHostPort(needsIpv6 ? { ...wanted, host: "::" } : await withUsableWildcard(wanted));
}

/** A restricted node listens at most on `--http`. */
export async function restrictedListeners({ http }: NodeConfig): Promise<Listeners> {
  return { listen: "", grpc: "", http: http ? formatHostPort(await withUsableWildcard(parseHostPort(http))) : "" };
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

async function defaultHost(seeds: readonly string[], mayBeOpen: boolean): Promise<string | UnresolvedSeeds> {
  if (seeds.length === 0) return "127.0.0.1";
  const { remote, local, hasOwnName, failures } = await seedRoutes(seeds);
  const unresolved = { unresolved: failures.map(({ text }) => text) };
  if (!mayBeOpen) return local ?? remote ?? unresolved;
  if (remote !== undefined || !hasOwnName) return remote ?? local ?? unresolved;
  const main = chooseHost(ownInterfaces());
  return isLoopback(main) && failures.length > 0 ? unresolved : main;
}

interface AdvertiseOptions {
  /** The peer-to-peer addresses of the members from the node's previous run. */
  readonly formerPeers?: readonly string[];
  readonly log?: Log;
}

/**
 * Returns the addresses to advertise: `--advertise`, the listener's host, or a concrete address for a wildcard. A node
 * with peers waits for the network.
 */
export async function advertised(
  bound: Listeners,
  config: NodeConfig,
  { formerPeers = [], log }: AdvertiseOptions = {},
): Promise<Listeners> {
  const awaitHost = async (wildcard: string): Promise<string> => {
    for (;;) {
      const host = await reachableHost(wildcard, config.join, formerPeers);
      if (host !== undefined) return host;
      const hint = wildcard === "::" ? "" : ". On an IPv6 network, listen on [::]";
      log?.warn(
        { join: config.join },
        `No route to the other members; retrying. To start anyway, set --advertise${hint}`,
      );
      await setTimeout(ROUTE_RETRY_MS);
    }
  };
  const advertise = async (address: string): Promise<string> => {
    const { host, port } = parseHostPort(address);
    return formatHostPort({ host: config.advertise ?? (isWildcard(host) ? await awaitHost(host) : host), port });
  };
  return {
    listen: await advertise(bound.listen),
    grpc: await advertise(bound.grpc),
    http: await advertise(bound.http),
  };
}

/** Returns undefined if the node has peers on other machines, and the network that leads to them is down. */
export async function reachableHost(
  wildcard: string,
  seeds: readonly string[],
  formerPeers: readonly string[] = [],
): Promise<string | undefined> {
  const needsIpv4 = wildcard === "0.0.0.0";
  const { remote, local, hasOwnName, failures } = await seedRoutes(seeds, needsIpv4);
  if (remote !== undefined || (local !== undefined && !hasOwnName)) return remote ?? local;
  if (failures.length > 0 && failures.every(({ isUnrouted }) => isUnrouted)) return undefined;
  const host = chooseHost(ownInterfaces(), needsIpv4);
  const peers = failures.length > 0 ? [...seeds, ...formerPeers] : formerPeers;
  if (!isLoopback(host) || peers.every((peer) => isLoopback(parseHostPort(peer).host))) return host;
  return (await seedRoutes(formerPeers, needsIpv4)).remote;
}

/** Returns a warning if a node is reachable only through loopback, although its settings do not say so. */
export async function loopbackWarning(
  bound: Listeners,
  shown: Listeners,
  seeds: readonly string[],
): Promise<string | undefined> {
  for (const flag of ["listen", "grpc"] as const) {
    const { host, port } = parseHostPort(bound[flag]);
    const alias = await loopbackAliasOf(host);
    if (alias !== undefined) {
      const main = chooseHost(ownInterfaces());
      const better = formatHostPort({ host: isLoopback(main) ? "ADDRESS" : main, port });
      return `${host} resolves to the loopback address ${alias}, so this node is reachable only from this machine; pass --${flag} ${better}`;
    }
    if (isWildcard(host) && isLoopback(parseHostPort(shown[flag]).host) && seeds.length === 0)
      return `This node advertises ${shown[flag]}, which is reachable only from this machine; pass --advertise ADDRESS`;
  }
  return undefined;
}
