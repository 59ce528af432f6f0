/**
 * Tracks which nodes belong to the cluster and which are reachable. Implements SWIM (direct and indirect probes,
 * suspicion, refutation by incarnation) with Lifeguard's local health. Peers exchange member lists on connect and
 * gossip later changes. This is a sans-IO state machine: time and randomness are arguments, and effects are returned.
 */

import type { NodeId } from "../../base/ids.js";
import { isRetired, type Member, type MemberState, type NodeDescription, type View } from "../member.js";
import type { Protocol } from "../protocol.js";
import { Absences } from "./absences.js";
import { Announcements, audienceOf } from "./announcing.js";
import { Awareness } from "./awareness.js";
import { CatchUp } from "./catch-up.js";
import { Census } from "./census.js";
import { Dialler } from "./dialler.js";
import { Doubts } from "./doubts.js";
import { Introductions } from "./introductions.js";
import { ListExchange, newsOf } from "./list-exchange.js";
import { MemberTable } from "./member-table.js";
import type { MembershipEffect, MembershipInput } from "./membership-events.js";
import type { CompareMessage, MembershipMessage, SyncMessage } from "./messages.js";
import { OwnAccount } from "./own-account.js";
import { Prober, type Sending } from "./prober.js";
import { RememberPace } from "./remember-pace.js";
import { Retirements } from "./retirements.js";
import { StableView } from "./stable-view.js";

export class Membership {
  readonly #table = new MemberTable();
  readonly #dialler: Dialler;
  readonly #connected = new Set<NodeId>();
  readonly #lists: ListExchange;
  readonly #stable: StableView;
  readonly #awareness = new Awareness();
  readonly #prober: Prober;
  readonly #doubts: Doubts;
  readonly #absences: Absences;
  readonly #catchUp: CatchUp;
  readonly #own: OwnAccount;
  #view: View;
  readonly #census = new Census();
  #joined: boolean;
  readonly #awaitPeersMs: number;
  #awaitPeersUntilMs: number | undefined;
  readonly #introductions = new Introductions();
  readonly #retirements: Retirements;
  readonly #announcements: Announcements;
  readonly #rememberPace: RememberPace;
  #effects: MembershipEffect[] = [];
  #news = new Set<NodeId>();
  #isChanged = false;

  /**
   * A node with seeds counts as joined once it has merged a peer's list. A node without seeds is joined immediately.
   */
  constructor(self: NodeDescription, seeds: readonly string[], protocol: Protocol) {
    this.#own = new OwnAccount(self, protocol);
    const others = this.#others(seeds);
    this.#doubts = new Doubts(this.#table, this.#census, protocol);
    this.#absences = new Absences(protocol);
    this.#retirements = new Retirements(self.id, this.#table, protocol);
    this.#rememberPace = new RememberPace(protocol.rememberMs);
    this.#announcements = new Announcements(protocol);
    this.#dialler = new Dialler(self.id, others, protocol);
    this.#prober = new Prober(self.id, protocol, this.#awareness);
    this.#lists = new ListExchange(self.id, this.#table, protocol);
    this.#catchUp = new CatchUp(this.#lists, protocol);
    this.#joined = others.length === 0;
    this.#awaitPeersMs = protocol.awaitPeersMs;
    this.#table.merge(this.#own.member, 0);
    this.#view = { self: self.id, members: this.#table.sorted() };
    this.#stable = new StableView(this.#view, protocol);
  }

  get view(): View {
    return this.#view;
  }

  /** How long each dead or away member has been absent. */
  get absentMs(): ReadonlyMap<NodeId, number> {
    return this.#absences.all;
  }

  get joined(): boolean {
    return this.#joined;
  }

  /** Whether the node has reached its cluster or has stopped waiting for it. */
  get isReady(): boolean {
    if (this.isAwaitingPeers) return false;
    return (this.#joined && this.#connected.size > 0) || !this.#absences.isLooking(this.#joined);
  }

  /** Whether queries are held back until an existing member has had time to dial this node. */
  get isAwaitingPeers(): boolean {
    return this.#awaitPeersUntilMs !== undefined;
  }

  get audience(): readonly NodeId[] | undefined {
    return audienceOf(this.#view, this.#connected);
  }

  /**
   * Handles one input and returns effects to apply in order. `nowMs` is monotonic, and `random` is a fresh number in
   * [0, 1).
   */
  step(nowMs: number, random: number, input: MembershipInput): readonly MembershipEffect[] {
    this.#effects = [];
    this.#sendAll(this.#catchUp.wake(nowMs, this.#connected));
    this.#take(nowMs, random, input);
    this.#publishNews();
    if (this.#isChanged) {
      this.#isChanged = false;
      this.#rememberPace.changed();
      const view = { self: this.#view.self, members: this.#table.sorted() };
      this.#view = { ...view, awaited: this.#absences.awaitedOf(view) };
      this.#effects.push({ kind: "view-changed", view: this.#view, joined: this.#joined });
      this.#stable.observe(nowMs, this.#view);
    }
    const stable = this.#stable.advance(nowMs);
    if (stable !== undefined) this.#effects.push({ kind: "placement-changed", view: stable });
    if (this.isAwaitingPeers) return this.#effects;
    const numbers = this.#catchUp.release(nowMs, this.#connected.size + this.#census.of(this.#view).living > 1);
    if (numbers.length > 0) this.#effects.push({ kind: "caught-up", numbers });
    return this.#effects;
  }

  #take(nowMs: number, random: number, input: MembershipInput): void {
    switch (input.kind) {
      case "connected":
        this.#onConnected(nowMs, input.peer, input.address);
        break;
      case "disconnected":
        this.#onDisconnected(nowMs, random, input.peer);
        break;
      case "dial-failed":
        this.#onDialFailed(nowMs, random, input.address);
        break;
      case "message":
        this.#onMessage(nowMs, random, input.from, input.message);
        break;
      case "gossip":
        this.#doubts.heard(nowMs, input.from);
        if (input.message.kind === "news") this.#mergeAll(nowMs, random, input.from, input.message.members);
        return;
      case "remembered":
        this.#absences.recall(input.absentMs);
        this.#onRemembered(nowMs, random, input.members);
        break;
      case "await-peers":
        // A node that has seeds to join refuses queries until it has joined.
        if (this.#joined) this.#awaitPeersUntilMs = nowMs + this.#awaitPeersMs;
        break;
      case "seeds":
        this.#dialler.join(this.#others(input.seeds));
        this.#dialAll(nowMs, random);
        break;
      case "own":
        if (this.#own.change(input.changes)) this.#restated(nowMs);
        break;
      case "tick":
        this.#onTick(nowMs, random);
        break;
      case "lagged":
        this.#awareness.worse();
        if (this.#own.lagged(nowMs, input.lateMs)) this.#restated(nowMs);
        break;
      case "leave":
        this.#own.leave(input);
        this.#restated(nowMs);
        for (const to of this.#connected) this.#tell(to, { kind: "news", members: [this.#own.member] });
        break;
      case "retire":
        this.#retirements.begin(nowMs, input);
        this.#advanceRetirements(nowMs);
        break;
      case "catch-up":
        this.#catchUp.wait(input.number);
        break;
      case "on-disk":
        this.#sendAll(this.#retirements.written(input));
        break;
    }
  }

  #others(seeds: readonly string[]): readonly string[] {
    return seeds.filter((address) => address !== this.#own.member.listen);
  }

  #onConnected(nowMs: number, peer: NodeId, address: string | undefined): void {
    this.#connected.add(peer);
    this.#doubts.connected(nowMs, peer);
    this.#absences.settled(peer);
    this.#dialler.connected(peer, address, this.#table.get(peer)?.listen);
    this.#sendAll(this.#catchUp.meet(nowMs, peer, this.#joined));
  }

  /** Restores the persisted members. Their states are usually still correct, so they hold until a dial fails. */
  #onRemembered(nowMs: number, random: number, members: readonly Member[]): void {
    for (const member of members) {
      if (member.id === this.#view.self || !this.#table.merge(member, nowMs)) continue;
      this.#doubts.remembered(member.id);
      this.#absences.remembered(member);
      this.#isChanged = true;
      this.#catchUp.begin(nowMs);
    }
    this.#dialAll(nowMs, random);
  }

  /** An unreachable restored member becomes suspect immediately. Other members are left to the failure detector. */
  #onDialFailed(nowMs: number, random: number, address: string): void {
    this.#dialler.failed(address, nowMs, random);
    for (const id of this.#doubts.takeUnconfirmed(address)) this.#judge(nowMs, id, "suspect");
  }

  #onDisconnected(nowMs: number, random: number, peer: NodeId): void {
    this.#connected.delete(peer);
    if (this.#connected.size === 0) this.#catchUp.isAlone(nowMs);
    this.#doubts.disconnected(nowMs, peer);
    this.#lists.settled(peer);
    this.#judge(nowMs, peer, "suspect");
    this.#dialAll(nowMs, random);
  }

  #onMessage(nowMs: number, random: number, from: NodeId, message: MembershipMessage): void {
    this.#doubts.heard(nowMs, from);
    this.#takeMessage(nowMs, random, from, message);
    // A message sent before the connection closed may be the first news of a member. It must not make that member
    // alive.
    if (this.#doubts.isGone(nowMs, from)) this.#judge(nowMs, from, "suspect");
  }

  #takeMessage(nowMs: number, random: number, from: NodeId, message: MembershipMessage): void {
    switch (message.kind) {
      case "compare":
        this.#onCompare(from, message);
        return;
      case "sync":
        this.#onSync(nowMs, random, from, message);
        break;
      case "news":
        this.#mergeAll(nowMs, random, from, message.members);
        break;
      case "ping":
        if (message.about !== null) this.#mergeAll(nowMs, random, from, [message.about]);
        this.#tell(from, { kind: "ack", number: message.number, from: this.#own.member });
        return;
      case "ping-request":
        if (this.#connected.has(message.target)) this.#sendAll(this.#prober.relay(nowMs, from, message, this.#table));
        return;
      case "ack":
        this.#doubts.heard(nowMs, message.from.id);
        this.#sendAll(this.#prober.answered(message.number, message.from));
        this.#mergeAll(nowMs, random, from, [message.from]);
        return;
      case "retire":
        this.#effects.push({ kind: "retire-self", retirement: { by: message.by, atMs: message.atMs } });
        return;
      case "keep":
        this.#mergeAll(nowMs, random, from, [message.member]);
        this.#effects.push(this.#retirements.remember({ to: from, number: message.number }));
        return;
      case "kept":
        this.#retirements.confirm(from, message.number);
        return;
    }
  }

  #onCompare(from: NodeId, message: CompareMessage): void {
    const { isSame, sendings } = this.#lists.compared(from, message);
    this.#sendAll(this.#joined ? sendings : this.#introductions.asNewcomer(sendings));
    if (isSame) this.#settle(from);
  }

  /** Records that this node is in sync with the peer. */
  #settle(peer: NodeId): void {
    this.#lists.settled(peer);
    if (this.#joined) return;
    this.#joined = true;
    this.#isChanged = true;
  }

  #onSync(nowMs: number, random: number, from: NodeId, message: SyncMessage): void {
    const wasJoined = this.#joined;
    this.#awaitPeersUntilMs = undefined;
    this.#settle(from);
    const strangers = message.members.filter((member) => this.#table.get(member.id) === undefined);
    this.#mergeAll(nowMs, random, from, message.members);
    this.#catchUp.compared(from);
    const corrections = this.#lists.correctionOf(from, message);
    this.#sendAll(wasJoined ? corrections : this.#introductions.asNewcomer(corrections));
    if (strangers.length > 0) this.#introduce(strangers, from, random, message.isNew === true);
  }

  /** Gossips only about a node that has just joined. A node that already has other peers contacts the rest itself. */
  #introduce(members: readonly Member[], from: NodeId, random: number, isNew: boolean): void {
    const peers = [...this.#connected].filter((peer) => peer !== from);
    const { sendings, isAll } = this.#introductions.introduce(members, peers, random);
    this.#sendAll(sendings);
    if (isNew && !isAll) for (const { id } of members) this.#news.add(id);
  }

  #onTick(nowMs: number, random: number): void {
    this.#dialAll(nowMs, random);
    this.#sendAll(this.#lists.tick(nowMs, random, this.#connected));
    if (this.#own.recovered(nowMs)) this.#restated(nowMs);
    this.#runProbe(nowMs, random);
    for (const { id, state } of this.#doubts.verdicts(nowMs, this.#view, this.#connected))
      this.#judge(nowMs, id, state);
    this.#countAbsences(nowMs);
    for (const peer of this.#doubts.mute(nowMs, this.#connected)) this.#effects.push({ kind: "hang-up", peer });
    if (nowMs >= (this.#awaitPeersUntilMs ?? Number.POSITIVE_INFINITY)) {
      this.#awaitPeersUntilMs = undefined;
      this.#rememberPace.changed();
    }
    // Stored members count as history, so nothing is stored until the wait is over.
    if (!this.isAwaitingPeers && this.#rememberPace.isDue(nowMs)) this.#effects.push(this.#retirements.remember());
    this.#advanceRetirements(nowMs);
    const isDue = this.#announcements.isDue(nowMs, this.#census.of(this.#view).living);
    if (isDue && this.audience === undefined) this.#news.add(this.#view.self);
  }

  #runProbe(nowMs: number, random: number): void {
    const { sendings, failed } = this.#prober.tick(nowMs, random, this.#table, this.#connected);
    this.#sendAll(sendings);
    // Any message received since the probe counts as an ack.
    if (failed === undefined || this.#doubts.wasHeardAfter(failed.sentAtMs, failed.target)) return;
    this.#awareness.worse();
    this.#judge(nowMs, failed.target, "suspect");
  }

  #tell(to: NodeId, message: MembershipMessage): void {
    this.#effects.push({ kind: "send", to, message });
  }

  #sendAll(sendings: readonly Sending[]): void {
    for (const { to, message } of sendings) this.#tell(to, message);
  }

  #judge(nowMs: number, id: NodeId, state: MemberState): void {
    const member = this.#table.get(id);
    if (member === undefined) return;
    const isNew =
      state === "suspect" &&
      (member.state === "alive" || member.state === "suspect") &&
      this.#doubts.suspect(nowMs, this.#view.self, member);
    const account = state === "dead" ? this.#absences.deathOf(member) : { ...member, state };
    if (this.#table.merge(account, nowMs)) this.#isChanged = true;
    else if (!isNew) return;
    // Publish a suspicion even if others raised it first: confirmations shorten the timeout.
    this.#news.add(id);
  }

  #mergeAll(nowMs: number, random: number, from: NodeId, members: readonly Member[]): void {
    const moved: Member[] = [];
    for (const told of members) {
      if (told.id === this.#view.self) {
        this.#refute(nowMs, told);
        continue;
      }
      const known = this.#table.get(told.id);
      if (told.gone === true && known === undefined) continue;
      const member = this.#absences.farewellOf(told, known);
      if (member !== told) this.#news.add(member.id);
      this.#doubts.told(nowMs, from, member);
      if (known?.listen !== member.listen) moved.push(member);
      if (!this.#table.merge(member, nowMs)) continue;
      if (member.state !== "suspect") {
        this.#doubts.settled(member.id);
        this.#absences.settled(member.id);
      }
      this.#isChanged = true;
      if (this.#connected.has(member.id)) this.#dialler.connected(member.id, undefined, member.listen);
    }
    const met = moved.flatMap(({ id }) => this.#table.get(id) ?? []);
    this.#dial(this.#dialler.dueOf(met, nowMs, random, this.#connected));
  }

  #countAbsences(nowMs: number): void {
    if (this.#absences.tick(nowMs, this.#view.members)) this.#rememberPace.changed();
    if (this.#absences.awaitedOf(this.#view) !== this.#view.awaited) this.#isChanged = true;
    for (const account of this.#absences.goneOf(this.#table)) this.#say(nowMs, account);
  }

  #advanceRetirements(nowMs: number): void {
    const say = (account: Member): void => this.#say(nowMs, account);
    this.#effects.push(...this.#retirements.advance(nowMs, this.#connected, say));
  }

  #say(nowMs: number, account: Member): void {
    if (!this.#table.merge(account, nowMs)) return;
    this.#news.add(account.id);
    this.#isChanged = true;
  }

  #refute(nowMs: number, account: Member): void {
    if (isRetired(account)) {
      const { retired = { by: "", atMs: 0 } } = account;
      if (!this.#own.isLeaving) this.#effects.push({ kind: "retire-self", retirement: retired });
      return;
    }
    if (!this.#own.refuted(account)) return;
    if (account.state === "suspect") this.#awareness.worse();
    this.#restated(nowMs);
  }

  /** Publishes a change to this node's own record. */
  #restated(nowMs: number): void {
    this.#table.merge(this.#own.member, nowMs);
    this.#isChanged = true;
    this.#news.add(this.#view.self);
  }

  #dialAll(nowMs: number, random: number): void {
    this.#dial(this.#dialler.due(nowMs, random, this.#table.values(), this.#connected));
  }

  #dial(addresses: readonly string[]): void {
    if (this.#own.isLeaving) return;
    for (const address of addresses) this.#effects.push({ kind: "dial", address });
  }

  #publishNews(): void {
    if (this.#news.size === 0) return;
    const members = [...this.#news].flatMap((id) => this.#table.get(id) ?? []);
    this.#news = new Set();
    for (const message of newsOf(members)) this.#effects.push({ kind: "publish", message });
  }
}
