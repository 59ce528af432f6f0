/** Sign-in at providers with quirks, and requests through a proxy. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { SignJWT } from "jose";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startSecuredCluster } from "../../support/console-process.js";
import { CLIENT_FILE, freePort, Processes, runClient } from "../../support/node-process.js";
import { newSigningKey } from "../../support/servers/identity-provider.js";
import { environment } from "../../support/spawn-node.js";

interface Quirks {
  readonly settings?: string;
  readonly email?: string;
  readonly backdatedSeconds?: number;
  readonly offered?: readonly string[];
  readonly needsBasic?: boolean;
}

/** 127.0.0.1, in a spelling that is not exempt from the proxy. */
const HOST = "::ffff:7f00:1";
const processes = new Processes();
const at = (name: string): string => join(processes.directory, name);
const admin = (...words: string[]) => runClient([...words, "--data-dir", at("data-one")]);
const user: NodeJS.ProcessEnv = { XDG_CONFIG_HOME: at("laptop"), XDG_DATA_HOME: at("none") };
const key = await newSigningKey("only");
const servers: Server[] = [];
const tunnelPorts = new Set<number | undefined>();
/** The paths that were requested through the proxy. */
const proxied = new Set<string | undefined>();
let [issuer, node] = ["", ""];
let quirks: Quirks = {};

async function listen(server: Server): Promise<number> {
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** The authorization code is the nonce. */
async function respond(request: IncomingMessage): Promise<object> {
  const { email = "ada@example.com", backdatedSeconds = 0, offered, needsBasic = false } = quirks;
  if (tunnelPorts.has(request.socket.remotePort)) proxied.add(request.url);
  if (request.url === "/keys") return { keys: [{ kty: "RSA", kid: key.kid, n: key.jwk.n, e: key.jwk.e }] };
  if (request.url === "/user") return { sub: "1", email, email_verified: true };
  if (request.url !== "/token")
    return {
      issuer,
      authorization_endpoint: `${issuer}/auth`,
      token_endpoint: `${issuer}/token`,
      jwks_uri: `${issuer}/keys`,
      userinfo_endpoint: `${issuer}/user`,
      token_endpoint_auth_methods_supported: offered,
    };
  const form = new URLSearchParams(await text(request));
  const isKnown = needsBasic
    ? request.headers.authorization === `Basic ${btoa("cli:s")}`
    : form.get("client_secret") === "s";
  if (!isKnown) return { error: "invalid_client" };
  const iat = Math.floor(Date.now() / 1000) - backdatedSeconds;
  const token = new SignJWT({ iss: issuer, aud: "cli", sub: "1", nonce: form.get("code"), iat, exp: iat + 3600 });
  return {
    token_type: "Bearer",
    access_token: "a",
    id_token: await token.setProtectedHeader({ alg: "RS256", kid: key.kid }).sign(key.privateKey),
  };
}

beforeAll(async () => {
  const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=sso -addext subjectAltName=IP:${HOST},IP:127.0.0.1`;
  execFileSync("openssl", [...request.split(" "), "-keyout", at("key.pem"), "-out", at("cert.pem")], {
    stdio: "ignore",
  });
  const tls = { key: readFileSync(at("key.pem")), cert: readFileSync(at("cert.pem")) };
  const port = await listen(
    createSecureServer(tls, async (received, response) => {
      const body = await respond(received);
      response.writeHead("error" in body ? 400 : 200, { "content-type": "application/json" }).end(JSON.stringify(body));
    }),
  );
  const proxy = createServer().on("connect", (_request, client) => {
    const tunnel = connect(port, "127.0.0.1", () => {
      tunnelPorts.add(tunnel.localPort);
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      client.pipe(tunnel).pipe(client);
    });
    for (const socket of [client, tunnel]) socket.on("error", () => undefined);
  });
  issuer = `https://[${HOST}]:${port}`;
  vi.stubEnv("https_proxy", `http://127.0.0.1:${await listen(proxy)}`);
  vi.stubEnv("no_proxy", "localhost");
  vi.stubEnv("NODE_EXTRA_CA_CERTS", at("cert.pem"));
  node = (await startSecuredCluster(processes, { one: [] })).nodes.one?.listen ?? "";
});

afterAll(async () => {
  vi.unstubAllEnvs();
  await processes.close();
  for (const server of servers) server.close().closeAllConnections();
});

/** Returns the text of the browser's last page, or the error of a command. */
async function signIn(given: Quirks, address = node, program = CLIENT_FILE): Promise<string> {
  quirks = given;
  proxied.clear();
  const port = await freePort();
  const client = `client_id: console\ncli_client_id: cli\ncli_client_secret: s\ncli_port: ${port}`;
  writeFileSync(
    at("sso.yaml"),
    `issuer: ${issuer}\n${client}\ngroups: {"@example.com": {roles: [read]}}\n${given.settings ?? ""}`,
  );
  const { stdout, stderr } = await admin("cluster", "sso", "apply", at("sso.yaml"));
  if (stderr !== "") return stderr;
  const flags = ["login", address, "--sso", "--fingerprint", /--fingerprint (\w+)/.exec(stdout)?.[1] ?? ""];
  const child = spawn(process.execPath, [program, ...flags], { env: { ...environment(), ...user } });
  processes.adopt(child);
  const ended = once(child, "exit");
  let last = "";
  for await (last of createInterface(child.stderr)) {
    if (!last.startsWith("https:")) continue;
    const query = new URL(last).searchParams;
    const page = await fetch(
      `http://127.0.0.1:${port}/sso/callback?state=${query.get("state")}&code=${query.get("nonce")}`,
    );
    return (await Promise.all([page.text(), ended]))[0];
  }
  return last;
}

test.each<[string, Quirks]>([
  ["Entra ID's backdated token and a clock that is ahead", { backdatedSeconds: 360 }],
  ["only basic authentication on offer", { offered: ["client_secret_basic"], needsBasic: true }],
  ["both methods on offer", { offered: ["client_secret_basic", "client_secret_post"] }],
  ["a client that is registered for one method", { settings: "client_auth: client_secret_basic", needsBasic: true }],
])("A person signs in with %s, and without the proxy", async (_, given) => {
  expect(await signIn(given)).toContain("You are signed in");
  expect([...proxied]).toEqual([]);
});

test("An address with an apostrophe signs in, and can be revoked", async () => {
  const email = "o'brien#ext#@example.com";
  expect(await signIn({ email })).toContain("You are signed in");
  expect((await runClient(["members"], user)).code).toBe(0);
  await admin("cluster", "revoke", email);
  expect((await runClient(["members"], user)).stderr).toContain("was revoked");
});

test("use_proxy sends every request to the provider through the proxy", async () => {
  expect(await signIn({ settings: "use_proxy: true" })).toContain("You are signed in");
  expect([...proxied].sort()).toEqual(["/.well-known/openid-configuration", "/keys", "/token", "/user"]);
});
