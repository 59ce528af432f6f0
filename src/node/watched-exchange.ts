import { Lifetime } from "../base/lifetime.js";
import { isBlockedIn, type Member, memberIn, type View } from "../cluster/member.js";
import { type CallFailure, isCallFailure } from "../job/holder-failure.js";
import { type Cancel, type Clock, repeatEvery } from "../ports/clock.js";
import type { Exchange, ExchangeHandlers } from "../ports/exchange.js";
import type { HolderReply } from "../ports/holder-requests.js";
import type { Listing } from "../ports/source-catalog.js";
import { RelayWait } from "./relay-wait.js";

const DEATH_CHECK_MS = 250;

interface Watch {
  readonly clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly view: () => View;
  /** A call to the member failed to connect. */
  readonly onMissed: (member: Member) => void;
  /** This node received a call. */
  readonly onCalled: () => void;
}

/**
 * Wraps an exchange to observe which members are reachable. A call to a member that is known to be blocked fails at once, and a
 * listing fails once its holder is declared dead or blocked.
 */
export function watchedExchange(exchange: Exchange, { clock, view, onMissed, onCalled }: Watch): Exchange {
  const observe =
    <Outcome>(member: Member, done: (outcome: Outcome) => void) =>
    (outcome: Outcome): void => {
      if (isCallFailure(outcome)) onMissed(member);
      done(outcome);
    };
  const failIfBlocked = ({ id }: Member, fail: (outcome: "unreachable") => void): Cancel | undefined =>
    isBlockedIn(view(), id) ? clock.setTimer(0, () => fail("unreachable")) : undefined;
  const relays = new RelayWait(clock, view);
  return {
    start: (handlers) => exchange.start(watchedHandlers(handlers, onCalled)),
    pull: (from, request, events) =>
      failIfBlocked(from, (failure) => events.onFailure(failure, `${from.grpc || from.name} is blocked`)) ??
      exchange.pull(from, request, {
        ...events,
        onFailure: (failure, detail) => {
          if (failure === "unreachable") onMissed(from);
          events.onFailure(failure, detail);
        },
      }),
    replicate: (to, record, done) => failIfBlocked(to, done) ?? exchange.replicate(to, record, observe(to, done)),
    fetchRecord: (from, jobId, done) =>
      failIfBlocked(from, done) ?? exchange.fetchRecord(from, jobId, observe(from, done)),
    describe: (from, describeRequest, done) =>
      failIfBlocked(from, done) ??
      relays.call<Listing>(
        from,
        (reply) => void exchange.describe(from, describeRequest, observe(from, reply)),
        untilDead(from, { clock, view }, done),
      ),
    ask: (holder, request, events) =>
      failIfBlocked(holder, events.reply) ??
      relays.call<HolderReply>(
        holder,
        (reply) => exchange.ask(holder, request, { ...events, reply: observe(holder, reply) }),
        events.reply,
      ),
  };
}

/** A frozen member is declared dead in half the time that a call and its retry take to fail. One that is away may still answer. */
function untilDead<Outcome>(
  member: Member,
  { clock, view }: Pick<Watch, "clock" | "view">,
  done: (outcome: Outcome | CallFailure) => void,
): (outcome: Outcome | CallFailure) => void {
  const lifetime = new Lifetime();
  const end = lifetime.endWith(done);
  const check = (): void => {
    const current = memberIn(view(), member.id);
    if (current?.state === "dead" && current.away === undefined) end("declared-dead");
    else if (isBlockedIn(view(), member.id)) end("unreachable");
  };
  lifetime.own(repeatEvery(clock, DEATH_CHECK_MS, check));
  return end;
}

function watchedHandlers(handlers: ExchangeHandlers, onCalled: () => void): ExchangeHandlers {
  const called =
    <Given extends readonly unknown[], Answer>(handle: (...given: Given) => Answer) =>
    (...given: Given): Answer => {
      onCalled();
      return handle(...given);
    };
  return {
    ...handlers,
    onWho: called(handlers.onWho),
    onPull: called(handlers.onPull),
    onReplicate: called(handlers.onReplicate),
    onFetchRecord: called(handlers.onFetchRecord),
    onDescribe: called(handlers.onDescribe),
    onAsk: called(handlers.onAsk),
  };
}
