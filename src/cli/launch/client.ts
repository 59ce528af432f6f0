/** Entry point of the client bundle, `dist/bin/client.js`. */

import { type PrestartedThreads, registerPrestarted } from "../../runtime/prestarted-threads.js";

export { registerPrestarted };

// Everything else is imported on first use, because each scan thread loads this bundle too.

export const serveQuery = async (): Promise<void> => (await import("../../client/library/serve-query.js")).serveQuery();

export const loadLocalQuery = () => import("../../client/local/local-query.js");

export const serveConsole = async (): Promise<void> => (await import("../../console/worker.js")).serveRequests();

export const runScanThread = (): Promise<unknown> => import("../../executor/worker.js");

/** Time allowed for cleanup, such as closing files and stopping threads, after a command has finished. */
const LINGER_MS = 1_000;

/** Runs the command line and sets `process.exitCode`. `prestarted` are the threads that the launcher has started. */
export async function runCommand(prestarted?: PrestartedThreads): Promise<void> {
  if (prestarted !== undefined) registerPrestarted(prestarted);
  const { runClient } = await import("../logmr.js");
  await runClient(process.argv.slice(2));
  // If packets are dropped, a pending connection would keep the process alive for two minutes. All output is written by
  // now.
  setTimeout(() => process.exit(), LINGER_MS).unref();
}
