/** What a running node of a secured cluster has: its files in `DIR/trust`, and what follows from them. */

import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import type { NodeId } from "../../base/ids.js";
import { removeUnfinished, replaceFile } from "../../runtime/replace-file.js";
import { type Credential, issueNodeCredential } from "./certificates.js";
import { type ClusterFile, decodeClusterFile, encodeClusterFile, isLater, issuerHash } from "./cluster-file.js";
import { EndedNames } from "./ended-names.js";
import { FirstSeen } from "./first-seen.js";
import { passFor } from "./passes.js";
import { TokenBook } from "./tokens.js";

const TRUST = "trust";
const CLUSTER_FILE = "cluster.json";
const ENDED_FILE = "ended.json";

/** Undefined for a node that is open to everyone who reaches it. */
export interface Trust {
  readonly id: NodeId;
  readonly cluster: string;
  /** The cluster's latest file that this node knows; `onRenewed` tells of the next. */
  readonly file: ClusterFile;
  readonly credential: Credential;
  /** For libp2p. */
  readonly pass: string;
  readonly tokens: TokenBook;
  readonly firstSeen: FirstSeen;
  /** The users that this node has created a token for or authenticated. Used to detect mistyped names. */
  readonly users: FirstSeen;
  /** Takes a later file of the cluster. Throws an Error for one that the recovery key has not signed, or an older one. */
  renew(file: ClusterFile): Promise<void>;
  /** Calls `listener` when there is a new issuer, with the file before: connections by the old one are to end. */
  onRenewed(listener: (before: ClusterFile) => void): void;
  readonly ended: EndedNames;
}

const trustDirectory = (dataDir: string): string => join(dataDir, TRUST);

/** Writes `cluster.json` into a data directory: its node is secured from the next start on. */
export function keepClusterFile(dataDir: string, file: ClusterFile): void {
  const directory = trustDirectory(dataDir);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  replaceFile(join(directory, CLUSTER_FILE), encodeClusterFile(file), 0o600);
}

export const hasClusterFile = (dataDir: string): boolean => existsSync(join(trustDirectory(dataDir), CLUSTER_FILE));

/** Without its credentials a node can enter the cluster again with a token, or another one. */
export function forgetTrust(dataDir: string): void {
  for (const file of [CLUSTER_FILE, ENDED_FILE]) rmSync(join(trustDirectory(dataDir), file), { force: true });
}

/** A crash may have left secrets beside the files that were being written. */
export function removeUnfinishedSecrets(dataDir: string): void {
  for (const directory of [dataDir, trustDirectory(dataDir)]) removeUnfinished(directory);
}

/** Undefined if the data directory has no credentials. Throws an Error that names the file if it cannot be used. */
export async function openTrust(dataDir: string, id: NodeId): Promise<Trust | undefined> {
  if (!hasClusterFile(dataDir)) return undefined;
  const file = readClusterFile(join(trustDirectory(dataDir), CLUSTER_FILE));
  return new NodeTrust(dataDir, id, file, await issueNodeCredential(file, id));
}

/** Throws an Error that names the file if it cannot be used. */
export function readClusterFile(path: string): ClusterFile {
  try {
    return decodeClusterFile(readSecret(path));
  } catch (error) {
    throw new Error(`cannot use ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Throws an Error for a file that every user of the machine can read. */
export function readSecret(path: string): string {
  if ((statSync(path).mode & 0o004) !== 0) throw new Error("everyone on this machine can read it; chmod 600 it");
  return readFileSync(path, "utf8");
}

class NodeTrust implements Trust {
  readonly #dataDir: string;
  readonly id: NodeId;
  readonly #listeners: ((before: ClusterFile) => void)[] = [];
  readonly ended: EndedNames;
  readonly tokens = new TokenBook(() => performance.now());
  readonly firstSeen: FirstSeen;
  readonly users: FirstSeen;
  #file: ClusterFile;
  #credential: Credential;
  #pass: string;

  constructor(dataDir: string, id: NodeId, file: ClusterFile, credential: Credential) {
    this.#dataDir = dataDir;
    this.id = id;
    this.#file = file;
    this.#credential = credential;
    this.#pass = passFor(file, id);
    this.ended = new EndedNames(join(trustDirectory(dataDir), ENDED_FILE), issuerHash(file.issuer));
    this.firstSeen = new FirstSeen(join(trustDirectory(dataDir), "first-seen.json"));
    this.users = new FirstSeen(join(trustDirectory(dataDir), "users.json"));
    this.ended.onEnded((name) => this.tokens.revoke(name));
  }

  get file(): ClusterFile {
    return this.#file;
  }

  get credential(): Credential {
    return this.#credential;
  }

  get pass(): string {
    return this.#pass;
  }

  async renew(file: ClusterFile): Promise<void> {
    if (file.recoveryKey !== this.#file.recoveryKey)
      throw new Error("another cluster's recovery key has signed this file");
    const credential = await issueNodeCredential(file, this.id);
    if (!isLater(file, this.#file)) throw new Error("this node has a later file already");
    const before = this.#file;
    keepClusterFile(this.#dataDir, file);
    this.#file = file;
    this.#credential = credential;
    this.#pass = passFor(file, this.id);
    this.tokens.revoke();
    this.ended.begin(issuerHash(file.issuer));
    for (const listener of this.#listeners) listener(before);
  }

  get cluster(): string {
    return this.file.cluster;
  }

  onRenewed(listener: (before: ClusterFile) => void): void {
    this.#listeners.push(listener);
  }
}
