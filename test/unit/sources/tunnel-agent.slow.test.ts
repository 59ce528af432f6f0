/** HTTPS through a proxy that connects every tunnel to one local server. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createSecureServer, get } from "node:https";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, expect, test, vi } from "vitest";
import { httpGet, routeOf } from "../../../src/sources/objects/http-get.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("tunnel");
const names = "subjectAltName=DNS:logs.invalid,DNS:localhost,IP:127.0.0.1,IP:127.0.0.2";
const command = `req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=logs -addext ${names}`;
execFileSync("openssl", command.split(" "), { cwd: directory, stdio: "ignore" });
const [key, cert] = ["key", "cert"].map((name) => readFileSync(join(directory, name)));

const tunnels: Socket[] = [];
const server = createSecureServer({ key, cert, keepAliveTimeout: 60_000 }, (_, response) => response.end("ok"));
const proxy = createServer().on("connect", ({ url }, client) => {
  tunnels.push(client.on("error", () => undefined));
  if (url.startsWith("refused")) return client.end(`HTTP/1.1 ${url.split(":")[1]} No\r\ncontent-length: 0\r\n\r\n`);
  if (url.startsWith("forged")) return client.end("HTTP/1.1 203 OK\r\ncontent-length: 2\r\n\r\nok");
  client.write("HTTP/1.1 200 OK\r\n\r\n");
  if (url.startsWith("silent")) return client.resume();
  if (url.startsWith("closed")) return client.once("data", () => client.end());
  client.pipe(connect(server.address().port, "127.0.0.1").on("error", () => undefined)).pipe(client);
});
for (const listener of [server, proxy]) await once(listener.listen(0, "127.0.0.1"), "listening");
vi.stubEnv("https_proxy", `http://127.0.0.1:${proxy.address().port}`).stubEnv("no_proxy", "localhost");

afterAll(() => {
  for (const tunnel of tunnels) tunnel.destroy();
  for (const listener of [server, proxy]) listener.close().closeAllConnections();
  removeDirectory(directory);
});

async function send(host: string) {
  const route = await routeOf(new URL(`https://${host}`), "/", {}, new URL(`http://127.0.0.1:${proxy.address().port}`));
  let wasSecure = false;
  const request = get({ ...route, ca: cert }).once("socket", (socket) => {
    wasSecure = socket.authorized;
  });
  const [response] = await once(request, "response");
  return { status: response.statusCode, body: await text(response), wasSecure };
}

test("Consecutive requests share a tunnel", async () => {
  const before = tunnels.length;
  for (let sent = 0; sent < 3; sent += 1) expect(await send("logs.invalid")).toMatchObject({ body: "ok" });
  expect(tunnels).toHaveLength(before + 1);
});

test("A request gets its socket only after the handshake", async () => {
  expect(await send("logs.invalid:8443")).toMatchObject({ wasSecure: true });
});

test.each(["127.0.0.3", "other.invalid"])(
  "%s is refused, although a tunnel to the same server is idle",
  async (host) => {
    expect(await send("127.0.0.2")).toMatchObject({ body: "ok" });
    await expect(send(host)).rejects.toMatchObject({ code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  },
);

test.each([
  [404, "refused", "no_proxy"],
  [412, "refused", "no_proxy"],
  [407, "refused", "user and password"],
  [503, "transient", "503"],
])("The proxy's status %i is not attributed to the server", async (status, fault, hint) => {
  const message = expect.stringMatching(new RegExp(`^the proxy .*${hint}`));
  const response = httpGet(new URL(`https://refused.invalid:${status}`), "/", {});
  await expect(response).rejects.toMatchObject({ fault, status: undefined, message });
});

test("A request can be canceled during the handshake", async () => {
  const controller = new AbortController();
  proxy.once("connect", (_, client) => client.once("data", () => controller.abort()));
  await expect(httpGet(new URL("https://silent.invalid"), "/", {}, controller.signal)).rejects.toThrow("canceled");
});

test("The proxy cannot answer in place of the server", async () => {
  await expect(send("forged.invalid")).rejects.toThrow("203");
});

test("A handshake that is cut off fails", async () => {
  await expect(send("closed.invalid")).rejects.toMatchObject({ code: "ECONNRESET" });
});

test("A handshake that stalls fails, and its tunnel is closed", async () => {
  await expect(send("silent.invalid")).rejects.toThrow("the TLS handshake timed out");
  await expect.poll(() => tunnels.at(-1).readableEnded, { timeout: 60_000 }).toBe(true);
});
