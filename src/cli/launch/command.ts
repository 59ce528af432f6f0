/** Entry point of `dist/bin/query.js`, which has only the commands `query` and `search`. */

import { type PrestartedThreads, registerPrestarted } from "../../runtime/prestarted-threads.js";

/** Runs the command line and sets `process.exitCode`. `prestarted` are the threads that the launcher has started. */
export async function runCommand(prestarted?: PrestartedThreads): Promise<void> {
  if (prestarted !== undefined) registerPrestarted(prestarted);
  const { runClient } = await import("../logmr.js");
  await runClient(process.argv.slice(2));
}
