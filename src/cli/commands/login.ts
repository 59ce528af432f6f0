/** `logmr login`: exchanges a token or a single sign-on for a certificate, which later commands use automatically. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { Command, Option } from "commander";
import { isHostPort } from "../../base/host-port.js";
import { shellWord } from "../../base/shell-word.js";
import { configDirectory } from "../../client/config-directory.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { withNode } from "../../client/remote/connect.js";
import { type SignedIn, saveSignedIn, signedInOf } from "../../client/remote/signed-in.js";
import { type Credential, newUserKey, serverName } from "../../credentials/certificates.js";
import { AdmissionError } from "../../credentials/handshake.js";
import { decodeToken } from "../../credentials/tokens.js";
import { platform } from "../../runtime/platform.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { grpcCandidates } from "../../transport/grpc/node-address.js";
import { tokenProblem } from "../../transport/grpc/node-problem.js";
import { signIn } from "../../transport/libp2p/redeem-token.js";
import { reachedAddress } from "../cluster/login-address.js";
import { fingerprintOption } from "../options/fingerprint-option.js";
import { userZone } from "../options/user-zone.js";
import { localTimeText } from "../output/local-times.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

interface LoginFlags {
  readonly token?: string;
  readonly sso?: boolean;
  readonly fingerprint?: string;
  readonly files?: string;
  readonly grpc?: string;
}

export function loginCommand(): Command {
  return new Command("login")
    .argument("<host:port>", "the peer-to-peer address of a node")
    .option("--token <token>", "redeem this token from logmr cluster token --user NAME")
    .addOption(new Option("--sso", "sign in with the cluster's identity provider, in a browser").conflicts("token"))
    .addOption(fingerprintOption().conflicts("token"))
    .option("--grpc <host:port>", "reach the node's gRPC port at this address, if it is forwarded")
    .option("--files <dir>", "write ca.pem, cert.pem and key.pem to this directory instead of signing in")
    .action(runLogin);
}

async function runLogin(
  address: string,
  { token, sso, fingerprint, files, grpc: forwarded }: LoginFlags,
): Promise<void> {
  if (token === undefined && sso !== true) throw usageError("pass --token TOKEN or --sso");
  if (!isHostPort(address)) throw usageError(`${JSON.stringify(address)} is not HOST:PORT, such as 10.0.0.5:7400`);
  if (forwarded !== undefined && !isHostPort(forwarded))
    throw usageError(`--grpc ${JSON.stringify(forwarded)} is not HOST:PORT, such as localhost:17401`);
  // A token can be redeemed only once, so this check comes first.
  const directory = files ?? configDirectory();
  const exposure = platform.exposureIn(directory);
  if (exposure !== undefined) throw usageError(`cannot save credentials: ${directory} ${exposure}`);
  const { credential, grpc } =
    token === undefined
      ? await (await import("../cluster/sso-login.js")).signInWithSso(address, fingerprint)
      : await redeem(address, token);
  const signedIn = signedInOf(credential);
  if (files !== undefined) {
    if (typeof signedIn.renewal === "object")
      printNotes(["warning: the token's --renew-for has no effect with --files; use a token with a longer --valid"]);
    standardOutput().write(writeFiles(files, signedIn, forwarded ?? grpc));
    return;
  }
  const candidates = forwarded === undefined ? grpcCandidates(address, grpc) : [forwarded];
  // The token is spent, so the credentials are saved before anything can be interrupted.
  saveSignedIn(signedIn.cluster, credential, [grpc], candidates[0]);
  const tried = [...new Set(forwarded === undefined ? [grpc, ...candidates] : candidates)];
  const reached = await reachedAddress(tried, signedIn);
  if (reached === undefined) {
    const remedy =
      "Open that port. If it is forwarded, pass its address to each command with --node or LOGMR_NODE, or sign in again with --grpc HOST:PORT";
    printNotes([`warning: the node's gRPC port does not respond at ${tried.join(" or ")}. ${remedy}`]);
  } else {
    if (reached !== grpc) saveSignedIn(signedIn.cluster, credential, [grpc], reached, true);
    // Listing the members also saves their addresses. It fails for a user who has only the metrics role.
    await withNode(reached, (client) => client.members()).catch(() => undefined);
  }
  standardOutput().write(
    `Signed in to ${signedIn.cluster} as ${signedIn.name} ${termOf(signedIn)}: ${signedIn.rights}.\n`,
  );
}

async function redeem(
  address: string,
  text: string,
): Promise<{ readonly credential: Credential; readonly grpc: string }> {
  const token = decodeToken(text);
  if (token === undefined) throw usageError("--token is not valid; a token starts with logmr-join-");
  const { key, publicKey } = newUserKey();
  const { certificate, issuer, grpc } = await signIn(address, token, publicKey).catch(async (error: unknown) => {
    const reason = error instanceof AdmissionError ? error.message : await tokenProblem(address, error);
    throw new CommandError(EXIT.unreachable, `cannot sign in at ${address}: ${reason}`, error);
  });
  return { credential: { key, certificate, issuer }, grpc };
}

function termOf({ expiresAt, renewal }: SignedIn): string {
  const [day = "", time = ""] = localTimeText(expiresAt.toISOString(), userZone()).split(" ");
  if (renewal === "sso") return `until ${day} ${time.slice(0, "14:02".length)} ${userZone() ?? "UTC"}`;
  return `until ${day}${renewal ? `, renewed by use until ${new Date(renewal.untilMs).toISOString().split("T")[0]}` : ""}`;
}

/** Writes the PEM files and returns instructions for configuring a TLS client. */
function writeFiles(directory: string, { certificate, key, issuer, cluster, name }: SignedIn, grpc: string): string {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const contents = { "ca.pem": issuer, "cert.pem": certificate, "key.pem": key };
  for (const [file, text] of Object.entries(contents)) replaceFile(join(directory, file), text, 0o600);
  return (
    `Wrote ca.pem, cert.pem and key.pem for ${name} to ${shellWord(directory)}.\n` +
    `The gRPC address is ${grpc}. The TLS server name of every node is ${serverName(cluster)}.\n`
  );
}
