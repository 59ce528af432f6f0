import { constants, X509Certificate } from "node:crypto";
import { checkServerIdentity, type SecureContextOptions } from "node:tls";
import { type Credential, holderOf, serverName } from "./certificates.js";

/** What clients, and servers of TLS, are opened with. */
export const secureContextOf = ({ certificate, key, issuer }: Credential): SecureContextOptions => ({
  ...{ cert: certificate, key, ca: issuer, minVersion: "TLSv1.3" },
  // A session that goes on later would outlive its certificate.
  secureOptions: constants.SSL_OP_NO_TICKET,
});

interface ServerCheck {
  readonly servername: string;
  readonly checkServerIdentity: typeof checkServerIdentity;
}

/** What a client checks of a server: that it is a node of the credential's cluster, whatever the address. */
export function serverCheck({ certificate }: Credential): ServerCheck {
  const servername = serverName(holderOf(new X509Certificate(certificate))?.cluster ?? "");
  return { servername, checkServerIdentity: (_host, shown) => checkServerIdentity(servername, shown) };
}
