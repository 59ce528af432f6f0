import { formatHostPort, isLoopback, parseHostPort } from "../../base/host-port.js";
import { chooseHost, ownInterfaces } from "../../node/settings/own-host.js";

/**
 * Explains how to make a loopback listener reachable from other machines. Returns undefined for any other listener.
 * `ownHost` is this machine's address, or a loopback address if it has no other.
 */
export function loopbackNote(listen: string, ownHost = chooseHost(ownInterfaces())): string | undefined {
  const { host, port } = parseHostPort(listen);
  if (!isLoopback(host)) return undefined;
  const suggested = isLoopback(ownHost) ? `HOST:${port}` : formatHostPort({ host: ownHost, port });
  return `${listen} is reachable only from this machine. To add others, restart the node with --listen ${suggested}, then run: logmr cluster token`;
}
