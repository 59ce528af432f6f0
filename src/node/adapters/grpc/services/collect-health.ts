/** Implements `Cluster/GetHealth`: describes this node, and forwards the request to every other running member. */

import { setTimeout as sleep } from "node:timers/promises";
import { Metadata } from "@grpc/grpc-js";
import type { Member } from "../../../../cluster/member.js";
import {
  ClusterClient,
  type GetHealthRequest,
  type GetHealthResponse,
  type NodeHealth,
} from "../../../../generated/logmr/v1/cluster.js";
import { isOutdated } from "../../../../job/releases.js";
import { isWithinRights } from "../../../../job/source-rights.js";
import type { Sources } from "../../../../job/submitter.js";
import { CHANNEL_OPTIONS } from "../../../../transport/grpc/channel.js";
import { channelSecurity } from "../../../../transport/grpc/secure-channel.js";
import { type NodeParts, ownHealth, THREAD_TIMEOUT_MS } from "../../../own-health.js";
import type { Permit } from "../../../security/rights.js";

const FORWARD_TIMEOUT_MS = THREAD_TIMEOUT_MS + 2_000;
/** Spreads out the TLS handshakes. Unlike a limit on concurrent calls, it does not let frozen members delay the others. */
const CALL_SPACING_MS = 10;

export type CollectHealth = (request: GetHealthRequest, permit: Permit) => Promise<GetHealthResponse>;

/** Returns rights that exceed neither. */
function narrowed(rights: Sources, within: readonly string[] | undefined): Sources {
  if (within === undefined || rights === "all") return within ?? rights;
  return [
    ...within.filter((entry) => isWithinRights([entry], rights)),
    ...rights.filter((entry) => isWithinRights([entry], within)),
  ];
}

export const healthCollector =
  (parts: NodeParts): CollectHealth =>
  async ({ within, thisNodeOnly }, permit) => {
    const { self, members } = parts.node.view();
    const rights = narrowed(permit.sources, within?.entries);
    const others = members.filter(
      ({ id, state }) => id !== self && !thisNodeOnly && (state === "alive" || state === "suspect"),
    );
    const forwarded = others
      .filter((member) => !isOutdated(member))
      .map((member, index) => sleep(index * CALL_SPACING_MS).then(() => forward(member, rights, parts)));
    const outcomes = await Promise.allSettled([ownHealth(parts, rights), ...forwarded]);
    const isShown = ([user]: readonly [string, number]): boolean =>
      permit.allowsAllJobs || user === permit.submitter?.name;
    return {
      nodes: outcomes
        .flatMap((outcome) => (outcome.status === "fulfilled" ? (outcome.value ?? []) : []))
        .map((node) => ({
          ...node,
          certificates: Object.fromEntries(Object.entries(node.certificates).filter(isShown)),
        })),
      outdated: others.filter(isOutdated).map(({ id }) => id),
      nowMs: Date.now(),
    };
  };

/** Resolves with undefined if the member does not respond. */
function forward({ id, grpc }: Member, rights: Sources, { trust }: NodeParts): Promise<NodeHealth | undefined> {
  const { credentials, options } = channelSecurity(trust?.credential, id);
  const client = new ClusterClient(grpc, credentials, { ...CHANNEL_OPTIONS, ...options });
  const request = { within: rights === "all" ? undefined : { entries: [...rights] }, thisNodeOnly: true };
  return new Promise((resolve) => {
    client.getHealth(request, new Metadata(), { deadline: Date.now() + FORWARD_TIMEOUT_MS }, (error, response) => {
      client.close();
      resolve(error === null ? response.nodes.find((node) => node.id === id) : undefined);
    });
  });
}
