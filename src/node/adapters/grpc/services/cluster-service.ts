/** The `logmr.v1.Cluster` service: members and sources, as seen by this node. */

import { status } from "@grpc/grpc-js";
import { definedOnly } from "../../../../base/defined-only.js";
import { type DiskSpace, freeShareOf } from "../../../../base/disk-space.js";
import { blockedPortsOf, fullView, isRetired, type Member } from "../../../../cluster/member.js";
import { workViewOf } from "../../../../cluster/work-view.js";
import { isUserName } from "../../../../credentials/certificates.js";
import type { ClusterServer } from "../../../../generated/logmr/v1/cluster.js";
import { compareFiles } from "../../../../job/manifest.js";
import { noteTexts } from "../../../../job/note.js";
import { fileNotes } from "../../../../planner/finding/file-notes.js";
import {
  type FoundFiles,
  type SourceFile,
  type SourceFinder,
  sourceNames,
} from "../../../../planner/finding/source-files.js";
import { noteOnUnreadable, versionNotes } from "../../../../planner/missing-files.js";
import { refusal } from "../../../../wire/error-details.js";
import { type MemberNotes, memberToWire, sourceFileToWire } from "../../../../wire/wire-cluster.js";
import { type ClockSkew, skewOf } from "../../../clock-skew.js";
import type { NodeService } from "../../../node-service.js";
import type { Revocations } from "../../../security/revocations.js";
import type { JobAdmission, SmallService } from "../../../small/small-service.js";
import { unsecuredNodeError } from "./admin-service.js";
import type { ServedAlerts } from "./alerts-service.js";
import type { ClearCaches } from "./clear-cache.js";
import type { CollectHealth } from "./collect-health.js";
import { type Forget, forgetHandler } from "./forget.js";
import type { Gate } from "./gate.js";
import { invalid } from "./job-refusals.js";
import { renewalHandler } from "./renew-certificate.js";
import { SourcePages } from "./source-pages.js";
import type { ServedTails } from "./tail-service.js";

export interface ServedNode {
  readonly node: NodeService;
  readonly small: SmallService & JobAdmission;
  readonly finder: SourceFinder;
  /** See `Connections.isUnlinked`. */
  readonly isUnlinked?: (() => boolean) | undefined;
  /** Absent on a node without credentials. */
  readonly revocations?: Revocations | undefined;
  readonly clocks?: Pick<ClockSkew, "skewMs">;
  readonly diskUse?: () => DiskSpace | undefined;
  readonly tails: ServedTails;
  readonly alerts: ServedAlerts;
  readonly health: CollectHealth;
  readonly clearCache: ClearCaches;
  readonly forget: Forget;
}

export function clusterService(
  { node, finder, revocations, clocks, isUnlinked, diskUse, clearCache, forget, health, tails }: ServedNode,
  gate: Gate,
): ClusterServer {
  return {
    forget: forgetHandler(forget),
    renewCertificate: renewalHandler(tails.trust),
    clearCache: async ({ request }, callback) => callback(null, await clearCache(request)),
    getHealth: async (call, callback) => callback(null, await health(call.request, gate.permit(call))),
    listMembers: (call, callback) => {
      const view = node.view();
      const { self, members, awaited } = view;
      const permit = gate.permit(call);
      const skewMs = clocks?.skewMs;
      const listed = members
        .filter((member) => call.request.all || !isRetired(member))
        .map((member) => ({
          ...member,
          blocked: blockedPortsOf(view, member),
          sources: member.sources.filter(({ name }) => permit.allowsSource(name)),
        }));
      const notesOf = (member: Member): MemberNotes => {
        const { id, away } = member;
        const absentMs = node.absentMs(id);
        const awaitedMs = awaited?.has(id) === true && away !== undefined ? away.returnMs - absentMs : 0;
        return {
          absentMs,
          awaitedMs,
          clockSkewMs: skewOf(member, skewMs) ?? 0,
          lastSeen: (source) => finder.lastSeen(source, id, permit.sources),
        };
      };
      const disk = diskUse?.();
      const freeDisk = disk && disk.totalBytes > 0 ? freeShareOf(disk) : undefined;
      const usage = { uptimeMs: performance.now(), scannedBytes: node.scannedBytes(), freeDisk };
      const described = listed.map((member) => memberToWire(member, notesOf(member)));
      const isJoining = node.isJoining() || isUnlinked?.() === true;
      callback(null, { self, members: described, usage, isJoining, nowMs: Date.now() });
    },
    retireMember: (call, callback) => {
      const { self, members } = node.view();
      const member = members.find(({ id }) => id === call.request.id);
      if (member === undefined) {
        const problem = `no member has the id ${call.request.id.slice(0, 100)}`;
        callback(refusal(status.NOT_FOUND, problem, { reason: "MEMBER_UNKNOWN" }));
      } else if (member.id === self) {
        const problem = "a node cannot retire itself; send the request to another node";
        callback(refusal(status.FAILED_PRECONDITION, problem, { reason: "OWN_MEMBER" }));
      } else {
        node.retire(member.id, (copies) => callback(null, { copies }));
      }
    },
    revoke: async ({ request: { name } }, callback) => {
      if (revocations === undefined) {
        callback(unsecuredNodeError());
      } else if (!isUserName(name)) {
        callback(invalid(`${JSON.stringify(name.slice(0, 100))} is not a valid user name`));
      } else {
        const { acknowledgedBy, isKnownUser } = await revocations.revoke(name);
        const { self, members } = fullView(node.view());
        const others = members.filter((member) => member.id !== self && !isRetired(member));
        const absent = others.filter(({ id }) => !acknowledgedBy.has(id)).map((member) => member.name);
        callback(null, { knowing: others.length - absent.length + 1, absent, unknownUser: !isKnownUser });
      }
    },
    listSources: sourcesHandler({ node, finder }, gate),
  };
}

function sourcesHandler(
  { node, finder }: Pick<ServedNode, "node" | "finder">,
  gate: Gate,
): ClusterServer["listSources"] {
  const pages = new SourcePages();
  return (call, callback) => {
    const view = workViewOf(node.view());
    const permit = gate.permit(call);
    const { submitter } = permit;
    if (call.request.pageToken !== "") {
      const page = pages.next(call.request.pageToken, submitter?.name);
      if (page !== undefined) return callback(null, { ...page, unreachable: [], notes: [] });
      return callback(invalid("the page token is unknown or has expired; list the sources again"));
    }
    const format = call.request.format || undefined;
    const isRequested = (name: string): boolean => call.request.name === "" || name === call.request.name;
    const names = sourceNames(view).filter((name) => isRequested(name) && permit.allowsSource(name));
    const answers = names.map((source) => {
      const request = { source, glob: "**", detail: "names", ...definedOnly({ submitter, format }) } as const;
      return new Promise<FoundFiles>((resolve) => finder.find(view, request, resolve));
    });
    return Promise.all(answers).then((found) => {
      const all = found.flatMap((answer) => answer.files).sort(compareSourceFiles);
      const listed = all.filter(
        ({ description }) => description.problem === undefined || description.note === undefined,
      );

      const notes = [
        ...found.flatMap((answer) => [...noteTexts(answer.notes), ...noteOnUnreadable(answer.files)]),
        ...noteTexts(fileNotes(all)),
        ...noteTexts(versionNotes(found.map((answer) => ({ found: answer })))),
      ];
      const unreachable = names.filter((_, index) => (found[index]?.unreachable.length ?? 0) > 0);
      callback(null, { ...pages.first(listed.map(sourceFileToWire), submitter?.name), unreachable, notes });
    });
  };
}

function compareSourceFiles(left: SourceFile, right: SourceFile): number {
  return compareFiles(
    { source: left.source, node: left.node, path: left.description.path },
    { source: right.source, node: right.node, path: right.description.path },
  );
}
