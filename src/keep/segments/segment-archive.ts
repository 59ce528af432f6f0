/**
 * The segments of one source on one node, with their stores. A segment is committed to the `local` store, and then uploaded to
 * the `remote` one if there is any. A stand-in has only the remote store.
 */

import type { Clock } from "../../ports/clock.js";
import { processClock } from "../../runtime/clock.js";
import { SecondWriterError, type SegmentStore, type StoredObject } from "../stores/segment-store.js";
import { writeBoundedRevision } from "./bounded-footer.js";
import { DiscardedCopies } from "./discarded-copies.js";
import {
  encodeFooter,
  type Footer,
  type FooterProblem,
  type SegmentNumbers,
  STAND_IN_REVISIONS,
  supersedes,
} from "./segment-format.js";
import { newestSegments, type Segment, type SegmentCopy, SegmentSet } from "./segment-set.js";
import {
  footerAt,
  footerOf,
  type Listed,
  listSegments,
  partsOf,
  segmentsAmong,
  strayDirectoriesAmong,
  trailerAt,
  undefinedIfDeleted,
} from "./stored-segments.js";
import type { WrittenSegment } from "./write-segment.js";

/** A replaced segment stays this long for the scans that have located it. A slower scan locates its frames again. */
const IN_USE_MS = 300_000;
/** The size of the newest segments that stay local after their upload, while queries read the source. */
const RECENT_BYTES = 64 * 2 ** 20;
/** Their age. Most searches during an incident reach back no further. */
const RECENT_MS = 15 * 60_000;
const RESTORE_CHECK_MS = 10_000;
const PARALLEL_READS = 16;

export interface ArchiveStores {
  readonly local?: SegmentStore | undefined;
  readonly remote?: SegmentStore | undefined;
  /** Local copies of the remote footers, so that a restart needs no request. */
  readonly footers?: SegmentStore | undefined;
  /** Whether the remote store refuses footers beyond the limits for restricted nodes. */
  readonly isGuarded?: boolean | undefined;
}

export class SegmentArchive {
  readonly set: SegmentSet;
  readonly discarded: DiscardedCopies;
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly stores: ArchiveStores;
  /** Whether the set is known to have all segments. */
  isListed = false;
  /** The subdirectories of the remote store with segments that no query reads, as of the last listing. */
  strayDirectories: readonly string[] = [];
  /** When a scan last located a segment, on the monotonic clock. */
  usedAtMs = Number.NEGATIVE_INFINITY;
  /** Returns true to delay {@link dropUploaded} for a segment. */
  needsLocalCopy: (segment: Segment) => boolean = () => false;
  /** Called when a listing has added a segment that precedes all others, before any query can read it. */
  onOlderSegment: () => void = () => undefined;
  /** Once set, nothing at the destination is changed anymore. */
  #secondWriter: SecondWriterError | undefined;
  readonly #onRemoved: () => void;
  #restoreCheckMs = Number.POSITIVE_INFINITY;
  /** Uploads and listings take turns, so that no segment is sent twice. */
  #uploads: Promise<unknown> = Promise.resolve();
  /** The first commit of this process. */
  #firstOwn = Number.POSITIVE_INFINITY;
  /** What has expired before the first listing of the destination, which may still have the segments that these superseded. */
  #expiredUnlisted: SegmentNumbers[] | undefined;

  /** The names of the segments that something else has removed. One that returns was restored, and has no second writer. */
  readonly #lost = new Set<string>();
  #check: Promise<void> | undefined;

  /** `onRemoved` is called whenever earlier locators become outdated. */
  constructor(stores: ArchiveStores, onRemoved: () => void, clock: SegmentArchive["clock"] = processClock) {
    this.clock = clock;
    this.set = new SegmentSet(clock);
    this.discarded = new DiscardedCopies(this.set);
    this.stores = stores;
    this.#onRemoved = onRemoved;
    this.#expiredUnlisted = stores.remote && [];
  }

  get hasSecondWriter(): boolean {
    return this.#secondWriter !== undefined;
  }

  /** The segments that need their final numbers before anything is uploaded. */
  get provisional(): readonly Segment[] {
    return this.set.segments.at(-1)?.isProvisional ? this.unsent.filter(({ isProvisional }) => isProvisional) : [];
  }

  /** The size of the segments that await their upload. */
  get spoolBytes(): number {
    return this.unsent.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
  }

  /** The size of the local copies that await their deletion. */
  get discardedBytes(): number {
    return this.discarded.in(this.stores.local).reduce((sum, { object }) => sum + object.bytes, 0);
  }

  /** The newest segment that would outlive this machine, together with all earlier ones. */
  get newestStored(): Segment | undefined {
    const { segments } = this.set;
    // The destination has the text of a thinned segment already, unless later segments are unsent too.
    const unsent = this.unsent.find(({ isThinned }) => !isThinned);
    return unsent === undefined
      ? segments.at(-1)
      : segments.slice(0, segments.indexOf(unsent)).findLast(({ remote }) => remote);
  }

  /** The segments that await their upload, oldest first. */
  get unsent(): readonly Segment[] {
    return this.stores.remote === undefined ? [] : this.set.segments.filter(({ remote }) => remote === undefined);
  }

  /** Reads the footers that are on this machine. */
  async load(): Promise<void> {
    const { local, remote, footers } = this.stores;
    if (local !== undefined) await this.#addListed(local, await listSegments(local), true);
    const byName = new Map(this.set.segments.map((segment) => [segment.name, segment]));
    let isCached = false;
    for (const cached of footers === undefined || remote === undefined ? [] : await listSegments(footers)) {
      if (footers === undefined || remote === undefined || this.set.isSuperseded(cached)) continue;
      const footer = (await footerAt({ store: footers, object: cached })) as
        | (Footer & { object: StoredObject })
        | FooterProblem;
      if (typeof footer === "string") {
        await footers.delete(cached.name);
        continue;
      }
      const { object, ...rest } = footer;
      const known = byName.get(cached.name);
      if (known === undefined) this.#add(rest, { local: undefined, remote: { store: remote, object } });
      else known.remote = { store: remote, object };
      isCached = true;
    }
    // Jobs that were planned before a restart may still need the segments that have expired since.
    if (local !== undefined && this.set.segments.length > 0) this.usedAtMs = this.clock.nowMs();
    // A predecessor's small segments are neither local nor cached.
    const isUnbroken = this.set.gaps.every(({ kind }) => kind !== "segment-missing");
    this.isListed =
      remote === undefined ||
      (this.provisional.length === 0 && isUnbroken && (isCached || this.set.segments[0]?.first === 1));
  }

  /**
   * Lists the remote store, and updates the set. With `cleansUp`, superseded segments are discarded. Throws a
   * {@link SecondWriterError}, or what the store throws.
   */
  sync(cleansUp: boolean): Promise<void> {
    return this.#inTurn(() => this.#sync(cleansUp));
  }

  /** Like {@link sync}, but concurrent calls share one listing, so that they do not queue up before uploads during an outage. */
  checkRemote(): Promise<void> {
    this.#check ??= this.sync(true).finally(() => {
      this.#check = undefined;
    });
    return this.#check;
  }

  /** Lists the destination again if it had archived segments a while ago. Never rejects. */
  async noticeRestores(): Promise<void> {
    if (this.clock.nowMs() < this.#restoreCheckMs) return;
    this.#restoreCheckMs = Number.POSITIVE_INFINITY;
    await this.sync(true).catch(() => undefined);
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#uploads.then(() => (this.#secondWriter ? Promise.reject(this.#secondWriter) : work()));
    this.#uploads = result.catch((error: unknown) => {
      if (error instanceof SecondWriterError) this.#secondWriter = error;
    });
    return result;
  }

  /** Segments of two writers often have the same size, so one that this process has not uploaded is compared. */
  async #isCopyOf({ storedBytes, local, remote, last }: Segment, copy: SegmentCopy): Promise<boolean> {
    if (storedBytes !== copy.object.bytes) return false;
    if (remote !== undefined || local === undefined || last < this.#firstOwn || copy.object.archived) return true;
    return (await trailerAt(local)).equals(await trailerAt(copy));
  }

  async #sync(cleansUp: boolean): Promise<void> {
    const { remote } = this.stores;
    if (remote === undefined) return;
    const listed = await this.#dropMissing("remote", remote);
    const known = new Map(this.set.segments.map((segment) => [segment.name, segment]));
    const discarded = new Set(this.discarded.in(remote).map(({ object }) => object.name));
    const unknown: Listed[] = [];
    for (const object of listed) {
      const segment = known.get(object.name);
      if (segment !== undefined && (await this.#isCopyOf(segment, { store: remote, object })))
        segment.remote = { store: remote, object };
      else if (segment !== undefined && segment.remote === undefined)
        throw new SecondWriterError(`${remote.location}/${object.name}`);
      else if (!discarded.has(object.name)) {
        if (
          object.last >= this.#firstOwn &&
          object.revision < STAND_IN_REVISIONS &&
          segment === undefined &&
          !this.#lost.has(object.name) &&
          !this.set.isSuperseded(object) &&
          !this.#wasExpired(object)
        )
          throw new SecondWriterError(`${remote.location}/${object.name}`);
        if (segment !== undefined) this.#remove([segment]);
        unknown.push(object);
      }
    }
    await this.#addListed(remote, unknown, cleansUp);
    this.#restoreCheckMs =
      this.clock.nowMs() + (listed.some(({ archived }) => archived) ? RESTORE_CHECK_MS : Number.POSITIVE_INFINITY);
    this.isListed = true;
    this.#expiredUnlisted = undefined;
  }

  #isObsolete(numbers: SegmentNumbers): boolean {
    return this.set.isSuperseded(numbers) || this.#expiredUnlisted?.some((one) => supersedes(one, numbers)) === true;
  }

  #wasExpired({ last }: SegmentNumbers): boolean {
    return last < (this.set.segments[0]?.first ?? 0);
  }

  /** Notices local segments that something else has deleted, and those that it has restored. */
  async checkLocal(): Promise<void> {
    const { local, remote } = this.stores;
    if (local === undefined) return;
    const listed = await this.#dropMissing("local", local);
    // Only one of several concurrent checks may add it.
    const isRestored = ({ name }: Listed): boolean =>
      this.set.unreadable.has(`${local.location}/${name}`) || (remote === undefined && this.#lost.delete(name));
    await this.#addListed(local, listed.filter(isRestored), true);
  }

  /** Adds a segment that has been written to the local store. */
  addOwn({ footer, object }: WrittenSegment): void {
    const store = this.stores.local;
    this.#firstOwn = Math.min(this.#firstOwn, footer.last);
    if (store !== undefined) this.#add(footer, { local: { store, object }, remote: undefined });
  }

  /** Stops serving the segments, and deletes them once no scan reads them. */
  expire(segments: readonly Segment[]): void {
    this.set.noteExpired(segments);
    for (const { first, last, revision } of segments) this.#expiredUnlisted?.push({ first, last, revision });
    this.discarded.hold(segments);
    this.#remove(segments);
    for (const segment of segments) this.#discard(segment);
  }

  /** Expires the archived segments without a known footer that were uploaded before this Unix time. */
  expireArchived(beforeMs: number): void {
    for (const { location, copy } of this.set.unreadable.values()) {
      if ((copy.object.archived?.storedMs || beforeMs) >= beforeMs) continue;
      this.set.unreadable.delete(location);
      this.#discard({ local: undefined, remote: copy });
    }
  }

  /** Uploads the oldest segment that the destination lacks. Returns false if there is none. Throws like `sync`. */
  uploadNext(): Promise<boolean> {
    return this.#inTurn(() => this.#uploadNext());
  }

  /** Uploads all segments, and deletes every discarded copy at once, even if a scan still reads it. Throws like `sync`. */
  async flush(): Promise<void> {
    while (await this.uploadNext());
    await this.dropUploaded(true);
    await this.deleteDiscarded("local", true);
    await this.deleteDiscarded("remote", true);
  }

  async #uploadNext(): Promise<boolean> {
    const [segment] = this.unsent;
    const { remote } = this.stores;
    const local = segment?.local;
    if (segment === undefined || local === undefined || remote === undefined || this.provisional.length > 0)
      return false;
    if (this.stores.isGuarded && (await this.#replaceIfUnbounded(segment, local))) return true;
    const object = await remote.put(segment.name, partsOf(local)).catch((error: unknown) => {
      // The local copy is deleted once it has been merged.
      if (this.set.segments.includes(segment)) throw error;
    });
    if (object === undefined) return true;
    // The response to an earlier attempt may have been lost.
    if (object === "exists") await this.#sync(true);
    else segment.remote = { store: remote, object };
    if (segment.remote === undefined && this.set.segments.includes(segment))
      throw new Error(`${remote.location}/${segment.name} is not listed`);
    // It was merged or has expired in the meantime.
    if (!this.set.segments.includes(segment))
      this.#discard({ local: undefined, remote: segment.remote }, this.#successorOf(segment));
    return true;
  }

  /** Returns whether the segment has been superseded. */
  async #replaceIfUnbounded(segment: Segment, local: SegmentCopy): Promise<boolean> {
    const written = await writeBoundedRevision(local).catch((error: unknown) => {
      if (this.set.segments.includes(segment)) throw error;
    });
    const isCurrent = this.set.segments.includes(segment);
    if (written === undefined) return !isCurrent;
    const copies = { local: { store: local.store, object: written.object }, remote: undefined };
    if (isCurrent) this.#add(written.footer, copies);
    else this.#discard(copies);
    return true;
  }

  /** Frees the local copies of merged segments that have been uploaded. Small ones stay, because they will be merged. */
  async dropUploaded(isUrgent = false): Promise<void> {
    const recent = this.#recentInUse();
    for (const segment of this.set.segments) {
      const { local, remote, isMerged } = segment;
      if (local === undefined || remote === undefined || !isMerged) continue;
      if (!isUrgent && (recent.has(segment) || this.needsLocalCopy(segment))) continue;
      await this.#cacheFooter(await footerOf(segment), remote.object);
      this.#discard({ local, remote: undefined });
      segment.local = undefined;
      this.#onRemoved();
    }
  }

  /** Rules and dashboards read the last minutes again and again, and must not depend on the destination for them. */
  #recentInUse(): ReadonlySet<Segment> {
    if (this.clock.nowMs() - this.usedAtMs > IN_USE_MS) return new Set();
    return newestSegments(this.set.segments, this.clock.wallMs() - RECENT_MS, RECENT_BYTES);
  }

  /** Deletes the discarded copies in one store that are due, or all of them if space `isNeeded`. */
  async deleteDiscarded(side: "local" | "remote", isNeeded = false): Promise<void> {
    const store = this.stores[side];
    if (side === "remote" && this.#secondWriter) throw this.#secondWriter;
    for (const discarded of this.discarded.in(store)) {
      const { object, dueMs, successor } = discarded;
      const isAwaited =
        side === "remote" && successor?.remote === undefined && this.unsent.some((one) => one === successor);
      if (isAwaited || (dueMs > this.clock.nowMs() && !isNeeded)) continue;
      if (this.discarded.release(object)) this.#onRemoved();
      if (side === "remote") await this.stores.footers?.delete(object.name);
      await store?.delete(object.name);
      this.discarded.delete(discarded);
    }
  }

  #successorOf({ first, last }: SegmentNumbers): Segment | undefined {
    return this.set.segments.findLast((segment) => segment.first <= first && segment.last >= last);
  }

  #discard({ local, remote }: Pick<Segment, "local" | "remote">, successor?: Segment): void {
    if (local !== undefined) this.discarded.add({ ...local, dueMs: this.usedAtMs + IN_USE_MS });
    // A stand-in may be reading a segment that has been replaced.
    const usedAtMs = successor === undefined ? this.usedAtMs : this.clock.nowMs();
    if (remote !== undefined) this.discarded.add({ ...remote, dueMs: usedAtMs + IN_USE_MS, successor });
  }

  #remove(segments: readonly Segment[]): void {
    this.set.remove(segments);
    if (segments.length > 0) this.#onRemoved();
  }

  #add(footer: Footer, copies: Pick<Segment, "local" | "remote">): void {
    const superseded = this.set.add(footer, copies);
    if (superseded.length > 0) this.#onRemoved();
    if (this.stores.local !== undefined)
      for (const segment of superseded) this.#discard(segment, this.#successorOf(footer));
  }

  async #dropMissing(side: "local" | "remote", store: SegmentStore): Promise<readonly Listed[]> {
    const before = this.set.segments.filter((segment) => segment[side] !== undefined);
    const objects = await store.list();
    if (side === "remote") this.strayDirectories = strayDirectoriesAmong(objects);
    const listed = segmentsAmong(objects);
    const names = new Set(listed.map(({ name }) => name));
    const missing = before.filter((segment) => !names.has(segment.name) && segment[side] !== undefined);
    const lost = missing.filter(({ local, remote }) => local === undefined || remote === undefined);
    const current = new Set(lost.length === 0 ? [] : this.set.segments);
    // The others have expired or were merged during the listing.
    for (const segment of lost) if (current.has(segment)) this.#lost.add(segment.name);
    this.#remove(lost);
    for (const segment of missing) if (!lost.includes(segment)) segment[side] = undefined;
    if (missing.length > 0) this.#onRemoved();
    if (side === "remote") for (const { name } of missing) await this.stores.footers?.delete(name);
    const locations = new Set(listed.map(({ name }) => `${store.location}/${name}`));
    for (const location of this.set.unreadable.keys()) {
      if (location.startsWith(`${store.location}/`) && !locations.has(location)) this.set.unreadable.delete(location);
    }
    return listed;
  }

  async #addListed(store: SegmentStore, listed: readonly Listed[], cleansUp: boolean): Promise<void> {
    const isLocal = store === this.stores.local;
    for (let next = 0; next < listed.length; next += PARALLEL_READS) {
      const batch = listed
        .slice(next, next + PARALLEL_READS)
        .filter((object) => cleansUp || !this.set.isSuperseded(object));
      const read = batch.map((object) => footerAt({ store, object }).catch(undefinedIfDeleted));
      for (const [index, footer] of (await Promise.all(read)).entries()) {
        const listedObject = batch[index];
        if (footer === undefined || listedObject === undefined) continue;
        const { first, last, revision, ...object } = listedObject;
        const location = `${store.location}/${object.name}`;
        const copies = {
          local: isLocal ? { store, object } : undefined,
          remote: isLocal ? undefined : { store, object },
        };
        const isNamedAlike = typeof footer === "object" && footer.first === first && footer.last === last;
        this.set.unreadable.delete(location);
        this.#lost.delete(object.name);
        if (this.#isObsolete(listedObject)) {
          if ((isNamedAlike || footer === "archived") && cleansUp)
            this.#discard(copies, this.#successorOf(listedObject));
        } else if (isNamedAlike) {
          this.#add(footer, copies);
          if (this.set.segments[0]?.first === first) this.onOlderSegment();
          if (!isLocal && footer.isMerged) await this.#cacheFooter(footer, object).catch(() => undefined);
        } else {
          const problem = typeof footer === "string" ? footer : "damaged";
          this.set.unreadable.set(location, { first, last, revision, location, problem, copy: { store, object } });
        }
      }
    }
  }

  async #cacheFooter(footer: Footer, { name, bytes, version }: StoredObject): Promise<void> {
    const cached = { ...footer, object: { name, bytes, version } };
    await this.stores.footers?.put(name, [encodeFooter(cached)]);
  }
}
