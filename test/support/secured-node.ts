/** Cluster credentials without processes, for tests of listeners and callers. */

import { generateKeyPairSync } from "node:crypto";
import { nodeId } from "../../src/base/ids.js";
import { type Credential, issueUserCertificate, type UserPrincipal } from "../../src/credentials/certificates.js";
import type { ClusterFile } from "../../src/credentials/cluster-file.js";
import { openTrust, saveClusterFile, type Trust } from "../../src/node/security/trust.js";
import { removeDirectory, temporaryDirectory } from "./directories.js";

const directories: string[] = [];

/** The credentials of a node with this name. */
export async function trustOf(file: ClusterFile, node: string): Promise<Trust> {
  const dataDir = temporaryDirectory("trust");
  directories.push(dataDir);
  saveClusterFile(dataDir, file);
  const trust = await openTrust(dataDir, nodeId(node));
  if (trust === undefined) throw new Error("there is a cluster file, and no trust");
  return trust;
}

export function removeTrusts(): void {
  for (const directory of directories.splice(0)) removeDirectory(directory);
}

type Person = Pick<UserPrincipal, "roles"> & Partial<Pick<UserPrincipal, "name" | "sources" | "count" | "maxJobs">>;

/** A user credential, valid for an hour unless `validMs` is given. */
export async function credentialOf(file: ClusterFile, person: Person, validMs = 3_600_000): Promise<Credential> {
  const { privateKey, publicKey } = generateKeyPairSync("ec", {
    namedCurve: "P-256",
    publicKeyEncoding: { type: "spki", format: "pem" },
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
  });
  const user = { name: "ada", sources: ["web"], count: 0, ...person };
  const certificate = await issueUserCertificate(file, user, publicKey, validMs);
  return { certificate, key: privateKey, issuer: file.issuer };
}
