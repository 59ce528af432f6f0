/**
 * Finds the arrivals of a directory's files; see `job/arrivals.ts`. It works only when a rule lists the files, and reads two pages of
 * each file that has changed. A file keeps its arrivals when rotation renames, copies or compresses it.
 */

import { closeSync } from "node:fs";
import { join } from "node:path";
import { BoundedMap } from "../../base/bounded-map.js";
import { groupBy } from "../../base/group-by.js";
import { lazy } from "../../base/lazy.js";
import { orElse } from "../../base/or-else.js";
import { isCompressedPath, isRotatedPath, rotationRankOf, unrotatedPath } from "../../base/rotated-names.js";
import { formatByName, isWrapperTimed } from "../../engine/front/formats.js";
import type { Arrival, ArrivalRequest } from "../../job/arrivals.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import type { SourceScope } from "../files/confined-directory.js";
import { exactFstat, identityOf } from "../files/file-identity.js";
import { type Fingerprint, fingerprintAt, hasFingerprint, pagesOf } from "../files/fingerprint.js";
import { isWrittenAtOnce } from "../files/growth-time.js";
import { type ReadAt, readerAt } from "../files/read-at.js";
import { hasTime } from "../model/format-fields.js";
import { arrivalsOf, type FileGrowth, type Listed, withAppend, withoutArrivals } from "./file-growth.js";
import { GrowthStore, NODE_START_MS } from "./growth-store.js";

/** Of distinct globs and rights. */
const MAX_LISTINGS = 4096;
/** Compressors keep at least the whole seconds of a modification time. */
const MTIME_PRECISION_MS = 1000;
/** An offset beyond any text. */
const ENDLESS = 2 ** 48;
/** The CRC-32 of no bytes is 0. */
const EMPTY: Fingerprint = { offset: 0, headBytes: 0, headCrc32: 0, lastCrc32: 0 };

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
  /** Returns the states of the other files of a log, from before this listing. */
  readonly othersOf: (location: string) => readonly FileGrowth[];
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
    const known = [...this.#store.values()];
    const byLog = lazy(() => groupBy(known, ({ location }) => unrotatedPath(location)));
    const round: Round = {
      ...listing,
      fromMs: listing.extent?.sinceMs ?? 0,
      previousMs: this.#listedMs.get(key),
      open,
      othersOf: (location) =>
        byLog()
          .get(unrotatedPath(location))
          ?.filter((one) => one.location !== location) ?? [],
    };
    this.#listedMs.set(key, listing.wallMs);
    return files.map((file) => {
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
    const { path, mtimeMs, holeSize = 0 } = file;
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
            const now = { ...listed, end: fingerprintAt(pagesOf(read), size) };
            const before = stateBefore(known, now, { read, createdMs, holeSize }, round);
            return withAppend(before, now);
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

interface OpenText {
  readonly read: ReadAt;
  /** 0 if the file system does not record it. */
  readonly createdMs: number;
  readonly holeSize: number;
}

/** Returns the state of a changed or unknown file, such that the text after its end is new. */
function stateBefore(known: FileGrowth | undefined, now: Listed, text: OpenText, round: Round): FileGrowth {
  const isContinued = ({ end }: FileGrowth): boolean =>
    end.offset <= now.end.offset && hasFingerprint(pagesOf(text.read), end);
  // A writer without O_APPEND continues after a hole when its log is truncated.
  const hasHoleUpTo = ({ end }: FileGrowth): boolean => text.holeSize > 0 && end.offset <= now.end.offset;
  const isNew = known === undefined || !(isContinued(known) || hasHoleUpTo(known));
  const others = isNew && isRotatedPath(now.location) ? round.othersOf(now.location) : [];
  const [original] = others
    .filter((one) => one.end.offset > 0 && isContinued(one))
    .sort((left, right) => right.listedMs - left.listedMs);
  const afterMs = known?.listedMs ?? round.previousMs ?? (text.createdMs >= NODE_START_MS ? text.createdMs : undefined);
  const before = isNew ? original : known;
  if (now.mtimeMs < NODE_START_MS) return { ...withoutArrivals(now), ...before, end: now.end };
  if (before !== undefined) return before;
  return withoutArrivals(afterMs === undefined ? now : { ...now, end: EMPTY, listedMs: afterMs });
}

/** Returns undefined if the path no longer refers to the listed file. */
function whileOpen<Result>(
  descriptor: number | undefined,
  identity: string,
  use: (read: ReadAt, createdMs: number) => Result,
): Result | undefined {
  if (descriptor === undefined) return undefined;
  try {
    const stats = exactFstat(descriptor);
    return identityOf(stats) === identity ? use(readerAt(descriptor), stats.birthtimeMs) : undefined;
  } finally {
    closeSync(descriptor);
  }
}
