/**
 * Finds the arrivals of a directory's files; see `job/arrivals.ts`. It works only when a rule lists the files, and reads two pages of
 * each file that has changed. A file keeps its arrivals when rotation renames, copies or compresses it.
 */

import { join } from "node:path";
import { BoundedMap } from "../../base/bounded-map.js";
import { groupBy } from "../../base/group-by.js";
import { lazy } from "../../base/lazy.js";
import { orElse } from "../../base/or-else.js";
import { isCompressedPath, rotationRankOf, unrotatedPath } from "../../base/rotated-names.js";
import { formatByName, isWrapperTimed } from "../../engine/front/formats.js";
import type { Arrival, ArrivalRequest } from "../../job/arrivals.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { closing } from "../../runtime/with-file.js";
import type { SourceScope } from "../files/confined-directory.js";
import { exactFstat, identityOf } from "../files/file-identity.js";
import { fingerprintAt, hasFingerprint, pagesOf } from "../files/fingerprint.js";
import { isWrittenAtOnce } from "../files/growth-time.js";
import { type ReadAt, readerAt } from "../files/read-at.js";
import { hasTime } from "../model/format-fields.js";
import { arrivalsOf, type FileGrowth, withAppend } from "./file-growth.js";
import { GrowthStore, NODE_START_MS } from "./growth-store.js";
import { copiedPathOf, EMPTY, growthOf } from "./new-text.js";

/** Of distinct globs and rights. */
const MAX_LISTINGS = 4096;
/** Compressors keep at least the whole seconds of a modification time. */
const MTIME_PRECISION_MS = 1000;
/** An offset beyond any text. */
const ENDLESS = 2 ** 48;

export interface RuleListing
  extends Pick<DescribeRequest, "glob" | "extent">,
    Pick<SourceScope, "directory" | "permitted"> {
  readonly arrivals: ArrivalRequest;
  readonly wallMs: number;
}

/** What one listing knows, apart from its files. */
interface Round extends RuleListing {
  readonly fromMs: number;
  /** When the same files were last listed. */
  readonly previousMs: number | undefined;
  /** The caller closes the descriptor. */
  readonly open: (path: string) => number | undefined;
  /** Returns the states of the files that a path may be a copy of, from before this listing. */
  readonly othersOf: (location: string) => readonly FileGrowth[];
  /** Returns the states of the files that had a path, and have not been renamed. */
  readonly predecessorsOf: (location: string, identity: string) => readonly FileGrowth[];
}

export class ArrivalTracker {
  readonly #store: GrowthStore;
  readonly #listedMs = new BoundedMap<string, number>(MAX_LISTINGS);

  constructor(statePath: string) {
    this.#store = new GrowthStore(statePath);
  }

  /** Notes how the files have grown, and returns them with their arrivals. */
  observe(files: readonly FileDescription[], listing: RuleListing, open: Round["open"]): readonly FileDescription[] {
    const key = JSON.stringify([listing.directory, listing.glob, listing.permitted]);
    const known = [...this.#store.entries()];
    const byLog = lazy(() => groupBy(known, ([, { location }]) => unrotatedPath(location)));
    const ofLog = (path: string | undefined): Readonly<typeof known> =>
      (path === undefined ? undefined : byLog().get(unrotatedPath(path))) ?? [];
    const listed = lazy(() => new Set(files.map(({ identity }) => identity)));
    const round: Round = {
      ...listing,
      fromMs: listing.extent?.sinceMs ?? 0,
      previousMs: this.#listedMs.get(key),
      open,
      othersOf: (location) =>
        ofLog(copiedPathOf(location)).flatMap(([, one]) => (one.location === location ? [] : one)),
      predecessorsOf: (location, own) =>
        ofLog(location).flatMap(([identity, one]) =>
          one.location === location && (identity === own || !listed().has(identity)) ? one : [],
        ),
    };
    this.#listedMs.set(key, listing.wallMs);
    // Arrivals replace the modification time, which would date an old crash again whenever its file is touched.
    return files.map(({ grewAtMs: _, ...file }) => {
      // A file that fails here fails its scan too, which reports it.
      const arrivals = orElse(() => this.#arrivalsOf(file, round), []);
      return arrivals.length === 0 ? file : { ...file, arrivals };
    });
  }

  #arrivalsOf(file: FileDescription, round: Round): readonly Arrival[] {
    const { identity, format, encoding, holeSize = 0 } = file;
    if (identity === undefined || file.problem !== undefined || isWrapperTimed(formatByName(format))) return [];
    const growth =
      encoding === undefined ? this.#ofPlain(file, identity, round) : this.#ofEncoded(file, identity, round);
    const arrivals = (growth === undefined ? [] : arrivalsOf(growth, round.arrivals, round.fromMs))
      .map(({ start, end, timeMs }) => ({ start: Math.max(0, start - holeSize), end: end - holeSize, timeMs }))
      .filter(({ start, end }) => start < end);
    const { baselineMs } = round.arrivals;
    if (baselineMs === undefined || baselineMs < round.fromMs || hasTime(format)) return arrivals;
    const end = arrivals[0]?.start ?? (encoding === undefined ? file.scanSize : ENDLESS);
    return end === 0 ? arrivals : [{ start: 0, end, timeMs: baselineMs }, ...arrivals];
  }

  /** An encoded file does not grow. It has the arrivals of the file that it was made from. */
  #ofEncoded({ path, size, mtimeMs }: FileDescription, identity: string, round: Round): FileGrowth | undefined {
    if (mtimeMs < round.fromMs) return undefined;
    const { wallMs: listedMs, fromMs, arrivals } = round;
    const listed = { location: join(round.directory, path), mtimeMs, listedMs, fromMs, tickMs: arrivals.tickMs };
    const own = this.#store.get(identity);
    const others = round.othersOf(listed.location);
    const live = liveFileOf(others);
    const isWrittenSince = live !== undefined && mtimeMs > Math.max(live.listedMs, NODE_START_MS);
    const hasTimeOfOriginal = (): boolean | undefined =>
      whileOpen(round.open(path), identity, (_, birthtimeMs) => !isWrittenAtOnce({ size, mtimeMs, birthtimeMs }));
    const hasGrown = own?.mtimeMs !== mtimeMs && isWrittenSince && hasTimeOfOriginal() === true;
    const original = own?.mtimeMs === mtimeMs ? own : hasGrown ? live : modifiedAt(others, mtimeMs);
    if (original === undefined) return undefined;
    // The size of the decoded text is not known.
    const growth = withAppend(original, { ...listed, end: hasGrown ? { ...EMPTY, offset: ENDLESS } : original.end });
    this.#store.set(identity, growth);
    return growth;
  }

  #ofPlain(file: FileDescription, identity: string, round: Round): FileGrowth | undefined {
    const { path, format, mtimeMs, holeSize = 0 } = file;
    const { wallMs: listedMs, fromMs, arrivals } = round;
    const [known, size] = [this.#store.get(identity), holeSize + file.scanSize];
    const listed = { location: join(round.directory, path), mtimeMs, listedMs, fromMs, tickMs: arrivals.tickMs };
    const growth =
      known?.end.offset === size && known.mtimeMs === mtimeMs
        ? withAppend(known, { ...listed, end: known.end })
        : whileOpen(round.open(path), identity, (read, createdMs) => {
            // Listings can finish out of order, and omit a last line that is being written.
            if (known !== undefined && known.end.offset > size && hasFingerprint(pagesOf(read), known.end))
              return known;
            // Another rule may not yet have listed the copy that was made before a truncation.
            if (known !== undefined && !hasFingerprint(pagesOf(read), known.end) && known.end.offset > 0)
              this.#store.set(`${identity} truncated`, known);
            const earlier = {
              known,
              originals: () => round.othersOf(listed.location),
              predecessors: () => round.predecessorsOf(listed.location, identity),
              previousMs: round.previousMs,
              sinceMs: arrivals.sinceMs,
            };
            const now = { ...listed, createdMs, end: fingerprintAt(pagesOf(read), size) };
            return growthOf(now, { read, format, holeSize }, earlier);
          });
    if (growth !== undefined) this.#store.set(identity, growth);
    return growth ?? known;
  }
}

/** Returns the file of a log that its program was writing at the latest listing. */
const liveFileOf = (files: readonly FileGrowth[]): FileGrowth | undefined =>
  files
    .filter(({ location }) => !isCompressedPath(location))
    .sort(
      (left, right) =>
        right.listedMs - left.listedMs ||
        rotationRankOf(left.location) - rotationRankOf(right.location) ||
        right.mtimeMs - left.mtimeMs,
    )[0];

/** Returns the file with text whose modification time is the closest, if a compressor may have rounded it to `mtimeMs`. */
function modifiedAt(files: readonly FileGrowth[], mtimeMs: number): FileGrowth | undefined {
  const distanceOf = (file: FileGrowth): number => Math.abs(file.mtimeMs - mtimeMs);
  return files
    .filter((file) => file.end.offset > 0 && distanceOf(file) < MTIME_PRECISION_MS)
    .sort((left, right) => distanceOf(left) - distanceOf(right))[0];
}

/** Returns undefined if the path no longer refers to the listed file. */
function whileOpen<Result>(
  descriptor: number | undefined,
  identity: string,
  use: (read: ReadAt, createdMs: number) => Result,
): Result | undefined {
  if (descriptor === undefined) return undefined;
  return closing(descriptor, () => {
    const stats = exactFstat(descriptor);
    return identityOf(stats) === identity ? use(readerAt(descriptor), stats.birthtimeMs) : undefined;
  });
}
