/** The handler of `Cluster/Forget`, which runs the search, and sends each node the positions of its matching records. */

import { Metadata, status } from "@grpc/grpc-js";
import { namedLogsOf } from "../../../../base/log-glob.js";
import { messageOf } from "../../../../base/message-of.js";
import type { ListedRule } from "../../../../cluster/alerts/listed-rule.js";
import { sourcesOfRule } from "../../../../cluster/alerts/rule-changes.js";
import type { Member, View } from "../../../../cluster/member.js";
import { isFull, keeperName } from "../../../../cluster/member.js";
import { otherVersionText, workViewOf } from "../../../../cluster/work-view.js";
import { checkSearch, parseSearch } from "../../../../engine/front/search.js";
import {
  ClusterClient,
  type ClusterServer,
  type ForgetQuery,
  type ForgetRequest,
  type ForgetResponse,
  type ForgetSelection,
} from "../../../../generated/logmr/v1/cluster.js";
import { type Extent, extentOf } from "../../../../job/extent.js";
import type { KeptCatalog } from "../../../../keep/kept-catalog.js";
import { sourceNames } from "../../../../planner/finding/source-files.js";
import { type SourceGlob, sourceGlobsOf } from "../../../../planner/source-glob.js";
import type { Log } from "../../../../ports/log.js";
import type { NodeAlerts } from "../../../alerts/node-alerts.js";
import { checkUncopied, type SelectedStream, type SelectingNode, selectKept } from "../../../select-kept.js";
import { cancelUnlessConnected, type Dialer } from "../peers/dialer.js";
import type { ClearCaches } from "./clear-cache.js";
import { invalid } from "./job-refusals.js";

interface ForgetParts extends SelectingNode {
  readonly alerts: Pick<NodeAlerts, "list">;
  readonly catalog: Pick<KeptCatalog, "forget">;
  readonly clearCaches: ClearCaches;
  readonly dialer: Dialer;
  readonly log: Log;
}

type Outcome = Pick<ForgetResponse, "logs" | "failures">;

/** Rejects if the request is invalid. */
export type Forget = (request: ForgetRequest) => Promise<ForgetResponse>;

export const forgetter =
  (parts: ForgetParts): Forget =>
  (request) =>
    forget(parts, request);

export const forgetHandler =
  (run: Forget): ClusterServer["forget"] =>
  ({ request }, callback) => {
    run(request).then(
      (response) => callback(null, response),
      (error: unknown) => callback(invalid(messageOf(error))),
    );
  };

/** Throws if the request is invalid. */
async function forget(parts: ForgetParts, request: ForgetRequest): Promise<ForgetResponse> {
  const { query } = request;
  if (query === undefined || query.search.trim() === "")
    throw new Error("the search is empty, so it would match every record");
  const search = parseSearch(query.search);
  checkSearch(search);
  const view = workViewOf(parts.node.view());
  const globs = globsOf(query, view);
  if (request.thisNodeOnly) {
    if (request.selection === undefined) throw new Error("a request with this_node_only needs a selection");
    return { ...(await forgetOwn(parts, globs, request)), uncleared: [], rules: [], files: [] };
  }
  const { streams, files = [], problems, hasFailed } = await selectKept(parts, search, globs, extentOfQuery(query));
  const unsearched = problems.map((reason) => ({ name: "the cluster", reason }));
  if (hasFailed) return { logs: [], failures: unsearched, uncleared: [], rules: [], files: [] };
  const members = view.members.filter(({ state }) => state !== "left");
  const holders = members.filter(({ sources }) =>
    sources.some(({ name, shared }) => !shared && globs.some(({ source }) => source === name)),
  );
  const outcomes = await Promise.all(
    holders.map(async (holder): Promise<Outcome> => {
      const own = {
        query,
        selection: selectionFor(holder, streams),
        thisNodeOnly: true,
        members: members.map(keeperName),
        standsInFor: standInSources(holder, holders.filter(isFull)),
      };
      try {
        if (view.otherVersions?.has(holder.id)) throw new Error(otherVersionText(holder));
        if (holder.state === "dead") throw new Error("is down; start it or retire it");
        return await (holder.id === view.self ? forgetOwn(parts, globs, own) : forward(holder, own, parts.dialer));
      } catch (error) {
        return { logs: [], failures: [{ name: holder.name, reason: messageOf(error) }] };
      }
    }),
  );
  // The indexes describe files, which have not changed.
  const clearing = { results: true, thisNodeOnly: false, keepIndexes: true };
  const { uncleared = [] } = query.dryRun ? {} : await parts.clearCaches(clearing);
  return {
    logs: outcomes.flatMap(({ logs }) => logs),
    failures: [...outcomes.flatMap(({ failures }) => failures), ...unsearched],
    uncleared,
    rules: parts.alerts.list("all").flatMap((rule) => (hasValuesFrom(rule, globs) ? rule.name : [])),
    files: files
      .filter((file) => globs.some(({ source, glob }) => namedLogsOf(glob).length > 0 && file.startsWith(`${source}:`)))
      .sort(),
  };
}

const timeOf = (ms: bigint | undefined): number | undefined => (ms === undefined ? undefined : Number(ms));

const extentOfQuery = (query: ForgetQuery | undefined): Extent | undefined =>
  extentOf({ sinceMs: timeOf(query?.sinceMs), untilMs: timeOf(query?.untilMs) });

/** A value may be computed from a record, so it cannot be compared with the removed text. */
function hasValuesFrom({ rule, alerts, history }: ListedRule, globs: readonly SourceGlob[]): boolean {
  const sources = sourcesOfRule(rule);
  const isRead = sources.length === 0 || globs.some(({ source }) => sources.includes(source));
  return isRead && [...alerts, ...history].some(({ labels }) => Object.keys(labels).length > 0);
}

/** A stream without a holder was read by a stand-in. Its node may have returned since. A restricted node learns only of its own. */
const selectionFor = (member: Member, streams: readonly SelectedStream[]): ForgetSelection => ({
  joinsCrashes: true,
  streams: streams
    .filter(({ holder, keeper }) =>
      holder === undefined ? isFull(member) || keeper === keeperName(member) : holder === member.id,
    )
    .map(({ stream, offsets }) => ({
      stream,
      offsetDeltas: offsets.map((offset, at) => BigInt(offset - (offsets[at - 1] ?? 0))),
    })),
});

function offsetsOf(deltas: readonly bigint[]): readonly number[] {
  const offsets: number[] = [];
  for (const delta of deltas) offsets.push((offsets.at(-1) ?? 0) + Number(delta));
  return offsets;
}

function globsOf({ inputs }: ForgetQuery, view: View): readonly SourceGlob[] {
  const known = sourceNames(view);
  if (inputs.length === 0) return known.map((source) => ({ from: `${source}:`, source, glob: "**" }));
  const globs = sourceGlobsOf({ sql: "SELECT count(*)", inputs }, known);
  if ("code" in globs) throw new Error(globs.message);
  const repeated = globs.find(({ source }, index) => globs.findIndex((other) => other.source === source) !== index);
  if (repeated !== undefined)
    throw new Error(`"${repeated.source}" is named twice; combine its globs, as in {a,b}.log`);
  return globs;
}

/** Of the live nodes that keep a source at one destination, the first rewrites the segments of former members. */
const standInSources = (holder: Member, holders: readonly Member[]): string[] =>
  holder.sources.flatMap(({ name, keptIn }) => {
    const first = holders.find(
      ({ state, sources }) =>
        state === "alive" && sources.some((other) => other.name === name && other.keptIn === keptIn),
    );
    return keptIn !== undefined && first === holder ? name : [];
  });

async function forgetOwn(
  parts: ForgetParts,
  globs: readonly SourceGlob[],
  { query, members, standsInFor, selection }: ForgetRequest,
): Promise<Outcome> {
  const { catalog, log } = parts;
  const search = parseSearch(query?.search ?? "");
  const removes = query?.dryRun === false;
  const records = new Map(selection?.streams.map(({ stream, offsetDeltas }) => [stream, offsetsOf(offsetDeltas)]));
  const outcome: Outcome = { logs: [], failures: [] };
  for (const glob of globs) {
    const { source } = glob;
    const forgotten = await catalog.forget({
      records,
      removes,
      source,
      members: standsInFor.includes(source) ? members : undefined,
    });
    for (const { node, records, bytes, examples, problems, uncopied = [] } of forgotten) {
      outcome.logs.push({
        node,
        source,
        records: BigInt(records),
        bytes: BigInt(bytes),
        examples: removes ? [] : [...examples],
      });
      const later = await checkUncopied(parts, search, { ...glob, node, uncopied }, extentOfQuery(query));
      outcome.failures.push(...[...problems, ...later].map((reason) => ({ name: node, reason })));
      if (removes && records > 0)
        log.info({ source, node, records }, `Removed ${records} records from the kept logs of "${source}" on ${node}`);
    }
  }
  return outcome;
}

const CONNECT_TIMEOUT_MS = 20_000;

/** The call has no deadline, because it may rewrite all segments of the member. */
function forward(member: Member, request: ForgetRequest, dialer: Dialer): Promise<Outcome> {
  if (!isFull(member)) return dialer.restricted.forget(member, request);
  const problem = dialer.problemWith(member);
  if (problem !== undefined) return Promise.reject(new Error(problem));
  const client = dialer.open(ClusterClient, member);
  return new Promise((resolve, reject) => {
    const call = client.forget(request, new Metadata(), (error, response) => {
      stopTimer();
      client.close();
      if (error === null) resolve(response);
      else if (error.code === status.UNIMPLEMENTED) reject(new Error("is starting"));
      else
        reject(
          new Error(error.code === status.INVALID_ARGUMENT ? error.details : `is not responding at ${member.grpc}`),
        );
    });
    const stopTimer = cancelUnlessConnected(client, call, CONNECT_TIMEOUT_MS);
  });
}
