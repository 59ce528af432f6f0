/**
 * Measures the offsets between this node's wall clock and those of its peers, with Cristian's algorithm. The protocol
 * does not depend on wall clocks, but `now()` and the timestamps in logs do.
 */

import { describeSkew } from "../base/duration.js";
import type { NodeId } from "../base/ids.js";
import { nameList } from "../base/name-list.js";
import { MAX_ROUND_TRIP_MS, MIN_SKEW_MS, MIN_STEP_MS } from "../cluster/links/own-clock.js";
import type { Member, View } from "../cluster/member.js";
import { isPlaced } from "../cluster/placement/ring.js";
import { type Note, noteOf } from "../job/note.js";
import { type Cancel, type Clock, repeatEvery } from "../ports/clock.js";
import type { PeerNetwork } from "../ports/peer-network.js";
import { CONTROL_TAGS } from "./control-tags.js";
import { SideChannel } from "./side-channel.js";

/** One peer is probed per interval, which tracks drift. A node reports a step of its own clock immediately. */
const PROBE_INTERVAL_MS = 30_000;
/** How often the wall clock is compared with the monotonic clock. */
const STEP_CHECK_MS = 2_000;
/** A disconnected peer still counts toward the cluster's time, so that a partition does not change it. */
const RECENT_PEER_MS = 3_600_000;

interface ClockMessage {
  /** The requester's monotonic time, echoed in the reply. */
  readonly sentMs: number;
  /** The responder's wall clock. Absent in a request. */
  readonly wallMs?: number;
  /** Set in a request if the requester's clock was stepped, so the responder must measure again too. */
  readonly hasStepped?: boolean;
}

export class ClockSkew {
  readonly #channel: SideChannel<ClockMessage>;
  readonly #clock: Clock;
  /** Each peer's wall clock minus this node's, in milliseconds, and when that was measured. */
  readonly #offsets = new Map<NodeId, { readonly offsetMs: number; readonly atMs: number }>();

  constructor(network: PeerNetwork, clock: Clock) {
    this.#clock = clock;
    this.#channel = new SideChannel(network, CONTROL_TAGS.clock, {
      onConnected: (peer) => {
        this.#offsets.delete(peer);
        this.#probe(peer);
      },
      onMessage: (from, { sentMs, wallMs, hasStepped }) => {
        if (typeof sentMs !== "number") return;
        if (hasStepped === true) this.#probe(from);
        if (wallMs === undefined) this.#channel.send(from, { sentMs, wallMs: clock.wallMs() });
        else if (typeof wallMs === "number") this.#record(from, clock.nowMs() - sentMs, wallMs);
      },
    });
  }

  get network(): PeerNetwork {
    return this.#channel.network;
  }

  /** Probes the peers in turn, and watches this node's clock, until canceled. */
  start(): Cancel {
    const clock = this.#clock;
    let turn = 0;
    let probedAtMs = clock.nowMs();
    let epochMs = clock.wallMs() - probedAtMs;
    return repeatEvery(clock, STEP_CHECK_MS, () => {
      const { peers } = this.#channel;
      const nowMs = clock.nowMs();
      const previousEpochMs = epochMs;
      epochMs = clock.wallMs() - nowMs;
      if (Math.abs(epochMs - previousEpochMs) >= MIN_STEP_MS) {
        for (const peer of peers) this.#channel.send(peer, { sentMs: nowMs, hasStepped: true });
        for (const peer of this.#offsets.keys()) if (!peers.has(peer)) this.#offsets.delete(peer);
      }
      const unmeasured = [...peers].filter((peer) => !this.#offsets.has(peer));
      if (unmeasured.length === 0 && nowMs - probedAtMs < PROBE_INTERVAL_MS) return;
      const candidates = unmeasured.length > 0 ? unmeasured : [...peers];
      turn += 1;
      probedAtMs = nowMs;
      const peer = candidates[turn % candidates.length];
      if (peer !== undefined) this.#probe(peer);
    });
  }

  /** The largest difference between this node's clock and that of a connected peer, in milliseconds. */
  get maxOffsetMs(): number {
    return Math.max(...this.#currentOffsets().map(([, offsetMs]) => Math.abs(offsetMs)));
  }

  /** The members whose clocks differ noticeably from the cluster's median. Positive values are ahead. */
  get skewMs(): ReadonlyMap<NodeId, number> {
    const offsets = this.#currentOffsets();
    const [lower, upper] = middleOf(offsets.map(([, offsetMs]) => offsetMs));
    // With an even number of nodes, prefer the side that this node is on.
    const medianMs = Math.abs(lower) < Math.abs(upper) ? lower : upper;
    const skews = offsets.map(([id, offsetMs]) => [id, Math.round(offsetMs - medianMs)] as const);
    return new Map(skews.filter(([, ms]) => Math.abs(ms) >= MIN_SKEW_MS));
  }

  /**
   * Returns the median wall time of this node and its recent peers. If there are two medians, `wallMs` is the earlier,
   * and `spreadMs` is their difference.
   */
  clusterTime(): { readonly wallMs: number; readonly spreadMs: number } {
    const nowMs = this.#clock.nowMs();
    const recent = [...this.#offsets].filter(
      ([peer, { atMs }]) => this.#channel.peers.has(peer) || nowMs - atMs < RECENT_PEER_MS,
    );
    const [lower, upper] = middleOf([0, ...recent.map(([, { offsetMs }]) => offsetMs)]);
    return { wallMs: Math.round(this.#clock.wallMs() + lower), spreadMs: upper - lower };
  }

  /** Returns the note to attach to query results, if any clock is skewed. */
  notes({ members }: View): readonly Note[] {
    const { skewMs } = this;
    const skewed = members.flatMap((member) => {
      const ms = skewOf(member, skewMs);
      return ms === undefined ? [] : `${member.name} is ${describeSkew(ms)}`;
    });
    if (skewed.length === 0) return [];
    const text = `Clock skew: ${nameList(skewed)}. now() and log timestamps may be wrong; synchronize the clocks.`;
    // The spread decides which events count as simultaneous, so the claim of a restricted node must not widen it.
    const spreadMs = Math.max(0, ...skewMs.values()) - Math.min(0, ...skewMs.values());
    return [noteOf("clock-skew", text, [], { spreadMs: String(Math.ceil(spreadMs)) })];
  }

  #currentOffsets(): (readonly [NodeId, number])[] {
    const connected = [...this.#offsets].filter(([peer]) => this.#channel.peers.has(peer));
    return [[this.network.self, 0], ...connected.map(([peer, { offsetMs }]) => [peer, offsetMs] as const)];
  }

  #probe(peer: NodeId): void {
    this.#channel.send(peer, { sentMs: this.#clock.nowMs() });
  }

  #record(peer: NodeId, roundTripMs: number, wallMs: number): void {
    if (roundTripMs < 0 || roundTripMs > MAX_ROUND_TRIP_MS) return;
    this.#offsets.set(peer, { offsetMs: wallMs + roundTripMs / 2 - this.#clock.wallMs(), atMs: this.#clock.nowMs() });
  }
}

/** `measured` is {@link ClockSkew.skewMs}. A restricted node measures its own clock, which counts while it is running. */
export const skewOf = (member: Member, measured: ReadonlyMap<NodeId, number> | undefined): number | undefined =>
  measured?.get(member.id) ?? (isPlaced(member) ? member.restricted?.clockSkewMs : undefined);

/** Returns the lower and the upper median. */
function middleOf(values: readonly number[]): readonly [number, number] {
  const sorted = values.toSorted((left, right) => left - right);
  const middle = (sorted.length - 1) / 2;
  return [sorted[Math.floor(middle)] ?? 0, sorted[Math.ceil(middle)] ?? 0];
}
