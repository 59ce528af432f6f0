/** Selects the access logs in a directory or source that also has other logs. Used by local and cluster queries alike. */

import { rotatedFamilies } from "../base/log-names.js";
import { nameList } from "../base/name-list.js";
import { shortName } from "../engine/front/formats.js";
import { type Note, noteOf } from "../job/note.js";
import { isAccessFormat, type TextOfFormat } from "../sources/model/format-fields.js";

/**
 * Splits files into access logs and others. If no file is an access log, none is skipped. Empty files are kept, because their
 * format is unknown.
 */
export function selectAccessLogs<File extends TextOfFormat>(
  files: readonly File[],
): { readonly logs: readonly File[]; readonly skipped: readonly File[] } {
  const selected = accessFormatsOf(files);
  const isKept = ({ format, isEmpty }: File): boolean => isEmpty || selected.size === 0 || selected.has(format);
  return { logs: files.filter(isKept), skipped: files.filter((file) => !isKept(file)) };
}

/** Whether the files include access logs of different names, which may be those of a proxy and its backends. */
export function hasSeveralAccessLogs(files: readonly TextOfFormat[]): boolean {
  if (files.length < 2) return false;
  const selected = accessFormatsOf(files);
  const paths = files.flatMap(({ path, format, isEmpty }) => (selected.has(format) && !isEmpty ? path : []));
  return rotatedFamilies(paths).length > 1;
}

export function noteOnSkipped(skipped: readonly Pick<TextOfFormat, "path" | "format">[]): readonly Note[] {
  if (skipped.length === 0) return [];
  const formats = new Map(skipped.map(({ path, format }) => [path, format]));
  const files = [...formats.keys()];
  const names = rotatedFamilies(files).map(([path, ...rotated]) => {
    const format = shortName(formats.get(path) ?? "");
    return `${path} (${format}${rotated.length === 0 ? "" : `, +${rotated.length} rotated`})`;
  });
  const noun = files.length === 1 ? "file that is not an access log" : "files that are not access logs";
  const list = `${files.length} ${noun}: ${nameList(names)}`;
  return [noteOf("not-access-logs", `skipped ${list}`, files, { skipped: list })];
}

function accessFormatsOf(files: readonly TextOfFormat[]): ReadonlySet<string> {
  const formats = new Set(files.flatMap(({ format, isEmpty }) => (isEmpty ? [] : format)));
  return new Set([...formats].filter(isAccessFormat));
}
