/** Limits the footers that a stand-in reads of one restricted node and source, because it holds them in memory. */

import { hasSignature, TRAILER_BYTES } from "../segments/segment-format.js";
import type { SegmentStore, StoredObject } from "../stores/segment-store.js";

/** Measured as JSON. It allows for a year of hourly segments with 30 logs each. */
const MAX_FOOTER_BYTES = 256 * 2 ** 20;

type Stores = Readonly<Record<"remote" | "footers", SegmentStore>>;

/** Returns stores in which reading a footer beyond the limit throws, before that footer is decompressed. */
export function withFooterBudget({ remote, footers }: Stores): Stores {
  const sizes = new Map<string, number>();
  let totalBytes = 0;
  const charge = (name: string, bytes: number): void => {
    const newTotal = totalBytes - (sizes.get(name) ?? 0) + bytes;
    if (newTotal > MAX_FOOTER_BYTES)
      throw new Error(`their footers exceed the limit for a restricted node; delete older days in ${remote.location}`);
    sizes.set(name, bytes);
    totalBytes = newTotal;
  };
  const releaseDeleted = (listed: readonly StoredObject[]): readonly StoredObject[] => {
    const names = new Set(listed.map(({ name }) => name));
    for (const [name, bytes] of sizes) if (!names.has(name) && sizes.delete(name)) totalBytes -= bytes;
    return listed;
  };
  return {
    remote: { ...metered(remote, charge), list: () => remote.list().then(releaseDeleted) },
    footers: metered(footers, charge),
  };
}

function metered(store: SegmentStore, charge: (name: string, footerBytes: number) => void): SegmentStore {
  return {
    location: store.location,
    below: (name) => store.below(name),
    directories: () => store.directories(),
    list: () => store.list(),
    put: (name, content) => store.put(name, content),
    delete: (name) => store.delete(name),
    locate: (object) => store.locate(object),
    ...(store.checkOutage && { checkOutage: store.checkOutage.bind(store) }),
    read: async (object, start, end) => {
      const bytes = await store.read(object, start, end);
      const hasTrailer = end === object.bytes && bytes.length >= TRAILER_BYTES && hasSignature(bytes);
      if (hasTrailer) charge(object.name, bytes.readUInt32LE(bytes.length - TRAILER_BYTES + 4));
      return bytes;
    },
  };
}
