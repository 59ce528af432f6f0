/** What is behind a port that speaks TLS: of which cluster it is, and whether it serves who asks. */

import { X509Certificate } from "node:crypto";
import { connect } from "node:tls";
import { parseHostPort } from "../../../base/host-port.js";
import { type Credential, holderOf, issuerNumberOf } from "../../security/certificates.js";
import { secureContextOf, serverCheck } from "../../security/secure-context.js";
import { SETTINGS_FRAME } from "./greeting.js";

/** As for a node that is asked in plain text. */
const TIMEOUT_MS = 15_000;

export type SecureGreeting =
  /** A node of this cluster takes calls. */
  | { readonly kind: "ready"; readonly cluster: string }
  /** It is of the cluster that it names, or says so, and does not take this certificate or has another issuer. */
  | { readonly kind: "refused"; readonly cluster: string; readonly issuerNumber: number }
  | { readonly kind: "stranger" };

/** Without a credential it learns the cluster alone. `signal` ends it as a stranger. */
export function greetSecurely(
  address: string,
  credential: Credential | undefined,
  signal: AbortSignal,
): Promise<SecureGreeting> {
  return new Promise((resolve) => {
    let cluster: string | undefined;
    let issuerNumber = Number.NaN;
    const security = credential === undefined ? {} : { ...secureContextOf(credential), ...serverCheck(credential) };
    const options = { ...parseHostPort(address), ...security, ALPNProtocols: ["h2"], rejectUnauthorized: false };
    const socket = connect(options, () => {
      // These are only claims unless the socket is authorized.
      const { raw } = socket.getPeerCertificate();
      const certificate = raw && new X509Certificate(raw);
      const holder = certificate && holderOf(certificate);
      if (holder?.kind === "node") [cluster, issuerNumber] = [holder.cluster, issuerNumberOf(certificate)];
      if (cluster === undefined || credential === undefined || !socket.authorized) end();
    });
    const timeout = setTimeout(() => end(), TIMEOUT_MS);
    const end = (greeting?: SecureGreeting): void => {
      clearTimeout(timeout);
      signal.removeEventListener("abort", onAbort);
      socket.destroy();
      resolve(greeting ?? (cluster === undefined ? { kind: "stranger" } : { kind: "refused", cluster, issuerNumber }));
    };
    const onAbort = (): void => end({ kind: "stranger" });
    signal.addEventListener("abort", onAbort);
    // A server takes or refuses a certificate after the client has everything that it needs: its first frame tells.
    socket.once("data", (bytes) => {
      if (cluster !== undefined && bytes[3] === SETTINGS_FRAME) end({ kind: "ready", cluster });
      else end();
    });
    socket.once("close", () => end());
    socket.on("error", () => end());
  });
}
