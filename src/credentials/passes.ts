/** A pass is the issuer's signature of a peer id. libp2p authenticates the id, and the pass proves membership. */

import { createPrivateKey, sign, verify, X509Certificate } from "node:crypto";
import type { NodeId } from "../base/ids.js";
import type { ClusterFile } from "./cluster-file.js";

/** Returns the pass in base64url. */
export const passFor = ({ issuerKey }: Pick<ClusterFile, "issuerKey">, id: NodeId): string =>
  sign("sha256", signedBytes(id), createPrivateKey(issuerKey)).toString("base64url");

/** Verifies a pass against the issuer's certificate, given in PEM. */
export const isPassFor = (issuer: string, id: NodeId, pass: string): boolean =>
  verify("sha256", signedBytes(id), new X509Certificate(issuer).publicKey, Buffer.from(pass, "base64url"));

const signedBytes = (id: NodeId): Buffer => Buffer.from(`logmr pass\n${id}`);
