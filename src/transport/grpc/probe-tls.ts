/** Probes a TLS port to find out which cluster it belongs to and whether it accepts a credential. */

import { X509Certificate } from "node:crypto";
import { connect } from "node:tls";
import { parseHostPort } from "../../base/host-port.js";
import { type Credential, issuerNumberOf, principalOf } from "../../credentials/certificates.js";
import { secureContextOf, serverCheck } from "../../credentials/secure-context.js";
import { SETTINGS_FRAME } from "./probe-port.js";

/** The same as for a plaintext probe. */
const TIMEOUT_MS = 15_000;
/** Limits how long an unauthenticated peer can hold a connection to a node. Node's default is 120 s. */
export const HANDSHAKE_TIMEOUT_MS = 5_000;

export type TlsProbeResult =
  /** Both sides accepted each other's certificates. */
  | { readonly kind: "ready"; readonly cluster: string }
  /** The server claims to belong to `cluster`, but one side did not accept the other's certificate. */
  | { readonly kind: "refused"; readonly cluster: string; readonly issuerNumber: number }
  /** A node of `cluster` completed the handshake, and then timed out. */
  | { readonly kind: "silent"; readonly cluster: string }
  /** `isLate`: the handshake timed out, or ended so late that an overloaded node may have closed the connection. */
  | { readonly kind: "unrecognized"; readonly isLate?: true };

/** Without a credential, only determines the cluster. Aborting `signal` resolves as `unrecognized`. */
export function probeTls(
  address: string,
  credential: Credential | undefined,
  signal: AbortSignal,
): Promise<TlsProbeResult> {
  return new Promise((resolve) => {
    let cluster: string | undefined;
    let issuerNumber = Number.NaN;
    const security = credential === undefined ? {} : { ...secureContextOf(credential), ...serverCheck(credential) };
    const options = { ...parseHostPort(address), ...security, ALPNProtocols: ["h2"], rejectUnauthorized: false };
    const socket = connect(options, () => {
      // These are only claims unless the socket is authorized.
      const { raw } = socket.getPeerCertificate();
      const certificate = raw && new X509Certificate(raw);
      const holder = certificate && principalOf(certificate);
      if (holder?.kind === "node") [cluster, issuerNumber] = [holder.cluster, issuerNumberOf(certificate)];
      if (cluster === undefined || credential === undefined || !socket.authorized) end();
    });
    const onLate = (): void =>
      end(cluster === undefined ? { kind: "unrecognized", isLate: true } : { kind: "silent", cluster });
    const timeout = setTimeout(onLate, TIMEOUT_MS);
    const end = (result?: TlsProbeResult): void => {
      clearTimeout(timeout);
      signal.removeEventListener("abort", onAbort);
      socket.destroy();
      resolve(
        result ?? (cluster === undefined ? { kind: "unrecognized" } : { kind: "refused", cluster, issuerNumber }),
      );
    };
    const onAbort = (): void => end({ kind: "unrecognized" });
    signal.addEventListener("abort", onAbort);
    // In TLS 1.3 the server checks the client's certificate after the client's handshake completes, so wait for a
    // frame.
    socket.once("data", (bytes) => {
      if (cluster !== undefined && bytes[3] === SETTINGS_FRAME) end({ kind: "ready", cluster });
      else end();
    });
    // A node also closes a connection whose handshake is too slow, whatever the certificate.
    const lateAtMs = performance.now() + HANDSHAKE_TIMEOUT_MS;
    const onClosed = (): void => (performance.now() >= lateAtMs ? onLate() : end());
    socket.once("close", onClosed).on("error", onClosed);
  });
}
