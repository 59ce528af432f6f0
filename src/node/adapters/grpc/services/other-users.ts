/** Refuses the gRPC calls of the machine's other users, on a node without credentials. Health checks stay open. */

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { ServerInterceptingCall, type ServerInterceptor } from "@grpc/grpc-js";
import { ACCEPTED_SOCKETS } from "../../../../transport/grpc/silent-connections.js";
import type { ConnectionEnds, LocalUsers } from "../../../security/local-users.js";
import { denied, refusedCall } from "./job-refusals.js";

const HEALTH_PREFIX = "/grpc.health.v1.Health/";
const PROBLEM =
  "this node has no credentials, so it serves only its own user and root; " +
  "run the command as one of them, or start the node with --new-cluster and sign in";

const keyOf = (ends: ConnectionEnds): string =>
  `${ends.localAddress} ${ends.localPort} ${ends.remoteAddress} ${ends.remotePort}`;

export class OtherUsers {
  readonly #users: LocalUsers;
  /** The open connections. A lookup reads all sockets of the machine, so each connection keeps its result. */
  readonly #connections = new Map<string, { isPermitted?: boolean }>();

  constructor(users: LocalUsers) {
    this.#users = users;
    subscribe(ACCEPTED_SOCKETS, this.#onAccepted);
  }

  readonly refuse: ServerInterceptor = ({ path }, call) => {
    if (path.startsWith(HEALTH_PREFIX) || this.#permits(call.getConnectionInfo()))
      return new ServerInterceptingCall(call);
    return refusedCall(call, denied(PROBLEM));
  };

  close(): void {
    unsubscribe(ACCEPTED_SOCKETS, this.#onAccepted);
  }

  readonly #onAccepted = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    if (socket.destroyed) return;
    const [key, connection] = [keyOf(socket), {}];
    this.#connections.set(key, connection);
    socket.once("close", () => this.#connections.get(key) === connection && this.#connections.delete(key));
  };

  #permits(ends: ConnectionEnds): boolean {
    const connection = this.#connections.get(keyOf(ends));
    if (connection === undefined) return false;
    connection.isPermitted ??= this.#users.permitsClient(ends);
    return connection.isPermitted;
  }
}
