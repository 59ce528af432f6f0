/**
 * Limits a node without credentials to its own user and root. Such a node listens only on loopback, so the kernel can name the user
 * at the other end of each connection.
 */

import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { type HostPort, isLoopback } from "../../base/host-port.js";
import { isWildcard } from "../../runtime/host-addresses.js";
import { plainAddress, socketsOnPort, type TcpSocket } from "../../runtime/tcp-table.js";

const ROOT_UID = 0;

/** The addresses of an accepted connection, as a `net.Socket` has them. The client is the remote end. */
export interface ConnectionEnds {
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
}

export class LocalUsers {
  readonly #ownUid: number;
  readonly #socketsOnPort: typeof socketsOnPort;

  constructor(ownUid: number, readSockets: typeof socketsOnPort = socketsOnPort) {
    this.#ownUid = ownUid;
    this.#socketsOnPort = readSockets;
  }

  /** Whether the client of an accepted connection is permitted. A client that has closed its socket is not. */
  permitsClient({ localAddress = "", localPort = 0, remoteAddress = "", remotePort = 0 }: ConnectionEnds): boolean {
    const client = { host: remoteAddress, port: remotePort };
    const server = { host: localAddress, port: localPort };
    const isClient = ({ local, remote }: TcpSocket): boolean => isSame(local, client) && isSame(remote, server);
    const find = (): TcpSocket | undefined => this.#socketsOnPort(client.port).find(isClient);
    // A read of the table can miss a row while other sockets close.
    const socket = find() ?? find();
    return socket !== undefined && this.#permits(socket);
  }

  /** Whether this node may become a peer of the process that listens on an IP address. Only loopback is checked. */
  permitsServer(server: HostPort): boolean {
    if (!isLoopback(server.host)) return true;
    const listeners = this.#listenersAt(server);
    return listeners.length > 0 && listeners.every((socket) => this.#permits(socket));
  }

  /** Whether a process of any other user, including root, listens on a loopback address. */
  isOtherUsers(server: HostPort): boolean {
    return isLoopback(server.host) && this.#listenersAt(server).some(({ uid }) => uid !== this.#ownUid);
  }

  #listenersAt(server: HostPort): readonly TcpSocket[] {
    return this.#socketsOnPort(server.port).filter(
      ({ isListening, local }) => isListening && (isWildcard(local.host) || isSame(local, server)),
    );
  }

  #permits({ uid }: TcpSocket): boolean {
    return uid === this.#ownUid || uid === ROOT_UID;
  }
}

const isSame = (listed: HostPort, { host, port }: HostPort): boolean =>
  listed.port === port && listed.host === plainAddress(host);

/** Returns undefined if the system does not name the user of a socket. `host` is one that the node listens on. */
export async function openLocalUsers(host: string): Promise<LocalUsers | undefined> {
  const ownUid = process.geteuid?.();
  if (ownUid === undefined) return undefined;
  const probe = createServer();
  await once(probe.listen(0, host), "listening");
  const isListed = socketsOnPort((probe.address() as AddressInfo).port).some(({ uid }) => uid === ownUid);
  probe.close();
  return isListed ? new LocalUsers(ownUid) : undefined;
}
