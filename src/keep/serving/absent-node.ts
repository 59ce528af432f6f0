/** What a stand-in has read of one node's segments: at first only the newest footer, and all footers once they are needed. */

import { DAY_MS, MINUTE_MS } from "../../base/time-units.js";
import { processClock } from "../../runtime/clock.js";
import { SegmentArchive } from "../segments/segment-archive.js";
import type { Footer, KeeperState } from "../segments/segment-format.js";
import type { Segment } from "../segments/segment-set.js";
import { footerAt, listSegments } from "../segments/stored-segments.js";
import type { SegmentStore } from "../stores/segment-store.js";
import { SharedListing } from "./shared-listing.js";

/** A running node uploads at least this often, unless its `--keep-delay` is longer. */
const UPLOAD_MS = 5 * MINUTE_MS;

export class AbsentNode {
  readonly archive: SegmentArchive;
  /** Updates the archive. */
  readonly listing: SharedListing;
  /** Updates `newest`. */
  readonly preview: SharedListing;
  /** From the newest footer, if there is a readable one. */
  newest: (Pick<Footer, "endMs" | "watermarkMs"> & Pick<KeeperState, "summary" | "retention">) | undefined;
  /** The start of the day of the oldest segment, in Unix milliseconds. */
  #oldestDayMs = Number.POSITIVE_INFINITY;
  /** Whether listings also discard superseded segments, which must not outlive their successors. */
  #cleansUp = false;

  constructor(stores: Readonly<Record<"remote" | "footers", SegmentStore>>, onRemoved: () => void) {
    this.archive = new SegmentArchive(stores, onRemoved);
    let isFirst = true;
    this.listing = new SharedListing(async () => {
      const needsFooters = isFirst;
      isFirst = false;
      if (needsFooters) await this.archive.load();
      await this.archive.sync(this.#cleansUp);
    });
    this.preview = new SharedListing(() => this.#readNewest(stores.remote));
  }

  /** The time since its last known upload. 0 if there is none. */
  get silentMs(): number {
    const endMs = (this.archive.set.segments.at(-1) ?? this.newest)?.endMs;
    return endMs === undefined ? 0 : processClock.wallMs() - endMs;
  }

  /** How long a listing is reused while no query reads the node's text. The longer it is silent, the less likely is an upload. */
  get idleListingMs(): number {
    return Math.min(DAY_MS, Math.max(UPLOAD_MS, this.silentMs / 2));
  }

  /**
   * Stops serving the segments that are older than both `minAgeMs` and the node's own age, at the Unix time `nowMs`. It makes no
   * request unless one may have expired. Nothing expires while the destination fails.
   */
  async expire(nowMs: number, minAgeMs: number): Promise<void> {
    const { archive } = this;
    if (!archive.isListed) {
      await this.preview.refresh(this.idleListingMs);
      if (nowMs - this.#oldestDayMs <= Math.max(minAgeMs, this.newest?.retention.ageMs ?? 0)) return;
      await this.listing.refresh(0);
      if (!archive.isListed) return;
    }
    const ageMs = (): number => Math.max(minAgeMs, archive.set.state?.retention.ageMs ?? Number.POSITIVE_INFINITY);
    // A node that is merely unreachable goes on uploading, and applies its own retention.
    const mayRun = (): boolean => Math.abs(this.silentMs) < Math.min(ageMs(), UPLOAD_MS);
    const isExpired = ({ endMs, steady }: Segment): boolean =>
      nowMs - Math.max(endMs, steady?.timeMs ?? endMs) > ageMs();
    // The node may have raised its age since the last listing.
    if (!mayRun() && archive.set.segments.some(isExpired)) {
      this.#cleansUp = true;
      const problem = await this.listing.catchUp(performance.now());
      this.#cleansUp = false;
      if (problem !== undefined) return;
    }
    if (mayRun()) return;
    archive.expire(archive.set.segments.filter(isExpired));
    archive.expireArchived(nowMs - ageMs());
  }

  async #readNewest(store: SegmentStore): Promise<void> {
    const listed = await listSegments(store);
    const dayOf = (name: string): number => Date.parse(name.slice(0, 10).replaceAll("/", "-"));
    this.#oldestDayMs = listed.reduce((min, { name }) => Math.min(min, dayOf(name)), Number.POSITIVE_INFINITY);
    const [object] = listed.toSorted((left, right) => right.last - left.last);
    const footer = object && (await footerAt({ store, object }));
    if (typeof footer !== "object") this.newest = undefined;
    else {
      const { endMs, watermarkMs, state } = footer;
      this.newest = { endMs, watermarkMs, summary: state.summary, retention: state.retention };
    }
  }
}
