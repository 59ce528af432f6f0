/**
 * Checks that members can open new connections to each other. A firewall may block new connections but keep established
 * ones, so SWIM can report a member as alive although no node can pull data from it.
 *
 * Each node checks one member per `reachIntervalMs`. It checks new members, and members that missed a call,
 * immediately. After a failure it retries and asks two other members to try; clients are redirected to one that
 * succeeds. After a second failure it notifies the member until the port is reachable, and the member publishes the
 * problem in its record.
 */

import type { NodeId } from "../../base/ids.js";
import { ringHash } from "../../base/ring-hash.js";
import { generationOf, type Member, type View } from "../member.js";
import { Pace } from "../pace.js";
import type { Protocol } from "../protocol.js";
import { type BlockedPort, blockedPorts, isSameProblem, type PortProblem } from "./blocked-port.js";
import type { ReachMessage } from "./reach-messages.js";

export type ReachInput =
  | { readonly kind: "view"; readonly view: View }
  | { readonly kind: "tick" }
  /** A call to the member failed to connect. */
  | { readonly kind: "missed"; readonly member: NodeId }
  /** A check finished. `problem` is undefined on success. */
  | { readonly kind: "checked"; readonly member: NodeId; readonly problem: PortProblem | undefined }
  | { readonly kind: "message"; readonly from: NodeId; readonly message: ReachMessage };

export type ReachEffect =
  /** Open new connections to the member's ports and report the outcome. A routine check has no reason to expect a problem. */
  | { readonly kind: "check"; readonly member: Member; readonly isRoutine: boolean }
  | { readonly kind: "send"; readonly to: NodeId; readonly message: ReachMessage }
  /** Publish this list of this node's blocked ports. */
  | { readonly kind: "blocked"; readonly ports: readonly BlockedPort[] };

interface Failure {
  problem: PortProblem;
  retryAtMs: number;
  isReported: boolean;
  /** Another member that can connect. */
  reachedBy?: NodeId;
}

interface UnreachableReport {
  readonly problem: PortProblem;
  readonly atMs: number;
}

/** Number of members asked to repeat a failed check. */
const HELPERS = 2;
/** Approximate number of members that check a new member immediately. */
const NEWCOMER_CHECKERS = 8;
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
  /** For each member checked on request, the nodes that asked. These checks are not delegated further. */
  readonly #requesters = new Map<NodeId, Set<NodeId>>();
  #round: NodeId[] = [];
  #checkedAtMs: number | undefined;
  #effects: ReachEffect[] = [];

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
        if (!this.#failures.has(input.member)) this.#next.add(input.member);
        break;
      case "checked":
        this.#onChecked(nowMs, random, input.member, input.problem);
        break;
      case "message":
        this.#onMessage(nowMs, input.from, input.message);
        break;
    }
    return this.#effects;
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
      if (isNew && this.#isChosenFor(member.id, members.length)) this.#next.add(member.id);
    }
    for (const id of this.#failures.keys()) if (!this.#members.has(id)) this.#failures.delete(id);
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

  #onChecked(nowMs: number, random: number, id: NodeId, problem: PortProblem | undefined): void {
    this.#inProgress.delete(id);
    const failure = this.#failures.get(id);
    const requesters = this.#requesters.get(id);
    this.#requesters.delete(id);
    if (problem === undefined || !this.#members.has(id)) {
      this.#failures.delete(id);
      if (failure?.isReported === true) this.#send(id, { kind: "reached" });
      if (problem === undefined) for (const to of requesters ?? []) this.#send(to, { kind: "reaches", target: id });
      return;
    }
    const isFirst = failure === undefined;
    const pauseMs = isFirst ? this.#protocol.reachRetryMs : this.#protocol.reachIntervalMs;
    this.#failures.set(id, { ...failure, problem, retryAtMs: nowMs + pauseMs, isReported: !isFirst });
    if (!isFirst) this.#send(id, { kind: "unreached", ...problem });
    if (requesters !== undefined || this.relayFor(id) !== undefined) return;
    const helpers = this.#shuffled(random).filter((helper) => helper !== id);
    for (const to of helpers.slice(0, HELPERS)) this.#send(to, { kind: "try", target: id });
  }

  #send(to: NodeId, message: ReachMessage): void {
    this.#effects.push({ kind: "send", to, message });
  }

  /** Returns a member that is known to reach one that this node cannot. */
  relayFor(id: NodeId): Member | undefined {
    const { reachedBy } = this.#failures.get(id) ?? {};
    const { blocked = [] } = this.#members.get(id) ?? {};
    const isBlocked = reachedBy === undefined || blocked.some(({ from }) => from.includes(reachedBy));
    return isBlocked ? undefined : this.#members.get(reachedBy);
  }

  #onMessage(nowMs: number, from: NodeId, message: ReachMessage): void {
    switch (message.kind) {
      case "try":
        if (this.#failures.has(message.target)) return;
        this.#requesters.set(message.target, (this.#requesters.get(message.target) ?? new Set()).add(from));
        this.#check(message.target);
        return;
      case "reaches": {
        const failure = this.#failures.get(message.target);
        if (failure !== undefined) failure.reachedBy = from;
        return;
      }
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
