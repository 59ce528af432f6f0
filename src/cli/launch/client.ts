/** Entry point of the client bundle, `dist/bin/client.js`. */

import { type PrestartedThreads, registerPrestarted } from "../../runtime/prestarted-threads.js";

export { registerPrestarted };

// Everything else is imported on first use, because each program needs only a part of this bundle.

export const serveQuery = async (): Promise<void> => (await import("../../client/library/serve-query.js")).serveQuery();

export const loadLocalQuery = () => import("../../client/local/local-query.js");

/** Runs a worker of `logmr ui` or `logmr mcp`. */
export async function serveConsole(): Promise<void> {
  const routes = process.argv.includes("mcp")
    ? (await import("../../mcp/tools.js")).TOOLS
    : (await import("../../console/routes.js")).ROUTES;
  await (await import("../../console/worker.js")).serveRequests(routes);
}

export const loadWarmUpScans = () => import("./warm-up-scans.js");

/** Runs the command line and sets `process.exitCode`. `prestarted` are the threads that the launcher has started. */
export async function runCommand(prestarted?: PrestartedThreads): Promise<void> {
  if (prestarted !== undefined) registerPrestarted(prestarted);
  const { runClient } = await import("../logmr.js");
  await runClient(process.argv.slice(2));
}
