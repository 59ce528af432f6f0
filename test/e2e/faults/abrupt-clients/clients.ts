/** Clients that each open one connection, misbehave on it, and disconnect. */

import type { EventEmitter } from "node:events";
import { type ClientHttp2Session, connect as connectHttp2, constants } from "node:http2";
import { connect as connectTcp, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import type { RandomStream } from "../../../support/random-stream.js";
import { openRelay, type Relay } from "./relay.js";

export interface Client {
  /** `HOST:PORT`, or the path of a Unix socket. */
  readonly address: string;
  readonly tls: ConnectionOptions | undefined;
  readonly random: RandomStream;
  /** Runs `action` while the server is stopped, as on an overloaded machine. It then reads everything at once. */
  readonly whileFrozen?: ((action: () => Promise<void>) => Promise<void>) | undefined;
}

export interface Rpc {
  readonly path: string;
  readonly message: Buffer;
}

const CONNECT_TIMEOUT_MS = 5_000;
/** The last one outlasts the periodic work of a tail. */
const PAUSES_MS = [0, 0, 1, 5, 20, 100, 400, 2_500];
const ignore = (): void => undefined;

const pause = (random: RandomStream): Promise<void> => sleep(random.pick(PAUSES_MS));

/** Resolves on the event, or when the connection has failed. */
const untilEvent = (emitter: EventEmitter, event: string): Promise<void> =>
  new Promise((resolve) => {
    emitter.once(event, resolve).once("close", resolve);
    setTimeout(resolve, CONNECT_TIMEOUT_MS).unref();
  });

async function withConnection(
  { address, tls, random }: Client,
  protocol: "h2" | "http/1.1",
  use: (socket: Socket, relay: Relay) => Promise<void>,
): Promise<void> {
  // A handshake with a client certificate has about 1,500 bytes.
  const maxBytes = random.chance(0.15) ? random.integer(0, tls === undefined ? 300 : 2_500) : Number.POSITIVE_INFINITY;
  const relay = await openRelay(address, maxBytes);
  const endpoint = { host: "127.0.0.1", port: relay.port };
  const socket = tls ? connectTls({ ...tls, ...endpoint, ALPNProtocols: [protocol] }) : connectTcp(endpoint);
  try {
    await use(socket.on("error", ignore), relay);
    await pause(random);
  } finally {
    relay.close();
  }
}

/** Sends the requests, may stop reading, and disconnects. */
async function sendAndDisconnect({ random, whileFrozen }: Client, relay: Relay, send: () => Promise<void>) {
  const cut = (): void => relay.cut(random.pick(["end", "close", "reset"] as const));
  if (whileFrozen !== undefined) return await whileFrozen(() => send().then(cut));
  if (random.chance(0.3)) relay.stall();
  await send();
  await pause(random);
  cut();
}

/** Sends `request`, whole, truncated or pipelined. */
export const runHttpClient = (client: Client, request: string): Promise<void> =>
  withConnection(client, "http/1.1", async (socket, relay) => {
    const { random } = client;
    await untilEvent(socket.resume(), client.tls === undefined ? "connect" : "secureConnect");
    const text = random.pick([
      request,
      request,
      request.repeat(2),
      request.slice(0, random.integer(0, request.length)),
    ]);
    await sendAndDisconnect(client, relay, async () => {
      socket.write(text);
      await sleep(5);
    });
  });

export const runGrpcClient = (client: Client, calls: readonly Rpc[]): Promise<void> =>
  withConnection(client, "h2", async (socket, relay) => {
    const { random } = client;
    const session = connectHttp2("http://localhost", { createConnection: () => socket }).on("error", ignore);
    await untilEvent(session, "remoteSettings");
    await sendAndDisconnect(client, relay, async () => {
      for (const call of calls) {
        if (session.destroyed || session.closed) return;
        if (random.chance(0.5)) session.ping(ignore);
        startCall(session, call, random);
        await sleep(5);
      }
      if (!session.destroyed && random.chance(0.2)) session.goaway(random.pick([0, constants.NGHTTP2_CANCEL]));
      await sleep(5);
    });
  });

/** Opens a well-behaved connection, which only answers the server's pings. */
export async function openIdleSession({ address, tls }: Pick<Client, "address" | "tls">): Promise<ClientHttp2Session> {
  const session = connectHttp2(`${tls === undefined ? "http" : "https"}://${address}`, { ...tls }).on("error", ignore);
  await untilEvent(session, "remoteSettings");
  return session;
}

function startCall(session: ClientHttp2Session, { path, message }: Rpc, random: RandomStream): void {
  const stream = session.request({
    ...{ ":method": "POST", ":path": path, te: "trailers" },
    "content-type": random.chance(0.95) ? "application/grpc" : "text/plain",
    ...(random.chance(0.15) && { "grpc-timeout": random.pick(["1n", "5m", "100m", "soon"]) }),
  });
  stream.on("error", ignore);
  // Without a reader, flow control blocks the server after 64 KiB.
  if (random.chance(0.6)) stream.resume();
  const frame = frameOf(message);
  if (random.chance(0.7)) {
    stream.end(frame);
  } else {
    const truncated = frame.subarray(0, random.integer(0, frame.length - 1));
    stream.write(random.pick([frame, Buffer.concat([frame, frame]), truncated, frameOf(Buffer.from([0xff]))]));
    if (random.chance(0.5)) stream.end();
  }
  const code = random.pick([constants.NGHTTP2_CANCEL, constants.NGHTTP2_INTERNAL_ERROR, constants.NGHTTP2_NO_ERROR]);
  if (random.chance(0.4)) void pause(random).then(() => stream.close(code));
}

/** Prepends gRPC's compression flag and length. */
function frameOf(message: Buffer): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
