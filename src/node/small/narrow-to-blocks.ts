/** Leaves out of a holder's scan the blocks of its plain files that cannot match. */

import { definedOnly } from "../../base/defined-only.js";
import { countSkipped, maySkip } from "../../base/skip-steps.js";
import { stepsOf } from "../../engine/front/formats.js";
import { segmentsOf } from "../../job/format-segments.js";
import { type ManifestFile, type ScanHeader, seekOffsetOf } from "../../job/manifest.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { ByteRange } from "../../job/tree.js";
import type { BlockFile, SourceCatalog } from "../../ports/source-catalog.js";
import type { OldPrefix } from "../driver/times/skip-old.js";

/** Less text takes no longer to scan than to rule out. Each file counts as `perFile`, because it must be opened and verified. */
const MIN_BYTES = { total: 256 * 1024, perFile: 16 * 1024 };
/** A file with more text of unknown times is scanned instead, which summarizes it. Filters of old text would only cost memory. */
const MAX_UNSUMMARIZED_BYTES = 4 * 2 ** 20;

export interface BlockScan {
  readonly header: ScanHeader;
  readonly oldPrefixOf: (file: ManifestFile) => OldPrefix | undefined;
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

/** Returns undefined unless the file is plain text on this machine's disk. The scan needs nothing before `start`. */
function blockFileOf(file: ManifestFile, start: number): BlockFile | undefined {
  const { path, format, scanSize, generation, listedVersion: version } = file;
  const isPlain =
    file.encoding === undefined &&
    file.holeSize === undefined &&
    stepsOf(format).length === 0 &&
    segmentsOf(format).length === 1;
  if (!isPlain || version?.kind !== "file" || generation === undefined || start >= scanSize) return undefined;
  return { path, format, start, scanSize, generation, version };
}

/** Calls `done` once. The query must be one that may use indexes. */
export function narrowToBlocks(
  catalog: Pick<SourceCatalog, "searchBlocks">,
  scan: BlockScan,
  done: (remaining: RemainingBlocks) => void,
): void {
  const { header, source } = scan;
  const needles = maySkip("block-filters") ? scan.needles : undefined;
  const byPosition = (needles === undefined ? [] : scan.files).map((file) => {
    // The queries of a snapshot share its list, although only some of them seek.
    const seekOffset = seekOffsetOf(header, file);
    const { end = 0, unknownBytes = 0 } = scan.oldPrefixOf(file) ?? {};
    const listed = unknownBytes > MAX_UNSUMMARIZED_BYTES ? undefined : blockFileOf(file, Math.max(seekOffset, end));
    return listed && { listed, seekOffset };
  });
  const found = byPosition.filter((file) => file !== undefined);
  const files = found.map(({ listed }) => listed);
  const bytes = files.reduce((sum, { start, scanSize }) => sum + MIN_BYTES.perFile + scanSize - start, 0);
  if (catalog.searchBlocks === undefined || bytes < MIN_BYTES.total || needles === undefined) {
    done({ ranges: [], ruledOutBytes: 0, oldBytes: 0 });
    return;
  }
  catalog.searchBlocks({ source, files, needles, ...definedOnly({ submitter: header.request.submitter }) }, (all) => {
    let [ruledOutBytes, oldBytes] = [0, 0];
    for (const [index, { listed, seekOffset }] of found.entries()) {
      const ranges = all[index]?.ranges;
      if (ranges === undefined) continue;
      ruledOutBytes += listed.scanSize - listed.start - ranges.reduce((sum, { start, end }) => sum + end - start, 0);
      oldBytes += listed.start - seekOffset;
      // The scanner counts seeking for the files that are left.
      if (ranges.length === 0) countSkipped("seeking", seekOffset);
    }
    countSkipped("block-filters", ruledOutBytes);
    countSkipped("time-summary", oldBytes);
    const byFile = new Map(found.map((file, index) => [file, all[index]?.ranges]));
    done({ ranges: byPosition.map((file) => file && byFile.get(file)), ruledOutBytes, oldBytes });
  });
}
