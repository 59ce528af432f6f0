/** Creates the credentials for a secured test cluster. */

import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Credential, issueUserCertificate } from "../../../src/credentials/certificates.js";
import { encodeClusterFile, makeCluster } from "../../../src/credentials/cluster-file.js";

export interface ArenaCredentials {
  /** Path of the file for `--trust`. */
  readonly trust: string;
  readonly client: Credential;
}

export const CHAOS_USER = "chaos";

const VALID_MS = 24 * 60 * 60 * 1_000;

export async function makeCredentials(directory: string): Promise<ArenaCredentials> {
  const { file } = await makeCluster();
  const trust = join(directory, "cluster.json");
  mkdirSync(directory, { recursive: true });
  writeFileSync(trust, encodeClusterFile(file), { mode: 0o600 });
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const user = { name: CHAOS_USER, count: 0, roles: ["admin"], sources: "all" } as const;
  const spki = publicKey.export({ type: "spki", format: "pem" }).toString();
  const certificate = await issueUserCertificate(file, user, spki, VALID_MS);
  const key = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  return { trust, client: { certificate, key, issuer: file.issuer } };
}
