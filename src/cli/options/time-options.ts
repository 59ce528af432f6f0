/** `--since`, `--until` and `--tz`: which rows, and in which zone days begin and times are shown. */

import { Option } from "commander";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { parseTime } from "../../client/parse-time.js";
import { type TimeZone, timeZoneNamed } from "../../engine/functions/scalar/time-zone.js";
import { standardError } from "../output/standard-streams.js";

export interface TimeFlags {
  readonly since?: string;
  readonly until?: string;
  readonly tz?: string;
  /** The moment from which `1h` counts back; now if it is absent. */
  readonly nowMs?: number;
}

interface Times {
  readonly sinceMs?: number;
  readonly untilMs?: number;
  readonly timeZone?: string;
}

/** `usualZone`: what the help names as the default of `--tz`. */
export const timeOptions = (usualZone = "UTC"): readonly Option[] => [
  new Option("--since <time>", "only rows at or after: ISO 8601, epoch seconds, or how long ago (1h)"),
  new Option("--until <time>", "only rows before"),
  new Option(
    "--tz <zone>",
    `time zone of days, of shown times and of --since: Europe/Berlin, +02:00, local, log (default: ${usualZone})`,
  ),
];

/** Throws a {@link CommandError} for what is no time and no zone. `logZone`: what `log` stands for; `dashes`: of the flags. */
export function timesOf(flags: TimeFlags, logZone?: string, dashes = "--"): Times {
  const { since, until, tz, nowMs = Date.now() } = flags;
  const timeZone = tz === "local" ? Intl.DateTimeFormat().resolvedOptions().timeZone : tz === "log" ? logZone : tz;
  const zone = zoneOf(timeZone, tz);
  const sinceMs = since === undefined ? undefined : parseTime(since, nowMs, `${dashes}since`, zone);
  const untilMs = until === undefined ? undefined : parseTime(until, nowMs, `${dashes}until`, zone);
  return {
    ...(sinceMs === undefined ? {} : { sinceMs }),
    ...(untilMs === undefined ? {} : { untilMs }),
    ...(timeZone === undefined ? {} : { timeZone }),
  };
}

/** Says on stderr that no row can be in a range. Scripts that ask again and again may name an empty one. */
export function noteEmptyRange({ sinceMs, untilMs }: Times, quiet: boolean): void {
  if (quiet || sinceMs === undefined || untilMs === undefined || sinceMs < untilMs) return;
  standardError().write("logmr: --until is not later than --since: no time is between them\n");
}

function zoneOf(name: string | undefined, written: string | undefined): TimeZone | undefined {
  if (written === undefined) return undefined;
  if (name === undefined) {
    throw new CommandError(EXIT.usage, "--tz log reads files of this machine; name a zone, such as Europe/Berlin");
  }
  const zone = timeZoneNamed(name);
  if (zone !== undefined) return zone;
  throw new CommandError(
    EXIT.usage,
    `--tz ${JSON.stringify(written)} is no time zone; write one such as Europe/Berlin or +02:00, or local, or log`,
  );
}
