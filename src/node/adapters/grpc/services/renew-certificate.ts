/** Handles `Cluster.RenewCertificate`. The gate has just checked the certificate's issuer, expiry and revocation. */

import { X509Certificate } from "node:crypto";
import { status } from "@grpc/grpc-js";
import { issueUserCertificate, principalOf } from "../../../../credentials/certificates.js";
import type { ClusterServer } from "../../../../generated/logmr/v1/cluster.js";
import { refusal } from "../../../../wire/error-details.js";
import type { Trust } from "../../../security/trust.js";

/** The new certificate has the same key, rights and revocation count. */
export const renewalHandler =
  (trust: Trust | undefined): ClusterServer["renewCertificate"] =>
  async (call, callback) => {
    const { raw } = call.getAuthContext().sslPeerCertificate ?? {};
    const old = raw && new X509Certificate(raw);
    const user = old && principalOf(old);
    const renewal = user?.kind === "user" ? user.renewal : undefined;
    const validMs = typeof renewal === "object" ? Math.min(renewal.validMs, renewal.untilMs - Date.now()) : 0;
    if (trust === undefined || old === undefined || user?.kind !== "user" || validMs <= 0) {
      const problem = "this certificate cannot be renewed; sign in again";
      return callback(refusal(status.FAILED_PRECONDITION, problem, { reason: "NOT_RENEWABLE" }));
    }
    const publicKey = old.publicKey.export({ type: "spki", format: "pem" }).toString();
    callback(null, { certificate: await issueUserCertificate(trust.file, user, publicKey, validMs) });
  };
