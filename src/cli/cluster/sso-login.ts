/** Signs in through the browser, which returns to a port of this machine (RFC 8252, section 7.3). */

import { once } from "node:events";
import { createServer } from "node:http";
import { messageOf } from "../../base/message-of.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { allSignedIn } from "../../client/remote/signed-in.js";
import { atAnyNode, providerOf, type SignInStarted, startSignIn } from "../../client/sso/code-flow.js";
import { CALLBACK_PATH } from "../../credentials/provider.js";
import { fingerprintOf } from "../../credentials/tokens.js";
import { askForFingerprint } from "../../transport/libp2p/redeem-token.js";
import { confirm } from "../output/confirm.js";
import { openBrowser } from "../output/open-browser.js";
import { standardError } from "../output/standard-streams.js";

const WAIT_MS = 10 * 60_000;

/** `given` is the cluster's fingerprint. Throws a {@link CommandError}. */
export async function signInWithSso(address: string, given: string | undefined): ReturnType<SignInStarted["finish"]> {
  const cluster = { addresses: [address], fingerprint: given ?? (await trustedFingerprint(address)) };
  const provider = await providerOf(cluster);
  const redirectUri = `http://localhost:${provider.cliPort}/${CALLBACK_PATH}`;
  const client = { id: provider.cliClientId, secret: provider.cliClientSecret, redirectUri };
  const started = await startSignIn(cluster, provider, client);
  const server = createServer();
  await once(server.listen(provider.cliPort, "127.0.0.1"), "listening").catch((cause: unknown) => {
    const problem = `cannot listen on port ${provider.cliPort}, to which the browser returns`;
    throw usageError(`${problem}; end the program that uses it`, cause);
  });
  standardError().write(`To sign in, open this address in a browser on this machine:\n${started.url}\n`);
  if (standardError().isTTY === true) openBrowser(started.url);
  return await new Promise<Awaited<ReturnType<SignInStarted["finish"]>>>((resolve, reject) => {
    setTimeout(() => reject(new CommandError(EXIT.unreachable, "nobody signed in for ten minutes")), WAIT_MS).unref();
    server.on("request", async ({ url = "" }, response) => {
      const query = new URLSearchParams(url.split("?")[1]);
      response.setHeader("Content-Type", "text/plain; charset=utf-8").setHeader("X-Content-Type-Options", "nosniff");
      if (query.get("state") !== started.state) {
        response.writeHead(400).end("This is not the sign-in that logmr is waiting for.\n");
        return;
      }
      const finished = started.finish(query);
      const text = await finished.then(() => "You are signed in to logmr, and can close this tab.", messageOf);
      response.end(`${text}\n`, () => resolve(finished));
    });
  }).finally(() => server.close().closeAllConnections());
}

/** Without a token, nothing else shows that the node belongs to the right cluster. */
async function trustedFingerprint(address: string): Promise<string> {
  const fingerprint = await atAnyNode({ addresses: [address] }, askForFingerprint);
  const isKnown = allSignedIn().some(
    ({ issuer, isSuperseded }) => !isSuperseded && fingerprintOf(issuer) === fingerprint,
  );
  if (isKnown) return fingerprint;
  const warning = `${address} has the fingerprint ${fingerprint}. Compare it with that of logmr cluster sso show.`;
  if (process.stdin.isTTY === true && (await confirm(warning))) return fingerprint;
  throw usageError(`${warning} If they are the same, pass it as --fingerprint`);
}
