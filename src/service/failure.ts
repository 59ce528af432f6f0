/** Errors as the HTTP API reports them. */

import { messageOf } from "../base/message-of.js";
import { CommandError, EXIT, errorCodeOf, exitCodeOf } from "../client/exit-codes.js";

export interface Failure {
  /** The HTTP status. */
  readonly status: number;
  /** The cause, such as `unknown-column`, `forbidden` or `unreachable`. */
  readonly code: string;
  readonly message: string;
}

export class HttpError extends Error implements Failure {
  readonly status: number;
  readonly code: string;

  constructor({ status, code, message }: Failure) {
    super(message);
    this.name = "HttpError";
    this.status = status;
    this.code = code;
  }
}

/** A refusal for overload. */
export const busyError = (cause: string): HttpError =>
  new HttpError({ status: 503, code: "busy", message: `${cause}; try again when one has finished` });

const STATUS_BY_CODE: Readonly<Record<string, number>> = { forbidden: 403, conflict: 409, busy: 503 };

const STATUS_BY_EXIT_CODE: Readonly<Record<number, number>> = {
  [EXIT.usage]: 400,
  [EXIT.input]: 422,
  [EXIT.incomplete]: 422,
  [EXIT.failed]: 422,
  [EXIT.unreachable]: 503,
};

export function failureOf(error: unknown): Failure {
  const message = messageOf(error);
  if (error instanceof HttpError) return { status: error.status, code: error.code, message };
  const exitCode = exitCodeOf(error);
  const code = errorCodeOf(error instanceof CommandError ? error.cause : error, exitCode);
  return { status: STATUS_BY_CODE[code] ?? STATUS_BY_EXIT_CODE[exitCode] ?? 500, code, message };
}
