/** Serves the segments that other nodes have stored at the destination, while those nodes are dead or gone. */

import { messageOf } from "../../base/message-of.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { unreadableFile } from "../../sources/model/unreadable-file.js";
import { SegmentArchive } from "../segments/segment-archive.js";
import { nodeDirectory, nodeOfDirectory, type SegmentStore } from "../stores/segment-store.js";
import { describeKept } from "./describe-kept.js";
import { gapNotes, type StreamFilter, streamsOfAbsent, unreadableSegments } from "./select-streams.js";

/** How often the nodes at the destination are listed. Queries use the last list, so that they need no request. */
const NODES_MS = 60_000;
const RETRY_MS = 2_000;
/** How long a listing of a node's segments is reused. A node that is merely unreachable goes on writing. */
const LISTING_MS = { dead: 2_000, gone: 60_000 };
/** Planning must not wait for all retries of a bucket that is down. */
const TIMEOUT_MS = 15_000;
const RETENTION_MS = 3_600_000;

export interface StandInOptions {
  /** The source's directory at the destination, and in the cache of footers. */
  readonly remote: SegmentStore;
  readonly footers: SegmentStore;
  /** This node's name, and the age for which it keeps the source. */
  readonly node: string;
  readonly ageMs: number;
  onRemoved(): void;
}

interface AbsentNode {
  readonly archive: SegmentArchive;
  /** The listing that is running or was last made. Its value is why it failed. */
  listing: Promise<string | undefined>;
  /** When that ended. Infinite while it runs. */
  listedAtMs: number;
  /** When a query last found the node absent. */
  absentAtMs: number;
}

export class StandIn {
  readonly #options: StandInOptions;
  readonly #absent = new Map<string, AbsentNode>();
  /** The nodes at the destination. Undefined until they have been listed. */
  #nodes: readonly string[] | undefined;
  #problem = "the destination has not been listed yet";
  readonly #firstListing: Promise<void>;

  constructor(options: StandInOptions) {
    this.#options = options;
    this.#firstListing = this.#listNodes();
    setInterval(
      () => void this.#applyRetention(),
      Math.min(RETENTION_MS, Math.max(RETRY_MS, options.ageMs / 4)),
    ).unref();
  }

  /** Returns the files of all nodes that did not describe their own, and for each of them an entry with its watermark. */
  async describe(request: DescribeRequest, filter: StreamFilter): Promise<readonly FileDescription[]> {
    const { present = [], dead = [] } = request.standIn ?? {};
    await withTimeout(this.#firstListing, undefined);
    for (const node of present) this.#absent.delete(node);
    const nodes = new Set(
      [...(this.#nodes ?? []), ...dead].filter((node) => node !== this.#options.node && !present.includes(node)),
    );
    const described = await Promise.all(
      [...nodes].map((node) => this.#describeNode(node, request, filter, dead.includes(node))),
    );
    // Like the absence of a former node itself, this does not make the result incomplete.
    const note = `The logs of former nodes are not included: ${this.#problem}`;
    const unlisted = { ...unreadableFile("(kept logs)", note), note };
    return [...described.flat(), ...(this.#nodes === undefined ? [unlisted] : [])];
  }

  /** Lists the node's segments if this process has not done so. */
  async archiveOf(node: string): Promise<SegmentArchive> {
    const absent = this.#listed(node, Number.POSITIVE_INFINITY);
    if (!absent.archive.isListed) await absent.listing;
    return absent.archive;
  }

  /** Lists the segments of the nodes at the destination that are not `members`. Throws if the destination fails. */
  async formerNodes(
    members: readonly string[],
  ): Promise<readonly { readonly node: string; readonly archive: SegmentArchive }[]> {
    const nodes = (await this.#options.remote.directories()).flatMap((name) => nodeOfDirectory(name) ?? []);
    this.#nodes = nodes;
    const former = [];
    for (const node of nodes.filter((name) => name !== this.#options.node && !members.includes(name))) {
      const { archive, listing } = this.#listed(node, 0);
      const problem = await listing;
      if (problem !== undefined) throw new Error(problem);
      former.push({ node, archive });
    }
    return former;
  }

  async #describeNode(
    node: string,
    request: DescribeRequest,
    filter: StreamFilter,
    isDead: boolean,
  ): Promise<readonly FileDescription[]> {
    const absent = this.#listed(node, isDead ? LISTING_MS.dead : LISTING_MS.gone);
    const { set } = absent.archive;
    absent.absentAtMs = Date.now();
    // What a gone node has kept no longer changes, so an earlier listing will do.
    const isKnown = !isDead && absent.archive.isListed;
    const problem = isKnown ? undefined : await withTimeout(absent.listing, "the destination does not respond");
    const ofNode = (file: FileDescription): FileDescription => ({ ...file, keptNode: node });
    if (problem !== undefined) return [ofNode(unreadableFile(`(kept logs of ${node})`, problem))];
    const watermarkMs = set.segments.at(-1)?.watermarkMs;
    const files = await describeKept(streamsOfAbsent(set, filter), request, { needsColumns: true, node });
    return [
      ...files,
      ...[...unreadableSegments(set, request.extent), ...gapNotes(set.gaps, request.glob, request.extent, node)].map(
        ofNode,
      ),
      ...(watermarkMs === undefined ? [] : [ofNode({ ...unreadableFile("", "is a watermark"), watermarkMs })]),
    ];
  }

  /** Starts a listing unless one is running or is younger than `maxAgeMs`. */
  #listed(node: string, maxAgeMs: number): AbsentNode {
    const { remote, footers, onRemoved } = this.#options;
    const known = this.#absent.get(node);
    const ageMs = Date.now() - (known?.listedAtMs ?? 0);
    if (known !== undefined && ageMs < (known.archive.isListed ? maxAgeMs : RETRY_MS)) return known;
    const stores = { remote: remote.below(nodeDirectory(node)), footers: footers.below(nodeDirectory(node)) };
    const archive = known?.archive ?? new SegmentArchive(stores, onRemoved);
    const list = async (): Promise<undefined> => {
      if (known === undefined) await archive.load();
      await archive.sync(false);
    };
    const listing = list()
      .catch(messageOf)
      .finally(() => {
        absent.listedAtMs = Date.now();
      });
    const absent: AbsentNode = {
      archive,
      listing,
      listedAtMs: Number.POSITIVE_INFINITY,
      absentAtMs: known?.absentAtMs ?? 0,
    };
    this.#absent.set(node, absent);
    return absent;
  }

  async #listNodes(): Promise<void> {
    try {
      this.#nodes = (await this.#options.remote.directories()).flatMap((name) => nodeOfDirectory(name) ?? []);
    } catch (error) {
      this.#problem = messageOf(error);
    }
    setTimeout(() => void this.#listNodes(), this.#nodes === undefined ? RETRY_MS : NODES_MS).unref();
  }

  /** Deletes the expired segments of the nodes that queries have found absent. A failure is retried by the next call. */
  async #applyRetention(): Promise<void> {
    for (const absent of this.#absent.values()) {
      const { archive } = absent;
      const ageMs = Math.max(this.#options.ageMs, archive.set.state?.retention.ageMs ?? Number.POSITIVE_INFINITY);
      // A segment expires only if its node was still absent after that, so a node that has returned keeps control.
      const expired = archive.set.segments.filter(({ endMs }) => absent.absentAtMs - endMs > ageMs);
      try {
        if (expired.length > 0) await archive.sync(true);
        archive.expire(expired);
        await archive.deleteDiscarded("remote");
      } catch {
        return;
      }
    }
  }
}

function withTimeout<Value>(promise: Promise<Value>, fallback: Value): Promise<Value> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(fallback), TIMEOUT_MS);
    void promise.then(resolve).finally(() => clearTimeout(timer));
  });
}
