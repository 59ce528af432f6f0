/** Presents a node's token to its seeds. */

import { setTimeout } from "node:timers/promises";
import { AdmissionError } from "../../credentials/handshake.js";
import type { Log } from "../../ports/log.js";
import { tokenProblem } from "../../transport/grpc/node-problem.js";
import { Seeds } from "../seeds.js";
import { ConfigError, type NodeConfig } from "../settings/config.js";

const RETRY_MS = 1_000;

/** Tries every seed, because some may not be connected to the token's creator. Throws a ConfigError once all of them have refused. */
export async function redeemAtSeeds<Granted>(
  config: NodeConfig,
  log: Log,
  redeem: (seed: string) => Promise<Granted>,
): Promise<Granted> {
  const discovery = new Seeds(config, log);
  for (;;) {
    const refusals: string[] = [];
    const seeds = await discovery.refresh();
    if (seeds.length === 0) log.warn({}, "No member is known that could redeem the token; retrying");
    for (const seed of seeds) {
      try {
        return await redeem(seed);
      } catch (error) {
        if (error instanceof AdmissionError) {
          refusals.push(error.message);
        } else {
          const reason = await tokenProblem(seed, error);
          log.warn({ address: seed, reason }, "Cannot connect; retrying");
        }
      }
    }
    if (seeds.length > 0 && refusals.length === seeds.length) throw new ConfigError("refused", refusals.join("; "));
    await setTimeout(RETRY_MS);
  }
}
