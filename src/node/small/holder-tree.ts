/** Brings a request to its holders. This node does its own task, and calls one holder for each group of the others. */

import { compare } from "../../base/compare.js";
import { gather } from "../../base/gather.js";
import { groupBy } from "../../base/group-by.js";
import type { NodeId } from "../../base/ids.js";
import { Lifetime } from "../../base/lifetime.js";
import { orElse } from "../../base/or-else.js";
import { ringHash } from "../../base/ring-hash.js";
import { callableMember, isFull, isRestrictedIn, type Member, memberIn, type View } from "../../cluster/member.js";
import type { CallFailure } from "../../job/holder-failure.js";
import { isEvaluation } from "../../job/submitter.js";
import { type Cancel, repeatEvery } from "../../ports/clock.js";
import type { HolderEvents, HolderReply, HolderRequest, HolderTask } from "../../ports/holder-requests.js";
import { Admission } from "../../runtime/admission/admission.js";
import { combineReplies, failedReply, NOTHING_SCANNED } from "./combine-replies.js";
import { FAN_OUT, HOLDER_LIMITS, MAX_PARTIAL_BYTES, MAX_RESTRICTED_BYTES, MAX_TASK_MS } from "./limits.js";
import { OwnTask } from "./own-task.js";
import type { SmallPorts } from "./small-ports.js";
import { Stragglers, type StragglerTerms } from "./stragglers.js";

type Done = (reply: HolderReply) => void;

type Failure = CallFailure | "late";

const replyFor = (holder: NodeId, failure: Failure): HolderReply =>
  failure === "late" ? { holders: [], scan: NOTHING_SCANNED, late: [holder] } : failedReply([holder], failure);

/** What the parts of one request share. */
interface Round {
  readonly lifetime: Lifetime;
  readonly stragglers: Stragglers;
  /** Called when this node's own task makes progress, and when it ends. */
  readonly onOwnTask?: (event: "progress" | "end") => void;
}

/** Divides the restricted holders among their gateways. Undefined stands for this node. */
function relayOf(view: View, holder: NodeId): Member | undefined {
  const gateways = memberIn(view, holder)?.restricted?.gateways ?? [];
  const chosen = memberIn(view, gateways[ringHash(holder) % gateways.length] ?? "");
  return chosen?.state === "alive" && chosen.id !== view.self && isFull(chosen) ? chosen : undefined;
}

export class HolderTree {
  readonly #ports: SmallPorts;
  readonly #admission: Admission;
  /** The number of requests of other nodes that are in progress. */
  serving = 0;

  constructor(ports: SmallPorts) {
    this.#ports = ports;
    this.#admission = new Admission(ports.clock, HOLDER_LIMITS);
  }

  /** The number of tasks of searches that wait on this node. */
  get backlog(): number {
    return this.#admission.waiting;
  }

  /** Calls `done` once, unless the request is withdrawn. The reply omits the holders that did not respond. */
  ask(request: HolderRequest, terms: Omit<StragglerTerms, "omitsLate">, done: Done, parent: Lifetime): void {
    const lifetime = new Lifetime(parent);
    const stragglers = new Stragglers(this.#ports, { ...terms, omitsLate: request.omitsLate === true }, lifetime);
    this.#spread(request, lifetime.endWith(done), { lifetime, stragglers }, false);
  }

  #spread(request: HolderRequest, done: Done, round: Round, isRelayed: boolean): void {
    const view = this.#ports.driver.view();
    const restricted = request.tasks.filter(({ holder }) => isRestrictedIn(view, holder));
    const full = request.tasks.filter(({ holder }) => !isRestrictedIn(view, holder));
    const isSpread = !isRelayed && restricted.length > FAN_OUT;
    const byGateway = groupBy(restricted, ({ holder }) => (isSpread ? relayOf(view, holder) : undefined));
    gather(
      [...byGateway, undefined],
      (group, replied: Done) =>
        group === undefined
          ? this.#askFull({ ...request, tasks: full }, replied, round)
          : this.#askRestricted(group[0], { ...request, tasks: group[1] }, replied, round),
      (replies) => done(combineReplies(replies)),
    );
  }

  /** Restricted nodes pass nothing on. This node calls each of them, unless their gateway does. */
  #askRestricted(gateway: Member | undefined, request: HolderRequest, done: Done, round: Round): void {
    const maxPartialBytes = Math.min(MAX_PARTIAL_BYTES, Math.floor(MAX_RESTRICTED_BYTES / request.tasks.length));
    const askEach = (): void =>
      gather(
        request.tasks,
        (task, replied: Done) => this.#delegate({ ...request, maxPartialBytes, tasks: [task] }, replied, round),
        (replies) => done(combineReplies(replies)),
      );
    if (gateway === undefined) askEach();
    else this.#call(gateway, request, (reply) => (typeof reply === "string" ? askEach() : done(reply)), round);
  }

  #askFull(request: HolderRequest, done: Done, round: Round): void {
    const { self, members } = this.#ports.driver.view();
    const zones = new Map(request.tasks.length > FAN_OUT ? members.map(({ id, zone }) => [id, zone]) : []);
    const others = request.tasks
      .filter(({ holder }) => holder !== self)
      .sort((left, right) => compare(zones.get(left.holder) ?? "", zones.get(right.holder) ?? ""));
    const size = Math.ceil(others.length / FAN_OUT);
    const groups = Array.from({ length: size && Math.ceil(others.length / size) }, (_, at) =>
      others.slice(at * size, (at + 1) * size),
    );
    const own = request.tasks.filter(({ holder }) => holder === self);
    gather(
      [...groups, ...own],
      (work, replied: Done) =>
        "holder" in work
          ? this.#runOwn(request, work, replied, round)
          : this.#delegate({ ...request, tasks: work }, replied, round),
      (replies) => done(combineReplies(replies)),
    );
  }

  /** Serves the request of another node. */
  serve(request: HolderRequest, events: HolderEvents): Cancel {
    const { clock, driver } = this.#ports;
    const lifetime = new Lifetime();
    const omitsLate = request.omitsLate === true;
    // Once its own task has ended, this node decides which of the other holders are late.
    let own = request.tasks.some(({ holder }) => holder === driver.self.id) ? "pending" : "end";
    const stopHeartbeat = repeatEvery(clock, driver.protocol.pullProgressMs, () => {
      if (!omitsLate || own !== "pending") events.heartbeat();
      if (own === "progress") own = "pending";
    });
    this.serving += 1;
    lifetime.own(() => {
      this.serving -= 1;
      stopHeartbeat();
    });
    const reply: Done = lifetime.endWith((outcome) => events.reply(outcome));
    const merge: Done = request.tasks.length === 1 ? reply : (all) => this.#merge(request, all, reply, lifetime);
    const onOwnTask = (event: "progress" | "end"): void => {
      own = event;
    };
    const stragglers = new Stragglers(this.#ports, { omitsLate }, lifetime);
    this.#spread(request, merge, { lifetime, stragglers, onOwnTask }, true);
    return lifetime.end;
  }

  #merge({ header }: HolderRequest, reply: HolderReply, done: Done, lifetime: Lifetime): void {
    const { scan } = reply;
    const plan = header && orElse(() => this.#ports.planner.planOfHeader(header), undefined);
    if (typeof scan === "string" || scan.partials.length < 2 || plan === undefined) {
      done(reply);
      return;
    }
    const onMerged = (partial: Uint8Array): void =>
      done({ ...reply, scan: partial.length > MAX_PARTIAL_BYTES ? "too-large" : { ...scan, partials: [partial] } });
    const events = {
      onDone: (handle: { encoded(): Uint8Array }) => onMerged(handle.encoded()),
      onFailed: () => done({ ...reply, scan: "too-large" }),
    };
    lifetime.own(this.#ports.executor.merge(plan.map, scan.partials, events, { urgency: "small" }));
  }

  #runOwn(request: HolderRequest, task: HolderTask, done: Done, round: Round): void {
    const { holder } = task;
    const lifetime = new Lifetime(round.lifetime);
    const onReply = lifetime.endWith((reply: HolderReply) => {
      round.stragglers.countAnswers(reply.holders.length);
      round.onOwnTask?.("end");
      done(reply);
    });
    const onFailed = (failure: Failure): void => onReply(replyFor(holder, failure));
    const advance = round.stragglers.watch({ holder, size: 1, onFailed }, lifetime);
    const onProgress = lifetime.guard(() => {
      advance();
      round.onOwnTask?.("progress");
    });
    // A task that has started keeps its slot until it is idle, even if its request is withdrawn.
    const slot = new Lifetime();
    let hasStarted = false;
    lifetime.own(() => hasStarted || slot.end());
    lifetime.own(this.#ports.clock.setTimer(MAX_TASK_MS, () => hasStarted || onFailed("timed-out")));
    const onAdmitted = (): void => {
      hasStarted = true;
      new OwnTask(this.#ports, request, task, lifetime, { onProgress, onReply, onIdle: slot.end }).run();
    };
    // Listing the logs of absent nodes waits for a bucket, whose outage must not hold up the logs on this node.
    if (
      task.questions.length > 0 &&
      task.questions.every(({ index }) => "standIn" in (request.questions[index] ?? {}))
    ) {
      onAdmitted();
      return;
    }
    const onRefused = (): void => onReply({ holders: [], scan: "busy" });
    const priority = isEvaluation(request) ? "rule" : request.isFollowUp === true ? "follow-up" : "new";
    const user = request.submitter?.name ?? "";
    this.#admission.enter({ priority, user, burstMs: Number.POSITIVE_INFINITY, onAdmitted, onRefused }, slot.own);
  }

  /** Sends a request to one of its holders. If that fails or is late, the next one serves the rest. */
  #delegate(request: HolderRequest, done: Done, round: Round): void {
    const view = this.#ports.driver.view();
    let relay: Member | undefined;
    for (const { holder } of request.tasks) {
      const member = callableMember(view, holder);
      relay = member?.state === "alive" ? member : (relay ?? member);
      if (relay?.state === "alive" && relay.demoted !== true) break;
    }
    if (relay === undefined) {
      const holders = request.tasks.map(({ holder }) => holder);
      done(failedReply(holders, "unreachable"));
      return;
    }
    const { id } = relay;
    const rest = { ...request, tasks: request.tasks.filter(({ holder }) => holder !== id) };
    const onFailed = (own: HolderReply): void =>
      rest.tasks.length === 0 ? done(own) : this.#delegate(rest, (reply) => done(combineReplies([own, reply])), round);
    this.#call(
      relay,
      request,
      (reply) => (typeof reply === "string" ? onFailed(replyFor(id, reply)) : done(reply)),
      round,
    );
  }

  /** Unless the request may omit it, a slow holder is awaited until it is declared dead or the call fails. */
  #call(
    member: Member,
    request: HolderRequest,
    done: (reply: HolderReply | Failure) => void,
    { lifetime: parent, stragglers }: Round,
  ): void {
    const lifetime = new Lifetime(parent);
    const end: typeof done = lifetime.endWith((reply) => {
      if (typeof reply !== "string") stragglers.countAnswers(reply.holders.length);
      done(reply);
    });
    const heartbeat = stragglers.watch({ holder: member.id, size: request.tasks.length, onFailed: end }, lifetime);
    lifetime.own(this.#ports.exchange.ask(member, request, { heartbeat, reply: end }));
  }
}
