/** Obtains a node's credentials by creating a cluster, reading a cluster file, or redeeming a token. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ClusterFile, isNewer, makeCluster } from "../../credentials/cluster-file.js";
import { hasClusterFile } from "../../credentials/secret-files.js";
import { decodeToken } from "../../credentials/tokens.js";
import type { Log } from "../../ports/log.js";
import { replaceFile } from "../../runtime/replace-file.js";
import type { Identity } from "../../transport/libp2p/identity.js";
import { join as joinAt } from "../../transport/libp2p/redeem-token.js";
import { ConfigError, type NodeConfig } from "../settings/config.js";
import { provisionedClusterFile, readToken } from "../settings/credentials.js";
import { type Enrollment, obtainEnrollment } from "./enrollment.js";
import { redeemAtSeeds } from "./redeem-at-seeds.js";
import {
  deleteTrust,
  openTrust,
  readClusterFile,
  removeUnfinishedSecrets,
  saveClusterFile,
  type Trust,
} from "./trust.js";

export interface ObtainedTrust {
  /** Undefined for a node without credentials. */
  readonly trust: Trust | undefined;
  /** Whether the cluster was created during this startup. */
  readonly isFounder: boolean;
  /** The credentials of a restricted node, which has no `trust`. */
  readonly enrollment?: Enrollment;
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
  if (config.restricted)
    return { trust: undefined, isFounder: false, enrollment: await obtainEnrollment(config, identity, name, log) };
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
    if (config.insecure)
      log.warn(
        {},
        "This node has no credentials, so anyone who can connect to it can read its logs; see --new-cluster",
      );
  } else if (newCluster && Object.keys(trust.firstSeen.times).length > 0) {
    log.warn({}, "Remove --new-cluster: if the data directory is lost, this node would start a separate cluster");
  }
  return { trust, isFounder };
}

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

async function redeem(
  config: NodeConfig,
  text: string,
  identity: Identity,
  name: string,
  log: Log,
): Promise<ClusterFile> {
  const token = decodeToken(text);
  if (token === undefined)
    throw new ConfigError("bad-value", "the token is not valid; a token starts with logmr-join- or logmr-restricted-");
  return await redeemAtSeeds(config, log, (seed) => joinAt(seed, token, identity, name));
}
