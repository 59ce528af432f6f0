/** Finds out over new connections why a member is silent, for `logmr doctor`. */

import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "node:tls";
import type { Member } from "../../../../cluster/member.js";
import type { Credential } from "../../../../credentials/certificates.js";
import { ProbeOutcome } from "../../../../generated/logmr/v1/cluster.js";
import { connectOptions } from "../../../../transport/grpc/node-address.js";
import { HTTP2_PREFACE, LIBP2P_PREFACE, probePort } from "../../../../transport/grpc/probe-port.js";
import { dropsLargePackets, isOvertaken } from "../../../../transport/libp2p/probe-peer-port.js";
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
  const [peer, data, identity, ...areDropping] = await Promise.all([
    probePort(listen, LIBP2P_PREFACE, signal),
    probePort(grpc, HTTP2_PREFACE, signal),
    Promise.race([identityAt(grpc, credential), late]),
    Promise.race([dropsLargePackets(listen), late]),
    credential !== undefined && Promise.race([dropsCertificates(grpc, signal), late]),
  ]);
  if (typeof identity === "object" && identity.id !== id) return ProbeOutcome.STOPPED;
  if (areDropping.includes(true)) return ProbeOutcome.SMALL_PACKETS;
  if (typeof identity === "object") return ProbeOutcome.RUNNING;
  // A node of another cluster fails the TLS handshake. A member that is busy or starting only responds late.
  if (data.kind === "answer" || data.kind === "closed")
    return identity === "late" ? ProbeOutcome.RUNNING : ProbeOutcome.STOPPED;
  if (peer.kind === "answer") return ProbeOutcome.RUNNING;
  if (peer.kind === "silent" || data.kind === "silent") return ProbeOutcome.FROZEN;
  const isRefused = [peer, data].some((port) => port.kind === "unconnected" && port.code === "ECONNREFUSED");
  return isRefused ? ProbeOutcome.STOPPED : ProbeOutcome.NO_RESPONSE;
}

/** Detects a path MTU black hole on the way back from a TLS port, whose certificates need a large packet. */
async function dropsCertificates(address: string, signal: AbortSignal): Promise<boolean> {
  const responds = async (): Promise<boolean> =>
    !signal.aborted && ["answer", "closed"].includes((await probePort(address, HTTP2_PREFACE, signal)).kind);
  const isLost = async (): Promise<boolean> => {
    // No issuer is trusted, so the handshake fails as soon as the certificates have arrived.
    const socket = connect({ ...connectOptions(address), ca: [] });
    const handshake = new Promise((resolve) => socket.on("error", resolve).once("secureConnect", resolve));
    return await isOvertaken(handshake, responds).finally(() => socket.destroy());
  };
  // Random loss can delay one connection for as long.
  return (await isLost()) && (await isLost());
}
