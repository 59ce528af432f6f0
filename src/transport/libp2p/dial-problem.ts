/** Explains failed dials. For a credentials mismatch, libp2p reports only the protocol that it could not negotiate. */

import { messageOf } from "../../base/message-of.js";
import { DIALED_SELF } from "../../ports/peer-network.js";

/** The encryption protocols of nodes without and with credentials. */
const OPEN_PROTOCOL = "/noise";
export const MEMBER_PROTOCOL = "/logmr/member/1";

/** The reason given when a node without credentials dials a secured node. */
export const LACKS_CREDENTIALS =
  "that node is secured, but this one has no credentials; run logmr cluster token there, and start this node with --token";

export function dialProblem(error: unknown): string {
  const reason = messageOf(error);
  if (reason.endsWith("dial self")) return DIALED_SELF;
  const [, protocol] = /could not negotiate (\S+)/.exec(reason) ?? [];
  if (protocol === OPEN_PROTOCOL) return LACKS_CREDENTIALS;
  if (protocol === MEMBER_PROTOCOL) {
    return "that node has no credentials; start it with --token, or with --new-cluster if it is the first node";
  }
  return reason;
}
