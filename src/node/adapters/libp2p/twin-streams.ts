/**
 * Finds out whether two connections with one peer ID lead to different processes, and introduces those to each other.
 * They cannot find each other by gossip, because a node sends to only one of them.
 *
 * A stream carries one `WhoRequest`, and one `NodeProcess` in response.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Connection, Stream } from "@libp2p/interface";
import { NodeProcess, WhoRequest } from "../../../generated/logmr/v1/exchange.js";
import { encodeFrame, FrameDecoder } from "../../../transport/libp2p/framing.js";

export const TWIN_PROTOCOL = "/logmr/1/twin";

const CALL_TIMEOUT_MS = 10_000;
/** A node accepts connections before it can describe itself. */
const ATTEMPTS = 5;
const RETRY_MS = 2_000;

export interface TwinHandler {
  /** Describes this process. */
  describe(): NodeProcess;
  /** Receives another process that has this node's identity. */
  meet(twin: NodeProcess): void;
}

/** Sends `request`, if any, and returns the first frame. Throws if there is none in time. */
async function firstFrame(stream: Stream, request?: Uint8Array): Promise<Uint8Array> {
  const decoder = new FrameDecoder();
  const timer = setTimeout(() => stream.abort(new Error("the peer does not respond")), CALL_TIMEOUT_MS).unref();
  try {
    if (request !== undefined) stream.send(encodeFrame(request));
    for await (const data of stream) {
      const [frame] = decoder.push(data.subarray());
      if (frame !== undefined) return frame;
    }
    throw new Error("the stream has ended");
  } finally {
    clearTimeout(timer);
  }
}

/** Handles an incoming stream. If this throws, libp2p aborts the stream. */
export async function serveTwinStream(stream: Stream, handler: TwinHandler): Promise<void> {
  const { twin } = WhoRequest.decode(await firstFrame(stream));
  if (twin !== undefined) handler.meet(twin);
  stream.send(encodeFrame(NodeProcess.encode(handler.describe()).finish()));
  await stream.close();
}

async function call(connection: Connection, request: WhoRequest): Promise<NodeProcess | undefined> {
  try {
    const stream = await connection.newStream(TWIN_PROTOCOL, { signal: AbortSignal.timeout(CALL_TIMEOUT_MS) });
    const response = await firstFrame(stream, WhoRequest.encode(request).finish());
    await stream.close();
    return NodeProcess.decode(response);
  } catch {
    return undefined;
  }
}

/** Ends when the connections turn out to lead to one process, or when one of them closes. `onFound` precedes each introduction. */
export async function introduceTwins(left: Connection, right: Connection, onFound: () => void): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPTS && left.status === "open" && right.status === "open"; attempt += 1) {
    const [one, other] = await Promise.all([left, right].map((connection) => call(connection, { twin: undefined })));
    if (one !== undefined && other !== undefined) {
      if (one.start === other.start) return;
      onFound();
      await Promise.all([call(left, { twin: other }), call(right, { twin: one })]);
    }
    await sleep(RETRY_MS, undefined, { ref: false });
  }
}
