/** `logmr login`: exchanges a token for a certificate, which later commands use automatically. */

import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { formatHostPort, isHostPort, parseHostPort } from "../../base/host-port.js";
import { shellWord } from "../../base/shell-word.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { withNode } from "../../client/remote/connect.js";
import { saveSignedIn } from "../../client/remote/signed-in.js";
import { tokenProblem } from "../../node/adapters/grpc/node-problem.js";
import { signIn } from "../../node/adapters/libp2p/redeem-token.js";
import { AdmissionError } from "../../node/security/admission.js";
import { type Credential, principalOf, serverName, type UserPrincipal } from "../../node/security/certificates.js";
import { decodeToken } from "../../node/security/tokens.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { standardOutput } from "../output/standard-streams.js";

interface LoginFlags {
  readonly token: string;
  readonly files?: string;
}

export function loginCommand(): Command {
  return new Command("login")
    .description("sign in to a cluster with a token from logmr cluster token --user NAME")
    .argument("<host:port>", "the peer-to-peer address of the node that created the token")
    .requiredOption("--token <token>", "redeem this token")
    .option("--files <dir>", "write ca.pem, cert.pem and key.pem to this directory instead of signing in")
    .action(async (address: string, { token: text, files }: LoginFlags) => {
      const token = decodeToken(text);
      if (token === undefined)
        throw new CommandError(EXIT.usage, "--token is not valid; a token starts with logmr-join-");
      if (!isHostPort(address)) {
        throw new CommandError(EXIT.usage, `${JSON.stringify(address)} is not HOST:PORT, such as 10.0.0.5:7400`);
      }
      const { privateKey: key, publicKey } = generateKeyPairSync("ec", {
        namedCurve: "P-256",
        publicKeyEncoding: { type: "spki", format: "pem" },
        privateKeyEncoding: { type: "pkcs8", format: "pem" },
      });
      const answer = await signIn(address, token, publicKey).catch((error: unknown) => refuse(address, error));
      const certificate = new X509Certificate(answer.certificate);
      const principal = principalOf(certificate);
      if (principal?.kind !== "user")
        throw new CommandError(EXIT.failed, `${address} did not return a user certificate`);
      const credential = { key, certificate: answer.certificate, issuer: answer.issuer };
      if (files !== undefined) {
        standardOutput().write(writeFiles(files, credential, principal, answer.grpc));
        return;
      }
      const loginAddress = formatHostPort({ ...parseHostPort(answer.grpc), host: parseHostPort(address).host });
      saveSignedIn(principal.cluster, credential, [answer.grpc], loginAddress);
      // Listing the members also saves their addresses. It fails for a user who has only the metrics role.
      await withNode([...new Set([answer.grpc, loginAddress])].join(), (client) => client.members()).catch(
        () => undefined,
      );
      const until = new Date(certificate.validTo).toISOString().slice(0, 10);
      standardOutput().write(
        `Signed in to ${principal.cluster} as ${principal.name} until ${until}: ${permissionsText(principal)}.\n`,
      );
    });
}

/** For example, `read, submit; sources web`. */
const permissionsText = ({ roles, sources }: UserPrincipal): string =>
  `${roles.join(", ")}; ${sources === "all" ? "all sources" : `sources ${sources.join(", ")}`}`;

/** Writes the PEM files and returns instructions for configuring a TLS client. */
function writeFiles(directory: string, credential: Credential, { cluster, name }: UserPrincipal, grpc: string): string {
  const { certificate, key, issuer } = credential;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const contents = { "ca.pem": issuer, "cert.pem": certificate, "key.pem": key };
  for (const [file, text] of Object.entries(contents)) replaceFile(join(directory, file), text, 0o600);
  return (
    `Wrote ca.pem, cert.pem and key.pem for ${name} to ${shellWord(directory)}.\n` +
    `The gRPC address is ${grpc}. The TLS server name of every node is ${serverName(cluster)}.\n`
  );
}

async function refuse(address: string, error: unknown): Promise<never> {
  const reason = error instanceof AdmissionError ? error.message : await tokenProblem(address, error);
  throw new CommandError(EXIT.unreachable, `cannot sign in at ${address}: ${reason}`, error);
}
