/** Fits the descriptions of a restricted node's files to the limits of the guard, so that one odd log cannot hide the others. */

import { isDeepStrictEqual } from "node:util";
import { definedOnly } from "../../base/defined-only.js";
import {
  boundedDoubts,
  boundedPod,
  DESCRIPTION_LIMITS,
  isTextWithin,
  LISTING_LIMITS,
  textWithin,
} from "../../job/description-limits.js";
import type { FileDescription } from "../../ports/source-catalog.js";
import { isFormatWithin, withFewerKeys } from "./bounded-format.js";
import { unreadableFile } from "./unreadable-file.js";

/** A message needs no more of a path that is too long. */
const SHOWN_PATH_LENGTH = 200;
const LABELS_NOTE = "A restricted node omits the labels and shortens the container names that exceed its limits.";

const isTime = (ms: number): boolean => Math.abs(ms) <= DESCRIPTION_LIMITS.timeMs;

/** A file that cannot be described within the limits becomes unreadable, with the reason. */
export function boundedFiles(files: readonly FileDescription[]): readonly FileDescription[] {
  const formats = [...new Set(files.flatMap(({ format, problem }) => (problem === undefined ? format : [])))];
  const maxLength = fairLengthOf(formats);
  const replaced = new Map(
    formats.flatMap((format) =>
      isFormatWithin(format, maxLength) ? [] : [[format, withFewerKeys(format, maxLength)]],
    ),
  );
  return files.map((file) => {
    const { path, mtimeMs, keptNode, problem } = file;
    const refused = (reason: string, shown = path): FileDescription => ({
      ...unreadableFile(shown, problem ?? `${reason} for a restricted node`),
      ...definedOnly({ keptNode, note: problem === undefined ? undefined : file.note }),
    });
    if (!isTextWithin(path, DESCRIPTION_LIMITS.nameLength))
      return refused("its name is too long or invalid", textWithin(path, SHOWN_PATH_LENGTH));
    if (!isTime(mtimeMs)) return refused("its modification time is out of range");
    if (!replaced.has(file.format)) return withBoundedTraits(file);
    const format = replaced.get(file.format);
    if (format === undefined) return refused("its columns are too many or too long");
    return withBoundedTraits({ ...file, format, isFullySampled: false });
  });
}

/** Returns the length to which the longest formats must be cut, so that all of them fit in a listing. */
function fairLengthOf(formats: readonly string[]): number {
  const lengths = formats.map(({ length }) => length).sort((left, right) => left - right);
  let room: number = LISTING_LIMITS.formatLength;
  for (const [index, length] of lengths.entries()) {
    const share = Math.floor(room / (lengths.length - index));
    if (length > share) return Math.min(share, DESCRIPTION_LIMITS.formatLength);
    room -= length;
  }
  return DESCRIPTION_LIMITS.formatLength;
}

function withBoundedTraits({ doubts, pod, startMs, firstMs, lastMs, ...file }: FileDescription): FileDescription {
  const known = (ms: number | undefined): number | undefined => (ms !== undefined && isTime(ms) ? ms : undefined);
  const bounded = typeof pod === "object" ? boundedPod(pod) : pod;
  const isCut = typeof pod === "object" && !isDeepStrictEqual(bounded, definedOnly(pod));
  return {
    ...file,
    ...definedOnly({
      doubts: doubts && boundedDoubts(doubts),
      pod: bounded,
      startMs: known(startMs),
      firstMs: known(firstMs),
      lastMs: known(lastMs),
      note: isCut ? [file.note ?? [], LABELS_NOTE].flat().join(" ") : undefined,
    }),
  };
}
