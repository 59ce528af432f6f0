/** A query failed. */
export class LogmrError extends Error {
  /** The cause, such as `unknown-column`, `missing` or `unreachable`. */
  readonly code: string;
  /** The exit code of `logmr query` for the same failure. */
  readonly exitCode: number;

  constructor(code: string, exitCode: number, message: string) {
    super(message);
    this.name = "LogmrError";
    this.code = code;
    this.exitCode = exitCode;
  }
}
