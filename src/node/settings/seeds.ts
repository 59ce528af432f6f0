/** The seeds of a node: the addresses from `--join` and `--peers-file`. */

import type { Log } from "../../ports/log.js";
import { readPeersFile, watchPeersFile } from "../data-dir/peers-file.js";
import type { NodeConfig } from "./config.js";

type SeedConfig = Pick<NodeConfig, "join" | "peersFile">;

/** Throws a ConfigError if the peers file is unusable. */
export const seedsOf = ({ join, peersFile }: SeedConfig): readonly string[] =>
  peersFile === undefined ? join : [...new Set([...join, ...readPeersFile(peersFile)])];

/**
 * Calls `use` with the new seeds whenever the peers file changes and is valid. Returns a function that stops watching.
 */
export function followSeeds(
  { join, peersFile }: SeedConfig,
  log: Log,
  use: (seeds: readonly string[]) => void,
): () => void {
  if (peersFile === undefined) return () => undefined;
  return watchPeersFile(peersFile, (peers) => {
    if (peers instanceof Error) {
      log.warn({ peersFile, error: peers.message }, "The peers file is unusable; keeping the previous peers");
      return;
    }
    log.info({ peersFile, peers }, "Reloaded the peers file");
    use([...new Set([...join, ...peers])]);
  });
}
