import { InputError } from "../model/input-error.js";

/**
 * - `transient`: the same request may succeed later.
 * - `missing`: there is no such object or bucket.
 * - `changed`: the object is no longer the version that was listed.
 * - `no-ranges`: the server sent the whole object instead of a range.
 * - `refused`: any other permanent failure.
 */
export type FetchFault = "transient" | "missing" | "changed" | "no-ranges" | "refused";

/** A request that failed. The message has no URL, and completes `Cannot read "NAME": …`. */
export class FetchError extends Error {
  override readonly name = "FetchError";
  readonly fault: FetchFault;
  /** The HTTP status, if that is the failure. */
  readonly status: number | undefined;
  /** Set if the server throttles: how long it asks the client to wait, or 0 if it does not say. */
  readonly retryAfterMs: number | undefined;

  constructor(fault: FetchFault, message: string, status?: number, retryAfterMs?: number) {
    super(message);
    this.retryAfterMs = retryAfterMs;
    this.status = status;
    this.fault = fault;
  }
}

/** Converts a {@link FetchError} to an InputError about the object `name`. Other errors are returned unchanged. */
export function namingObject(error: unknown, name: string): unknown {
  if (!(error instanceof FetchError)) return error;
  const code = error.fault === "missing" ? "missing" : "unreadable";
  return new InputError(code, name, `Cannot read "${name}": ${error.message}.`, error);
}
