/** Identifies the node behind a gRPC port, over a fresh connection. */

import type { Credential } from "../../../../credentials/certificates.js";
import {
  ExchangeClient,
  ExchangeService,
  type NodeProcess,
  type WhoResponse,
} from "../../../../generated/logmr/v1/exchange.js";
import { callMethod } from "../../../../transport/grpc/call-method.js";
import { channelSecurity } from "../../../../transport/grpc/secure-channel.js";
import { OWN_CONNECTION } from "./dialer.js";

/** Generous, because this check is for blocked ports: a busy node is slow, and SWIM detects dead nodes. */
const WHO_TIMEOUT_MS = 10_000;

/** Returns undefined if there is no response. */
export function identityAt(
  address: string,
  credential: Credential | undefined,
  twin?: NodeProcess,
): Promise<WhoResponse | undefined> {
  const { credentials, options: names } = channelSecurity(credential);
  const client = new ExchangeClient(address, credentials, { ...OWN_CONNECTION, ...names });
  return callMethod(client, ExchangeService.who, { twin }, WHO_TIMEOUT_MS)
    .catch(() => undefined)
    .finally(() => client.close());
}
