/**
 * `cluster.json`, the credentials shared by all nodes: anyone who has this file can act as a node. It contains a
 * certificate authority, the *issuer*. Each issuer is signed by the recovery key, which is kept off the nodes, and a
 * node accepts a new issuer only if its cluster's recovery key signed it.
 */

import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hash,
  sign,
  verify,
  X509Certificate,
} from "node:crypto";
import { canonicalJson } from "../base/canonical-json.js";
import { digestOf } from "../base/digest.js";
import { nodeId } from "../base/ids.js";
import { orElse } from "../base/or-else.js";
import type { Epoch } from "../cluster/membership/epoch.js";
import { createIssuer } from "./certificates.js";
import { parseStay } from "./restricted-identity.js";

/** The data signed by the recovery key. It is small enough to send on every connection. */
export interface SignedIssuer {
  /** Starts at 1 and increases with each new issuer. */
  readonly number: number;
  /** The issuer's certificate in PEM. */
  readonly issuer: string;
  /** {@link staysDigest} of the nodes that may exchange an older file for this one. */
  readonly staysDigest: string;
  /** Ed25519 signature in base64url. */
  readonly signature: string;
}

export interface ClusterFile extends Omit<SignedIssuer, "staysDigest"> {
  /** The cluster id: 20 hex digits of the recovery key's digest. */
  readonly cluster: string;
  /** The issuer's private key in PEM. */
  readonly issuerKey: string;
  /** The ID of each full node, and the `stayOf` each restricted one. */
  readonly stays: readonly string[];
  /** The public recovery key in PEM. */
  readonly recoveryKey: string;
}

const CLUSTER_DIGITS = 20;

/** Creates a cluster. `recovery` is the private recovery key in PEM, which should not be stored on a node. */
export async function makeCluster(): Promise<{ readonly file: ClusterFile; readonly recovery: string }> {
  const { privateKey } = generateKeyPairSync("ed25519");
  const recovery = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  return { file: await makeFile(recovery, 1, []), recovery };
}

/** Creates the cluster's next file, with a new issuer. Throws if `recovery` is not the cluster's recovery key. */
export async function renewCluster(
  file: ClusterFile,
  stays: readonly string[],
  recovery: string,
): Promise<ClusterFile> {
  if (publicKeyOf(recovery) !== file.recoveryKey) throw new Error(`this is not the recovery key of ${file.cluster}`);
  return await makeFile(recovery, file.number + 1, stays);
}

async function makeFile(recovery: string, number: number, stays: readonly string[]): Promise<ClusterFile> {
  const recoveryKey = publicKeyOf(recovery);
  const cluster = clusterOf(recoveryKey);
  const { issuer, issuerKey } = await createIssuer(cluster, number);
  const signed = signedBytes({ number, issuer, staysDigest: staysDigest(stays) });
  const signature = sign(null, signed, createPrivateKey(recovery)).toString("base64url");
  return { number, cluster, issuer, issuerKey, stays, recoveryKey, signature };
}

const publicKeyOf = (recovery: string): string =>
  createPublicKey(recovery).export({ type: "spki", format: "pem" }).toString();

const clusterOf = (recoveryKey: string): string => digestOf("cluster\n", recoveryKey).slice(0, CLUSTER_DIGITS);

const staysDigest = (stays: readonly string[]): string => hash("sha256", stays.join("\n"), "hex");

const signedBytes = ({ number, issuer, staysDigest: stays }: Omit<SignedIssuer, "signature">): Buffer =>
  Buffer.from(`logmr issuer\n${canonicalJson({ number, issuer, stays })}`);

export const signedIssuer = ({ number, issuer, stays, signature }: ClusterFile): SignedIssuer => ({
  number,
  issuer,
  staysDigest: staysDigest(stays),
  signature,
});

export function isSignedBy(recoveryKey: string, signed: SignedIssuer): boolean {
  return verify(null, signedBytes(signed), recoveryKey, Buffer.from(signed.signature, "base64url"));
}

/** The membership epoch that starts with this file. */
export const epochOf = ({ issuer, stays }: ClusterFile): Epoch => ({
  issuer: issuerHash(issuer),
  stays: stays.map((entry) => parseStay(entry)?.id ?? nodeId(entry)),
});

/** Orders issuers by number. Ties are broken by hash, so that all nodes choose the same issuer. */
export function isNewer(left: Pick<SignedIssuer, "number" | "issuer">, right: typeof left): boolean {
  if (left.number !== right.number) return left.number > right.number;
  return issuerHash(left.issuer) > issuerHash(right.issuer);
}

/** SHA-256 of the certificate in hex. */
export const issuerHash = (issuer: string): string => hash("sha256", new X509Certificate(issuer).raw, "hex");

export const encodeClusterFile = ({ cluster: _derived, ...kept }: ClusterFile): string =>
  `${JSON.stringify(kept, undefined, 2)}\n`;

/** Parses and verifies a cluster file. Error messages never include the file's content. */
export function decodeClusterFile(text: string): ClusterFile {
  const { number, issuer, issuerKey, stays, recoveryKey, signature } = fieldsOf(text);
  const areStrings = [issuer, issuerKey, recoveryKey, signature].every((value) => typeof value === "string");
  if (!areStrings || !Number.isSafeInteger(number) || !Array.isArray(stays))
    throw new Error("it is not a cluster file");
  const file = { number, issuer, issuerKey, stays, recoveryKey, signature } as Omit<ClusterFile, "cluster">;
  if (!isIntact(file)) throw new Error("it was modified or is damaged: its signature or key does not match");
  return { ...file, cluster: clusterOf(file.recoveryKey) };
}

/** Checks the signature, and that the issuer's key matches its certificate. */
function isIntact(file: Omit<ClusterFile, "cluster">): boolean {
  try {
    const hasKey = new X509Certificate(file.issuer).checkPrivateKey(createPrivateKey(file.issuerKey));
    return hasKey && isSignedBy(file.recoveryKey, signedIssuer({ ...file, cluster: "" }));
  } catch {
    return false;
  }
}

function fieldsOf(text: string): Readonly<Record<string, unknown>> {
  const value: unknown = orElse(() => JSON.parse(text), undefined);
  if (value === undefined) throw new Error("it is not valid JSON");
  return typeof value === "object" && value !== null ? { ...value } : {};
}
