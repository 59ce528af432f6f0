/** A pass is the issuer's signature over a peer id: libp2p proves the id, and the pass that it belongs to the cluster. */

import { createPrivateKey, sign, verify, X509Certificate } from "node:crypto";
import type { NodeId } from "../../base/ids.js";
import type { ClusterFile } from "./cluster-file.js";

/** Base64url. */
export const passFor = ({ issuerKey }: Pick<ClusterFile, "issuerKey">, id: NodeId): string =>
  sign("sha256", signedBytes(id), createPrivateKey(issuerKey)).toString("base64url");

/** Whether the issuer, a certificate in PEM, has signed the pass for this id. */
export const isPassFor = (issuer: string, id: NodeId, pass: string): boolean =>
  verify("sha256", signedBytes(id), new X509Certificate(issuer).publicKey, Buffer.from(pass, "base64url"));

const signedBytes = (id: NodeId): Buffer => Buffer.from(`logmr pass\n${id}`);
