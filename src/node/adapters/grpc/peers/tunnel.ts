/** Both ends of `Exchange.Carry`, which relays a connection to a member through a third node. TLS runs from end to end. */

import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Readable, Writable } from "node:stream";
import { status } from "@grpc/grpc-js";
import type { NodeId } from "../../../../base/ids.js";
import type { CarryRequest, ExchangeClient, ExchangeServer } from "../../../../generated/logmr/v1/exchange.js";
import { connectOptions } from "../../../../transport/grpc/node-address.js";
import type { LocalUsers } from "../../../security/local-users.js";

/** A connection that has received nothing by then is closed, so that the next one can use another relay. */
const FIRST_BYTE_MS = 10_000;
/** Each feed of a tail has a connection of its own. */
const MAX_CONNECTIONS = 1024;

/** A port on loopback whose connections lead to one member. gRPC clients cannot be given a connection, only an address. */
export class Tunnel {
  readonly #server: Server;

  /**
   * `openRelay` is called for each connection, and returns a new client of the current relay. The member sees the relay's user, so
   * `localUsers` must be checked here.
   */
  constructor(member: NodeId, openRelay: () => ExchangeClient | undefined, localUsers?: LocalUsers) {
    this.#server = createServer((socket) => {
      const relay = localUsers?.permitsClient(socket) === false ? undefined : openRelay();
      if (relay === undefined) return void socket.destroy();
      const call = relay.carry();
      call.write({ member, data: Buffer.alloc(0) });
      splice(socket.unref(), call, () => {
        call.cancel();
        relay.close();
      });
    });
    this.#server.maxConnections = MAX_CONNECTIONS;
    // Without a port, calls go directly, and fail as they would have.
    this.#server
      .on("error", () => undefined)
      .listen(0, "127.0.0.1")
      .unref();
  }

  /** Undefined until it listens. */
  get address(): string | undefined {
    const bound = this.#server.address() as AddressInfo | null;
    return bound === null ? undefined : `127.0.0.1:${bound.port}`;
  }

  /** Open connections continue. */
  close(): void {
    this.#server.close();
  }
}

/** `addressOf` returns the gRPC address of a running member, so that a caller can reach nothing else through this node. */
export function serveCarry(
  call: Parameters<ExchangeServer["carry"]>[0],
  addressOf: (member: string) => string | undefined,
): void {
  const refuse = (): unknown =>
    call.emit("error", { code: status.NOT_FOUND, details: "the target is not a running member" });
  call.once("end", refuse).once("data", ({ member, data }: CarryRequest) => {
    call.off("end", refuse);
    const address = addressOf(member);
    if (address === undefined) return void refuse();
    const socket = connect(connectOptions(address));
    socket.write(data);
    splice(socket, call, () => call.end());
  });
}

/** Copies bytes in both directions, with backpressure, until either side ends. */
function splice(socket: Socket, call: Readable & Writable, onClosed: () => void): void {
  const close = (): unknown => socket.destroy();
  const timer = setTimeout(
    () => (socket.bytesRead === 0 || socket.bytesWritten === 0) && close(),
    FIRST_BYTE_MS,
  ).unref();
  socket.setNoDelay();
  socket.on("data", (data) => call.write({ member: "", data }) || socket.pause()).on("drain", () => call.resume());
  call
    .on("data", ({ data }: { data: Buffer }) => socket.write(data) || call.pause())
    .on("drain", () => socket.resume());
  call
    .on("end", () => socket.end(close))
    .on("cancelled", close)
    .on("error", close);
  socket.on("error", close).once("close", () => {
    clearTimeout(timer);
    onClosed();
  });
}
