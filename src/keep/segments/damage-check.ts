/** Finds the segments that were damaged after their footer was read. It reads only those for which there is a sign of damage. */

import { crc32 } from "node:zlib";
import type { SegmentArchive } from "./segment-archive.js";
import { copyOf, type Segment } from "./segment-set.js";
import { footerAt, listSegments } from "./stored-segments.js";

export class DamageCheck {
  readonly #archive: SegmentArchive;
  readonly #suspects = new WeakSet<Segment>();
  readonly #damaged = new WeakSet<Segment>();
  #running: Promise<void> | undefined;

  constructor(archive: SegmentArchive) {
    this.#archive = archive;
  }

  /** Call it when a scan has found damage. `paths` are those of the locators of all segments that it may have read. */
  suspect(paths: readonly string[]): void {
    const read = new Set(paths);
    for (const segment of this.#archive.set.segments) {
      const { store, object } = copyOf(segment);
      if (read.has(store.locate(object).path)) this.#suspects.add(segment);
    }
  }

  /** The location of a segment that was found damaged, if there is one. */
  get known(): string | undefined {
    const { unreadable, segments } = this.#archive.set;
    const segment = segments.find((one) => this.#damaged.has(one));
    const found = [...unreadable.values()].find(({ problem }) => problem === "damaged");
    return found?.location ?? (segment && `${copyOf(segment).store.location}/${segment.name}`);
  }

  /** Checks the suspects and the damaged segments, which may have been restored. Returns {@link known}. Throws if the listing fails. */
  async find(): Promise<string | undefined> {
    this.#running ??= this.#check().finally(() => {
      this.#running = undefined;
    });
    await this.#running;
    return this.known;
  }

  async #check(): Promise<void> {
    const { set, stores } = this.#archive;
    const listed = stores.local === undefined ? [] : await listSegments(stores.local);
    const sizes = new Map(listed.map(({ name, bytes }) => [name, bytes]));
    const isResized = ({ name, local }: Segment): boolean =>
      local !== undefined && (sizes.get(name) ?? local.object.bytes) !== local.object.bytes;
    const isDue = (one: Segment): boolean => this.#suspects.has(one) || this.#damaged.has(one) || isResized(one);
    for (const segment of set.segments.filter(isDue)) {
      // A store that fails proves nothing.
      const isSound = await isIntact(segment).catch(() => undefined);
      if (isSound !== undefined) this.#suspects.delete(segment);
      if (isSound === true) this.#damaged.delete(segment);
      if (isSound === false) return void this.#damaged.add(segment);
    }
  }
}

async function isIntact(segment: Segment): Promise<boolean> {
  if ((await footerAt(copyOf(segment))) === "damaged") return false;
  const { store, object } = copyOf(segment);
  // One request is much faster than one for each frame.
  const bytes = await store.read(object, 0, object.bytes);
  return segment.frames.every(({ at, storedBytes, crc32: sum }) => crc32(bytes.subarray(at, at + storedBytes)) === sum);
}
