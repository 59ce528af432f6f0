/** What S3, compatible services, HTTP servers and proxies do according to their documentation. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { runClient } from "../../support/node-process.js";
import {
  accessLog,
  LARGE_LINES,
  logmr,
  processes,
  rows,
  SUM,
  server,
  sumOf,
} from "../../support/servers/object-fixture.js";
import { awsEnvironment, sendError } from "../../support/servers/object-server.js";

test("An object is read as it is stored, whether the server would decompress or compress it", async () => {
  const text = accessLog(50);
  server.put("logs/coded/stored", gzipSync(text));
  server.put("logs/coded/plain", text);
  server.intercept = ({ name, headers }, response) => {
    if (headers.authorization?.includes("accept-encoding")) return sendError(response, 403, "SignatureDoesNotMatch");
    const acceptsGzip = headers["accept-encoding"] === "gzip";
    if (name === undefined) return false;
    if (acceptsGzip) response.setHeader("content-encoding", "gzip");
    if (name.endsWith("stored") && !acceptsGzip) response.end(text);
    if (name.endsWith("plain") && acceptsGzip) response.end(gzipSync(text));
    return response.headersSent;
  };
  expect(await rows(SUM, "s3://logs/coded/")).toEqual(sumOf(50, 50));
});

test.each([
  ["[$LATEST]a1/", [2]],
  ["[$LATEST]a1", [2]],
  ["[$LATEST]*/*.log", [2]],
  ["*/", [2, 3]],
  ["[k-m]a1/", [3]],
])("Brackets are text first, and then a class: %s", async (rest, counts) => {
  server.put("logs/lambda/[$LATEST]a1/0.log", accessLog(2));
  server.put("logs/lambda/la1/0.log", accessLog(3));
  server.put("logs/lambda/la1/aws-logs-write-test", "Permission Check Successful");
  expect(await rows(SUM, `s3://logs/lambda/${rest}`)).toEqual(sumOf(...counts));
});

test("Archived objects and test objects are skipped, and never supply the columns", async () => {
  const archived = "<StorageClass>GLACIER</StorageClass>";
  const restored = "<RestoreStatus><RestoreExpiryDate>2030-01-01T00:00:00Z</RestoreExpiryDate></RestoreStatus>";
  server.put("logs/cold/ELBAccessLogTestFile", "Enable AccessLog for ELB\n");
  server.put("logs/cold/2026/03/02/restored", accessLog(2), archived + restored);
  server.put("logs/cold/2026/03/10/frozen", accessLog(3, "10"), archived);
  server.intercept = ({ name }, response) =>
    !!name?.endsWith("frozen") && sendError(response, 403, "InvalidObjectState");
  const { stdout, stderr } = await logmr("query", SUM, "s3://logs/cold/");
  expect([JSON.parse(stdout)]).toEqual(sumOf(2));
  expect(stderr).toMatch(/Skipped 1 archived object.*10\/frozen/);
  expect(await rows("SELECT status", "s3://logs/cold/", "--since", "2027-01-01")).toEqual([]);
  expect(await logmr("query", SUM, "s3://logs/cold/", "--since", "2026-03-09")).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("archived in GLACIER"),
  });
});

test("An empty time range reports why its only object cannot be read", async () => {
  server.intercept = ({ name }, response) => name !== undefined && sendError(response, 403, "AccessDenied");
  expect((await logmr("query", SUM, "s3://logs/AWSLogs/", "--since", "2027-01-01")).stderr).toContain("AccessDenied");
});

test("A profile supplies the first region and one lookup of credentials, and an error's body the right region", async () => {
  const [config, script, calls] = ["config", "keys.sh", "calls"].map((name) => join(processes.directory, name));
  writeFileSync(`${script}`, `echo x >> ${calls}; echo '{"Version":1,"AccessKeyId":"k","SecretAccessKey":"s"}'`);
  writeFileSync(`${config}`, `[default]\nregion = first\ncredential_process = sh ${script}\n`);
  server.intercept = ({ headers }, response) =>
    !headers.authorization?.includes("/second/s3/") &&
    response.writeHead(400).end("<Code>AuthorizationHeaderMalformed</Code><Region>second</Region>").headersSent;
  const { stdout, stderr } = await runClient(["query", SUM, "s3://logs/mixed/large.log", "--threads", "1"], {
    ...awsEnvironment(server.url),
    AWS_CONFIG_FILE: config,
  });
  expect([JSON.parse(stdout || "0")], stderr).toEqual(sumOf(LARGE_LINES));
  expect(server.requests[0]?.headers.authorization).toContain("/first/s3/");
  expect(readFileSync(`${calls}`, "utf8")).toBe("x\n");
});

test("Throttling is retried more often than a failure, unless the server asks for a long wait", async () => {
  server.intercept = (_, response) => server.requests.length <= 8 && sendError(response, 503, "SlowDown");
  expect(await rows(SUM, "s3://logs/mixed-secret.log")).toEqual(sumOf(9));
  server.reset();
  server.intercept = (_, response) => sendError(response.setHeader("retry-after", "600"), 429, "");
  expect((await logmr("query", SUM, "s3://logs/mixed-secret.log")).stderr).toContain("Try again in 600 s");
  expect(server.requests).toHaveLength(1);
});

test("A generated file is read once it is ready, although its date changes", async () => {
  server.intercept = (_, response) => {
    const { length } = server.requests;
    response.statusCode = length <= 2 ? 202 : 200;
    response.setHeader("last-modified", new Date(length * 1000).toUTCString());
    return response.end(length <= 2 ? "preparing\n" : accessLog(4)).headersSent;
  };
  expect(await rows(SUM, `${server.url}/export`)).toEqual(sumOf(4));
});

async function listen(listener: Server): Promise<number> {
  await once(listener.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void listener.close());
  return (listener.address() as AddressInfo).port;
}

test("A proxy forwards HTTP and tunnels HTTPS, but is not used for loopback", async () => {
  const [key = "", cert = ""] = ["key.pem", "cert.pem"].map((name) => join(processes.directory, name));
  const subject = ["-subj", "/CN=logs.invalid", "-addext", "subjectAltName=DNS:logs.invalid"];
  execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", cert, ...subject], {
    stdio: "ignore",
  });
  const tls = { key: readFileSync(key), cert: readFileSync(cert) };
  const securePort = await listen(createSecureServer(tls, (_, response) => response.end(accessLog(3))));
  const seen = new Set<string>();
  const proxy = createServer(({ url, headers }, response) => {
    seen.add(`${url} ${headers["proxy-authorization"]}`);
    response.end(accessLog(2));
  }).on("connect", ({ url, headers }, client) => {
    seen.add(`${url} ${headers["proxy-authorization"]}`);
    const target = connect(securePort, "127.0.0.1").on("error", () => client.destroy());
    client.on("error", () => target.destroy()).write("HTTP/1.1 200 OK\r\n\r\n");
    client.pipe(target).pipe(client);
  });
  const url = `http://ada:p%40ss@127.0.0.1:${await listen(proxy)}`;
  const inputs = ["http://logs.invalid/a", "https://logs.invalid/b", `${server.url}/logs/mixed-secret.log`];
  const variables = { http_proxy: url, https_proxy: url, no_proxy: "", NO_PROXY: "", NODE_EXTRA_CA_CERTS: cert };
  const { stdout, stderr } = await runClient(["query", SUM, ...inputs], variables);
  expect([JSON.parse(stdout || "0")], stderr).toEqual(sumOf(2, 3, 9));
  expect([...seen]).toEqual(
    ["http://logs.invalid/a", "logs.invalid:443"].map((to) => `${to} Basic ${btoa("ada:p@ss")}`),
  );
});
