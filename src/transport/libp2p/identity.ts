/** A node's identity: an Ed25519 key that is generated on first start and stored in the data directory. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from "@libp2p/crypto/keys";
import type { PrivateKey } from "@libp2p/interface";
import { peerIdFromPrivateKey } from "@libp2p/peer-id";
import { type NodeId, nodeId } from "../../base/ids.js";
import { INCARNATIONS_PER_GENERATION } from "../../cluster/member.js";
import { overwriteFile, replaceFile } from "../../runtime/replace-file.js";

const KEY_FILE = "identity.key";
const STARTS_FILE = "starts";

export interface Identity {
  readonly id: NodeId;
  readonly privateKey: PrivateKey;
}

/** Loads the key, generating it if necessary. */
export async function loadIdentity(dataDir: string): Promise<Identity> {
  const path = join(dataDir, KEY_FILE);
  if (!existsSync(path)) replaceFile(path, privateKeyToProtobuf(await generateKeyPair("Ed25519")), 0o600);
  return identityOf(privateKeyFromProtobuf(readFileSync(path)));
}

/** Returns when the stored identity was created, as Unix milliseconds. */
export const identityCreatedMs = (dataDir: string): number =>
  Math.max(1, Math.floor(statSync(join(dataDir, KEY_FILE)).mtimeMs));

/** Generates an identity that is not stored. */
export const temporaryIdentity = async (): Promise<Identity> => identityOf(await generateKeyPair("Ed25519"));

const identityOf = (privateKey: PrivateKey): Identity => ({
  id: nodeId(peerIdFromPrivateKey(privateKey).toString()),
  privateKey,
});

/** Returns the first incarnation for this run, which is higher than any from earlier runs with this data directory. */
export function nextIncarnation(dataDir: string): number {
  const path = join(dataDir, STARTS_FILE);
  const starts = existsSync(path) ? Number.parseInt(readFileSync(path, "utf8"), 10) || 0 : 0;
  const text = `${starts + 1}\n`;
  try {
    replaceFile(path, text, 0o644);
  } catch (error) {
    // Overwriting in place needs no free space, so the node can start on a full disk, when logs are needed most.
    const isFull = error instanceof Error && "code" in error && error.code === "ENOSPC";
    if (!isFull || !existsSync(path)) throw error;
    overwriteFile(path, text);
  }
  return (starts + 1) * INCARNATIONS_PER_GENERATION;
}
