/** Redis, for the shop's cache and carts. */

import { freePort } from "../../../../test/support/ports.js";
import { acceptsConnections, type Service } from "../harness/service.js";
import type { Workspace } from "../harness/workspace.js";

export const CACHE_LOG = "redis/redis-server.log";

export interface Redis {
  readonly port: number;
  readonly service: Service;
  /** Where snapshots are saved. */
  readonly dataDirectory: string;
  readonly execute: (...command: string[]) => Promise<void>;
}

export async function startRedis(workspace: Workspace): Promise<Redis> {
  const port = await freePort();
  const dataDirectory = workspace.directory("redis");
  const service = workspace.service({
    command: "redis-server",
    args: ["--bind", "127.0.0.1", "--port", String(port), "--dir", dataDirectory, "--save", "60 1"],
    outputFile: workspace.logFile(CACHE_LOG),
  });
  await service.startUntil(() => acceptsConnections(port));
  const execute = (...command: string[]): Promise<void> => workspace.run("redis-cli", ["-p", String(port), ...command]);
  return { port, service, dataDirectory, execute };
}
