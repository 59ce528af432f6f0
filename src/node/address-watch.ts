/** Detects that a node's machine has lost the address that the node uses, as after a new DHCP lease. */

import { setTimeout as sleep } from "node:timers/promises";
import { isLoopback, parseHostPort } from "../base/host-port.js";
import type { Log } from "../ports/log.js";
import { addressesOfHost, interfaceWith, isWildcard } from "../runtime/host-addresses.js";
import { Seeds } from "./seeds.js";
import type { NodeConfig } from "./settings/config.js";
import { type Listeners, reachableHost, resolveListeners } from "./settings/listeners.js";

const CHECK_INTERVAL_MS = 10_000;

/**
 * Resolves with new listeners once the address is gone, and the same settings select another one on the same interface.
 * Another interface does not count, because an unplugged cable must not move a node to a public network. Resolves with
 * undefined if the node does not depend on an address of this machine.
 */
export async function addressChange(
  config: NodeConfig,
  { bound, shown }: Readonly<Record<"bound" | "shown", Listeners>>,
  log: Log,
  intervalMs = CHECK_INTERVAL_MS,
): Promise<Listeners | undefined> {
  const { host } = parseHostPort(bound.listen);
  if (isWildcard(host) && config.advertise !== undefined) return undefined;
  const [address = ""] = await addressesOfHost(isWildcard(host) ? parseHostPort(shown.listen).host : host);
  const device = isLoopback(address) ? undefined : interfaceWith(address);
  if (device === undefined) return undefined;
  for (let isReported = false; ; ) {
    await sleep(intervalMs, undefined, { ref: false });
    if (interfaceWith(address) !== undefined) {
      isReported = false;
      continue;
    }
    const next = await listenersOn(device, config, log).catch(() => undefined);
    if (next !== undefined) return next;
    if (!isReported)
      log.error(
        { address },
        "This machine no longer has the node's address; restore it, or correct --listen and restart the node",
      );
    isReported = true;
  }
}

async function listenersOn(device: string, config: NodeConfig, log: Log): Promise<Listeners | undefined> {
  const listeners = await resolveListeners(config, () => new Seeds(config, log).routeTargets());
  if ("unresolved" in listeners) return undefined;
  const { host } = parseHostPort(listeners.listen);
  const address = isWildcard(host) ? await reachableHost(host, config.join) : (await addressesOfHost(host))[0];
  return address !== undefined && interfaceWith(address) === device ? listeners : undefined;
}
