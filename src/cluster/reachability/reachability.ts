/**
 * Checks that members can open new connections to each other. A firewall may block new connections but keep established
 * ones, so SWIM can report a member as alive although no node can pull data from it.
 *
 * Each node checks one member per `reachIntervalMs`. It checks new members, and members that missed a call,
 * immediately. After a failure it retries and asks two other members to try; one that succeeds, and that it
 * can reach itself, relays its calls. After a second failure it notifies the member until the port is reachable, and the member publishes the
 * problem in its record.
 */

import type { NodeId } from "../../base/ids.js";
import { ringHash } from "../../base/ring-hash.js";
import { generationOf, type Member, type Obstacle, type View } from "../member.js";
import { Pace } from "../pace.js";
import type { Protocol } from "../protocol.js";
import { type BlockedPort, blockedPorts, isSameProblem, type PortProblem } from "./blocked-port.js";
import type { ReachMessage } from "./reach-messages.js";

export type ReachInput =
  | { readonly kind: "view"; readonly view: View }
  | { readonly kind: "tick" }
  /** A call to the member failed to connect. */
  | { readonly kind: "missed"; readonly member: NodeId }
  /** A check finished. `problem` is undefined on success. `isConnected` means that an older connection still works. */
  | {
      readonly kind: "checked";
      readonly member: NodeId;
      readonly problem: PortProblem | undefined;
      readonly isConnected?: boolean | undefined;
    }
  | { readonly kind: "message"; readonly from: NodeId; readonly message: ReachMessage };

export type ReachEffect =
  /** Open new connections to the member's ports and report the outcome. A routine check has no reason to expect a problem. */
  | { readonly kind: "check"; readonly member: Member; readonly isRoutine: boolean }
  | { readonly kind: "send"; readonly to: NodeId; readonly message: ReachMessage }
  /** The members that this node cannot call directly have changed. */
  | { readonly kind: "obstacles"; readonly obstacles: ReadonlyMap<NodeId, Obstacle> }
  /** Publish this list of this node's blocked ports. */
  | { readonly kind: "blocked"; readonly ports: readonly BlockedPort[] };

interface Failure {
  problem: PortProblem;
  retryAtMs: number;
  isReported: boolean;
  sinceMs: number;
  /** Also `working` if only gossip is affected. */
  calls: Obstacle["calls"];
  /** Another member that can connect, and how many requests to confirm that it has not answered. */
  relay?: { readonly id: NodeId; unanswered: number } | undefined;
  /** Members that can connect, and become the relay if this node's own check of them succeeds. */
  readonly offers: Set<NodeId>;
}

interface UnreachableReport {
  readonly problem: PortProblem;
  readonly atMs: number;
}

/** Number of members asked to repeat a failed check. */
const HELPERS = 2;
/** One lost message does not end a relay. */
const MAX_UNANSWERED = 2;
/** Approximate number of members that check a new member immediately. */
const NEWCOMER_CHECKERS = 8;
/** Maximum number of members that are checked at once when a connection to one has timed out. */
const MAX_SWEPT = 16;
/** A complaint expires if it is not repeated within this many intervals. */
const REPORT_EXPIRY_INTERVALS = 4;

export class Reachability {
  readonly #pace: Pace;
  readonly #protocol: Protocol;
  readonly #members = new Map<NodeId, Member>();
  /** Also has the suspects. Checking each one that refutes would add to the overload that made it suspect. */
  #known = new Map<NodeId, Member>();
  readonly #self: NodeId;
  /** Members that this node cannot reach. */
  readonly #failures = new Map<NodeId, Failure>();
  /** Members that cannot reach this node. */
  readonly #reports = new Map<NodeId, UnreachableReport>();
  readonly #inProgress = new Set<NodeId>();
  /** Members queued for a check, one per tick. */
  readonly #next = new Set<NodeId>();
  /** For each member checked on request, the nodes that asked. */
  readonly #requesters = new Map<NodeId, Set<NodeId>>();
  #round: NodeId[] = [];
  #checkedAtMs: number | undefined;
  #effects: ReachEffect[] = [];
  /** Identifies the obstacles that were last reported. */
  #obstaclesKey = "";

  constructor(self: NodeId, protocol: Protocol) {
    this.#self = self;
    this.#pace = new Pace(protocol);
    this.#protocol = this.#pace.protocol;
  }

  /**
   * Handles one input and returns effects to apply in order. `nowMs` is monotonic, and `random` is a fresh number in
   * [0, 1).
   */
  step(nowMs: number, random: number, input: ReachInput): readonly ReachEffect[] {
    this.#effects = [];
    switch (input.kind) {
      case "view":
        this.#pace.observe(input.view);
        this.#onView(input.view);
        break;
      case "tick":
        this.#onTick(nowMs, random);
        break;
      case "missed":
        if (this.#mayCall(input.member)) this.#next.add(input.member);
        break;
      case "checked":
        this.#onChecked(nowMs, random, input);
        break;
      case "message":
        this.#onMessage(nowMs, input.from, input.message);
        break;
    }
    if (input.kind !== "tick") this.#reportObstacles();
    return this.#effects;
  }

  #mayCall(id: NodeId): boolean {
    return (this.#failures.get(id)?.calls ?? "working") === "working";
  }

  #reportObstacles(): void {
    const obstacles = new Map<NodeId, Obstacle>();
    for (const [id, { problem, calls }] of this.#failures) {
      const relay = problem.port === "gRPC" ? this.relayFor(id) : undefined;
      if (calls === "blocked" || relay !== undefined) obstacles.set(id, { problem, relay, calls });
    }
    const key = Array.from(obstacles, ([id, { problem, relay, calls }]) => [
      id,
      problem.why,
      relay?.id,
      relay?.grpc,
      calls,
    ]).join();
    if (key !== this.#obstaclesKey) this.#effects.push({ kind: "obstacles", obstacles });
    this.#obstaclesKey = key;
  }

  #onView({ members }: View): void {
    const before = this.#known;
    const stays = ({ id, state }: Member): boolean => state === "alive" || (state === "suspect" && before.has(id));
    this.#known = new Map(members.filter(stays).map((member) => [member.id, member]));
    this.#members.clear();
    for (const member of members) {
      if (member.id === this.#self || member.state !== "alive") continue;
      this.#members.set(member.id, member);
      const known = before.get(member.id);
      const isNew =
        known === undefined ||
        known.grpc !== member.grpc ||
        known.listen !== member.listen ||
        generationOf(known.incarnation) !== generationOf(member.incarnation);
      const hadFailed = isNew && this.#failures.delete(member.id);
      // The first complaint of another member makes every node check, before a query has to find out.
      const isAccused = Boolean(member.blocked?.length) && !known?.blocked?.length && !this.#failures.has(member.id);
      if (hadFailed || isAccused || (isNew && this.#isChosenFor(member.id, members.length))) this.#next.add(member.id);
    }
    for (const id of this.#failures.keys()) if (!this.#isTracked(id)) this.#failures.delete(id);
  }

  /** A suspicion explains recent failures, but does not open a port that is known to be blocked. */
  #isTracked(id: NodeId): boolean {
    return this.#members.has(id) || (this.#known.has(id) && this.#failures.get(id)?.calls === "blocked");
  }

  /** Tests whether this node is one of the few that check a new member immediately. */
  #isChosenFor(newcomer: NodeId, members: number): boolean {
    return ringHash(`${this.#self}#${newcomer}`) % members < NEWCOMER_CHECKERS;
  }

  #onTick(nowMs: number, random: number): void {
    const [first] = this.#next;
    if (first !== undefined) {
      this.#next.delete(first);
      this.#check(first);
    }
    this.#checkedAtMs ??= nowMs;
    if (nowMs - this.#checkedAtMs >= this.#protocol.reachIntervalMs) {
      this.#checkedAtMs = nowMs;
      const turn = this.#nextTurn(random);
      if (turn !== undefined) this.#check(turn, !this.#failures.has(turn) && !this.#next.has(turn));
    }
    for (const [id, { retryAtMs }] of this.#failures) if (nowMs >= retryAtMs) this.#check(id);
    const oldestMs = nowMs - REPORT_EXPIRY_INTERVALS * this.#protocol.reachIntervalMs;
    for (const [from, { atMs }] of this.#reports) if (atMs < oldestMs) this.#withdraw(from);
  }

  /** Returns the next member in round-robin order, reshuffling after every round. */
  #nextTurn(random: number): NodeId | undefined {
    this.#round = this.#round.filter((id) => this.#members.has(id));
    if (this.#round.length === 0) this.#round = this.#shuffled(random);
    return this.#round.shift();
  }

  #shuffled(random: number): NodeId[] {
    const rank = (id: NodeId): number => ringHash(`${id}#${random}`);
    return [...this.#members.keys()].sort((left, right) => rank(left) - rank(right));
  }

  #check(id: NodeId, isRoutine = false): void {
    const member = this.#members.get(id);
    if (member === undefined || this.#inProgress.has(id)) return;
    this.#inProgress.add(id);
    this.#effects.push({ kind: "check", member, isRoutine });
  }

  #onChecked(
    nowMs: number,
    random: number,
    { member: id, problem, isConnected }: Extract<ReachInput, { kind: "checked" }>,
  ): void {
    this.#inProgress.delete(id);
    const failure = this.#failures.get(id);
    const requesters = this.#requesters.get(id);
    this.#requesters.delete(id);
    if (problem?.port !== "gRPC") for (const to of requesters ?? []) this.#send(to, { kind: "reaches", target: id });
    for (const [target, { offers }] of this.#failures)
      if (offers.delete(id) && problem?.port !== "gRPC") this.#onOffer(id, target);
    if (problem === undefined || !this.#isTracked(id)) {
      this.#failures.delete(id);
      if (failure?.isReported === true) this.#send(id, { kind: "reached" });
      return;
    }
    const { reachRetryMs, blockedAfterMs } = this.#protocol;
    const isFirst = failure === undefined;
    const sinceMs = failure?.problem.port === problem.port ? failure.sinceMs : nowMs;
    const calls =
      problem.port !== "gRPC" || isConnected ? "working" : nowMs - sinceMs < blockedAfterMs ? "failing" : "blocked";
    const retryAtMs = nowMs + (isFirst ? reachRetryMs : blockedAfterMs);
    const { relay, offers = new Set<NodeId>() } = failure ?? {};
    const next: Failure = { relay, offers, problem, retryAtMs, isReported: !isFirst, sinceMs, calls };
    this.#failures.set(id, next);
    if (!isFirst) this.#send(id, { kind: "unreached", ...problem });
    if (problem.port === "gRPC") this.#findRelay(id, next, random);
    if (!isFirst || calls === "working") return;
    // A check for an earlier missed call would end too soon to confirm the failure, and would postpone the one that does.
    this.#next.delete(id);
    if (problem.why === "timeout") this.#sweep(id, random);
  }

  /** A new firewall may block other members too. A query would otherwise find them one after another, each by a timeout. */
  #sweep(first: NodeId, random: number): void {
    if ([...this.#failures].some(([id, { calls }]) => id !== first && calls === "failing")) return;
    const others = this.#shuffled(random).filter((id) => !this.#failures.has(id));
    for (const id of others.slice(0, MAX_SWEPT)) this.#check(id, true);
  }

  /** Has the relay confirm that it still reaches the member, or asks others if there is none. */
  #findRelay(target: NodeId, failure: Failure, random: number): void {
    if (this.relayFor(target) === undefined || failure.relay?.unanswered === MAX_UNANSWERED) failure.relay = undefined;
    if (failure.relay !== undefined) failure.relay.unanswered += 1;
    const helpers = failure.relay
      ? [failure.relay.id]
      : this.#shuffled(random).filter((id) => this.#mayRelay(id, target));
    for (const to of helpers.slice(0, HELPERS)) {
      this.#send(to, { kind: "try", target });
      // The request travels over the peer-to-peer port, so a reply does not show that this node can call the helper.
      if (failure.relay === undefined) this.#check(to);
    }
  }

  /** Handles the report of a helper that reaches the target. */
  #onOffer(helper: NodeId, target: NodeId): void {
    const failure = this.#failures.get(target);
    if (failure === undefined) return;
    if (failure.relay?.id === helper) failure.relay.unanswered = 0;
    else if (this.#inProgress.has(helper)) failure.offers.add(helper);
    else if (this.relayFor(target) === undefined) failure.relay = { id: helper, unanswered: 0 };
  }

  #mayRelay(helper: NodeId, target: NodeId): boolean {
    const { blocked = [] } = this.#known.get(target) ?? {};
    const isBlockedToo = blocked.some(({ port, from }) => port === "gRPC" && from.includes(helper));
    return helper !== target && !isBlockedToo && this.#failures.get(helper)?.problem.port !== "gRPC";
  }

  #send(to: NodeId, message: ReachMessage): void {
    this.#effects.push({ kind: "send", to, message });
  }

  /** Returns a member that is known to reach one that this node cannot. */
  relayFor(id: NodeId): Member | undefined {
    const relay = this.#failures.get(id)?.relay?.id;
    return relay !== undefined && this.#mayRelay(relay, id) ? this.#known.get(relay) : undefined;
  }

  #onMessage(nowMs: number, from: NodeId, message: ReachMessage): void {
    switch (message.kind) {
      case "try":
        if (!this.#members.has(message.target) || this.#failures.get(message.target)?.problem.port === "gRPC") return;
        this.#requesters.set(message.target, (this.#requesters.get(message.target) ?? new Set()).add(from));
        this.#check(message.target);
        return;
      case "reaches":
        this.#onOffer(from, message.target);
        return;
      case "reached":
        this.#withdraw(from);
        return;
      case "unreached": {
        const { kind: _kind, ...problem } = message;
        const known = this.#reports.get(from)?.problem;
        this.#reports.set(from, { problem, atMs: nowMs });
        if (!isSameProblem(known, problem)) this.#publishBlocked();
        return;
      }
    }
  }

  #withdraw(from: NodeId): void {
    if (this.#reports.delete(from)) this.#publishBlocked();
  }

  #publishBlocked(): void {
    const problems = new Map([...this.#reports].map(([from, { problem }]) => [from, problem]));
    this.#effects.push({ kind: "blocked", ports: blockedPorts(problems) });
  }
}
