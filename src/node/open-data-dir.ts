/** Locks a node's data directory, and opens its store, identity, credentials and audit log. */

import { rmSync } from "node:fs";
import { hostname } from "node:os";
import { definedOnly } from "../base/defined-only.js";
import { enrollmentFile } from "../credentials/secret-files.js";
import type { PseudonymKeyOf } from "../job/masks.js";
import type { Log } from "../ports/log.js";
import { openFilesWarning } from "../runtime/open-files.js";
import { type Identity, loadIdentity } from "../transport/libp2p/identity.js";
import type { Audit } from "./adapters/grpc/services/audit-calls.js";
import { type OpenedStore, openLmdbStore } from "./adapters/lmdb/store.js";
import { AuditLog } from "./data-dir/audit-log.js";
import { lockDataDir } from "./data-dir/data-dir-lock.js";
import { deleteDefaultName, resolveName } from "./data-dir/node-name.js";
import { deleteIdentity, refuseRetired, wasRetired } from "./data-dir/retired-node.js";
import { loadKeys } from "./load-keys.js";
import { refuseFormerFullNode } from "./security/enrollment.js";
import { type ObtainedTrust, obtainTrust } from "./security/obtain-trust.js";
import { onlyKey, pseudonymKeysOf } from "./security/pseudonym-key.js";
import type { NodeConfig } from "./settings/config.js";
import { ConfigError } from "./settings/config.js";
import { readToken } from "./settings/credentials.js";
import { refuseNetworkDisk } from "./settings/network-disk.js";

export interface DataDir extends ObtainedTrust {
  readonly store: OpenedStore["store"];
  readonly identity: Identity;
  readonly name: string;
  readonly audit: Audit | undefined;
  readonly log: Log;
  readonly pseudonymKeyOf: PseudonymKeyOf;
}

/** Adds a cleanup function to `closers` for each thing that it opens. */
export async function openDataDir(config: NodeConfig, log: Log, closers: (() => unknown)[]): Promise<DataDir> {
  const { dataDir, newIdentity, cacheBytes } = config;
  const openFiles = openFilesWarning();
  if (openFiles !== undefined) log.warn({}, openFiles);
  refuseNetworkDisk(dataDir);
  if (config.restricted) refuseFormerFullNode(config);
  if (process.getuid?.() === 0) {
    log.warn({}, "The node is running as root; run it as an unprivileged user with read access to the logs");
  }
  const { oldKey } = await loadKeys(config, log);
  const lock = await lockDataDir(dataDir);
  closers.push(() => lock.release());
  const isPod = config.restricted?.pod !== undefined;
  if (newIdentity && config.restricted && !isPod && readToken(config) === undefined)
    throw new ConfigError("bad-value", "--new-identity needs a new --token on a restricted node");
  // Nobody can pass --new-identity to one pod of a DaemonSet.
  if (newIdentity || ((isPod || config.kubernetes !== undefined) && wasRetired(dataDir))) {
    deleteIdentity(dataDir);
    deleteDefaultName(dataDir);
    // A pod needs its old enrollment to verify an issuer that is newer than its fingerprint.
    if (newIdentity || !isPod) rmSync(enrollmentFile(dataDir), { force: true });
  }
  refuseRetired(dataDir);
  const { store, damaged, wasConverted, unconverted } = await openLmdbStore(dataDir, {
    ...definedOnly({ vertexQuotaBytes: cacheBytes }),
    oldKey,
  });
  closers.push(() => store.close());
  for (const file of damaged) log.error(file, "Moved a damaged store aside; starting without it");
  if (unconverted !== undefined) {
    log.warn({ path: unconverted }, "The damaged store cannot be converted and may be unencrypted; delete it manually");
  }
  const isEncrypted = config.encryptionKeyFile !== undefined;
  if (wasConverted) log.warn({ isEncrypted }, "Changed the encryption of the data directory, and cleared the cache");
  const identity = await loadIdentity(dataDir);
  const name = resolveName(dataDir, config.name, hostname());
  const obtained = await obtainTrust(config, identity, name, log);
  const audit = obtained.trust && { file: new AuditLog(dataDir), log };
  const { trust, enrollment } = obtained;
  const pseudonymKeyOf = enrollment ? onlyKey(() => enrollment.pseudonymKey) : pseudonymKeysOf(trust);
  return { store, identity, name, audit, log, pseudonymKeyOf, ...obtained };
}
