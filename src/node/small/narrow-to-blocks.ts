/** Leaves out of a holder's scan the blocks of its plain files that cannot match. */

import { definedOnly } from "../../base/defined-only.js";
import { countSkipped, maySkip } from "../../base/skip-steps.js";
import { microsOf } from "../../base/unix-time.js";
import { withoutFieldSets } from "../../engine/front/format-spec.js";
import { RECORD_TIME, stepsOf } from "../../engine/front/formats.js";
import { fieldsOfMap } from "../../engine/front/sql.js";
import type { MapPlan } from "../../engine/plan.js";
import { excludesBefore, timeSourceOf } from "../../engine/plan-time.js";
import { segmentsOf } from "../../job/format-segments.js";
import { type ManifestFile, type ScanHeader, seekOffsetOf } from "../../job/manifest.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { ByteRange } from "../../job/tree.js";
import type { BlockFile, NarrowedBlocks, SourceCatalog } from "../../ports/source-catalog.js";

/** Less text takes no longer to scan than to rule out. Each file counts as `perFile`, because it must be opened and verified. */
const MIN_BYTES = { total: 256 * 1024, perFile: 16 * 1024 };

export interface BlockScan {
  readonly header: ScanHeader;
  readonly map: MapPlan;
  readonly needles: IndexNeedles | undefined;
  readonly source: string;
  /** In the formats of the scan. */
  readonly files: readonly ManifestFile[];
}

export interface RemainingBlocks {
  /** For each file, the ranges that are left. They are undefined for a file that must be read whole. */
  readonly ranges: readonly (readonly ByteRange[] | undefined)[];
  readonly ruledOutBytes: number;
  /** The text that is too old. */
  readonly oldBytes: number;
}

/** Returns undefined unless the file is plain text on this machine's disk. */
function blockFileOf(header: ScanHeader, file: ManifestFile): BlockFile | undefined {
  const { path, format, scanSize, generation, listedVersion: version } = file;
  // The queries of a snapshot share its list, although only some of them seek.
  const start = seekOffsetOf(header, file);
  const isPlain =
    file.encoding === undefined &&
    file.holeSize === undefined &&
    stepsOf(format).length === 0 &&
    segmentsOf(format).length === 1;
  if (!isPlain || version?.kind !== "file" || generation === undefined || start >= scanSize) return undefined;
  return { path, format, start, scanSize, generation, version };
}

/** Returns the time before which a query that seeks needs no record, in Unix microseconds. */
function sinceMicrosOf({ header, map }: BlockScan, files: readonly BlockFile[]): bigint | undefined {
  const { seek, format } = header.request;
  // Blocks have the times of this release, without computed fields.
  if (seek?.sinceMs === undefined || withoutFieldSets(format) !== format) return undefined;
  const sinceMicros = microsOf(Math.floor(seek.sinceMs));
  const fields = fieldsOfMap(map);
  const formats = [...new Set(files.map((file) => file.format))];
  const isRecordTime = formats.every((one) => timeSourceOf(fields, one) === RECORD_TIME);
  return isRecordTime && excludesBefore(map, sinceMicros) ? sinceMicros : undefined;
}

function remainingOf(
  files: readonly BlockFile[],
  all: readonly (NarrowedBlocks | undefined)[],
): Omit<RemainingBlocks, "ranges"> {
  let [ruledOutBytes, oldBytes] = [0, 0];
  for (const [index, { start, scanSize }] of files.entries()) {
    const narrowed = all[index];
    if (narrowed === undefined) continue;
    const leftBytes = narrowed.ranges.reduce((sum, range) => sum + range.end - range.start, 0);
    ruledOutBytes += scanSize - start - narrowed.oldBytes - leftBytes;
    oldBytes += narrowed.oldBytes;
  }
  return { ruledOutBytes, oldBytes };
}

/** Calls `done` once. The query must be one that may use indexes. */
export function narrowToBlocks(
  catalog: Pick<SourceCatalog, "searchBlocks">,
  scan: BlockScan,
  done: (remaining: RemainingBlocks) => void,
): void {
  const { header, source } = scan;
  const needles = maySkip("block-filters") ? scan.needles : undefined;
  const byPosition = scan.files.map((file) => blockFileOf(header, file));
  const files = byPosition.filter((file) => file !== undefined);
  const bytes = files.reduce((sum, { start, scanSize }) => sum + MIN_BYTES.perFile + scanSize - start, 0);
  const sinceMicros = maySkip("block-times") ? sinceMicrosOf(scan, files) : undefined;
  if (catalog.searchBlocks === undefined || bytes < MIN_BYTES.total || (needles ?? sinceMicros) === undefined) {
    done({ ranges: [], ruledOutBytes: 0, oldBytes: 0 });
    return;
  }
  const question = { source, files, ...definedOnly({ needles, sinceMicros, submitter: header.request.submitter }) };
  catalog.searchBlocks(question, (all) => {
    const byFile = new Map(files.map((file, index) => [file, all[index]]));
    const remaining = remainingOf(files, all);
    countSkipped("block-filters", remaining.ruledOutBytes);
    countSkipped("block-times", remaining.oldBytes);
    // The scanner counts seeking for the files that are left.
    for (const [file, narrowed] of byFile) if (narrowed?.ranges.length === 0) countSkipped("seeking", file.start);
    done({ ranges: byPosition.map((file) => file && byFile.get(file)?.ranges), ...remaining });
  });
}
