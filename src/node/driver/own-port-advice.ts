/** What a node logs when other members cannot connect to it. */

import { formatHostPort, isLoopback, parseHostPort } from "../../base/host-port.js";
import type { NodeDescription } from "../../cluster/member.js";
import { LARGE_PACKETS_DROPPED, MTU_REMEDY, type PortProblem } from "../../cluster/reachability/blocked-port.js";

/** Says what the node advertised, from where it was seen, and which flag or firewall rule helps. */
export function ownPortAdvice(
  { why, cameFrom }: PortProblem,
  { listen, grpc }: Pick<NodeDescription, "listen" | "grpc">,
): string {
  const { host, port } = parseHostPort(listen);
  const facts = `It advertises ${listen} and ${grpc}, and its connections come from ${cameFrom ?? host}.`;
  if (why === LARGE_PACKETS_DROPPED) return `${facts} ${MTU_REMEDY}`;
  const firewall = `Allow TCP ports ${port} and ${parseHostPort(grpc).port} from all members in the firewall`;
  if (cameFrom === undefined) return `${facts} ${firewall}.`;
  const flags = `--listen ${formatHostPort({ host: cameFrom, port })}, or behind NAT, forward both ports and pass --advertise ${cameFrom}`;
  return isLoopback(host) && !isLoopback(cameFrom)
    ? `${facts} A loopback address is reachable only from this machine. Pass ${flags}.`
    : `${facts} ${firewall}. If the address is wrong, pass ${flags}.`;
}
