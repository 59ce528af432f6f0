/** Identifies the service on a port by connecting, sending a protocol preface, and reading the first bytes. */

import { connect } from "node:net";
import { connectOptions } from "./node-address.js";

/** The kernel accepts connections even on a busy machine. This allows three TCP attempts. */
const CONNECT_TIMEOUT_MS = 5_000;
/** A node responds as soon as its event loop runs. Matches the server's keepalive timeout. */
const RESPONSE_TIMEOUT_MS = 15_000;

export const SETTINGS_FRAME = 4;
const SETTING_BYTES = 6;
/** The HTTP/2 client preface with ten settings. With fewer bytes, a peer-to-peer port would wait for more. */
export const HTTP2_PREFACE = Buffer.concat([
  Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
  Buffer.from([0, 0, 10 * SETTING_BYTES, SETTINGS_FRAME, 0, 0, 0, 0, 0]),
  ...Array.from({ length: 10 }, () => Buffer.from([0, 4, 0, 0, 0xff, 0xff])),
]);
/** The first message of both libp2p peers: https://github.com/multiformats/multistream-select */
export const LIBP2P_PREFACE = Buffer.from("\x13/multistream/1.0.0\n");

type ProbeResult =
  | { readonly kind: "answer"; readonly bytes: Buffer }
  /** The connection was accepted, and then closed or left idle. */
  | { readonly kind: "closed" | "silent" }
  /** `code` is Node's error code, such as `ECONNREFUSED`. */
  | { readonly kind: "unconnected"; readonly code: string };

/** Sends `preface` to `address` and returns the first bytes received. Aborting `signal` resolves as `silent`. */
export function probePort(address: string, preface: Buffer, signal: AbortSignal): Promise<ProbeResult> {
  return new Promise((resolve) => {
    const socket = connect(connectOptions(address));
    let timeout = setTimeout(() => end({ kind: "unconnected", code: "ETIMEDOUT" }), CONNECT_TIMEOUT_MS);
    let isConnected = false;
    const end = (outcome: ProbeResult): void => {
      clearTimeout(timeout);
      signal.removeEventListener("abort", onAbort);
      socket.destroy();
      resolve(outcome);
    };
    const onAbort = (): void => end({ kind: "silent" });
    signal.addEventListener("abort", onAbort);
    socket.once("connect", () => {
      isConnected = true;
      clearTimeout(timeout);
      timeout = setTimeout(() => end({ kind: "silent" }), RESPONSE_TIMEOUT_MS);
      socket.write(preface);
    });
    socket.once("data", (bytes) => end({ kind: "answer", bytes }));
    socket.once("close", () => end({ kind: "closed" }));
    socket.on("error", (error: NodeJS.ErrnoException) => {
      end(isConnected ? { kind: "closed" } : { kind: "unconnected", code: codeOf(error) });
    });
  });
}

/** A name with several addresses fails with an AggregateError. */
function codeOf(error: NodeJS.ErrnoException): string {
  if (error instanceof AggregateError && error.errors[0] instanceof Error) return codeOf(error.errors[0]);
  return error.code ?? error.message;
}
