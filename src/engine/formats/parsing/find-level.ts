/** Looks for a level in the text of a line that has no known format. */

import { type Format, fieldNamed } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { CLEAR_LEVELS, LEVEL_NAMES } from "../model/levels.js";
import { LEVEL_SEARCHES, type LevelSearch } from "../model/message-derivations.js";
import { runFieldProgram } from "./parse-line.js";

const LEVEL = new Set(["level"]);

const FORMATS = LEVEL_SEARCHES.map(
  (search): Format => ({
    name: "level",
    description: "",
    required: [],
    optional: [{ kind: "rest", field: "text" }],
    derivations: [{ kind: "level-within", from: "text", search, field: "level" }],
    fields: [fieldNamed("level")],
  }),
);

/** Returns the level of a Latin-1 text as it is written. */
export function findLevel(text: string, search: LevelSearch): string | null {
  const format = FORMATS[LEVEL_SEARCHES.indexOf(search)];
  const level = format && runFieldProgram(format, Buffer.from(text, "latin1"), LEVEL)?.values.get("level");
  return level instanceof Uint8Array ? latin1Of(level) : null;
}

/** With `isBare`, the level needs neither capitals nor brackets. */
export const levelIn = (line: string, isBare: boolean): string | null => findLevel(line, isBare ? "bare" : "marked");

/** Like {@link levelIn}, but ordinary words such as `system` do not count. */
export function hasLevel(line: string, isBare: boolean): boolean {
  const level = levelIn(line, isBare);
  // NestJS writes `LOG` for most lines.
  return (
    level !== null &&
    (level === "LOG" || CLEAR_LEVELS.includes(level.toLowerCase()) || !LEVEL_NAMES.includes(level.toLowerCase()))
  );
}
