/** Sends each request about a directory to the thread that should serve it, so that none delays the keeper for long. */

import { addCacheSizes, type CacheSizes } from "../../base/cache.js";
import { groupsOf } from "../../base/group-by.js";
import type { Digest } from "../../base/ids.js";
import type { BlockRequest } from "../blocks/live-blocks.js";
import type { WatchedSource } from "../gaps/gap-watcher.js";
import { type DigestRequest, QUICK_DIGEST_BYTES } from "../table/slow-reads.js";
import type { Described, DirectoryOperations, SourceRequest, TableOperations } from "../table/table-operations.js";
import type { TableCall, TableThread } from "./table-thread.js";

type Digested = (digests: readonly Digest[] | undefined) => void;

export class TableClient {
  readonly #thread: TableThread;
  readonly #call: TableCall<TableOperations>;
  #watched: readonly WatchedSource[] = [];
  #isKeeping = false;
  #hasRows = false;
  readonly #inspectorLoans = new Set<string>();
  readonly #undigested: { readonly isSlow: boolean; readonly range: DigestRequest; readonly done: Digested }[] = [];
  #isClosed = false;

  constructor(thread: TableThread) {
    this.#thread = thread;
    this.#call = thread.connect<TableOperations>({
      onStart: () => void this.#call("watchGaps", this.#watched),
      isActive: () => this.#hasRows || this.#watched.some(({ isKept }) => !isKept),
    });
  }

  /** Replaces the sources that are watched for gaps. */
  watchGaps(sources: readonly WatchedSource[], isKeeping: boolean): void {
    [this.#watched, this.#isKeeping] = [sources, isKeeping];
    if (this.#thread.isRunning) void this.#call("watchGaps", sources);
    else this.#thread.wake();
  }

  /**
   * Returns the function that calls the table of a source. A shared directory is usually on a network file system, where any call
   * can block, so it stays away from a keeper. The promise never resolves once this is closed.
   */
  tableOf(isShared: boolean): TableCall<DirectoryOperations> {
    return isShared && this.#isKeeping
      ? (this.#thread.inspector.call as TableCall<DirectoryOperations>)
      : this.#callAgain;
  }

  /** Neither a new setting for keeping, which restarts the thread, nor a keeper that crashes it may fail a query. */
  readonly #callAgain: TableCall<DirectoryOperations> = async (operation, request) => {
    const { stops, inspector } = this.#thread;
    this.#hasRows = true;
    const result = await this.#call(operation, request as never);
    if (this.#isClosed) return await new Promise<never>(() => undefined);
    if (operation === "release" && this.#inspectorLoans.delete(request as string))
      return (await inspector.call("release", request as string)) as never;
    if (!(result instanceof Error) || operation === "release") return result as never;
    if (stops !== this.#thread.stops) return (await this.#callAgain(operation, request)) as never;
    if (!this.#isKeeping) return result;
    if (operation === "describe") return (await this.#describeOnInspector(request as SourceRequest)) as never;
    return (await inspector.call(operation, request as never)) as never;
  };

  async #describeOnInspector(request: SourceRequest): Promise<Described | Error> {
    const described = await this.#thread.inspector.call("describe", request);
    if (described instanceof Error) return described;
    if (described.loan !== undefined) this.#inspectorLoans.add(described.loan.id);
    // A kept source reports the failure of its keeper.
    const isWatched = this.#watched.some(({ source, isKept }) => source === request.source && !isKept);
    const text = `Gaps in "${request.source}" are not reported, because the thread that watches it has crashed. See the node's log.`;
    return isWatched ? { ...described, notes: [{ text }] } : described;
  }

  /** Computes the digests of sampled pages. The files of one span share a message, which costs more than reading a page. */
  digests(isShared: boolean, range: DigestRequest, done: Digested): void {
    const isSlow = (isShared && this.#isKeeping) || range.fileBytes > QUICK_DIGEST_BYTES;
    if (this.#undigested.push({ isSlow, range, done }) > 1) return;
    queueMicrotask(() => {
      for (const batch of groupsOf(this.#undigested.splice(0), (one) => String(one.isSlow))) {
        const ranges = batch.map((one) => one.range);
        const call = batch[0]?.isSlow
          ? this.#thread.inspector.call("digests", ranges)
          : this.#callAgain("digests", ranges);
        void call.then((all) => {
          for (const [index, one] of batch.entries()) one.done(all instanceof Error ? undefined : all[index]);
        });
      }
    });
  }

  /** Rules out nothing if the thread fails. */
  async searchBlocks(request: BlockRequest): ReturnType<TableOperations["searchBlocks"]> {
    const narrowed = await this.#call("searchBlocks", request);
    return narrowed instanceof Error ? [] : narrowed;
  }

  async cacheSizes(): Promise<CacheSizes> {
    const own = this.#thread.isRunning ? await this.#call("cacheSizes", undefined) : {};
    return addCacheSizes([own instanceof Error ? {} : own, await this.#thread.inspector.cacheSizes()]);
  }

  /** Ends both threads. Pending callbacks are never called. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#undigested.length = 0;
    return this.#thread.close();
  }
}
