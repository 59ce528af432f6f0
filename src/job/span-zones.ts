/**
 * Assigns each span of a job to the zone that scans it. The assignment depends only on the manifest, so every node builds
 * the same tree.
 */

import { getOrCreate } from "../base/get-or-create.js";
import { ringHash } from "../base/ring-hash.js";
import { isListing, type ManifestEntry } from "./manifest-entry.js";
import { bytesOf, filesOf, rangeOf, rootOf, spansOf, type TreeShape, type Vertex, vertexName } from "./tree.js";

/** A zone that holds input of a job. */
export interface JobZone {
  /** The value of `--zone`. Empty for nodes without one. */
  readonly name: string;
  /** Each shared source that the zone offers, with the number of its threads that can scan that source. */
  readonly shares: readonly (readonly [source: string, threads: number])[];
}

/** Returns the number of a zone's threads that can scan a shared source. */
export const shareOf = ({ shares }: JobZone, source: string): number =>
  shares.find(([name]) => name === source)?.[1] ?? 0;

/** Returns the hash of a vertex's first byte. It is the same in every job over the file, which keeps caches useful. */
export function positionOf(shape: TreeShape, files: readonly ManifestEntry[], vertex: Vertex): number {
  const file = files[filesOf(shape, vertex).first];
  const start = vertex.kind === "range" ? rangeOf(vertex, file?.scanSize ?? 0).start : 0;
  return ringHash(`${file?.source}\0${isListing(file) ? file.node : file?.path}\0${start}`);
}

/**
 * Returns each span's index in `zones`, by vertex name. A private file stays in its holder's zone. A shared source is
 * divided among the zones that offer it, in proportion to their threads.
 */
export function assignSpans(
  shape: TreeShape,
  files: readonly ManifestEntry[],
  zones: readonly JobZone[],
): ReadonlyMap<string, number> {
  const assigned = new Map<string, number>();
  const shared = new Map<string, Vertex[]>();
  for (const span of spansOf(shape, rootOf(shape))) {
    const file = files[filesOf(shape, span).first];
    const ownZone = (): number => zones.findIndex(({ name }) => name === (file?.zone ?? ""));
    if (file?.node === null) getOrCreate(shared, file.source, () => []).push(span);
    else assigned.set(vertexName(span), Math.max(0, ownZone()));
  }
  for (const [source, spans] of shared) {
    const weights = zones.map((zone) => shareOf(zone, source));
    const bytes = spans.reduce((sum, span) => sum + bytesOf(shape, span), 0);
    const choose = boundedChoice(weights, bytes);
    for (const span of spans)
      assigned.set(vertexName(span), choose(positionOf(shape, files, span), bytesOf(shape, span)));
  }
  return assigned;
}

/** The range of `ringHash`. */
const POSITIONS = 2 ** 53;

/**
 * Returns a function that chooses a zone by hash, with a probability proportional to its weight. Once a zone has its
 * share of `totalBytes`, further spans go to the zone with the most room.
 */
function boundedChoice(weights: readonly number[], totalBytes: number): (position: number, bytes: number) => number {
  const total = weights.reduce((sum, weight) => sum + weight, 0) || 1;
  const room = weights.map((weight) => (weight === 0 ? Number.NEGATIVE_INFINITY : (totalBytes * weight) / total));
  return (position, bytes) => {
    let rest = (position / POSITIONS) * total;
    const hashed = weights.findIndex((weight) => {
      rest -= weight;
      return rest < 0;
    });
    const zone = (room[hashed] ?? 0) >= bytes / 2 ? hashed : room.indexOf(Math.max(...room));
    room[zone] = (room[zone] ?? 0) - bytes;
    return zone;
  };
}
