/** Where a node's credentials come from. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { hasClusterFile } from "../security/trust.js";
import { ConfigError, type NodeConfig } from "./config.js";

/** The cluster's file that a node is given by hand: the one of `--trust`, or what `logmr cluster init` left in DIR. */
export function givenClusterFile({ trust, dataDir }: Pick<NodeConfig, "trust" | "dataDir">): string | undefined {
  const left = join(dataDir, "cluster.json");
  return trust ?? (existsSync(left) ? left : undefined);
}

/**
 * Whether the node takes only peers and clients with credentials. Throws a ConfigError for settings that contradict each other.
 */
export function isSecured(config: NodeConfig): boolean {
  const { dataDir, newCluster, insecure } = config;
  const token = config.token ?? config.tokenFile;
  const isJoining = config.join.length > 0 || config.peersFile !== undefined;
  if (newCluster && isJoining) {
    throw new ConfigError("bad-value", "--new-cluster makes a cluster, and --join enters one: leave one of them out");
  }
  if (config.token !== undefined && config.tokenFile !== undefined) {
    throw new ConfigError("bad-value", "--token and --token-file cannot be used together");
  }
  if (token !== undefined && !isJoining) {
    throw new ConfigError("bad-value", "--token needs --join with the address of the node that made the token");
  }
  const sources = [
    hasClusterFile(dataDir) ? `the credentials in ${dataDir}` : undefined,
    givenClusterFile(config),
    newCluster ? "--new-cluster" : undefined,
    token === undefined ? undefined : "--token",
  ];
  const source = sources.find((found) => found !== undefined);
  if (insecure && source !== undefined) {
    throw new ConfigError("bad-value", `--insecure contradicts ${source}: a node is secured or open, never both`);
  }
  return source !== undefined;
}
