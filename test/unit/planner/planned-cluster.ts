/** Nodes with fake files, for planner tests. */

import { digestOf } from "../../../src/base/digest.js";
import type { Digest, JobId, NodeId } from "../../../src/base/ids.js";
import type { PlanRefusal } from "../../../src/cluster/job/job-events.js";
import type { Member, MemberState, View } from "../../../src/cluster/member.js";
import { workViewOf } from "../../../src/cluster/work-view.js";
import { type Manifest, SEMANTICS_VERSION } from "../../../src/job/manifest.js";
import type { JobRequest } from "../../../src/job/request.js";
import { LEAF_BYTES } from "../../../src/job/tree.js";
import { NO_PEERS } from "../../../src/node/adapters/memory/exchange.js";
import { SourceFinder } from "../../../src/planner/finding/source-files.js";
import { SourcePlanner } from "../../../src/planner/planner.js";
import type { Exchange } from "../../../src/ports/exchange.js";
import type { PlanJob } from "../../../src/ports/planner.js";
import type { DescribeRequest, FileDescription, Listing } from "../../../src/ports/source-catalog.js";

export const NOW_MS = 1_700_000_000_000;

export interface FakeNode {
  readonly name: string;
  readonly state?: MemberState;
  /** Its exchange does not respond. */
  readonly silent?: boolean;
  readonly blocked?: Member["blocked"];
  readonly isUntried?: boolean;
  readonly gone?: boolean;
  readonly restricted?: Member["restricted"];
  /** Defaults to the current version. */
  readonly semantics?: number;
  readonly allowsCode?: boolean;
  readonly shared?: readonly string[];
  readonly own?: readonly string[];
  readonly files?: Readonly<Record<string, readonly FileDescription[]>>;
  /** The destination of its own sources, and what the first node reports as their stand-in. */
  readonly keptIn?: string;
  readonly kept?: Listing;
}

export const file = (path: string, leaves = 1, change: Partial<FileDescription> = {}): FileDescription => ({
  path,
  size: leaves * LEAF_BYTES,
  scanSize: leaves * LEAF_BYTES,
  sealedSize: leaves * LEAF_BYTES - 5,
  mtimeMs: 1_000,
  format: "combined",
  leafDigests: Array.from({ length: leaves }, (_, leaf): Digest => digestOf(`${path} ${leaf}`)),
  ...change,
});

export function memberOf(node: FakeNode): Member {
  return {
    id: node.name as NodeId,
    name: node.name,
    incarnation: 1,
    listen: `${node.name}:7400`,
    grpc: `${node.name}:7401`,
    http: `${node.name}:7402`,
    threads: 2,
    zone: "",
    sources: [
      ...(node.shared ?? []).map((name) => ({ name, shared: true })),
      ...(node.own ?? []).map((name) => ({ name, shared: false, ...(node.keptIn && { keptIn: node.keptIn }) })),
    ],
    protocolVersion: 1,
    semanticsVersion: node.semantics ?? SEMANTICS_VERSION,
    version: "9.9.9",
    ...(node.allowsCode && { allowsCode: true }),
    state: node.state ?? "alive",
    ...(node.blocked === undefined ? {} : { blocked: node.blocked }),
    ...(node.isUntried === undefined ? {} : { isUntried: node.isUntried }),
    ...(node.restricted && { restricted: node.restricted }),
    ...(node.gone === undefined ? {} : { gone: node.gone }),
  };
}

/** A cluster whose first node plans. `asked` records which node was queried for which glob. */
export function clusterOf(nodes: readonly FakeNode[]) {
  const requested: string[] = [];
  const describeAt =
    (node: FakeNode) =>
    ({ source, glob, format }: DescribeRequest, done: (listing: Listing) => void) => {
      requested.push(`${node.name} ${source}:${glob}`);
      done({ files: (node.files?.[source] ?? []).map((found) => ({ ...found, format: format ?? found.format })) });
    };
  const unexpectedCall = (): never => {
    throw new Error("a planner only describes");
  };
  const exchange: Exchange = {
    ...NO_PEERS,
    describe: ({ grpc }, request, done) => {
      const node = nodes.find(({ name, silent }) => `${name}:7401` === grpc && silent !== true);
      queueMicrotask(() => (node === undefined ? done("unreachable") : describeAt(node)(request, done)));
    },
  };
  const [self] = nodes;
  if (self === undefined) throw new Error("expected at least one node");
  const clock = { nowMs: () => 0, wallMs: () => NOW_MS, setTimer: () => () => undefined };
  const standIn = (_: unknown, done: (listing: Listing) => void) => done(self.kept ?? { files: [] });
  const catalog = { describe: describeAt(self), standIn, open: unexpectedCall };
  const finder = new SourceFinder(catalog, exchange, clock);
  const planner = new SourcePlanner(self.name as NodeId, finder, { wallMs: () => NOW_MS });
  const view: View = workViewOf({ self: self.name as NodeId, members: nodes.map(memberOf) });
  const plan = (sql: string, request: Partial<JobRequest> = {}, more: Partial<PlanJob> = {}) =>
    new Promise<Manifest | PlanRefusal>((resolve) => {
      const full = { sql, allowIncomplete: false, deadlineMs: 1_000, maxResultBytes: 1_000, ...request };
      planner.plan({ jobId: "job" as JobId, clientKey: "key", request: full, view, ...more }, resolve);
    });
  return { plan, planner, asked: requested, view };
}

export const COUNT = "SELECT status, count(*) FROM 'web:*.log' GROUP BY status";
export const COUNT_ALL = "SELECT count(*) FROM 'web:*'";

export function expectManifest(outcome: Manifest | PlanRefusal): Manifest {
  if ("code" in outcome) throw new Error(`refused: ${outcome.message}`);
  return outcome;
}
