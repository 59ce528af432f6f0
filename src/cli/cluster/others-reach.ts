import { formatHostPort, isLoopback, parseHostPort } from "../../base/host-port.js";
import { hostAmong, ownInterfaces } from "../../node/settings/own-host.js";

/**
 * Explains how to make a loopback listener reachable from other machines. Returns undefined for any other listener.
 * `ownHost` is this machine's address, or a loopback address if it has no other.
 */
export function unreachableNote(listen: string, ownHost = hostAmong(ownInterfaces())): string | undefined {
  const { host, port } = parseHostPort(listen);
  if (!isLoopback(host)) return undefined;
  const wanted = isLoopback(ownHost) ? `HOST:${port}` : formatHostPort({ host: ownHost, port });
  return `${listen} is reachable only from this machine. To add others, restart the node with --listen ${wanted}, then run: logmr cluster token`;
}
