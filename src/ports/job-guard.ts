import type { JobId } from "../base/ids.js";

/** Tracks the jobs that a node works on, and rejects those that killed its previous process. */
export interface JobGuard {
  /** Returns the reason if the job must fail instead of running. */
  begin(job: JobId): string | undefined;
  end(job: JobId): void;
}
