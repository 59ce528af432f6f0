import { constants, X509Certificate } from "node:crypto";
import { checkServerIdentity, type SecureContextOptions } from "node:tls";
import { type Credential, principalOf, serverName } from "./certificates.js";

/** TLS options for both clients and servers. */
export const secureContextOf = ({ certificate, key, issuer }: Credential): SecureContextOptions => ({
  cert: certificate,
  key,
  ca: issuer,
  minVersion: "TLSv1.3",
  // A resumed session could outlive its certificate.
  secureOptions: constants.SSL_OP_NO_TICKET,
});

interface ServerCheck {
  readonly servername: string;
  readonly checkServerIdentity: typeof checkServerIdentity;
}

/** Makes a client verify that the server is a node of the credential's cluster, regardless of its address. */
export function serverCheck({ certificate }: Credential): ServerCheck {
  const servername = serverName(principalOf(new X509Certificate(certificate))?.cluster ?? "");
  return { servername, checkServerIdentity: (_host, shown) => checkServerIdentity(servername, shown) };
}
