/** Entry point of the client bundle, `dist/bin/client.js`. */

export { registerPrestarted } from "../../runtime/prestarted-threads.js";
export { runCommand } from "./command.js";

// Everything else is imported on first use, because each program needs only a part of this bundle.

export const serveQuery = async (): Promise<void> => (await import("../../client/serve-query.js")).serveQuery();

export const loadLocalQuery = () => import("../../client/local/local-query.js");

/** Runs a worker of `logmr ui` or `logmr mcp`. */
export async function serveConsole(): Promise<void> {
  const routes = process.argv.includes("mcp")
    ? (await import("../../mcp/tools.js")).TOOLS
    : (await import("../../console/routes.js")).ROUTES;
  await (await import("../../service/worker.js")).serveRequests(routes);
}

export const loadWarmUpScans = () => import("./warm-up-scans.js");
