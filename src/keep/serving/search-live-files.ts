/** Searches the indexes of the segments on behalf of the files that still have the same text. */

import { groupsOf } from "../../base/group-by.js";
import { needlesFor } from "../../engine/front/text-index.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { BlockFile, KeptBlock } from "../../ports/source-catalog.js";
import { MAX_COVERED_BYTES } from "../../sources/blocks/live-blocks.js";
import type { SourceCopier } from "../copying/source-copier.js";
import type { Keeper } from "../keeper.js";
import type { KeptFrame } from "../segments/segment-set.js";
import { absentClauses } from "./narrow-kept.js";

/** The newest frames of all files that one search uses. Each must be compared with its file every few minutes. */
const MAX_BYTES = 2 * 2 ** 30;

const MAX_LACKING_SHARE = 0.1;

export interface LiveFileRequest {
  readonly source: string;
  readonly files: readonly BlockFile[];
  readonly needles: IndexNeedles;
}

/** Returns the frames of each file that are in its range, in order. Those in a bucket would cost requests, and are left out. */
function framesOf(
  keeper: Keeper<SourceCopier>,
  { tracker }: SourceCopier,
  files: readonly BlockFile[],
): readonly (readonly KeptFrame[])[] {
  return files.map(({ version, start, scanSize }) => {
    const stream = tracker.withIdentity(version.identity)?.copy?.stream.id ?? "";
    const first = Math.max(start, scanSize - MAX_BYTES / files.length);
    return (keeper.options.archive.set.streams.get(stream)?.frames ?? []).filter(
      ({ offset, bytes, holes, segment }) =>
        offset + bytes > first && offset + bytes <= scanSize && holes === undefined && segment.local !== undefined,
    );
  });
}

/** Returns no block if so much text before the last one lacks an index that blocks in memory would leave less to scan. */
function blocksOf(
  frames: readonly KeptFrame[],
  absent: ReadonlyMap<KeptFrame, number>,
  from: number,
): readonly KeptBlock[] {
  const blocks = frames.flatMap((frame) => {
    const [{ offset: start, bytes, textCrc32: crc32 }, absentClauses] = [frame, absent.get(frame)];
    return crc32 === undefined || absentClauses === undefined
      ? []
      : { start, end: start + bytes, crc32, absentClauses };
  });
  const indexedBytes = blocks.reduce((sum, { start, end }) => sum + end - start, 0);
  const lackingBytes = (blocks.at(-1)?.end ?? 0) - from - indexedBytes;
  return lackingBytes <= MAX_LACKING_SHARE * indexedBytes || indexedBytes >= MAX_COVERED_BYTES ? blocks : [];
}

/** Returns the indexed frames of each file. The caller must compare their checksums with the file. */
export async function searchLiveFiles(
  keeper: Keeper<SourceCopier>,
  { files, needles }: LiveFileRequest,
): Promise<readonly (readonly KeptBlock[])[]> {
  const frames = (await keeper.peek(async (copier) => framesOf(keeper, copier, files))) ?? [];
  const all = files.map(({ format, start }, index) => ({
    start,
    index,
    own: needlesFor(needles, format),
    frames: frames[index] ?? [],
  }));
  const blocks: (readonly KeptBlock[])[] = files.map(() => []);
  for (const group of groupsOf(all, ({ own }) => String(own.joinsLines))) {
    const segments = new Set(group.flatMap((file) => file.frames.map(({ segment }) => segment)));
    const absent = await absentClauses(segments, group[0].own);
    for (const file of group) blocks[file.index] = blocksOf(file.frames, absent, file.start);
  }
  return blocks;
}
