import { offsetOfMoment, offsetsOf, timeZoneNamed } from "../engine/front/time.js";
import type { InputSummary } from "./report-model.js";

/** Converts Unix microseconds to wall-clock microseconds in a time zone, which defaults to UTC. */
export function localTime(micros: bigint, timeZone: string | undefined): bigint {
  const zone = timeZone === undefined ? undefined : timeZoneNamed(timeZone);
  if (zone === undefined) return micros;
  return micros + offsetOfMoment(offsetsOf(zone.rules), micros);
}

/** Returns the first and last time, in seconds since 1970 in a time zone, or undefined without timestamps. */
export function localSpan(
  { firstTime, lastTime }: Pick<InputSummary, "firstTime" | "lastTime">,
  timeZone: string | undefined,
): readonly [first: number, last: number] | undefined {
  const seconds = (time: bigint): number => Number(localTime(time, timeZone)) / 1_000_000;
  return firstTime === null || lastTime === null ? undefined : [seconds(firstTime), seconds(lastTime)];
}
