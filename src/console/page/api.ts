/** Calls the console's HTTP API. */

import { signal } from "@preact/signals";
import { CodedError } from "../../base/coded-error.js";
import type { ErrorEvent } from "../../service/route.js";
import { withBackOff } from "./back-off.js";

/** A cookie would also be sent to every other port of this host, so the token is kept in local storage. */
const TOKEN_KEY = "logmr-token";

/** Null until the user has signed in, and after the server has refused the token. */
export const token = signal(localStorage.getItem(TOKEN_KEY));

/** Why the server ended the session, such as a revocation. */
export const endReason = signal<string | undefined>(undefined);

export function setToken(value: string | null, reason?: string): void {
  endReason.value = reason;
  if (value === null) localStorage.removeItem(TOKEN_KEY);
  else localStorage.setItem(TOKEN_KEY, value);
  token.value = value;
}

/** `code` is the server's error code, or `offline` if the server did not respond. */
class ApiError extends CodedError<string> {
  override readonly name = "ApiError";

  constructor({ code, message }: Pick<ErrorEvent, "code" | "message">) {
    super(code, message);
  }
}

const OFFLINE = { code: "offline", message: "The connection to logmr ui was lost." };

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Returns a successful response. Throws an {@link ApiError}, or the signal's reason. */
export const request = (name: string, body: object = {}, abort?: AbortSignal): Promise<Response> =>
  post(`api/v1/${name}`, body, abort);

/** Like {@link request}, for any path of the console. */
export async function post(path: string, body: object, abort?: AbortSignal): Promise<Response> {
  const sent = token.peek();
  const response = await fetch(path, {
    method: "POST",
    headers: { Authorization: `Bearer ${sent}`, "Content-Type": "application/json" },
    body: JSON.stringify(body),
    signal: abort ?? null,
  }).catch(() => Promise.reject(abort?.aborted ? abort.reason : new ApiError(OFFLINE)));
  if (response.ok) return response;
  // An error that is not JSON comes from a proxy.
  const { error = OFFLINE } = await response.json().catch(() => ({}));
  if (response.status === 401 && token.peek() === sent)
    setToken(null, error.code === "session-ended" ? error.message : undefined);
  throw new ApiError(error);
}

/** Whether a request failed because a node or the console did not respond. */
export const isOutage = (error: unknown): boolean =>
  error instanceof ApiError && ["offline", "unreachable", "unavailable", "precondition"].includes(error.code);

const isBusy = (error: unknown): boolean => error instanceof ApiError && error.code === "busy";

/**
 * Yields the events of a route, once the console accepts the request. Leaving the loop or aborting cancels it. Throws like
 * {@link request}.
 */
export async function* stream<Event extends { readonly type: string }>(
  name: string,
  body: object,
  abort?: AbortSignal,
): AsyncGenerator<Event, void, undefined> {
  const send = (): Promise<Response> => request(name, body, abort);
  // Only the end of another tail makes room for one, and its refusal says so.
  const response = await (name === "explore/tail" ? send() : withBackOff(send, isBusy, abort));
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  if (reader === undefined) return;
  let unfinished = "";
  try {
    for (;;) {
      const { value } = await reader.read().catch(() => {
        throw abort?.aborted ? abort.reason : new ApiError(OFFLINE);
      });
      if (value === undefined) return;
      const [first, ...others] = value.split("\n");
      const lines = [unfinished + first, ...others];
      unfinished = lines.pop() ?? "";
      for (const line of lines) {
        abort?.throwIfAborted();
        const event = JSON.parse(line);
        if (event.type === "error") throw new ApiError(event);
        yield event;
      }
    }
  } finally {
    reader.cancel().catch(() => undefined);
  }
}
