/** Brings a request to its holders. This node does its own task, and calls one holder for each group of the others. */

import { compare } from "../../base/compare.js";
import { gather } from "../../base/gather.js";
import { groupBy } from "../../base/group-by.js";
import type { NodeId } from "../../base/ids.js";
import { Lifetime } from "../../base/lifetime.js";
import { orElse } from "../../base/or-else.js";
import { ringHash } from "../../base/ring-hash.js";
import { callableMember, isFull, isRestrictedIn, type Member, memberIn, type View } from "../../cluster/member.js";
import { isEvaluation } from "../../job/submitter.js";
import type { Cancel } from "../../ports/clock.js";
import type { HolderEvents, HolderReply, HolderRequest, HolderTask } from "../../ports/holder-requests.js";
import { Admission } from "./admission.js";
import { combineReplies } from "./combine-replies.js";
import { FAN_OUT, HOLDER_LIMITS, MAX_PARTIAL_BYTES, MAX_RESTRICTED_BYTES } from "./limits.js";
import { OwnTask } from "./own-task.js";
import type { SmallPorts } from "./small-ports.js";

type Done = (reply: HolderReply) => void;

const NO_REPLY: HolderReply = { holders: [], scan: "unscanned" };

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
  #ownTasks = 0;

  constructor(ports: SmallPorts) {
    this.#ports = ports;
    this.#admission = new Admission(ports.clock, HOLDER_LIMITS);
  }

  /** Calls `done` once, unless the request is withdrawn. The reply omits the holders that did not respond. */
  ask(request: HolderRequest, done: Done, lifetime: Lifetime, isRelayed = false): void {
    const view = this.#ports.driver.view();
    const restricted = request.tasks.filter(({ holder }) => isRestrictedIn(view, holder));
    const full = request.tasks.filter(({ holder }) => !isRestrictedIn(view, holder));
    const isSpread = !isRelayed && restricted.length > FAN_OUT;
    const byGateway = groupBy(restricted, ({ holder }) => (isSpread ? relayOf(view, holder) : undefined));
    gather(
      [...byGateway, undefined],
      (group, replied: Done) =>
        group === undefined
          ? this.#askFull({ ...request, tasks: full }, replied, lifetime)
          : this.#askRestricted(group[0], { ...request, tasks: group[1] }, replied, lifetime),
      (replies) => done(combineReplies(replies)),
    );
  }

  /** Restricted nodes pass nothing on. This node calls each of them, unless their gateway does. */
  #askRestricted(gateway: Member | undefined, request: HolderRequest, done: Done, lifetime: Lifetime): void {
    const maxPartialBytes = Math.min(MAX_PARTIAL_BYTES, Math.floor(MAX_RESTRICTED_BYTES / request.tasks.length));
    const askEach = (): void =>
      gather(
        request.tasks,
        (task, replied: Done) => this.#delegate({ ...request, maxPartialBytes, tasks: [task] }, replied, lifetime),
        (replies) => done(combineReplies(replies)),
      );
    if (gateway === undefined) askEach();
    else
      this.#call(
        gateway,
        request,
        (reply) => (reply === "unreachable" ? askEach() : done(reply)),
        new Lifetime(lifetime),
      );
  }

  #askFull(request: HolderRequest, done: Done, lifetime: Lifetime): void {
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
          ? this.#runOwn(request, work, replied, lifetime)
          : this.#delegate({ ...request, tasks: work }, replied, lifetime),
      (replies) => done(combineReplies(replies)),
    );
  }

  /** Serves the request of another node. */
  serve(request: HolderRequest, events: HolderEvents): Cancel {
    const { clock, driver } = this.#ports;
    const lifetime = new Lifetime();
    const beat = (): void => {
      events.heartbeat();
      stopHeartbeat = clock.setTimer(driver.protocol.pullProgressMs, beat);
    };
    let stopHeartbeat = clock.setTimer(driver.protocol.pullProgressMs, beat);
    this.serving += 1;
    lifetime.own(() => {
      this.serving -= 1;
      stopHeartbeat();
    });
    const reply: Done = lifetime.endWith((outcome) => events.reply(outcome));
    this.ask(
      request,
      request.tasks.length === 1 ? reply : (all) => this.#merge(request, all, reply, lifetime),
      lifetime,
      true,
    );
    return lifetime.end;
  }

  #merge({ header }: HolderRequest, { holders, scan }: HolderReply, done: Done, lifetime: Lifetime): void {
    const plan = header && orElse(() => this.#ports.planner.planOfHeader(header), undefined);
    if (typeof scan === "string" || scan.partials.length < 2 || plan === undefined) {
      done({ holders, scan });
      return;
    }
    const onMerged = (partial: Uint8Array): void =>
      done({ holders, scan: partial.length > MAX_PARTIAL_BYTES ? "too-large" : { ...scan, partials: [partial] } });
    const events = {
      onDone: (handle: { encoded(): Uint8Array }) => onMerged(handle.encoded()),
      onFailed: () => done({ holders, scan: "too-large" }),
    };
    lifetime.own(this.#ports.executor.merge(plan.map, scan.partials, events, { urgency: "small" }));
  }

  #runOwn(request: HolderRequest, task: HolderTask, done: Done, lifetime: Lifetime): void {
    const ofTask = new Lifetime(lifetime);
    this.#ownTasks += 1;
    ofTask.own(() => {
      this.#ownTasks -= 1;
    });
    const end = ofTask.endWith(done);
    const onAdmitted = (): void => new OwnTask(this.#ports, request, task, ofTask, () => this.#ownTasks).run(end);
    const onRefused = (): void => end({ holders: [], scan: "busy" });
    this.#admission.enter({ isUrgent: isEvaluation(request), onAdmitted, onRefused }, ofTask.own);
  }

  /** Sends a request to one of its holders. If that fails, the next one serves the rest. */
  #delegate(request: HolderRequest, done: Done, lifetime: Lifetime): void {
    const view = this.#ports.driver.view();
    let relay: Member | undefined;
    for (const { holder } of request.tasks) {
      const member = callableMember(view, holder);
      relay = member?.state === "alive" ? member : (relay ?? member);
      if (relay?.state === "alive") break;
    }
    if (relay === undefined) {
      done(NO_REPLY);
      return;
    }
    const rest = { ...request, tasks: request.tasks.filter(({ holder }) => holder !== relay.id) };
    const onFailed = (): void => this.#delegate(rest, (reply) => done(combineReplies([NO_REPLY, reply])), lifetime);
    this.#call(relay, request, (reply) => (reply === "unreachable" ? onFailed() : done(reply)), new Lifetime(lifetime));
  }

  /**
   * A listing waits for a silent holder until it is declared dead, since the result would lack its logs. Other requests give up
   * sooner, because the query then continues as a job. They wait longer for a holder that is not suspect, which may only be busy.
   */
  #call(
    member: Member,
    request: HolderRequest,
    done: (reply: HolderReply | "unreachable") => void,
    lifetime: Lifetime,
  ): void {
    const { clock, driver, exchange } = this.#ports;
    const { pullSilenceMs, pullStallMs, idleTickMs } = driver.protocol;
    let silentChecks = 0;
    const end = lifetime.endWith(done);
    // Counting the checks, rather than the time, does not blame the holder for a stall of this node.
    const check = (): void => {
      silentChecks += 1;
      const current = memberIn(driver.view(), member.id);
      const isDead = current?.state === "dead" && current.away === undefined;
      const maxSilenceMs = current?.state === "alive" ? pullStallMs : pullSilenceMs;
      if (isDead || (request.action !== "list" && silentChecks * idleTickMs > maxSilenceMs)) end("unreachable");
      else stopChecking = clock.setTimer(idleTickMs, check);
    };
    let stopChecking = clock.setTimer(idleTickMs, check);
    const heartbeat = (): void => {
      silentChecks = 0;
    };
    lifetime.own(() => stopChecking());
    lifetime.own(exchange.ask(member, request, { heartbeat, reply: end }));
  }
}
