/** Routes peer messages and connection events to the cores. */

import { DIALED_SELF, type PeerNetworkHandlers } from "../../ports/peer-network.js";
import type { Inbox } from "./inbox.js";
import type { ReachCalls } from "./reach-calls.js";
import type { SmallQueryHooks } from "./small-query-hooks.js";
import { decodeControl } from "./wire.js";

export const peerHandlers = (
  inbox: Inbox,
  reach: ReachCalls,
  onSmall: SmallQueryHooks["receive"],
): PeerNetworkHandlers => ({
  onConnected: (peer, address) => inbox.membership({ kind: "connected", peer, address }),
  onDisconnected: (peer) => inbox.membership({ kind: "disconnected", peer }),
  onDialFailed: (address, reason) => inbox.membership({ kind: "dial-failed", address, isSelf: reason === DIALED_SELF }),
  onMessage: (from, bytes) => {
    const control = decodeControl(bytes);
    if (control?.core === "hello") inbox.membership({ kind: "hello", from, hello: control.message });
    if (control?.core === "reduction") inbox.reduction({ kind: "hint", from, hint: control.message });
    if (control?.core === "reach") reach.take({ kind: "message", from, message: control.message });
    if (control?.core === "small") onSmall(from, control.message);
    if (control?.core === "job") inbox.job({ kind: "message", from, message: control.message });
    if (control?.core === "membership") inbox.membership({ kind: "message", from, message: control.message });
  },
  onGossip: (from, bytes) => {
    const control = decodeControl(bytes);
    if (control?.core === "small") onSmall(from, control.message);
    if (control?.core === "job") inbox.job({ kind: "message", from, message: control.message });
    if (control?.core === "membership") inbox.membership({ kind: "gossip", from, message: control.message });
  },
});
