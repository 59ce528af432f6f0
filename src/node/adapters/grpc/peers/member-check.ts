/** Checks over fresh connections that a member's ports are reachable, and that the right node is behind them. */

import type { Member } from "../../../../cluster/member.js";
import { LARGE_PACKETS_DROPPED, type PortProblem } from "../../../../cluster/reachability/blocked-port.js";
import type { MemberCheck } from "../../../../ports/member-check.js";
import { monotonicMs } from "../../../../runtime/clock.js";
import { HTTP2_PREFACE, LIBP2P_PREFACE, probePort } from "../../../../transport/grpc/probe-port.js";
import { dropsLargePackets } from "../../../../transport/libp2p/probe-peer-port.js";
import type { Trust } from "../../../security/trust.js";
import type { GrpcExchange } from "./exchange.js";
import { identityAt } from "./node-identity.js";

/** Readable names for common error codes. */
const REASONS: { readonly [code: string]: string } = { ETIMEDOUT: "timeout", ECONNREFUSED: "refused" };

/** The identity of the node on a port rarely changes, and checking it costs both nodes a TLS handshake. */
const IDENTIFY_INTERVAL_MS = 600_000;
/** In a large cluster, every routine check would otherwise be due to identify its member. */
const ROUTINE_INTERVAL_MS = 120_000;

export class MemberCheckOverTcp implements MemberCheck {
  readonly #trust: Trust | undefined;
  readonly #exchange: GrpcExchange | undefined;
  /** Keyed by record, so a member that restarts or moves is identified again. */
  readonly #identifiedUntilMs = new WeakMap<Member, number>();
  #lastIdentifiedMs = Number.NEGATIVE_INFINITY;

  constructor(trust?: Trust, exchange?: GrpcExchange) {
    this.#exchange = exchange;
    this.#trust = trust;
  }

  check(member: Member, done: Parameters<MemberCheck["check"]>[1], isRoutine = false): void {
    const report = async (problem: PortProblem | undefined): Promise<void> => {
      // A small reply proves nothing on a path that drops large packets.
      const mayBeConnected = problem?.port === "gRPC" && problem.why !== LARGE_PACKETS_DROPPED;
      done(problem, mayBeConnected && (await this.#exchange?.verify(member)));
    };
    this.#check(member, isRoutine).then(report, () => done(undefined));
  }

  readonly reroute: MemberCheck["reroute"] = (obstacles) => this.#exchange?.dialer.reroute(obstacles);

  async #check(member: Member, isRoutine: boolean): Promise<PortProblem | undefined> {
    const { listen, grpc } = member;
    const [peer, data] = await Promise.all([
      connectionProblem(listen, LIBP2P_PREFACE),
      connectionProblem(grpc, HTTP2_PREFACE),
    ]);
    if (data !== undefined) return { port: "gRPC", address: grpc, why: data };
    if (peer !== undefined) return { port: "peer-to-peer", address: listen, why: peer };
    // Both ports share the path, but it is the data that needs large packets.
    if (!isRoutine && (await dropsLargePackets(listen)))
      return { port: "gRPC", address: grpc, why: LARGE_PACKETS_DROPPED };
    if (monotonicMs() < (this.#identifiedUntilMs.get(member) ?? 0)) return undefined;
    if (isRoutine && monotonicMs() - this.#lastIdentifiedMs < ROUTINE_INTERVAL_MS) return undefined;
    this.#lastIdentifiedMs = monotonicMs();
    const answer = await identityAt(grpc, this.#trust?.credential);
    if (answer === undefined) return undefined;
    if (answer.id !== member.id)
      return { port: "gRPC", address: grpc, why: `a different node responded: ${answer.id}` };
    this.#identifiedUntilMs.set(member, monotonicMs() + IDENTIFY_INTERVAL_MS);
    return undefined;
  }
}

/** Returns why a connection cannot be opened, or undefined if it can. */
async function connectionProblem(address: string, preface: Buffer): Promise<string | undefined> {
  const outcome = await probePort(address, preface, new AbortController().signal);
  return outcome.kind === "unconnected" ? (REASONS[outcome.code] ?? outcome.code) : undefined;
}
