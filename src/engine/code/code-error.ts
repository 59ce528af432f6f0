/** User code failed, or its process could not run. */
export class CodeError extends Error {
  readonly code = "code-failed";

  /** If `isFinal`, the code itself is at fault, so a cluster does not retry on another node. */
  constructor(problem: string, isFinal = true) {
    super(isFinal ? `the job's code failed: ${problem}` : problem);
    // Only the name and the code survive the transfer from a worker thread.
    this.name = isFinal ? "CodeError" : "CodeProcessError";
  }
}
