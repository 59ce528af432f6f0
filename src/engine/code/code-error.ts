import { CODE_FAILED_ERROR } from "../../job/status.js";

/** User code failed, or its process could not run. */
export class CodeError extends Error {
  readonly code = "code-failed";

  /** If `isFinal`, the code itself is at fault, so a cluster does not retry on another node. */
  constructor(problem: string, isFinal = true) {
    super(isFinal ? `${CODE_FAILED_ERROR}: ${problem}` : problem);
    this.name = "CodeError";
  }
}
