/** Decides whether a restricted node may be a member, and writes its record from its certificate and its status. */

import { definedOnly } from "../../../../base/defined-only.js";
import { nodeId } from "../../../../base/ids.js";
import { decodeJson } from "../../../../base/json-bytes.js";
import { orElse } from "../../../../base/or-else.js";
import {
  fullView,
  isFull,
  isRestrictedIn,
  isRetired,
  MAX_GATEWAYS,
  MAX_RESTRICTED_SOURCES,
  type Member,
  memberIn,
  NO_ADDRESS,
  type View,
} from "../../../../cluster/member.js";
import type { RestrictedIdentity } from "../../../../credentials/restricted-identity.js";
import { computes, MAX_REVISIONS, type Semantics, USER_CODE } from "../../../../job/revisions.js";
import { offersOf } from "../../../../planner/source-files.js";
import * as rule from "../guard/rules.js";
import type { LinkStatus } from "../link-protocol.js";

const MAX_STATUS_BYTES = 32 * 1024;
/** Queries wait for a node that has announced a restart. */
const MAX_RETURN_MS = 60_000;

const statusRule = rule.object<LinkStatus>({
  incarnation: rule.count(2 ** 52, 1),
  threads: rule.count(1_024, 1),
  zone: rule.zone,
  semanticsVersion: rule.count(2 ** 31),
  process: rule.text(64),
  version: rule.matching(/^[\w.+-]{1,32}$/),
  revisions: rule.dictionary(rule.count(2 ** 31), MAX_REVISIONS),
  gateways: rule.list(rule.matching(/^\w{1,64}$/), MAX_GATEWAYS),
  sources: rule.list(
    rule.object({ name: rule.text(64), isJournal: rule.flag, isKeptInCluster: rule.flag }),
    MAX_RESTRICTED_SOURCES,
  ),
  twins: rule.list(rule.matching(/^[\da-f.:]{1,45}$/), 2),
  returnMs: rule.optional(rule.between(0, Infinity)),
});

/** Throws an `InvalidReply`. */
export const linkStatusOf = (bytes: Uint8Array): LinkStatus =>
  statusRule(bytes.length > MAX_STATUS_BYTES ? undefined : orElse(() => decodeJson(bytes), undefined), "status");

/** Returns why a node cannot be a member under this name, if there is a reason. */
export function identityObjection(
  view: View,
  { id, name }: Pick<RestrictedIdentity, "id" | "name">,
): string | undefined {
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

/**
 * A record has the gateway's own revisions, so that a claim can switch off no feature for other nodes. The node must have them all,
 * except that it never runs user code.
 */
function semanticsOf({
  semanticsVersion,
  revisions: { [USER_CODE]: _, ...revisions } = {},
}: Semantics): Required<Semantics> {
  return { semanticsVersion, revisions };
}

export const versionObjection = (status: LinkStatus, self: Member): string | undefined =>
  computes(semanticsOf(self))(status)
    ? undefined
    : `this node has version ${status.version}, but ${self.name} has ${self.version}; upgrade it`;

/** Returns the digest of the `--keep-in` that has the segments of restricted nodes. All gateways choose the same one. */
export const clusterDestination = (view: View, source: string): string | undefined =>
  offersOf(fullView(view), source)
    .private.flatMap(({ sources }) => sources.find(({ name }) => name === source)?.keptIn ?? [])
    .sort()[0];

/** The record of a node that has a certificate, but has never had a link. */
export const enrolledRecord = (
  { id, name, sources, provenIn }: RestrictedIdentity,
  offered: readonly string[],
  self: Member,
): Member => ({
  ...{ id, name, incarnation: 0, listen: NO_ADDRESS, grpc: NO_ADDRESS, http: NO_ADDRESS, threads: 1, zone: self.zone },
  ...{
    ...semanticsOf(self),
    protocolVersion: self.protocolVersion,
    ...definedOnly({ cluster: self.cluster, version: self.version }),
  },
  sources: sources.filter((source) => offered.includes(source)).map((source) => ({ name: source, shared: false })),
  restricted: { sources, gateways: [], ...definedOnly({ provenIn }) },
  ...(provenIn && { kubernetes: { cluster: provenIn, node: name } }),
  state: "dead",
  isUntried: true,
});

export function linkedRecord(node: RestrictedIdentity, status: LinkStatus, self: Member, view: View): Member {
  const { incarnation, threads, zone, version, twins, returnMs } = status;
  const { isUntried: _, ...base } = enrolledRecord(node, [], self);
  const sources = node.sources.flatMap((name) => {
    const offer = status.sources.find((one) => one.name === name);
    const keptIn = offer?.isKeptInCluster ? clusterDestination(view, name) : undefined;
    return offer ? { name, shared: false, ...definedOnly({ isJournal: offer.isJournal || undefined, keptIn }) } : [];
  });
  const others = status.gateways.map(nodeId).filter((id) => !isRestrictedIn(view, id));
  const gateways = [...new Set([self.id, ...others])].slice(0, MAX_GATEWAYS).sort();
  return {
    ...{
      ...base,
      incarnation,
      threads,
      zone,
      version,
      sources,
      restricted: { ...base.restricted, sources: node.sources, gateways },
    },
    ...(twins.length > 0 && { twins }),
    ...(returnMs === undefined
      ? { state: "alive" }
      : { state: "dead", away: { returnMs: Math.min(MAX_RETURN_MS, Math.round(returnMs)) } }),
  };
}
