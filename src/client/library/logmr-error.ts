/** A question without an answer. */
export class LogmrError extends Error {
  /** What went wrong, such as `unknown-column`, `missing` or `unreachable`. */
  readonly code: string;
  /** What the command `logmr query` ends with for the same reason. */
  readonly exitCode: number;

  constructor(code: string, exitCode: number, message: string) {
    super(message);
    this.name = "LogmrError";
    this.code = code;
    this.exitCode = exitCode;
  }
}
