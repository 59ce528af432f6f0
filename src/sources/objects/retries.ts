/** Repeats requests after transient failures, and slows down when a server throttles. */

import { setTimeout } from "node:timers/promises";
import { FetchError } from "./fetch-error.js";
import { RequestLimiter } from "./request-limiter.js";

/** The delays add up to between 3 and 6 seconds. Throttled attempts do not count. */
const MAX_FAILURES = 8;
/** A server that has just been unreachable gets fewer attempts, because retries block a scan thread that other jobs need. */
const OUTAGE = { maxFailures: 2, lastsMs: 30_000 };
const FIRST_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 4000;
/** No retry is scheduled later than this, so that a request fails before its scan thread is considered hung. */
const RETRY_WINDOW_MS = 50_000;

interface Server {
  readonly limiter: RequestLimiter;
  /** `Retry-After` applies to all requests, not only to the one that received it. */
  pausedUntilMs: number;
  /** Set by a request that never got a response, and cleared by any success. */
  downUntilMs: number;
}

/** By bucket or host. */
const servers = new Map<string, Server>();

/** Repeats `attempt`, a request for `url`, with exponential backoff and jitter. */
export async function withRetries<Result>(url: string, attempt: () => Promise<Result>): Promise<Result> {
  const name = url.split("/", 3).join("/");
  const server = servers.get(name) ?? { limiter: new RequestLimiter(), pausedUntilMs: 0, downUntilMs: 0 };
  servers.set(name, server);
  const deadlineMs = performance.now() + RETRY_WINDOW_MS;
  for (let count = 1, failures = 0; ; count += 1) {
    try {
      const result = await attemptInTurn(server, deadlineMs, attempt);
      server.downUntilMs = 0;
      return result;
    } catch (error) {
      if (!(error instanceof FetchError) || error.fault !== "transient") throw error;
      const { retryAfterMs } = error;
      if (retryAfterMs === undefined) failures += 1;
      const backoffMs = Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** (count - 1)) * (0.5 + Math.random() / 2);
      if (retryAfterMs !== undefined && retryAfterMs > RETRY_WINDOW_MS) {
        throw new FetchError("transient", `${error.message}. Try again in ${Math.ceil(retryAfterMs / 1000)} s`);
      }
      const isUnreachable = error.status === undefined;
      const maxFailures = isUnreachable && performance.now() < server.downUntilMs ? OUTAGE.maxFailures : MAX_FAILURES;
      if (failures >= maxFailures || performance.now() + Math.max(backoffMs, retryAfterMs ?? 0) > deadlineMs) {
        if (isUnreachable) server.downUntilMs = performance.now() + OUTAGE.lastsMs;
        throw new FetchError("transient", `${error.message}, in the last of ${count} attempts`);
      }
      if (retryAfterMs) server.pausedUntilMs = Math.max(server.pausedUntilMs, performance.now() + retryAfterMs);
      await setTimeout(backoffMs);
    }
  }
}

async function attemptInTurn<Result>(server: Server, deadlineMs: number, attempt: () => Promise<Result>) {
  const round = await server.limiter.acquire();
  let wasThrottled = false;
  try {
    const pauseMs = (): number => Math.min(server.pausedUntilMs, deadlineMs) - performance.now();
    while (pauseMs() > 0) await setTimeout(pauseMs());
    return await attempt();
  } catch (error) {
    wasThrottled = error instanceof FetchError && error.retryAfterMs !== undefined;
    throw error;
  } finally {
    server.limiter.release(round, wasThrottled);
  }
}
