/** Implements `Cluster/GetHealth`: describes this node, and forwards the request to every other running member. */

import { setTimeout as sleep } from "node:timers/promises";
import { Metadata } from "@grpc/grpc-js";
import type { Member } from "../../../../cluster/member.js";
import { isFull } from "../../../../cluster/member.js";
import {
  ClusterClient,
  type GetHealthRequest,
  type GetHealthResponse,
  type MemberProbe,
  type NodeHealth,
  ProbeOutcome,
} from "../../../../generated/logmr/v1/cluster.js";
import { isWithinRights } from "../../../../job/source-rights.js";
import type { Sources } from "../../../../job/submitter.js";
import { dropsLargePackets } from "../../../../transport/libp2p/probe-peer-port.js";
import { type NodeParts, ownHealth, THREAD_TIMEOUT_MS } from "../../../own-health.js";
import type { Permit } from "../../../security/rights.js";
import type { Dialer } from "../peers/dialer.js";
import { probeMember } from "../peers/probe-member.js";

const FORWARD_TIMEOUT_MS = THREAD_TIMEOUT_MS + 2_000;
/** Spreads out the TLS handshakes. Unlike a limit on concurrent calls, it does not let frozen members delay the others. */
const CALL_SPACING_MS = 10;
/** Limits on the absent members that one request probes, and on the probes that all other nodes make for it. */
const MAX_PROBED_MEMBERS = 64;
const MAX_FORWARDED_PROBES = 1_024;
/** A running member is probed if it has not reported within this time. */
const PROBE_AFTER_MS = 2_000;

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
  (parts: NodeParts, dialer: Dialer): CollectHealth =>
  async ({ within, thisNodeOnly, probe }, permit) => {
    const { self, members, awaited } = parts.node.view();
    const rights = narrowed(permit.sources, within?.entries);
    const others = members.filter(
      ({ id, state }) => id !== self && !thisNodeOnly && (state === "alive" || state === "suspect"),
    );
    const requested = new Set(probe);
    const absent = members
      .filter(isFull)
      .filter(({ id, state }) => (thisNodeOnly ? requested.has(id) : state === "dead" && !awaited?.has(id)))
      .slice(0, MAX_PROBED_MEMBERS);
    const probing = absent.map((member) => probeOf(member, parts));
    const forwarded = others.map((member, index) => {
      const ids = (index + 1) * absent.length <= MAX_FORWARDED_PROBES ? absent.map(({ id }) => id) : [];
      const turn = sleep(isFull(member) ? index * CALL_SPACING_MS : 0);
      const report = turn.then(() => forward(member, rights, ids, dialer));
      if (isFull(member)) probing.push(turn.then(() => probeRunning(member, report, parts)));
      return report;
    });
    const own = ownHealth(parts, rights).then(async (health) => ({
      ...health,
      probes: (await Promise.all(probing)).flat(),
    }));
    const outcomes = await Promise.allSettled([own, ...forwarded]);
    const isShown = ([user]: readonly [string, number]): boolean =>
      permit.allowsAllJobs || user === permit.submitter?.name;
    return {
      nodes: outcomes
        .flatMap((outcome) => (outcome.status === "fulfilled" ? (outcome.value ?? []) : []))
        .map((node) => ({
          ...node,
          certificates: Object.fromEntries(Object.entries(node.certificates).filter(isShown)),
        })),
      outdated: [],
      nowMs: Date.now(),
    };
  };

const probeOf = (member: Member, { trust }: NodeParts): Promise<MemberProbe[]> =>
  probeMember(member, trust?.credential).then(
    (outcome) => [{ id: member.id, outcome }],
    () => [],
  );

/** A report may fit in a small packet, so it makes only the rest of the probe unnecessary. */
async function probeRunning(member: Member, report: Promise<unknown>, parts: NodeParts): Promise<MemberProbe[]> {
  const within = (limitMs: number, test: Promise<unknown>): Promise<boolean> =>
    Promise.race([test.then(Boolean, () => false), sleep(limitMs, false, { ref: false })]);
  const hasReported = within(FORWARD_TIMEOUT_MS, report);
  const isDropping = within(FORWARD_TIMEOUT_MS, dropsLargePackets(member.listen));
  const probing = (await within(PROBE_AFTER_MS, report)) ? [] : probeOf(member, parts);
  if (await isDropping) return [{ id: member.id, outcome: ProbeOutcome.SMALL_PACKETS }];
  return (await hasReported) ? [] : await probing;
}

/** Resolves with undefined if the member does not respond. */
function forward(member: Member, rights: Sources, probe: string[], dialer: Dialer): Promise<NodeHealth | undefined> {
  if (dialer.problemWith(member) !== undefined) return Promise.resolve(undefined);
  const request = { within: rights === "all" ? undefined : { entries: [...rights] }, thisNodeOnly: true, probe };
  if (!isFull(member)) return dialer.restricted.health(member, request, FORWARD_TIMEOUT_MS);
  const client = dialer.open(ClusterClient, member);
  return new Promise((resolve) => {
    client.getHealth(request, new Metadata(), { deadline: Date.now() + FORWARD_TIMEOUT_MS }, (error, response) => {
      client.close();
      resolve(error === null ? response.nodes.find((node) => node.id === member.id) : undefined);
    });
  });
}
