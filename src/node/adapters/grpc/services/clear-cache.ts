/** Implements `Cluster/ClearCache`: clears this node's cache and forwards the request to every other member. */

import { Metadata, status } from "@grpc/grpc-js";
import { resetDerivedState } from "../../../../base/derived-state.js";
import { messageOf } from "../../../../base/message-of.js";
import { isFull, isRetired, type Member } from "../../../../cluster/member.js";
import {
  type ClearCacheRequest,
  type ClearCacheResponse,
  ClusterClient,
} from "../../../../generated/logmr/v1/cluster.js";
import type { Log } from "../../../../ports/log.js";
import type { NodeDriver } from "../../../driver/node-driver.js";
import type { Dialer } from "../peers/dialer.js";

/** Shorter than the client's own timeout, so that the client receives the names of the nodes that did not respond. */
const FORWARD_TIMEOUT_MS = 20_000;

export type ClearCaches = (request: ClearCacheRequest) => Promise<ClearCacheResponse>;

/** The caches in the data directory. Those in memory register themselves; see `base/derived-state.ts`. */
interface StoredCaches {
  readonly store: { clearVertices(): void; eraseDeleted(): Promise<void> };
  readonly kept: { clearColumns(): Promise<void> };
  readonly files: { clearGenerations(): Promise<void>; clearIndexes(): Promise<void> };
}

export function cacheClearer(
  node: Pick<NodeDriver, "view" | "deleteFinishedJobs" | "clearCacheHints">,
  { store, kept, files }: StoredCaches,
  dialer: Dialer,
  log: Log,
): ClearCaches {
  const clearOwn = async ({ results, keepIndexes }: ClearCacheRequest): Promise<void> => {
    if (results) node.deleteFinishedJobs();
    store.clearVertices();
    node.clearCacheHints();
    await Promise.all([kept.clearColumns(), files.clearGenerations(), results && !keepIndexes && files.clearIndexes()]);
    await resetDerivedState();
    if (results) await store.eraseDeleted();
    log.info({ results }, "Cache cleared");
  };
  return async (request) => {
    const { self, members } = node.view();
    const clear = async (member: Member): Promise<{ readonly name: string; readonly reason?: string }> => {
      try {
        if (member.id === self) await clearOwn(request);
        else await forward(member, request, dialer);
        return { name: member.name };
      } catch (error) {
        return { name: member.name, reason: messageOf(error) };
      }
    };
    const targets = members.filter((member) => member.id === self || !(request.thisNodeOnly || isRetired(member)));
    const outcomes = await Promise.all(targets.map(clear));
    return {
      cleared: outcomes.flatMap(({ name, reason }) => (reason === undefined ? [name] : [])),
      uncleared: outcomes.flatMap(({ name, reason }) => (reason === undefined ? [] : [{ name, reason }])),
    };
  };
}

/** Rejects with the reason why the member's cache was not cleared. */
function forward(member: Member, request: ClearCacheRequest, dialer: Dialer): Promise<void> {
  if (!isFull(member)) return dialer.restricted.clearCache(member, request);
  const problem = dialer.problemWith(member);
  if (problem !== undefined) return Promise.reject(new Error(problem));
  const client = dialer.open(ClusterClient, member);
  const timeout = { deadline: Date.now() + FORWARD_TIMEOUT_MS };
  return new Promise((resolve, reject) => {
    client.clearCache({ ...request, thisNodeOnly: true }, new Metadata(), timeout, (error, response) => {
      client.close();
      if (error?.code === status.UNIMPLEMENTED) reject(new Error("is starting"));
      else if (error !== null) reject(new Error(`not responding at ${member.grpc}`));
      else if (response.cleared.includes(member.name)) resolve();
      else reject(new Error(response.uncleared[0]?.reason ?? `another node is listening at ${member.grpc}`));
    });
  });
}
