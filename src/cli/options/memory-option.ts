import { InvalidArgumentError, Option } from "commander";
import { MEMORY_SIZE_HINT, parseMemorySize } from "../../runtime/memory-size.js";

/** The `--memory` option of what computes here; its value is in bytes. */
export const memoryOption = (): Option =>
  new Option(
    "--memory <size>",
    "limit memory use, such as 512MB; groups spill to disk (default: half of the available memory, at most 4GiB)",
  ).argParser(memoryBytes);

function memoryBytes(text: string): number {
  const bytes = parseMemorySize(text);
  if (bytes !== undefined) return bytes;
  throw new InvalidArgumentError(`${MEMORY_SIZE_HINT.replace(/^i/, "I")}.`);
}
