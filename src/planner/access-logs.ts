/** Selects the access logs in a directory or source that also has other logs. Used by local and cluster queries alike. */

import { nameList } from "../base/name-list.js";
import { shortName } from "../engine/formats/formats.js";
import { TRAEFIK_JSON } from "../engine/formats/known/proxy-logs.js";
import { fieldsOfFormats, type TextOfFormat } from "../sources/format-fields.js";

const ACCESS_LOG_FIELDS = ["time", "remote_addr", "url", "status"];
const TRAEFIK_KEYS = ["ClientHost", "DownstreamStatus", "RequestPath", "StartUTC"];

export const isAccessLog = (fields: ReadonlySet<string>): boolean =>
  ACCESS_LOG_FIELDS.every((name) => fields.has(name));

/**
 * Returns the format in which to read each file, or undefined to skip it. If no file is an access log, none is skipped.
 * Empty files are kept, because their format is unknown. If formats were detected rather than given, Traefik's JSON is read
 * with the standard field names.
 */
export function accessLogFormats(files: readonly TextOfFormat[], areDetected: boolean): (string | undefined)[] {
  const selected = new Map<string, string>();
  for (const format of new Set(files.flatMap(({ format, isEmpty }) => (isEmpty ? [] : format)))) {
    const fields = new Set(fieldsOfFormats([format]).map(({ name }) => name));
    const isTraefik = areDetected && format.startsWith("json:") && TRAEFIK_KEYS.every((key) => fields.has(key));
    if (isTraefik || isAccessLog(fields)) selected.set(format, isTraefik ? TRAEFIK_JSON.name : format);
  }
  return files.map(({ format, isEmpty }) => (isEmpty || selected.size === 0 ? format : selected.get(format)));
}

export function noteOnSkipped(skipped: readonly Pick<TextOfFormat, "path" | "format">[]): readonly string[] {
  if (skipped.length === 0) return [];
  const names = new Set(skipped.map(({ path, format }) => `${path} (${shortName(format)})`));
  const noun = skipped.length === 1 ? "file that is not an access log" : "files that are not access logs";
  return [`skipped ${skipped.length} ${noun}: ${nameList([...names])}`];
}
