/** Limits a call's wait for a connection, and names the cause if the call fails. */

import { type Client, status } from "@grpc/grpc-js";
import type { CallFailure } from "../../../../job/holder-failure.js";
import { cancelUnlessConnected, isConnected } from "./dialer.js";

/** Returns the function to call once the call has ended, with its error or with null if its reply cannot be read. */
export function watchCall(
  client: Client,
  call: { cancel(): void },
  connectTimeoutMs: number,
): (error: { readonly code: status } | null) => CallFailure {
  const wasConnected = isConnected(client);
  let hasTimedOut = false;
  const cancel = (): void => {
    hasTimedOut = true;
    call.cancel();
  };
  const stopTimer = cancelUnlessConnected(client, { cancel }, connectTimeoutMs);
  return (error) => {
    stopTimer();
    if (hasTimedOut || error?.code === status.DEADLINE_EXCEEDED) return "timed-out";
    if (error?.code !== status.UNAVAILABLE) return "malformed";
    return wasConnected ? "interrupted" : "unreachable";
  };
}
