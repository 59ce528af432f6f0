/** Finds out over new connections why a member is silent, for `logmr doctor`. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Member } from "../../../../cluster/member.js";
import type { Credential } from "../../../../credentials/certificates.js";
import { ProbeOutcome } from "../../../../generated/logmr/v1/cluster.js";
import { HTTP2_PREFACE, LIBP2P_PREFACE, probePort } from "../../../../transport/grpc/probe-port.js";
import { dropsLargePackets } from "../../../../transport/libp2p/probe-peer-port.js";
import { identityAt } from "./node-identity.js";

/** Exceeds the connect timeout of {@link probePort}, so a port that is still silent has accepted the connection. */
const PROBE_TIMEOUT_MS = 6_000;

/** Resolves within {@link PROBE_TIMEOUT_MS}. Rejects if an address is not `HOST:PORT`. */
export async function probeMember(
  { id, listen, grpc }: Pick<Member, "id" | "listen" | "grpc">,
  credential: Credential | undefined,
): Promise<ProbeOutcome> {
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
  const late = sleep(PROBE_TIMEOUT_MS, "late" as const, { ref: false });
  const [peer, data, identity, isDropping] = await Promise.all([
    probePort(listen, LIBP2P_PREFACE, signal),
    probePort(grpc, HTTP2_PREFACE, signal),
    Promise.race([identityAt(grpc, credential), late]),
    Promise.race([dropsLargePackets(listen), late]),
  ]);
  if (typeof identity === "object" && identity.id !== id) return ProbeOutcome.STOPPED;
  if (isDropping === true) return ProbeOutcome.SMALL_PACKETS;
  if (typeof identity === "object") return ProbeOutcome.RUNNING;
  if (data.kind === "answer" || data.kind === "closed") {
    // A node of another cluster fails the TLS handshake. If that stalls instead, the member's certificates are lost on
    // the way back, which the probe with large packets does not test.
    if (identity !== "late") return ProbeOutcome.STOPPED;
    return peer.kind === "answer" && isDropping === false ? ProbeOutcome.SMALL_PACKETS : ProbeOutcome.RUNNING;
  }
  if (peer.kind === "answer") return ProbeOutcome.RUNNING;
  if (peer.kind === "silent" || data.kind === "silent") return ProbeOutcome.FROZEN;
  const isRefused = [peer, data].some((port) => port.kind === "unconnected" && port.code === "ECONNREFUSED");
  return isRefused ? ProbeOutcome.STOPPED : ProbeOutcome.NO_RESPONSE;
}
