/** The security state of a running node, stored in `DIR/trust`. */

import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { NodeId } from "../../base/ids.js";
import { messageOf } from "../../base/message-of.js";
import { serialQueue } from "../../base/serial-queue.js";
import type { Credential } from "../../credentials/certificates.js";
import {
  type ClusterFile,
  decodeClusterFile,
  encodeClusterFile,
  isNewer,
  issuerHash,
} from "../../credentials/cluster-file.js";
import { passFor } from "../../credentials/passes.js";
import { CLUSTER_FILE, hasClusterFile, readSecret, trustDirectory } from "../../credentials/secret-files.js";
import { TokenRegistry } from "../../credentials/tokens.js";
import { removeUnfinished, replaceFile } from "../../runtime/replace-file.js";
import { FirstSeen } from "./first-seen.js";
import { issueOwnCredential } from "./own-credential.js";
import { RevocationList } from "./revocation-list.js";

const REVOCATIONS_FILE = "ended.json";

/** Stores `cluster.json` in a data directory, which secures the node from its next start. */
export function saveClusterFile(dataDir: string, file: ClusterFile): void {
  const directory = trustDirectory(dataDir);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  replaceFile(join(directory, CLUSTER_FILE), encodeClusterFile(file), 0o600);
}

/** Deletes the credentials, so that the node can use a token to rejoin its cluster or join another one. */
export function deleteTrust(dataDir: string): void {
  for (const file of [CLUSTER_FILE, REVOCATIONS_FILE]) rmSync(join(trustDirectory(dataDir), file), { force: true });
}

/** Removes temporary files with secrets that a crash may have left behind. */
export function removeUnfinishedSecrets(dataDir: string): void {
  for (const directory of [dataDir, trustDirectory(dataDir)]) removeUnfinished(directory);
}

/** Returns undefined if the data directory has no credentials. Throws if they are unusable. */
export async function openTrust(dataDir: string, id: NodeId): Promise<Trust | undefined> {
  if (!hasClusterFile(dataDir)) return undefined;
  const file = readClusterFile(join(trustDirectory(dataDir), CLUSTER_FILE));
  return new Trust(dataDir, id, file, await issueOwnCredential(file, id));
}

/** Throws an error that names the file if it is unusable. */
export function readClusterFile(path: string): ClusterFile {
  try {
    return decodeClusterFile(readSecret(path));
  } catch (error) {
    throw new Error(`cannot use ${path}: ${messageOf(error)}`);
  }
}

/** Only a secured node has a `Trust`. */
export class Trust {
  readonly #dataDir: string;
  readonly id: NodeId;
  readonly #listeners: ((before: ClusterFile) => void)[] = [];
  readonly revocationList: RevocationList;
  readonly tokens: TokenRegistry;
  readonly firstSeen: FirstSeen;
  /** The users that this node has created a token for or authenticated. Used to detect mistyped names. */
  readonly users: FirstSeen;
  #file: ClusterFile;
  #issuerHash: string;
  #credential: Credential;
  #pass: string;
  readonly #inTurn = serialQueue();

  constructor(dataDir: string, id: NodeId, file: ClusterFile, credential: Credential) {
    this.#dataDir = dataDir;
    this.id = id;
    this.tokens = new TokenRegistry(id, () => performance.now());
    this.#file = file;
    this.#issuerHash = issuerHash(file.issuer);
    this.#credential = credential;
    this.#pass = passFor(file, id);
    this.revocationList = new RevocationList(join(trustDirectory(dataDir), REVOCATIONS_FILE), this.#issuerHash);
    this.firstSeen = new FirstSeen(join(trustDirectory(dataDir), "first-seen.json"));
    this.users = new FirstSeen(join(trustDirectory(dataDir), "users.json"));
    this.revocationList.onRevoked((name) => this.tokens.revoke(name));
  }

  /** The current cluster file. `onRenewed` reports changes. */
  get file(): ClusterFile {
    return this.#file;
  }

  /** The {@link issuerHash} of the current issuer. */
  get issuerHash(): string {
    return this.#issuerHash;
  }

  get credential(): Credential {
    return this.#credential;
  }

  /** Proves membership on libp2p connections. */
  get pass(): string {
    return this.#pass;
  }

  /**
   * Switches to a newer cluster file. Throws if the file is not newer or belongs to another cluster.
   * Many peers bring the same file at once. Renewals take turns, so that only the first one starts a thread to sign.
   */
  renew(file: ClusterFile): Promise<void> {
    return this.#inTurn(() => this.#switchTo(file));
  }

  async #switchTo(file: ClusterFile): Promise<void> {
    if (file.recoveryKey !== this.#file.recoveryKey)
      throw new Error("this file was signed by another cluster's recovery key");
    if (!isNewer(file, this.#file)) throw new Error("this node already has a newer cluster file");
    const credential = await issueOwnCredential(file, this.id);
    const before = this.#file;
    saveClusterFile(this.#dataDir, file);
    this.#file = file;
    this.#issuerHash = issuerHash(file.issuer);
    this.#credential = credential;
    this.#pass = passFor(file, this.id);
    this.tokens.revoke();
    this.revocationList.reset(this.#issuerHash);
    for (const listener of this.#listeners) listener(before);
  }

  /** The file with the settings of single sign-on. */
  get ssoPath(): string {
    return join(trustDirectory(this.#dataDir), "sso.json");
  }

  get cluster(): string {
    return this.file.cluster;
  }

  /** Calls `listener` with the previous file when the issuer changes. Connections that use the old issuer must close. */
  onRenewed(listener: (before: ClusterFile) => void): void {
    this.#listeners.push(listener);
  }
}
