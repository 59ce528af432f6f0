/**
 * Delays query planning after this node was frozen, isolated or stopped, until it has synchronized its member list with
 * a peer. Otherwise a query would omit the files of members that joined in the meantime.
 */

import type { NodeId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";
import type { ListExchange } from "./list-exchange.js";
import type { Outgoing } from "./prober.js";

/** Number of peers to contact after a freeze, since some connections may have closed. */
const SYNC_PEERS = 3;

export class CatchUp {
  readonly #lists: ListExchange;
  readonly #protocol: Pick<Protocol, "staleAfterMs" | "catchUpMs">;
  #steppedAtMs: number | undefined;
  #aloneSinceMs: number | undefined;
  /** Deadline for waiting queries. Undefined while this node is up to date. */
  #untilMs: number | undefined;
  /** Peers contacted since the gap. Lists from other peers may predate it. */
  readonly #contacted = new Set<NodeId>();
  /** IDs of the waiting requests. */
  #waiting: number[] = [];

  constructor(lists: ListExchange, protocol: Pick<Protocol, "staleAfterMs" | "catchUpMs">) {
    this.#lists = lists;
    this.#protocol = protocol;
  }

  /** Marks the member list as possibly stale. */
  begin(nowMs: number): void {
    this.#untilMs = nowMs + this.#protocol.catchUpMs;
    this.#contacted.clear();
  }

  /** Detects a freeze. Called on every step, which happens several times per second on a running node. */
  wake(nowMs: number, connected: ReadonlySet<NodeId>): readonly Outgoing[] {
    const elapsedMs = nowMs - (this.#steppedAtMs ?? nowMs);
    this.#steppedAtMs = nowMs;
    if (elapsedMs < this.#protocol.staleAfterMs) return [];
    this.begin(nowMs);
    return [...connected].slice(0, SYNC_PEERS).flatMap((peer) => this.onConnected(nowMs, peer, true));
  }

  /** Records that the last connection closed. */
  markIsolated(nowMs: number): void {
    this.#aloneSinceMs = nowMs;
  }

  /** Returns the messages to send to a newly connected peer. */
  onConnected(nowMs: number, peer: NodeId, isJoined: boolean): readonly Outgoing[] {
    if (nowMs - (this.#aloneSinceMs ?? nowMs) >= this.#protocol.staleAfterMs) this.begin(nowMs);
    this.#aloneSinceMs = undefined;
    const isStale = this.#untilMs !== undefined;
    if (isStale) this.#contacted.add(peer);
    return this.#lists.onConnected(nowMs, peer, isJoined && !isStale);
  }

  /** Records that the peer's list arrived. */
  compared(peer: NodeId): void {
    if (this.#contacted.has(peer)) this.#untilMs = undefined;
  }

  wait(number: number): void {
    this.#waiting.push(number);
  }

  /** Returns the requests that may proceed. `hasOthers` is true if any peer could still answer. */
  release(nowMs: number, hasOthers: boolean): readonly number[] {
    if (this.#untilMs !== undefined && (nowMs >= this.#untilMs || !hasOthers)) this.#untilMs = undefined;
    return this.#untilMs === undefined ? this.#waiting.splice(0) : [];
  }
}
