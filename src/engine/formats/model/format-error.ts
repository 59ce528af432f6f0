/** Errors about formats. */

/** `bad-text`: a malformed format string. `needs-sample`: the format's fields can only be inferred from a file. */
export type FormatErrorCode = "unknown-format" | "bad-template" | "bad-text" | "needs-sample";

export class FormatError extends Error {
  readonly code: FormatErrorCode;

  constructor(code: FormatErrorCode, message: string) {
    super(message);
    this.name = "FormatError";
    this.code = code;
  }
}
