/** Looks for a level in the text of a line that has no known format. */

import { CLEAR_LEVELS, LEVEL_NAMES } from "../model/levels.js";
import { deriveMessagePart } from "./message-derivations.js";

/** Returns the level as it is written. With `isBare`, it needs neither capitals nor brackets. */
export const levelIn = (line: string, isBare: boolean): string | null =>
  deriveMessagePart({ kind: "level-within", from: "", search: isBare ? "bare" : "marked", field: "" }, line);

/** Like {@link levelIn}, but ordinary words such as `system` do not count. */
export function hasLevel(line: string, isBare: boolean): boolean {
  const level = levelIn(line, isBare);
  // NestJS writes `LOG` for most lines.
  return (
    level !== null &&
    (level === "LOG" || CLEAR_LEVELS.includes(level.toLowerCase()) || !LEVEL_NAMES.includes(level.toLowerCase()))
  );
}
