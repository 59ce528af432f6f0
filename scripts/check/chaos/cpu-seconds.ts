import { cpuSecondsOf } from "../../../test/support/process-usage.js";

/** Returns the CPU time of this process and its exited children, or undefined without /proc. */
export function cpuSeconds(): number | undefined {
  if (process.platform !== "linux") return undefined;
  const { own, children } = cpuSecondsOf("self");
  return own + children;
}
