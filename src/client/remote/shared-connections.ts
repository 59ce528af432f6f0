/**
 * Lets the requests of a console share their connections. A new one costs a node a probe, a handshake and a member list, which is
 * more than refusing a query, and takes a node that is short of CPU many seconds.
 */

import { isSocketAddress } from "../../transport/grpc/node-address.js";
import { actingPerson } from "./acting.js";
import { NodeClientError, type NodeRefusal } from "./node-client.js";
import type { RoamingClient } from "./roaming-client.js";

/** A new connection uses the current certificate and member list. The admin socket needs no certificate. */
const MAX_AGE_MS = { network: 60_000, socket: 3_600_000 };
/** After these, another connection may succeed. */
const CONNECTION_ERRORS: readonly NodeRefusal[] = ["unreachable", "unavailable", "forbidden"];

interface Shared {
  readonly client: Promise<RoamingClient>;
  readonly timer: NodeJS.Timeout;
  users: number;
}

export class SharedConnections {
  /** By the first address and the person's certificate, so that no call has the rights of another person. */
  readonly #shared = new Map<string, Shared>();

  /** Runs `use` with the acting person's connection to the comma-separated addresses. `connect` opens one if there is none. */
  async use<Result>(
    node: string,
    connect: () => Promise<RoamingClient>,
    use: (client: RoamingClient) => Promise<Result>,
  ): Promise<Result> {
    const [first = ""] = node.split(",");
    const key = JSON.stringify([first, actingPerson()?.certificate]);
    const shared = this.#shared.get(key) ?? this.#open(key, connect, isSocketAddress(first));
    shared.users += 1;
    let isConnected = false;
    try {
      const client = await shared.client;
      isConnected = true;
      return await use(client);
    } catch (error) {
      if (!isConnected || (error instanceof NodeClientError && CONNECTION_ERRORS.includes(error.code)))
        this.#retire(key, shared);
      throw error;
    } finally {
      shared.users -= 1;
      this.#closeIfUnused(key, shared);
    }
  }

  #open(key: string, connect: () => Promise<RoamingClient>, isSocket: boolean): Shared {
    const timer = setTimeout(() => this.#retire(key, shared), MAX_AGE_MS[isSocket ? "socket" : "network"]).unref();
    const shared = { client: connect(), timer, users: 0 };
    this.#shared.set(key, shared);
    return shared;
  }

  /** Later requests open a new connection. */
  #retire(key: string, shared: Shared): void {
    clearTimeout(shared.timer);
    if (this.#shared.get(key) === shared) this.#shared.delete(key);
    this.#closeIfUnused(key, shared);
  }

  #closeIfUnused(key: string, shared: Shared): void {
    if (shared.users > 0 || this.#shared.get(key) === shared) return;
    // Its users have received the failure to connect.
    shared.client.then((client) => client.close()).catch(() => undefined);
  }
}
