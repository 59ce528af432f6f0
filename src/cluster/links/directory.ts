/** Chooses the gateways of a restricted node, and the routes by which a full node calls it. */

import { digestOf } from "../../base/digest.js";
import { ringHash } from "../../base/ring-hash.js";
import { blockageOf, fullView, isRetired, type Member, memberIn, type View } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { CertifiedNode, Directory } from "./link-messages.js";
import { clusterDestination } from "./restricted-records.js";

const MAX_LISTED_NODES = 16;

/** Dead ones are included, because they may be the first to return after an outage. */
const candidatesIn = (view: View): readonly Member[] =>
  fullView(view).members.filter(({ state, ephemeral }) => state !== "left" && !ephemeral);

/** Changes whenever any directory may have changed. */
export const directoryKeyOf = (view: View): string =>
  digestOf(JSON.stringify(candidatesIn(view).map(({ id, listen, grpc, sources }) => [id, listen, grpc, sources])));

/** Rendezvous hashing spreads the links. Nodes that can store the segments of the node's sources come first. */
export function directoryFor({ id: linked, sources }: CertifiedNode, self: Member, view: View): Directory {
  const destinations = new Map(sources.map((source) => [source, clusterDestination(view, source)]));
  const keptBy = (member: Member): readonly string[] =>
    member.sources.flatMap(({ name, keptIn }) =>
      keptIn !== undefined && keptIn === destinations.get(name) ? name : [],
    );
  const nodes = candidatesIn(view)
    .map((member) => ({ member, kept: keptBy(member).length, hash: ringHash(`${linked} ${member.id}`) }))
    .sort((left, right) => right.kept - left.kept || left.hash - right.hash)
    .slice(0, MAX_LISTED_NODES)
    .map(({ member: { id, listen, grpc } }) => ({ id, listen, grpc }));
  return { gateway: self.id, nodes, keptSources: keptBy(self) };
}

/** A node that has lost its links usually has a new one by then, so its routes are tried once more. */
export const RELINK_MS = 1_000;

/**
 * Returns the ways to call a restricted member, best first: this node's `own` link, if any, and then the other gateways. A retired node
 * is called no more, even if a link is still open.
 */
export function routesTo<Link>(view: View, id: string, own: Link | undefined): readonly (Link | Member)[] {
  const member = memberIn(view, id);
  if (member?.restricted === undefined || isRetired(member)) return [];
  const gateways = member.restricted.gateways
    .flatMap((gateway) => memberIn(fullView(view), gateway) ?? [])
    .filter((gateway) => gateway.id !== view.self && isPlaced(gateway) && !blockageOf(view, gateway.id))
    .sort((left, right) => Number(left.state !== "alive") - Number(right.state !== "alive"));
  return own === undefined ? gateways : [own, ...gateways];
}

/**
 * Reports that a gateway accepted no connection. A firewall often blocks the others too, so all of the member's gateways are checked
 * at once, instead of each after its own timeout.
 */
export function missGateways(view: View, id: string, onMissed: (gateway: Member) => void): void {
  for (const gateway of routesTo<never>(view, id, undefined)) onMissed(gateway);
}
