/**
 * `cluster.json`: whoever has this file is a node of its cluster. It holds a small certificate authority, the *issuer*. The
 * recovery key, which no node keeps, signs each new issuer; a node takes one only if the recovery key that it knows did so.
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
import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import type { NodeId } from "../../base/ids.js";
import type { Epoch } from "../../cluster/membership/epoch.js";
import { makeIssuer } from "./certificates.js";

/** What the recovery key signs: short enough to be shown on each connection. */
export interface SignedIssuer {
  /** 1 for a new cluster; each new issuer has the next. */
  readonly number: number;
  /** The issuer's certificate in PEM. */
  readonly issuer: string;
  /** {@link staysDigest} of the nodes that may have this file if they have an older one. */
  readonly staysDigest: string;
  /** Base64url, by Ed25519. */
  readonly signature: string;
}

export interface ClusterFile extends Omit<SignedIssuer, "staysDigest"> {
  /** 20 hex digits: a digest of the recovery key, for names and messages. */
  readonly cluster: string;
  /** The issuer's private key in PEM. */
  readonly issuerKey: string;
  readonly stays: readonly NodeId[];
  /** Its public half in PEM. */
  readonly recoveryKey: string;
}

const CLUSTER_DIGITS = 20;

/** A new cluster, and the recovery key in PEM, which belongs on no node. */
export async function makeCluster(): Promise<{ readonly file: ClusterFile; readonly recovery: string }> {
  const { privateKey } = generateKeyPairSync("ed25519");
  const recovery = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  return { file: await makeFile(recovery, 1, []), recovery };
}

/** The next file of a cluster, with a new issuer. Throws an Error if `recovery` is not the cluster's recovery key. */
export async function renewCluster(
  file: ClusterFile,
  stays: readonly NodeId[],
  recovery: string,
): Promise<ClusterFile> {
  if (publicHalf(recovery) !== file.recoveryKey) throw new Error(`this is not the recovery key of ${file.cluster}`);
  return await makeFile(recovery, file.number + 1, stays);
}

async function makeFile(recovery: string, number: number, stays: readonly NodeId[]): Promise<ClusterFile> {
  const recoveryKey = publicHalf(recovery);
  const cluster = clusterOf(recoveryKey);
  const { issuer, issuerKey } = await makeIssuer(cluster, number);
  const signed = signedBytes({ number, issuer, staysDigest: staysDigest(stays) });
  const signature = sign(null, signed, createPrivateKey(recovery)).toString("base64url");
  return { number, cluster, issuer, issuerKey, stays, recoveryKey, signature };
}

const publicHalf = (recovery: string): string =>
  createPublicKey(recovery).export({ type: "spki", format: "pem" }).toString();

const clusterOf = (recoveryKey: string): string => digestOf("cluster\n", recoveryKey).slice(0, CLUSTER_DIGITS);

const staysDigest = (stays: readonly NodeId[]): string => hash("sha256", stays.join("\n"), "hex");

const signedBytes = ({ number, issuer, staysDigest: stays }: Omit<SignedIssuer, "signature">): Buffer =>
  Buffer.from(`logmr issuer\n${canonicalJson({ number, issuer, stays })}`);

export const signedIssuer = ({ number, issuer, stays, signature }: ClusterFile): SignedIssuer => ({
  number,
  issuer,
  staysDigest: staysDigest(stays),
  signature,
});

/** Whether the recovery key has signed this issuer. */
export function isSignedBy(recoveryKey: string, signed: SignedIssuer): boolean {
  return verify(null, signedBytes(signed), recoveryKey, Buffer.from(signed.signature, "base64url"));
}

/** For the members that stay. */
export const epochOf = ({ issuer, stays }: ClusterFile): Epoch => ({ issuer: issuerHash(issuer), stays });

/** Of two issuers that the recovery key has signed, all nodes take the later; of two with one number, the same one. */
export function isLater(left: Pick<SignedIssuer, "number" | "issuer">, right: typeof left): boolean {
  if (left.number !== right.number) return left.number > right.number;
  return issuerHash(left.issuer) > issuerHash(right.issuer);
}

/** SHA-256 of the certificate in hex. */
export const issuerHash = (issuer: string): string => hash("sha256", new X509Certificate(issuer).raw, "hex");

export const encodeClusterFile = ({ cluster: _derived, ...kept }: ClusterFile): string =>
  `${JSON.stringify(kept, undefined, 2)}\n`;

/** Throws an Error that says what is wrong with the text, without its content. */
export function decodeClusterFile(text: string): ClusterFile {
  const { number, issuer, issuerKey, stays, recoveryKey, signature } = fieldsOf(text);
  const areTexts = [issuer, issuerKey, recoveryKey, signature].every((value) => typeof value === "string");
  if (!areTexts || !Number.isSafeInteger(number) || !Array.isArray(stays)) throw new Error("it is no cluster file");
  const file = { number, issuer, issuerKey, stays, recoveryKey, signature } as Omit<ClusterFile, "cluster">;
  if (!isWhole(file)) throw new Error("it was changed or is damaged: its signature or its key does not fit");
  return { ...file, cluster: clusterOf(file.recoveryKey) };
}

/** The signature fits, and the issuer's key is that of its certificate. */
function isWhole(file: Omit<ClusterFile, "cluster">): boolean {
  try {
    const hasKey = new X509Certificate(file.issuer).checkPrivateKey(createPrivateKey(file.issuerKey));
    return hasKey && isSignedBy(file.recoveryKey, signedIssuer({ ...file, cluster: "" }));
  } catch {
    return false;
  }
}

function fieldsOf(text: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new Error("it is no JSON");
  }
  return typeof value === "object" && value !== null ? { ...value } : {};
}
