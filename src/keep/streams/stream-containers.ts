/** Stores the names of Docker's containers with their streams, because Docker deletes them together with the logs. */

import { isDeepStrictEqual } from "node:util";
import { containerIdOf, UNKNOWN_CONTAINER } from "../../job/containers.js";
import type { PodMetadata } from "../../job/pods.js";
import { lookupKey } from "../segments/stream-pack.js";
import type { StreamTable } from "./stream-table.js";

/** How often named containers are checked for a new name, unless a query is waiting. */
const REFRESH_MS = 2_000;

export class StreamContainers {
  readonly #read: (path: string) => PodMetadata | undefined;
  #refreshedMs = Number.NEGATIVE_INFINITY;

  /** `read` takes a path within the source. */
  constructor(read: (path: string) => PodMetadata | undefined) {
    this.#read = read;
  }

  /** `nowMs` is monotonic. */
  applyTo(table: StreamTable, nowMs: number, isUrgent: boolean): void {
    const isDue = isUrgent || nowMs - this.#refreshedMs >= REFRESH_MS;
    if (isDue) this.#refreshedMs = nowMs;
    for (const { stream, isChanged } of table.copies.values()) {
      const id = isDue || (isChanged && stream.pod === undefined) ? containerIdOf(stream.path) : undefined;
      const pod = id === undefined ? undefined : this.#read(stream.path);
      if (pod === undefined || pod === UNKNOWN_CONTAINER || isDeepStrictEqual(pod, stream.pod)) continue;
      // The files that rotation has deleted get the name too.
      const directory = stream.path.slice(0, stream.path.lastIndexOf("/") + 1);
      for (const other of table.filter(({ path }) => path.startsWith(directory + id), [lookupKey("log", stream.log)]))
        if (!isDeepStrictEqual(pod, other.pod)) table.open(other).update({ pod });
    }
  }
}
