/** Answers the calls about a job for a small query too, because `Jobs.List` shows both. */

import type { JobId } from "../../base/ids.js";
import type { JobStatus } from "../../job/status.js";
import type { Cancel, Clock } from "../../ports/clock.js";
import type { FinishedJob, JobCallback } from "../node-service.js";
import type { ClientCalls } from "./client-calls.js";
import type { SmallQueryHooks } from "./small-query-hooks.js";

const POLL_MS = 250;
/** How often a watch looks for the job that a client submits after its small query has turned out too large. */
const HANDOVER_POLLS = 20;

const NO_RESULT = "it is a small query, whose result goes only to the client that runs it";

interface Parts {
  readonly jobs: ClientCalls;
  readonly clock: Pick<Clock, "setTimer">;
  small(): Pick<SmallQueryHooks, "statuses" | "endedStatus"> | undefined;
  /** Whether this node has a job with that ID, which then has replaced the small query. */
  hasJob(id: JobId): boolean;
}

export class SmallQueryCalls {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  status(id: JobId, done: JobCallback<JobStatus>): Cancel {
    const running = this.#running(id);
    if (running === undefined)
      return this.#parts.jobs.status(id, (found, silent) => done(found ?? this.#ended(id), silent));
    done(running);
    return () => undefined;
  }

  watch(id: JobId, onStatus: JobCallback<JobStatus>): Cancel {
    const { jobs, clock } = this.#parts;
    const first = this.#running(id);
    let pollsLeft = first === undefined ? 0 : HANDOVER_POLLS;
    let [stopTimer, stopWatch]: (Cancel | undefined)[] = [];
    const onJob: JobCallback<JobStatus> = (found, silent) => {
      const shown = found ?? this.#ended(id);
      pollsLeft -= 1;
      if (shown === undefined && pollsLeft >= 0) stopTimer = clock.setTimer(POLL_MS, poll);
      else onStatus(shown, silent);
    };
    const poll = (): void => {
      if (this.#running(id) === undefined) stopWatch = jobs.watch(id, onJob);
      else stopTimer = clock.setTimer(POLL_MS, poll);
    };
    if (first !== undefined) onStatus(first);
    poll();
    return () => {
      stopTimer?.();
      stopWatch?.();
    };
  }

  /** Returns a callback for the result of a job, which explains that a small query has none. */
  orNoResult(id: JobId, done: JobCallback<FinishedJob>): JobCallback<FinishedJob> {
    return (found, silent) => {
      const small = found === undefined ? (this.#running(id) ?? this.#ended(id)) : undefined;
      done(small === undefined ? found : { status: { ...small, error: NO_RESULT } }, silent);
    };
  }

  #running(id: JobId): JobStatus | undefined {
    const [status] = this.#parts.small()?.statuses(id) ?? [];
    return status === undefined || this.#parts.hasJob(id) ? undefined : status;
  }

  #ended(id: JobId): JobStatus | undefined {
    return this.#parts.small()?.endedStatus(id);
  }
}
