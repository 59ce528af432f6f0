import { InvalidArgumentError } from "commander";
import { durationMs } from "../../base/duration.js";

/** Parses an option value such as `30s` or `10m` into milliseconds. */
export function parseDuration(text: string): number {
  const ms = durationMs(text);
  if (ms === undefined) throw new InvalidArgumentError("Expected a duration such as 30s or 10m.");
  return ms;
}
