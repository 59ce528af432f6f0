/**
 * Diagnoses why no node responds at an address: an unknown host, a closed port, a timeout, or the wrong port. gRPC
 * would wait 20 s and report each of these as UNAVAILABLE.
 */

import { parseHostPort } from "../../base/host-port.js";
import { messageOf } from "../../base/message-of.js";
import { isSocketAddress } from "./node-address.js";
import { HTTP2_PREFACE, LIBP2P_PREFACE, probePort, SETTINGS_FRAME } from "./probe-port.js";
import { probeTls } from "./probe-tls.js";

/** The message for a user who has no certificate for a secured node. */
export const certificateRequiredText = (address: string): string =>
  `${address} requires a certificate; run logmr cluster token --user NAME on a node, then logmr login here`;

/** Returns an error message, or undefined if a plaintext gRPC server responds or `signal` is aborted. */
export async function nodeProblem(address: string, signal: AbortSignal): Promise<string | undefined> {
  const reason = await reasonAt(address, signal);
  if (reason === undefined || signal.aborted) return undefined;
  return reason === SECURED ? certificateRequiredText(address) : `cannot reach a node at ${address}: ${reason}`;
}

const SECURED = Symbol("secured");
const SILENT = "it accepts connections but does not respond; the machine may be frozen or overloaded";

async function reasonAt(address: string, signal: AbortSignal): Promise<string | typeof SECURED | undefined> {
  const greeting = await probePort(address, HTTP2_PREFACE, signal);
  if (signal.aborted) return undefined;
  switch (greeting.kind) {
    case "unconnected":
      return connectionProblem(address, greeting.code);
    case "silent":
      return SILENT;
    case "answer":
      if (greeting.bytes[3] === SETTINGS_FRAME) return undefined;
      return greeting.bytes.toString("latin1").startsWith("HTTP/1.")
        ? "this is an HTTP port; --node takes the gRPC port, 7401 by default"
        : "the service there is not a logmr node";
    case "closed": {
      if (isSocketAddress(address)) return "the service there is not a logmr node";
      const tls = await probeTls(address, undefined, signal);
      if (tls.kind !== "unrecognized") return SECURED;
      const peer = await probePort(address, LIBP2P_PREFACE, signal);
      if (peer.kind === "answer" && matchesPrefix(peer.bytes, LIBP2P_PREFACE))
        return "this is a peer-to-peer port, used for --join; --node takes the gRPC port, 7401 by default";
      return tls.isLate ? SILENT : "the service there is not a logmr node";
    }
  }
}

/** The first packet may be shorter or longer than the preface. */
const matchesPrefix = (bytes: Buffer, greeting: Buffer): boolean =>
  bytes.subarray(0, greeting.length).equals(greeting.subarray(0, bytes.length));

function connectionProblem(address: string, code: string): string {
  switch (code) {
    case "ENOTFOUND":
      return `unknown host ${parseHostPort(address).host}`;
    case "EAI_AGAIN":
      return `the DNS lookup of ${parseHostPort(address).host} timed out`;
    case "ECONNREFUSED":
      return "connection refused; is logmr-node running?";
    case "EACCES":
      return "permission denied; run this command as the node's user, or pass --node";
    case "ETIMEDOUT":
      return "connection timed out; is the machine up, and is the port open in its firewall?";
    default:
      return `the connection failed (${code})`;
  }
}

/** A peer-to-peer port responds immediately. This limits the wait for other services. */
const OTHER_PORT_TIMEOUT_MS = 3_000;

/** Explains why a token could not be redeemed at `address`. A common cause is using the gRPC port. */
export async function tokenProblem(address: string, error: unknown): Promise<string> {
  const { kind } = await probeTls(address, undefined, AbortSignal.timeout(OTHER_PORT_TIMEOUT_MS));
  if (kind !== "unrecognized")
    return "this is the gRPC port; tokens are redeemed on the --listen port, 7400 by default";
  return messageOf(error);
}
