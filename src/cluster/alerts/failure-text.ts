import type { FailingReceiver } from "./listed-rule.js";

/** Describes a failing receiver, such as `1 notification was not delivered from web-1 to chat (retrying): …`. */
export function failureText({ receiver, notifications, isRetrying, error, node }: FailingReceiver): string {
  const subject = notifications === 1 ? "1 notification was" : `${notifications} notifications were`;
  const route = node === null ? `to ${receiver}` : `from ${node} to ${receiver}`;
  return `${subject} not delivered ${route} (${isRetrying ? "retrying" : "gave up"})${error === null ? "" : `: ${error}`}`;
}
