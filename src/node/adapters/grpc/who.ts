/** Asks who answers at a gRPC port, over a connection of its own. */

import { Metadata, type ServiceError } from "@grpc/grpc-js";
import { ExchangeClient, type WhoResponse } from "../../../generated/logmr/v1/exchange.js";
import type { Credential } from "../../security/certificates.js";
import { CHANNEL_OPTIONS } from "./channel.js";
import { channelSecurity } from "./secure-channel.js";

/** A busy node answers late, and SWIM finds a dead one: this is for ports that are closed. */
const WHO_TIMEOUT_MS = 10_000;

/** Otherwise grpc-js would take a connection that is open already. */
const OWN_CONNECTION = { ...CHANNEL_OPTIONS, "grpc.use_local_subchannel_pool": 1 };

/** Undefined where nobody answers, and from a node that cannot say it, as released ones. */
export function whoAt(address: string, credential: Credential | undefined): Promise<WhoResponse | undefined> {
  const { credentials, options: names } = channelSecurity(credential);
  const client = new ExchangeClient(address, credentials, { ...OWN_CONNECTION, ...names });
  const options = { deadline: Date.now() + WHO_TIMEOUT_MS };
  return new Promise((resolve) => {
    client.who({}, new Metadata(), options, (error: ServiceError | null, answer: WhoResponse) => {
      client.close();
      resolve(error === null ? answer : undefined);
    });
  });
}
