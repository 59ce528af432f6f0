/**
 * Finds a node's segments at the destination. The directory of a restricted node is `NAME%40ID`, but the manual of release 0.7 had
 * operators rename it to `NAME@ID`, so both are read. If the node has since begun another series of segments, whose numbers are
 * unrelated, `NAME@ID` is served like the directory of a former node, under the name `NAME@ID~`.
 */

import { nameOfKeeper } from "../../base/ids.js";
import type { Locator } from "../../ports/executor.js";
import { monotonicMs } from "../../runtime/clock.js";
import { loadZstd } from "../../sources/kept/zstd-codec.js";
import { nodeDirectory, nodeOfDirectory, type SegmentStore, type StoredObject } from "../stores/segment-store.js";
import { footerAt, segmentsAmong } from "./stored-segments.js";

const SECOND_DIRECTORY = "~";
/** An operator may give the directory its proper name, which the next listing finds. */
const LITERAL_CHOICE_MS = 60_000;

/** The name of a restricted node needs no escapes, so it cannot leave the source's directory. */
const isRestricted = (keeper: string): boolean => nameOfKeeper(keeper) !== keeper && /^\w[\w.-]*@\w+~?$/.test(keeper);

/** Returns the names under which the segments in a directory may be served. There are none if no query reads it. */
export function keepersOfDirectory(name: string): readonly string[] {
  if (isRestricted(name)) return name.endsWith(SECOND_DIRECTORY) ? [] : [name, `${name}${SECOND_DIRECTORY}`];
  const keeper = nodeOfDirectory(name);
  return keeper === undefined ? [] : [keeper];
}

/** `source` is the source's directory at the destination, and `keeper` a `keeperName` or a result of {@link keepersOfDirectory}. */
export const keeperStore = (source: SegmentStore, keeper: string): SegmentStore =>
  isRestricted(keeper) ? new RestrictedStore(source, keeper) : source.below(nodeDirectory(keeper));

/** Returns when keeping began, which identifies a series of segments. Undefined if the newest footer is unreadable. */
async function seriesOf(store: SegmentStore, objects: readonly StoredObject[]): Promise<number | undefined> {
  await loadZstd();
  const [object] = segmentsAmong(objects).toSorted((left, right) => right.last - left.last);
  const footer = object && (await footerAt({ store, object }));
  return typeof footer === "object" ? footer.state.sinceMs : undefined;
}

class RestrictedStore implements SegmentStore {
  readonly #proper: SegmentStore;
  readonly #literal: SegmentStore;
  readonly #isSecond: boolean;
  /** Where new segments go. */
  #main: SegmentStore;
  /** The names of this store's objects that are in the literal directory. */
  #inLiteral: ReadonlySet<string> = new Set();
  /** Until when the last listing says where objects are, on the monotonic clock. */
  #validUntilMs = Number.NEGATIVE_INFINITY;
  /** Whether both directories have one series. Undefined until both have had a readable footer. */
  #isOneSeries: boolean | undefined;

  constructor(source: SegmentStore, keeper: string) {
    this.#isSecond = keeper.endsWith(SECOND_DIRECTORY);
    const name = this.#isSecond ? keeper.slice(0, -SECOND_DIRECTORY.length) : keeper;
    this.#proper = source.below(nodeDirectory(name));
    this.#literal = source.below(name);
    this.#main = this.#isSecond ? this.#literal : this.#proper;
  }

  get location(): string {
    return this.#main.location;
  }

  async list(): Promise<readonly StoredObject[]> {
    const [proper, literal] = await Promise.all([this.#proper.list(), this.#literal.list()]);
    const isSeparate = proper.length > 0 && literal.length > 0 && !(await this.#haveOneSeries(proper, literal));
    const own = this.#isSecond ? [] : proper;
    const adopted = isSeparate === this.#isSecond ? literal : [];
    this.#inLiteral = new Set(adopted.map(({ name }) => name));
    this.#main = this.#isSecond || (own.length === 0 && adopted.length > 0) ? this.#literal : this.#proper;
    const validMs = literal.length > 0 ? LITERAL_CHOICE_MS : proper.length > 0 ? Number.POSITIVE_INFINITY : 0;
    this.#validUntilMs = monotonicMs() + validMs;
    return [...adopted, ...own.filter(({ name }) => !this.#inLiteral.has(name))];
  }

  async #haveOneSeries(proper: readonly StoredObject[], literal: readonly StoredObject[]): Promise<boolean> {
    if (this.#isOneSeries !== undefined) return this.#isOneSeries;
    const [one, other] = await Promise.all([seriesOf(this.#proper, proper), seriesOf(this.#literal, literal)]);
    if (one !== undefined && other !== undefined) this.#isOneSeries = one === other;
    return this.#isOneSeries === true;
  }

  #storeOf(name: string): SegmentStore {
    return this.#inLiteral.has(name) ? this.#literal : this.#main;
  }

  async #currentStoreOf(name: string): Promise<SegmentStore> {
    if (monotonicMs() >= this.#validUntilMs) await this.list();
    return this.#storeOf(name);
  }

  below(name: string): SegmentStore {
    return this.#main.below(name);
  }

  directories(): Promise<readonly string[]> {
    return this.#main.directories();
  }

  async read(object: StoredObject, start: number, end: number): Promise<Buffer> {
    return await (await this.#currentStoreOf(object.name)).read(object, start, end);
  }

  async put(...[name, content]: Parameters<SegmentStore["put"]>): Promise<StoredObject | "exists"> {
    return await (await this.#currentStoreOf(name)).put(name, content);
  }

  /** Both directories of one series may have the segment. */
  async delete(name: string): Promise<void> {
    for (const store of new Set([await this.#currentStoreOf(name), this.#main])) await store.delete(name);
  }

  locate(object: StoredObject): Locator {
    return this.#storeOf(object.name).locate(object);
  }

  async checkOutage(object: StoredObject): Promise<string | undefined> {
    return await this.#storeOf(object.name).checkOutage?.(object);
  }
}
