/** Stores each pod's workload and labels with its streams, so that they outlive the machine. */

import { isDeepStrictEqual } from "node:util";
import type { PodMetadata } from "../../job/pods.js";
import type { PodTable } from "../../sources/model/pod-table.js";
import type { Stream } from "../segments/segment-format.js";
import { lookupKey } from "../segments/stream-pack.js";
import type { StreamTable } from "./stream-table.js";

export class StreamPods {
  #pods: PodTable | undefined;
  #hasChanged = false;
  /** Finds the packed streams of the pods that have changed. */
  readonly #changedKeys: number[] = [];

  /** Takes effect with the next {@link applyTo}. A stream whose pod is not in the table keeps what it has. */
  replace(pods: PodTable): void {
    for (const { uid, name, metadata } of pods.entries())
      if (!isDeepStrictEqual(metadata, this.#pods?.get(uid)?.metadata))
        this.#changedKeys.push(lookupKey("pod", uid), lookupKey("pod", name));
    [this.#pods, this.#hasChanged] = [pods, true];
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

  #podOf({ path, pod }: Stream): PodMetadata | undefined {
    const current = this.#pods?.podOf(path);
    return typeof current === "object" ? current : pod;
  }
}
