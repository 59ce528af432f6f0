/** Stores each pod's workload and labels with its streams, so that they outlive the machine. */

import { isDeepStrictEqual } from "node:util";
import { type GapTimes, overlaps } from "../../job/gaps.js";
import type { PodMetadata } from "../../job/pods.js";
import { type PodScope, parsePodPath, scopeOfPath } from "../../job/pods.js";
import type { KnownPods, PodEntry, PodTable } from "../../sources/model/pod-table.js";
import type { Eviction, Stream } from "../segments/segment-format.js";
import { lookupKey } from "../segments/stream-pack.js";
import type { StreamTable } from "./stream-table.js";

/** The deletion of a pod during a stall is noticed up to this long after it. */
const EVENT_DELAY_MS = 10_000;
/** The containers of a pod that is deleted by force can outlive it by this long. */
const KILL_MS = 2_000;

export class StreamPods {
  #pods: PodTable | undefined;
  #unobserved: KnownPods["unobserved"] = [];
  #hasChanged = false;
  /** Finds the packed streams of the pods that have changed. */
  readonly #changedKeys: number[] = [];

  /** Takes effect with the next {@link applyTo}. A stream whose pod is not in the table keeps what it has. */
  replace(pods: PodTable, unobserved: KnownPods["unobserved"]): void {
    this.#unobserved = unobserved;
    for (const { uid, name, metadata } of pods.entries())
      if (!isDeepStrictEqual(metadata, this.#pods?.get(uid)?.metadata))
        this.#changedKeys.push(lookupKey("pod", uid), lookupKey("pod", name));
    [this.#pods, this.#hasChanged] = [pods, true];
  }

  /** Returns the pods that may have come and gone during a gap, or undefined if they are not known. */
  changedDuring(gap: GapTimes): readonly PodEntry[] | undefined {
    if (this.#unobserved.some((times) => overlaps(times, gap))) return undefined;
    const hasChanged = ({ unseen, deletedMs = 0 }: PodEntry): boolean =>
      overlaps(unseen ?? { fromMs: deletedMs - EVENT_DELAY_MS, toMs: deletedMs }, gap);
    return this.#pods?.entries().filter(hasChanged);
  }

  /** Whether the pod of a log was deleted before a gap. The kubelet may remove its files a minute later. */
  hasEndedBefore(path: string, { fromMs }: GapTimes): boolean {
    const deletedMs = this.#pods?.get(parsePodPath(path)?.key ?? "")?.deletedMs;
    return deletedMs !== undefined && deletedMs + KILL_MS < fromMs;
  }

  /** Returns the pod of a log, with the workload from the API if it is known. */
  scopeOf(path: string): PodScope | undefined {
    return scopeOfPath(path, this.#podOf({ path })?.workload);
  }

  /** Returns the scope to store for a stream. It omits a workload that the API has yet to report, because a wrong guess would hide a note. */
  scopeToStore({ path, pod }: Pick<Stream, "path" | "pod">): PodScope | undefined {
    const workload = (pod ?? this.#podOf({ path }))?.workload;
    const scope = scopeOfPath(path, workload);
    const isAwaited = workload === undefined && this.#pods !== undefined;
    return scope && isAwaited ? { namespace: scope.namespace, pod: scope.pod } : scope;
  }

  /** Returns the scope of an eviction, with the workload that the API has reported since. Only a UID in its prefix proves that it covers a single pod. */
  scopeOfEviction({ prefix, path = "", pods }: Eviction): PodScope | undefined {
    const key = parsePodPath(path)?.key;
    if (pods?.workload !== undefined || key === undefined || !prefix.includes(`_${key}/`)) return pods;
    const workload = this.#podOf({ path })?.workload;
    return workload === undefined ? pods : scopeOfPath(path, workload);
  }

  /** Updates the streams of the next commit, or all streams if the pods have changed. */
  applyTo(table: StreamTable): void {
    if (this.#pods === undefined) return;
    const streams = this.#hasChanged
      ? table.filter(() => true, this.#changedKeys.splice(0))
      : [...table.copies.values()].flatMap(({ isChanged, stream }) => (isChanged && !stream.pod ? stream : []));
    this.#hasChanged = false;
    for (const stream of streams) {
      const pod = this.#podOf(stream);
      if (!isDeepStrictEqual(pod, stream.pod)) table.open(stream).update({ pod });
    }
  }

  #podOf({ path, pod }: Pick<Stream, "path" | "pod">): PodMetadata | undefined {
    const current = this.#pods?.podOf(path);
    return typeof current === "object" ? current : pod;
  }
}
