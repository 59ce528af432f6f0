/** Compiles strftime patterns such as `%d-%b-%Y %T` for assembly/strptime.ts. */

import { PATTERN_ESCAPE } from "../kernels/kernel-constants.js";
import { monthNames } from "./month-names.js";

/** The letters that the kernel implements. time-layout.ts describes them. */
const DIRECTIVES = [..."YymdbBaHMSfgipzoZ"];

/** The directive letters of SQL. Only inferred layouts have `g` and `o`. */
export const STRPTIME_LETTERS: readonly string[] = [...DIRECTIVES, "F", "T"].filter((letter) => !"go".includes(letter));

/**
 * Encodes a Latin-1 pattern for the kernel: NUL-terminated, with the high bit set on directive letters, and an escape before a
 * NUL or a literal outside ASCII. For `%B`, a list of {u8 length, u8 month, bytes} and another NUL follow.
 */
export function patternBytes(pattern: string): Uint8Array {
  const expanded = pattern.replaceAll("%T", "%H:%M:%S").replaceAll("%F", "%Y-%m-%d");
  const codes = (expanded.match(/%[A-Za-z]|[\s\S]/g) ?? []).flatMap((part) => {
    if (DIRECTIVES.includes(part.slice(1))) return part.charCodeAt(1) | 0x80;
    const code = part.charCodeAt(0);
    return code === 0 || code >= 0x80 ? [PATTERN_ESCAPE, code] : code;
  });
  if (!pattern.includes("%B")) return Uint8Array.from([...codes, 0]);
  const names = monthNames().flatMap(([start, month]) => [start.length, month, ...Buffer.from(start, "latin1")]);
  return Uint8Array.from([...codes, 0, ...names, 0]);
}
