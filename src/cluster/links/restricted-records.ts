/** Decides whether a restricted node may be a member, and writes its record from its certificate and its status. */

import { definedOnly } from "../../base/defined-only.js";
import { digestOf } from "../../base/digest.js";
import { nodeId } from "../../base/ids.js";
import {
  fullView,
  isFull,
  isRestrictedIn,
  isRetired,
  MAX_GATEWAYS,
  type Member,
  memberIn,
  NO_ADDRESS,
  type View,
} from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { CertifiedNode, LinkStatus } from "./link-messages.js";

/** Queries wait for a node that has announced a restart. */
const MAX_RETURN_MS = 60_000;

/** Returns why a node cannot be a member, if there is a reason. */
export function memberObjection(view: View, { id, name }: Pick<CertifiedNode, "id" | "name">): string | undefined {
  const known = memberIn(view, id);
  if (known !== undefined) {
    const isSame = !isRetired(known) && !isFull(known) && known.name === name;
    return isSame
      ? undefined
      : `this identity has already been used by ${known.name}; start the node with --new-identity`;
  }
  const other = view.members.find((member) => !isRetired(member) && member.name.toLowerCase() === name.toLowerCase());
  return (
    other &&
    `a member is already named ${other.name}; choose another --name, or run: logmr members retire ${other.name}`
  );
}

/** Returns why a full node cannot join under this name. It may replace a restricted node that is down, as with `--replace-dead`. */
export function fullNameObjection({ members }: View, name: string): string | undefined {
  const other = members.find((one) => !isFull(one) && isPlaced(one) && one.name.toLowerCase() === name.toLowerCase());
  return (
    other &&
    `a restricted node is already named ${other.name}; choose another --name, or run: logmr members retire ${other.name}. Then use a new token`
  );
}

/** Returns the digest of the `--keep-in` that has the segments of restricted nodes. All gateways choose the same one. */
export const clusterDestination = (view: View, source: string): string | undefined =>
  fullView(view)
    .members.filter(({ state }) => state !== "left")
    .flatMap(({ sources }) => sources.find(({ name, shared }) => name === source && !shared)?.keptIn ?? [])
    .sort()[0];

/** The record of a node that has a certificate, but has never had a link. */
export const enrolledRecord = (
  { id, name, sources, provenIn }: CertifiedNode,
  offered: readonly string[],
  self: Member,
): Member => ({
  id,
  name,
  incarnation: 0,
  listen: NO_ADDRESS,
  grpc: NO_ADDRESS,
  http: NO_ADDRESS,
  threads: 1,
  zone: self.zone,
  // The gate refuses a link from any other version.
  semanticsVersion: self.semanticsVersion,
  protocolVersion: self.protocolVersion,
  ...definedOnly({ cluster: self.cluster, version: self.version }),
  sources: sources.filter((source) => offered.includes(source)).map((source) => ({ name: source, shared: false })),
  restricted: { sources, gateways: [], ...definedOnly({ provenIn }) },
  ...(provenIn && { kubernetes: { cluster: provenIn, node: name } }),
  state: "dead",
  isUntried: true,
});

/** See `Restriction.process`. */
export const processTagOf = ({ process }: LinkStatus): string => digestOf(process).slice(0, 8);

export function linkedRecord(node: CertifiedNode, status: LinkStatus, self: Member, view: View): Member {
  const { incarnation, threads, zone, version, twins, returnMs, clockSkewMs } = status;
  const { isUntried: _, ...base } = enrolledRecord(node, [], self);
  const sources = node.sources.flatMap((name) => {
    const offer = status.sources.find((one) => one.name === name);
    const keptIn = offer?.isKeptInCluster ? clusterDestination(view, name) : undefined;
    return offer ? { name, shared: false, ...definedOnly({ isJournal: offer.isJournal || undefined, keptIn }) } : [];
  });
  const others = status.gateways.map(nodeId).filter((id) => !isRestrictedIn(view, id));
  const gateways = [...new Set([self.id, ...others])].slice(0, MAX_GATEWAYS).sort();
  return {
    ...base,
    incarnation,
    threads,
    zone,
    version,
    sources,
    restricted: {
      ...base.restricted,
      sources: node.sources,
      gateways,
      process: processTagOf(status),
      ...definedOnly({ clockSkewMs }),
    },
    ...(twins.length > 0 && { twins }),
    ...(returnMs === undefined
      ? { state: "alive" }
      : { state: "dead", away: { returnMs: Math.min(MAX_RETURN_MS, Math.round(returnMs)) } }),
  };
}
