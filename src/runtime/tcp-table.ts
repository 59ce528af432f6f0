/**
 * Reads Linux's table of TCP sockets, which names the user of each. See
 * https://docs.kernel.org/networking/proc_net_tcp.html. Other systems have an empty table.
 */

import { SocketAddress } from "node:net";
import { endianness } from "node:os";
import type { HostPort } from "../base/host-port.js";
import { readTextOrEmpty } from "./cgroup-limits.js";

export interface TcpSocket {
  /** Hosts are IP addresses in the form of {@link plainAddress}. */
  readonly local: HostPort;
  readonly remote: HostPort;
  readonly isListening: boolean;
  readonly uid: number;
}

const TABLES = ["/proc/self/net/tcp", "/proc/self/net/tcp6"];
const LISTEN_STATE = "0A";

/** Returns the sockets that a process holds open on the local port `port`. */
export const socketsOnPort = (port: number): readonly TcpSocket[] =>
  TABLES.flatMap((path) => parseTcpTable(readTextOrEmpty(path), port));

/**
 * Parses the rows with the local port `port`:
 *
 *     sl  local_address rem_address   st tx_queue:rx_queue tr:when     retrnsmt  uid timeout inode
 *      4: 0100007F:A2C4 0100007F:1CE9 01 00000000:00000000 00:00000000 00000000 1000       0 52311 1 …
 *
 * Omits rows without an inode. Their process has closed the socket, and their uid may be 0 whoever that was.
 */
export function parseTcpTable(table: string, port: number): readonly TcpSocket[] {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const rows = table.split("\n").filter((row) => row.includes(`${suffix} `));
  return rows.flatMap((row) => {
    const [, local = "", remote = "", state, , , , uid, , inode] = row.trim().split(/ +/);
    if (!local.endsWith(suffix) || inode === "0") return [];
    return {
      local: parseEndpoint(local),
      remote: parseEndpoint(remote),
      isListening: state === LISTEN_STATE,
      uid: Number(uid),
    };
  });
}

/** The address consists of 32-bit words in the machine's byte order. */
function parseEndpoint(text: string): HostPort {
  const [address = "", port = ""] = text.split(":");
  const bytes = Buffer.from(address, "hex");
  if (endianness() === "LE") bytes.swap32();
  const host = bytes.length === 4 ? bytes.join(".") : bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:");
  return { host: plainAddress(host), port: Number.parseInt(port, 16) };
}

/** Returns the shortest form of an IP address. An IPv4 address that is mapped to IPv6 becomes `127.0.0.1`. */
export function plainAddress(address: string): string {
  if (!address.includes(":")) return address;
  return new SocketAddress({ address, family: "ipv6" }).address.replace(/^::ffff:(?=\d+\.)/, "");
}
