/** Keeps a node without credentials from becoming a peer of another user's process, whichever side dials. */

import type { ConnectionGater, MultiaddrConnection, PeerId } from "@libp2p/interface";
import type { Multiaddr } from "@multiformats/multiaddr";
import { hostPortOf } from "../../../transport/libp2p/addresses.js";
import type { LocalUsers } from "../../security/local-users.js";

const OTHER_USER =
  "that node runs as another user; run both nodes as the same user, or create a secured cluster with --new-cluster";

export class LocalUserGater implements ConnectionGater {
  readonly #users: LocalUsers;
  #listening: readonly Multiaddr[] = [];

  constructor(users: LocalUsers) {
    this.#users = users;
  }

  /** Until this is called, inbound connections are refused. */
  listenOn(addresses: readonly Multiaddr[]): void {
    this.#listening = addresses;
  }

  denyInboundConnection({ remoteAddr }: MultiaddrConnection): boolean {
    const remote = hostPortOf(remoteAddr);
    return !this.#listening.some((address) => {
      const local = hostPortOf(address);
      return this.#users.permitsClient({
        localAddress: local?.host,
        localPort: local?.port,
        remoteAddress: remote?.host,
        remotePort: remote?.port,
      });
    });
  }

  denyOutboundEncryptedConnection(_peer: PeerId, { remoteAddr }: MultiaddrConnection): boolean {
    const server = hostPortOf(remoteAddr);
    return server === undefined || !this.#users.permitsServer(server);
  }

  /** Throws an error with the remedy if another user listens on one of the addresses. A refusal only closes the connection. */
  explainFailedDial(targets: readonly Multiaddr[]): void {
    const servers = targets.flatMap((target) => hostPortOf(target) ?? []);
    if (servers.some((server) => this.#users.isOtherUsers(server))) throw new Error(OTHER_USER);
  }
}
