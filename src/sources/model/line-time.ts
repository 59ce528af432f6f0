import { type formatByName, lineTime } from "../../engine/front/formats.js";

const CARRIAGE_RETURN = 0x0d;

/** Returns the timestamp of a line without its newline, in Unix milliseconds. */
export function timeOfLine(format: ReturnType<typeof formatByName>, line: Uint8Array): number | undefined {
  const text = line.at(-1) === CARRIAGE_RETURN ? line.subarray(0, -1) : line;
  const time = lineTime(format, text);
  return typeof time === "bigint" ? Number(time / 1000n) : undefined;
}
