import { type formatByName, RECORD_TIME, runFieldProgram } from "../../engine/front/formats.js";

const CARRIAGE_RETURN = 0x0d;
const TIME: ReadonlySet<string> = new Set([RECORD_TIME]);

/** Returns the timestamp of a line without its newline, in Unix milliseconds. */
export function timeOfLine(format: ReturnType<typeof formatByName>, line: Uint8Array): number | undefined {
  const text = line.at(-1) === CARRIAGE_RETURN ? line.subarray(0, -1) : line;
  const time = runFieldProgram(format, text, TIME)?.values.get(RECORD_TIME);
  return typeof time === "bigint" ? Number(time / 1000n) : undefined;
}
