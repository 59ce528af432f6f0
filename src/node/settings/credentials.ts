/** Determines where a node's credentials come from. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../base/message-of.js";
import { hasClusterFile, readSecret } from "../../credentials/secret-files.js";
import { ConfigError, type NodeConfig } from "./config.js";

/**
 * The path of a provisioned cluster file: `--trust`, or a file that `logmr cluster init` wrote to the data directory.
 */
export function provisionedClusterFile({ trust, dataDir }: Pick<NodeConfig, "trust" | "dataDir">): string | undefined {
  const inDataDir = join(dataDir, "cluster.json");
  return trust ?? (existsSync(inDataDir) ? inDataDir : undefined);
}

/** Reads a token from a file that is not world-readable. Throws a ConfigError. */
export function readTokenFile(path: string): string {
  try {
    return readSecret(path).trim();
  } catch (error) {
    throw new ConfigError("unreadable", `cannot use the token file ${path}: ${messageOf(error)}`);
  }
}

/** Throws a ConfigError. */
export const readToken = ({ token, tokenFile }: NodeConfig): string | undefined =>
  tokenFile === undefined ? token : readTokenFile(tokenFile);

/** Whether the node requires credentials from peers and clients. Throws a ConfigError for conflicting settings. */
export function isSecured(config: NodeConfig): boolean {
  const { dataDir, newCluster, insecure } = config;
  const token = config.token ?? config.tokenFile;
  const isJoining = config.join.length > 0 || config.peersFile !== undefined;
  if (newCluster && isJoining) {
    throw new ConfigError(
      "bad-value",
      "--new-cluster and --join cannot be used together; either create a cluster or join one",
    );
  }
  if (config.token !== undefined && config.tokenFile !== undefined) {
    throw new ConfigError("bad-value", "--token and --token-file cannot be used together");
  }
  if (token !== undefined && !isJoining && config.consul === undefined) {
    throw new ConfigError("bad-value", "a token requires --join with the address of a member, or --consul");
  }
  const sources = [
    hasClusterFile(dataDir) ? `the credentials in ${dataDir}` : undefined,
    provisionedClusterFile(config),
    newCluster ? "--new-cluster" : undefined,
    token === undefined ? undefined : "--token",
  ];
  const source = sources.find((found) => found !== undefined);
  if (insecure && source !== undefined) {
    throw new ConfigError("bad-value", `--insecure cannot be used together with ${source}`);
  }
  return source !== undefined;
}
