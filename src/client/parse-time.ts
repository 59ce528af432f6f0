/** Times on the command line: `2024-01-31T12:00:00Z`, `2024-01-31`, epoch seconds, or how long ago (`-1h`, `2d`). */

import { parseInZone, type TimeZone } from "../engine/functions/scalar/time-zone.js";
import { parseInterval } from "../engine/sql/literals.js";
import { CommandError, EXIT } from "./exit-codes.js";

/** Milliseconds since 1970 UTC. A date without an offset is one of `zone`, or of UTC. `flag` is for the message of the CommandError that anything else gives. */
export function parseTime(text: string, nowMs: number, flag: string, zone?: TimeZone): number {
  if (/^\d{9,12}(?:\.\d+)?$/.test(text)) return Math.round(Number(text) * 1000);
  const micros = parseInZone(text, zone);
  if (micros !== undefined) return Number(micros / 1000n);
  if (/^\d{1,2}:\d{2}/.test(text)) {
    const today = new Date(nowMs).toISOString().slice(0, "2026-01-31".length);
    throw new CommandError(
      EXIT.usage,
      `${flag} ${text} has no day; write ${today}T${text.padStart("10:00".length, "0")}`,
    );
  }
  const ago = text === "now" ? 0n : parseInterval(text.replace(/^-/, ""));
  if (ago !== undefined && ago >= 0n) return nowMs - Number(ago / 1000n);
  throw new CommandError(
    EXIT.usage,
    `${flag} ${JSON.stringify(text)} is no time; write 2024-01-31T12:00:00Z, epoch seconds, or how long ago, such as 1h or 2d`,
  );
}
