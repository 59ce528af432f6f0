/** Renews the user's certificate, if its token allowed that. */

import { ClusterClient, ClusterService } from "../../generated/logmr/v1/cluster.js";
import { callMethod } from "../../transport/grpc/call-method.js";
import { CLIENT_CHANNEL_OPTIONS } from "../../transport/grpc/channel.js";
import { grpcTarget } from "../../transport/grpc/node-address.js";
import { channelSecurity } from "../../transport/grpc/secure-channel.js";
import { canSave, type SignedIn, saveCertificate } from "./signed-in.js";

const TIMEOUT_MS = 5000;
/** A certificate's times are whole seconds. */
const PRECISION_MS = 1000;

/** Whether half of the certificate's life has passed, and a new one would last longer. */
export function isDue({ renewal, expiresAt }: SignedIn): boolean {
  if (typeof renewal !== "object") return false;
  const expiresMs = expiresAt.getTime();
  return expiresMs - Date.now() < renewal.validMs / 2 && expiresMs + PRECISION_MS < renewal.untilMs;
}

/** Resolves with whether a new certificate was saved. Otherwise the next command tries again. */
export async function renew(address: string, signedIn: SignedIn): Promise<boolean> {
  if (!canSave()) return false;
  const { credentials, options } = channelSecurity(signedIn);
  const client = new ClusterClient(grpcTarget(address), credentials, { ...CLIENT_CHANNEL_OPTIONS, ...options });
  const { certificate } = await callMethod(client, ClusterService.renewCertificate, {}, TIMEOUT_MS).catch(() => ({
    certificate: undefined,
  }));
  client.close();
  return certificate !== undefined && saveCertificate(signedIn, certificate);
}
