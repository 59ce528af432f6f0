/** Tests the path to a peer-to-peer port over new connections, without a handshake. */

import { setTimeout as sleep } from "node:timers/promises";
import { LIBP2P_PREFACE, probePort } from "../grpc/probe-port.js";

/** Long enough for TCP to retransmit a lost packet. */
const ROUND_MS = 1_000;
const ROUNDS = 2;

/** A multistream-select proposal of an unknown protocol: the length 1000 as a varint, and the name. */
const PADDING = Buffer.concat([Buffer.from([0xe8, 0x07]), Buffer.from(`/${"x".repeat(998)}\n`)]);
/** Fills the first packet even with jumbo frames, so the peer responds only if a full packet arrives. */
const LARGE_PREFACE = Buffer.concat([LIBP2P_PREFACE, ...Array.from({ length: 9 }, () => PADDING)]);

/** Whether a process responds at `HOST:PORT`. */
export const peerPortResponds = async (address: string, signal = new AbortController().signal): Promise<boolean> =>
  (await probePort(address, LIBP2P_PREFACE, signal)).kind === "answer";

/**
 * Whether `request` stays unanswered while the same peer answers later requests of `control`. A timeout alone could not
 * distinguish a broken path from a busy peer.
 */
export async function isOvertaken(request: Promise<unknown>, control: () => Promise<boolean>): Promise<boolean> {
  const settled = Promise.allSettled([request]).then(() => false);
  const pause = (): Promise<boolean> => Promise.race([settled, sleep(ROUND_MS, true, { ref: false })]);
  for (let round = 0; round < ROUNDS; round += 1) {
    if (!(await pause()) || !(await Promise.race([settled, control()]))) return false;
  }
  return true;
}

/** Detects a path MTU black hole (RFC 2923) on the way to a peer-to-peer port. */
export async function dropsLargePackets(address: string): Promise<boolean> {
  const done = new AbortController();
  const isLost = (): Promise<boolean> =>
    isOvertaken(probePort(address, LARGE_PREFACE, done.signal), () => peerPortResponds(address, done.signal));
  try {
    // Random loss can delay one connection for as long.
    return (await isLost()) && (await isLost());
  } finally {
    done.abort();
  }
}
