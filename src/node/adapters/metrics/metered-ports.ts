/** Wrappers that record metrics for the executor and the exchange without changing their behavior. */

import { scannedLinesOf } from "../../../engine/front/partials.js";
import { isCutEnd } from "../../../job/skipped.js";
import type { Exchange, ExchangeHandlers, PullEvents, PullResponder } from "../../../ports/exchange.js";
import type { Executor, TaskEvents } from "../../../ports/executor.js";
import type { HolderReply } from "../../../ports/holder-requests.js";
import { lengthOf } from "../../../ports/stored-partial.js";
import type { SmallService } from "../../small/small-service.js";
import type { NodeMetrics, PullOutcome, Work } from "./node-metrics.js";

export function meteredExecutor(pool: Executor, metrics: NodeMetrics): Executor {
  const timed = <Result>(kind: Work, events: TaskEvents<Result>): TaskEvents<Result> => {
    const end = metrics.work.startTimer({ kind });
    return {
      onProgress: (doneBytes) => events.onProgress?.(doneBytes),
      onDone: (result) => {
        end();
        events.onDone(result);
      },
      onFailed: (error) => {
        metrics.workFailures.inc({ kind });
        events.onFailed(error);
      },
    };
  };
  return {
    threads: pool.threads,
    slices: pool.slices,
    ...(pool.activity && { activity: pool.activity.bind(pool) }),
    scan: (task, events) =>
      pool.scan(
        task,
        timed("scan", {
          ...events,
          onDone: (handle) => {
            const { lines, unparsed } = handle.written?.scanned ?? scannedLinesOf(handle.encoded());
            metrics.lines.inc(lines);
            metrics.unparsedLines.inc(unparsed);
            metrics.quarantinedRanges.inc(handle.skipped?.filter((range) => !isCutEnd(range)).length ?? 0);
            events.onDone(handle);
          },
        }),
      ),
    merge: (map, partials, events, options) => {
      const { bits = 0 } = (options?.first && options.part) ?? {};
      if (bits > 0) metrics.bucketMerges.inc({ buckets: 2 ** bits });
      return pool.merge(map, partials, timed("merge", events), options);
    },
    finish: (plan, root, events, ...limits) => pool.finish(plan, root, timed("finish", events), ...limits),
  };
}

export function meteredExchange(exchange: Exchange, metrics: NodeMetrics): Exchange {
  return {
    start: (handlers) => exchange.start(meteredHandlers(handlers, metrics)),
    pull: (from, request, events) => exchange.pull(from, request, meteredPull(events, metrics)),
    replicate: (to, record, done) => exchange.replicate(to, record, done),
    fetchRecord: (from, jobId, done) => exchange.fetchRecord(from, jobId, done),
    describe: (from, describeRequest, done) => exchange.describe(from, describeRequest, done),
    ask: (holder, request, events) =>
      exchange.ask(holder, request, {
        ...events,
        reply: (reply) => {
          if (typeof reply !== "string") metrics.receivedBytes.inc(partialBytesOf(reply));
          events.reply(reply);
        },
      }),
  };
}

function meteredPull(events: PullEvents, metrics: NodeMetrics): PullEvents {
  const end = metrics.pulls.startTimer();
  const ended = (outcome: PullOutcome): number => end({ outcome });
  const { onLocations } = events;
  return {
    ...events,
    onPartial: (partial, origin) => {
      ended("partial");
      metrics.receivedBytes.inc(lengthOf(partial));
      events.onPartial(partial, origin);
    },
    ...(onLocations && {
      onLocations: (finished, isFound) => {
        ended("places");
        onLocations.call(events, finished, isFound);
      },
    }),
    onFailure: (failure, detail) => {
      ended(failure === "code-failed" ? "failed" : failure);
      events.onFailure(failure, detail);
    },
  };
}

const meteredHandlers = (handlers: ExchangeHandlers, metrics: NodeMetrics): ExchangeHandlers => ({
  ...handlers,
  onPull: (request, responder) => handlers.onPull(request, meteredResponder(responder, metrics)),
  onAsk: (request, events) => {
    metrics.smallRequests.inc();
    return handlers.onAsk(request, {
      ...events,
      reply: (reply) => {
        metrics.sentBytes.inc(partialBytesOf(reply));
        events.reply(reply);
      },
    });
  },
});

const partialBytesOf = ({ scan }: HolderReply): number =>
  typeof scan === "string" ? 0 : scan.partials.reduce((sum, { length }) => sum + length, 0);

export const meteredSmallQueries = (small: SmallService, metrics: NodeMetrics): SmallService => ({
  run: (request, done) =>
    small.run(request, (outcome) => {
      if (outcome.kind !== "opened")
        metrics.smallQueries.inc({ outcome: outcome.kind === "declined" ? "job" : outcome.kind });
      done(outcome);
    }),
  isStrained: () => small.isStrained(),
});

const meteredResponder = (responder: PullResponder, metrics: NodeMetrics): PullResponder => ({
  progress: (progress) => responder.progress(progress),
  partial: (partial, origin, onLost) => {
    metrics.pullsServed.inc({ outcome: origin.isFound ? "found" : "computed" });
    metrics.sentBytes.inc(lengthOf(partial));
    responder.partial(partial, origin, onLost);
  },
  places: (finished, isFound) => {
    metrics.pullsServed.inc({ outcome: "places" });
    responder.places(finished, isFound);
  },
  fail: (failure, detail) => {
    metrics.pullsServed.inc({ outcome: "failed" });
    responder.fail(failure, detail);
  },
});
