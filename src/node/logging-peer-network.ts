import type { Log } from "../ports/log.js";
import type { PeerNetwork } from "../ports/peer-network.js";

/** The same network, with addresses at which nobody answers written to the log. `onRefused` hears of them before. */
export function loggingPeerNetwork(
  network: PeerNetwork,
  log: Log,
  onRefused: (address: string, reason: string) => void,
): PeerNetwork {
  return {
    self: network.self,
    start: (handlers) =>
      network.start({
        ...handlers,
        onDialFailed: (address, reason) => {
          onRefused(address, reason);
          log.warn({ address, reason }, "No connection to this address; it is tried again");
          handlers.onDialFailed(address, reason);
        },
      }),
    dial: (address) => network.dial(address),
    hangUp: (peer) => network.hangUp(peer),
    hostOf: (peer) => network.hostOf?.(peer),
    send: (to, message) => network.send(to, message),
    publish: (message) => network.publish(message),
  };
}
