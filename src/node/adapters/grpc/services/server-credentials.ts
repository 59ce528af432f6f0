import { ServerCredentials } from "@grpc/grpc-js";
import { secureContextOf } from "../../../../credentials/secure-context.js";
import { HANDSHAKE_TIMEOUT_MS } from "../../../../transport/grpc/probe-tls.js";
import type { Trust } from "../../../security/trust.js";

/** Requires a client certificate. A new issuer applies to subsequent connections. */
export class NodeServerCredentials extends ServerCredentials {
  constructor(trust: Trust) {
    const always = { requestCert: true, rejectUnauthorized: true, handshakeTimeout: HANDSHAKE_TIMEOUT_MS };
    super(always, secureContextOf(trust.credential));
    trust.onRenewed(() => this.updateSecureContextOptions(secureContextOf(trust.credential)));
  }

  override _equals(other: ServerCredentials): boolean {
    return this === other;
  }
}
