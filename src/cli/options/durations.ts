import { InvalidArgumentError } from "commander";
import { durationMs } from "../../base/duration.js";

/** Milliseconds of `30s` or `10m`; for commander, whose error it throws otherwise. */
export function parseDuration(text: string): number {
  const ms = durationMs(text);
  if (ms === undefined) throw new InvalidArgumentError("It is a duration such as 30s or 10m.");
  return ms;
}
