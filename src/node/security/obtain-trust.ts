/** Obtains a node's credentials by creating a cluster, reading a cluster file, or redeeming a token. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type ClusterFile, isNewer, makeCluster } from "../../credentials/cluster-file.js";
import { AdmissionError } from "../../credentials/handshake.js";
import { hasClusterFile } from "../../credentials/secret-files.js";
import { decodeToken } from "../../credentials/tokens.js";
import type { Log } from "../../ports/log.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { tokenProblem } from "../../transport/grpc/node-problem.js";
import type { Identity } from "../../transport/libp2p/identity.js";
import { join as joinAt } from "../../transport/libp2p/redeem-token.js";
import { Seeds } from "../seeds.js";
import { ConfigError, type NodeConfig } from "../settings/config.js";
import { provisionedClusterFile, readTokenFile } from "../settings/credentials.js";
import {
  deleteTrust,
  openTrust,
  readClusterFile,
  removeUnfinishedSecrets,
  saveClusterFile,
  type Trust,
} from "./trust.js";

const RETRY_MS = 1_000;

export interface ObtainedTrust {
  /** Undefined for a node without credentials. */
  readonly trust: Trust | undefined;
  /** Whether the cluster was created during this startup. */
  readonly isFounder: boolean;
}

/** `name` identifies this node to the token's creator. Throws a ConfigError if the credentials cannot be obtained. */
export async function obtainTrust(
  config: NodeConfig,
  identity: Identity,
  name: string,
  log: Log,
): Promise<ObtainedTrust> {
  const { dataDir, newCluster, newIdentity } = config;
  const recoveryFile = join(dataDir, "recovery.key");
  removeUnfinishedSecrets(dataDir);
  const token = newIdentity || !hasClusterFile(dataDir) ? readToken(config) : undefined;
  if (newIdentity && token !== undefined) deleteTrust(dataDir);
  let trust = await openTrust(dataDir, identity.id);
  const isFounder = trust === undefined && newCluster;
  const given = provisionedClusterFile(config);
  if (given !== undefined) {
    await adoptFile(dataDir, trust, given);
  } else if (isFounder) {
    const { file, recovery } = await makeCluster();
    replaceFile(recoveryFile, recovery, 0o600);
    saveClusterFile(dataDir, file);
  } else if (trust === undefined && token !== undefined) {
    saveClusterFile(dataDir, await redeem(config, token, identity, name, log));
  }
  trust ??= await openTrust(dataDir, identity.id);
  if (existsSync(recoveryFile) && !isFounder) {
    log.warn({ recoveryFile }, "The recovery key is in the data directory; move it off this machine");
  }
  if (trust === undefined) {
    log.warn({}, "This node has no credentials, so anyone who can connect to it can read its logs; see --new-cluster");
  } else if (newCluster && Object.keys(trust.firstSeen.times).length > 0) {
    log.warn({}, "Remove --new-cluster: if the data directory is lost, this node would start a separate cluster");
  }
  return { trust, isFounder };
}

const readToken = ({ token, tokenFile }: NodeConfig): string | undefined =>
  tokenFile === undefined ? token : readTokenFile(tokenFile);

/** Adopts a configured cluster file, unless the node has already received a newer one from the cluster. */
async function adoptFile(dataDir: string, trust: Trust | undefined, path: string): Promise<void> {
  const file = readClusterFile(path);
  if (trust === undefined) {
    saveClusterFile(dataDir, file);
  } else if (file.cluster !== trust.cluster) {
    const problem = `${path} belongs to cluster ${file.cluster}, but ${dataDir} belongs to ${trust.cluster}`;
    throw new ConfigError("refused", `${problem}; remove the file from the configuration, or use another --data-dir`);
  } else if (isNewer(file, trust.file)) {
    await trust.renew(file);
  }
}

/** Tries every seed, because some may not be connected to the token's creator. Retries until all of them have refused. */
async function redeem(
  config: NodeConfig,
  text: string,
  identity: Identity,
  name: string,
  log: Log,
): Promise<ClusterFile> {
  const token = decodeToken(text);
  if (token === undefined)
    throw new ConfigError("bad-value", "the token is not valid; a token starts with logmr-join-");
  const discovery = new Seeds(config, log);
  for (;;) {
    const refusals: string[] = [];
    const seeds = await discovery.refresh();
    if (seeds.length === 0) log.warn({}, "No member is known that could redeem the token; retrying");
    for (const seed of seeds) {
      try {
        return await joinAt(seed, token, identity, name);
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
