/** gRPC credentials for a secured cluster: mutual TLS 1.3 with certificates from the cluster's issuer. */

import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { type ChannelCredentials, type ChannelOptions, credentials } from "@grpc/grpc-js";
import type { NodeId } from "../../base/ids.js";
import { type Credential, principalOf } from "../../credentials/certificates.js";
import { secureContextOf, serverCheck } from "../../credentials/secure-context.js";

export interface ChannelSecurity {
  readonly credentials: ChannelCredentials;
  readonly options: ChannelOptions;
}

/**
 * Uses plaintext if there is no credential. Otherwise the server must be a node of the credential's cluster and, if
 * `node` is given, must have that id.
 */
export function channelSecurity(credential: Credential | undefined, node?: NodeId): ChannelSecurity {
  if (credential === undefined) return { credentials: credentials.createInsecure(), options: {} };
  const { servername, checkServerIdentity } = serverCheck(credential);
  const verifyServer: typeof checkServerIdentity = (host, certificate) =>
    checkServerIdentity(host, certificate) ?? (node === undefined ? undefined : checkNodeId(certificate.raw, node));
  const context = createSecureContext(secureContextOf(credential));
  return {
    credentials: credentials.createFromSecureContext(context, { checkServerIdentity: verifyServer }),
    options: { "grpc.ssl_target_name_override": servername, "grpc.default_authority": servername },
  };
}

function checkNodeId(certificate: Buffer, expected: NodeId): Error | undefined {
  const holder = principalOf(new X509Certificate(certificate));
  if (holder?.kind === "node" && holder.id === expected) return undefined;
  return new Error(`expected node ${expected}, but a different node responded`);
}
