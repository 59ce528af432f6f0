/** Reports that a thread died during a task. The message gives the cause. */
export class ThreadDied extends Error {
  readonly code = "thread-died";

  constructor(how: string, cause?: unknown) {
    super(`A scan thread ${how}`, { cause });
    this.name = "ThreadDied";
  }
}

/** Describes the exit of a thread. `stalledMs` is set if it was terminated for making no progress. */
export function deathOf(code: number, cause: unknown, stalledMs: number | undefined): ThreadDied {
  if (stalledMs !== undefined) return new ThreadDied(`made no progress for ${stalledMs / 1000} s and was terminated`);
  return new ThreadDied(`exited with code ${code}${cause instanceof Error ? `: ${cause.message}` : ""}`, cause);
}
