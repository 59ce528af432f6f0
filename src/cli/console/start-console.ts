/** Starts the server of the web console, for `logmr ui` and `logmr demo`. */

import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { InvalidArgumentError, Option } from "commander";
import { formatHostPort, type HostPort, isHostPort, isLoopback, parseHostPort } from "../../base/host-port.js";
import { messageOf } from "../../base/message-of.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { serveConsole } from "../../console/server.js";
import { SignIn } from "../../console/sign-in/sign-in.js";
import { withUsableWildcard } from "../../runtime/host-addresses.js";
import { readInputFile } from "../options/read-named-file.js";
import { openBrowser } from "../output/open-browser.js";
import { printNotes } from "../output/result-notes.js";
import { standardError, standardOutput } from "../output/standard-streams.js";
import { openScope, type ScopeFlags } from "./open-scope.js";
import { type SsoFlags, ssoOptionsOf } from "./open-sign-in.js";
import { tokenOf } from "./token.js";

export interface ConsoleFlags extends ScopeFlags, SsoFlags {
  readonly listen?: HostPort;
  readonly tokenFile?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly url?: URL;
  /** False with `--no-open`. */
  readonly open: boolean;
}

const DEFAULT_ADDRESS: HostPort = { host: "127.0.0.1", port: 7403 };
/** Canceling a job can hang if the node is unhealthy. */
const EXIT_WAIT_MS = 2_000;

export const listenOption = (): Option =>
  new Option("--listen <host:port>", "listen on this address (default: 127.0.0.1:7403, or a free port)").argParser(
    hostPort,
  );

export const tokenFileOption = (): Option =>
  new Option("--token-file <file>", "use the token in this file, which is created if needed (default: a random token)");

export const noOpenOption = (): Option => new Option("--no-open", "do not open a browser");

export interface StartedConsole {
  /** The address to print. It includes the token, unless that is in a file. */
  readonly url: string;
  /** `HOST:PORT` of the listener. */
  readonly listen: string;
  readonly closed: Promise<unknown>;
}

/** Serves until SIGINT or SIGTERM ends the process. On a terminal, opens a browser. Throws a {@link CommandError}. */
export async function startConsole(inputs: readonly string[], flags: ConsoleFlags): Promise<StartedConsole> {
  const { listen: address = DEFAULT_ADDRESS, tokenFile } = flags;
  const { host } = address;
  const tls = readTls(flags);
  const sso = ssoOptionsOf(inputs, flags);
  const hasToken = sso === undefined || tokenFile !== undefined;
  const token = hasToken ? tokenOf(tokenFile, !isLoopback(host) || flags.url !== undefined) : undefined;
  const scope = await openScope("ui", inputs, flags, hasToken);
  const server = tls === undefined ? createServer() : createTlsServer(tls);
  const port = await listen(server, await withUsableWildcard(address), flags.listen === undefined && sso === undefined);
  const reachable = formatHostPort({ host: host === "0.0.0.0" || host === "::" ? "localhost" : host, port });
  const base = flags.url?.href ?? `${tls === undefined ? "http" : "https"}://${reachable}/`;
  const signIn = sso && new SignIn({ ...sso, url: base });
  const cancelJobs = serveConsole(server, { token, host, publicUrl: flags.url, scope, signIn });
  const exit = (): void => void Promise.race([cancelJobs(), sleep(EXIT_WAIT_MS)]).then(() => process.exit(EXIT.done));
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, exit);
  signIn?.providerHost().catch((error: unknown) => warn(`nobody can sign in yet: ${messageOf(error)}`));
  const signedIn = token === undefined ? base : `${base}#token=${encodeURIComponent(token)}`;
  // The token of a file outlives this process, so it must not end up in a service's log.
  const url = tokenFile === undefined ? signedIn : base;
  if (tls === undefined && !isLoopback(host) && flags.url?.protocol !== "https:") {
    warn("the token and the logs are sent unencrypted; pass --tls-cert, or use an HTTPS proxy with --url");
  }
  if (standardOutput().isTTY === true && flags.open) openBrowser(signedIn);
  // Unlike `once`, this ignores the errors that leave the server listening.
  const closed = new Promise((resolve) => server.once("close", resolve));
  return { url, listen: formatHostPort({ host, port }), closed };
}

/** Returns the port. With `mayMove`, a port that is in use is replaced by a free one. */
async function listen(server: Server, address: HostPort, mayMove: boolean): Promise<number> {
  try {
    await once(server.listen(address), "listening");
  } catch (cause) {
    if (mayMove) return await listen(server, { ...address, port: 0 }, false);
    const reason = cause instanceof Error && "code" in cause ? cause.code : cause;
    const problem = `cannot listen on ${formatHostPort(address)}: ${reason}`;
    throw usageError(`${problem}; choose another address with --listen`, cause);
  }
  const bound = server.address();
  return typeof bound === "object" && bound !== null ? bound.port : address.port;
}

function readTls({ tlsCert, tlsKey }: ConsoleFlags): { readonly cert: Buffer; readonly key: Buffer } | undefined {
  if (tlsCert === undefined && tlsKey === undefined) return undefined;
  if (tlsCert === undefined || tlsKey === undefined) throw usageError("--tls-cert and --tls-key must be used together");
  const tls = { cert: readInputFile(tlsCert), key: readInputFile(tlsKey) };
  try {
    createSecureContext(tls);
  } catch (cause) {
    throw usageError(`${tlsCert} and ${tlsKey} are not a PEM certificate and its key`, cause);
  }
  return tls;
}

function hostPort(text: string): HostPort {
  if (isHostPort(text)) return parseHostPort(text);
  throw new InvalidArgumentError("Expected HOST:PORT, such as 127.0.0.1:7403 or 0.0.0.0:7403.");
}

/** The ready line is JSON, and a container's log has both streams. Plain text would make its format mixed. */
function warn(message: string): void {
  if (standardError().isTTY === true) printNotes([message]);
  else standardError().write(`${JSON.stringify({ level: "warn", msg: message })}\n`);
}
