import type { Member, View } from "../cluster/member.js";
import type { Exchange, ExchangeHandlers } from "../ports/exchange.js";

const DEATH_CHECK_MS = 250;

interface Watch {
  readonly view: () => View;
  /** A call to the member failed to connect. */
  readonly onMissed: (member: Member) => void;
  /** This node received a call. */
  readonly onCalled: () => void;
}

/** Wraps an exchange to observe which members are reachable. A listing fails once its holder is declared dead. */
export function watchedExchange(exchange: Exchange, { view, onMissed, onCalled }: Watch): Exchange {
  const observe =
    <Outcome>(member: Member, done: (outcome: Outcome | "unreachable") => void) =>
    (outcome: Outcome | "unreachable"): void => {
      if (outcome === "unreachable") onMissed(member);
      done(outcome);
    };
  return {
    start: (handlers) => exchange.start(watchedHandlers(handlers, onCalled)),
    pull: (from, request, events) =>
      exchange.pull(from, request, {
        ...events,
        onFailure: (failure, detail) => {
          if (failure === "unreachable") onMissed(from);
          events.onFailure(failure, detail);
        },
      }),
    replicate: (to, record, done) => exchange.replicate(to, record, observe(to, done)),
    fetchRecord: (from, jobId, done) => exchange.fetchRecord(from, jobId, observe(from, done)),
    describe: (from, describeRequest, done) =>
      exchange.describe(from, describeRequest, observe(from, untilDead(from, view, done))),
    ask: (holder, request, events) =>
      exchange.ask(holder, request, { ...events, reply: observe(holder, events.reply) }),
  };
}

/** A frozen member is declared dead in half the time that a call and its retry take to fail. One that is away may still answer. */
function untilDead<Outcome>(
  member: Member,
  view: () => View,
  done: (outcome: Outcome | "unreachable") => void,
): (outcome: Outcome | "unreachable") => void {
  let isOver = false;
  const end: typeof done = (outcome) => {
    if (isOver) return;
    isOver = true;
    clearInterval(timer);
    done(outcome);
  };
  const timer = setInterval(() => {
    const current = view().members.find(({ id }) => id === member.id);
    if (current?.state === "dead" && current.away === undefined) end("unreachable");
  }, DEATH_CHECK_MS).unref();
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
    onWho: called(handlers.onWho),
    onPull: called(handlers.onPull),
    onReplicate: called(handlers.onReplicate),
    onFetchRecord: called(handlers.onFetchRecord),
    onDescribe: called(handlers.onDescribe),
    onAsk: called(handlers.onAsk),
  };
}
