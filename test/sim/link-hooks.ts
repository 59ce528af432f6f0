/** Makes simulated nodes gateways or restricted nodes. */

import type { NodeId } from "../../src/base/ids.js";
import { LinkedExchange } from "./linked-exchange.js";
import type { SimulatedLinks } from "./simulated-links.js";
import type { LinkHooks } from "./simulated-node.js";

const nothing = (): void => undefined;

export const gatewayHooks = (links: SimulatedLinks): LinkHooks => ({
  portsOf: (node, direct) => ({ exchange: new LinkedExchange(direct, node, links) }),
  started: (node) => links.startGateway(node),
  renewed: (node) => links.gateways.get(node)?.take({ kind: "close-all", reason: "the cluster has a new issuer" }),
  crashed: (node) => links.crashed(node),
});

/** As in production, a restricted node runs as a cluster of one member. */
export const restrictedHooks = (links: SimulatedLinks, seed: NodeId): LinkHooks => ({
  portsOf: (node) => ({
    peerNetwork: {
      self: node.identity,
      start: nothing,
      dial: nothing,
      hangUp: nothing,
      send: nothing,
      publish: () => links.reportChange(node),
    },
  }),
  started: (node, { store }) => links.startUplinks(node, store, seed),
  renewed: nothing,
  crashed: (node) => links.crashed(node),
});
