/** What the layouts of all Redis versions have in common. */

import type { FieldOperation } from "../../model/format.js";
import { MESSAGE, type MessageLog, skip } from "./message-log.js";

/** The token `-` would be NULL, so the space after that mark represents it. */
export const REDIS_MARK: FieldOperation = { kind: "match", pattern: "-?([ .*#])", field: "mark" };

const LEVELS = { ".": "debug", " ": "verbose", "*": "notice", "#": "warning" };

export const REDIS_MESSAGE: Pick<MessageLog, "optional" | "derivations" | "parts" | "rejections"> = {
  optional: [skip(" "), MESSAGE],
  derivations: [{ kind: "named", from: "mark", field: "level", names: LEVELS }],
  parts: ["mark"],
  rejections: { pid: /\D/ },
};

/** Returns the shapes of lines that have a process ID between `open` and one of `rests`. */
export const redisShapes = (open: string, ...rests: readonly string[]): readonly string[] =>
  [1, 2, 3, 4, 5, 6, 7].flatMap((digits) => rests.map((rest) => open + "d".repeat(digits) + rest));
