/**
 * Machine code for each function at its first call. V8 interprets a function until it has run for a while; most of what a node
 * does besides scanning runs a few times a second, so it would be interpreted for hours, and take more of the processor.
 */

import { setFlagsFromString } from "node:v8";

/** For processes that run for long. What was called before stays as it is. */
export function compileAtOnce(): void {
  setFlagsFromString("--always-sparkplug");
}
