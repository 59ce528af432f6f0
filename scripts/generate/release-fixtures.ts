/** Records the data directory and the gRPC calls of an earlier release. */

import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { connect, createServer, type Http2Server, type IncomingHttpHeaders } from "node:http2";
import type { AddressInfo } from "node:net";
import { join, resolve } from "node:path";
import { brotliCompressSync } from "node:zlib";
import { packageRoot } from "../../src/base/package-root.js";
import { type NodeProcess, Processes, runClient } from "../../test/support/node-process.js";
import { type Fixtures, fixtureOf, type RecordedCall } from "../../test/support/old-releases.js";
import { eventually } from "../../test/support/polling.js";
import { freeListeners, nodeFile } from "../../test/support/spawn-node.js";
import { readFlags, refuse } from "../command-line.js";

const HELP = `Usage: npm run tool -- release-fixtures --released DIR

Writes the fixtures of a release to test/unit/release/fixtures. DIR is a built checkout of that release.
`;

const checkout = resolve(
  readFlags(HELP, { released: { type: "string" } }).released ?? refuse("--released is required"),
);
const processes = new Processes();
const at = (...names: string[]): string => join(processes.directory, ...names);

/** Every release is recorded with the same logs. */
const { logs } = fixtureOf("0.4", "requests");
const RULES = { rules: [{ name: "needles", sources: ["web"], every: "1h", window: "1h", search: "needle", above: 0 }] };
const DASHBOARDS = {
  dashboards: [{ name: "web", sources: ["web"], panels: [{ title: "Needles", search: "needle" }] }],
};

/** Each command's name, and its arguments. */
const COMMANDS: readonly (readonly [string, ...string[]])[] = [
  ["query", "SELECT status, count(*), sum(bytes) FROM 'web:access.log' GROUP BY 1 ORDER BY 1"],
  ["submit", "SELECT max(n) FROM 'web:app.json'", "--wait"],
  ["report", "web:access.log"],
  ["jobs"],
  ["members"],
  ["sources"],
  ["search", "needle level:error", "web:app.json"],
  ["patterns", "web:app.json"],
  ["why", "level:error", "web:app.json"],
  ["alerts apply", at("rules.yaml")],
  ["alerts list"],
  ["dashboards apply", at("dashboards.yaml")],
  ["dashboards list"],
];

/** Runs the release's client, and returns its output. Throws if it fails. */
async function client(...words: string[]): Promise<string> {
  const program = join(checkout, "dist/bin/logmr.js");
  const { code, stdout, stderr } = await runClient(words, { XDG_CONFIG_HOME: at("config") }, program);
  if (code !== 0) throw new Error(`"logmr ${words.join(" ")}" exited with code ${code}: ${stderr}`);
  return stdout.trim();
}

/** Starts a node of the release, with the source `web` if there are `files`. */
function startNode(name: string, files: Record<string, string>, flags: readonly string[] = []): Promise<NodeProcess> {
  mkdirSync(at("logs", name), { recursive: true });
  for (const [file, text] of Object.entries(files)) {
    writeFileSync(at("logs", name, file), text);
    utimesSync(at("logs", name, file), new Date("2026-03-03"), new Date("2026-03-03"));
  }
  const own = ["--name", name, "--threads", "1", "--data-dir", at(name)];
  if (Object.keys(files).length > 0) own.push("--logs", `web=${at("logs", name)}`);
  return processes.command(process.execPath, [nodeFile(checkout), ...freeListeners(), ...own, ...flags]);
}

/** Forwards gRPC calls to `address`, and appends them to `calls` in the order of their start. */
function recordingProxy(address: string, calls: RecordedCall[]): Http2Server {
  const upstream = connect(`http://${address}`).on("error", () => undefined);
  return createServer()
    .on("close", () => upstream.destroy())
    .on("stream", (stream, headers) => {
      const call = { path: headers[":path"] ?? "", request: "", response: "" };
      calls.push(call);
      const forwarded = upstream.request(headers);
      let trailers: IncomingHttpHeaders = {};
      const finish = (received: IncomingHttpHeaders): void => {
        const entries = Object.entries(received).filter(([name]) => /^grpc-(?:status|message)/.test(name));
        trailers = Object.fromEntries(entries);
        Object.assign(call, { status: received["grpc-status"] });
      };
      stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
      stream.on("wantTrailers", () => stream.sendTrailers(trailers));
      stream.on("data", (bytes: Buffer) => Object.assign(call, { request: call.request + bytes.toString("latin1") }));
      forwarded.on("data", (bytes: Buffer) =>
        Object.assign(call, { response: call.response + bytes.toString("latin1") }),
      );
      forwarded.on("response", finish).on("trailers", finish);
      for (const side of [stream, forwarded]) side.on("error", () => undefined);
      stream.pipe(forwarded).pipe(stream);
    });
}

async function recordRequests(): Promise<Fixtures["requests"]> {
  const node = await startNode("alone", logs);
  const calls: RecordedCall[] = [];
  const proxy = recordingProxy(node.grpc, calls).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const commands = [];
  for (const [command, ...words] of COMMANDS) {
    await client(...command.split(" "), ...words, "--node", address);
    commands.push({ command, calls: calls.splice(0) });
  }
  proxy.close();
  return { logs, commands };
}

async function recordDataDirectory(): Promise<Fixtures["data-directory"]> {
  const lines = logs["app.json"] ?? "";
  const files = { "app.json": lines, "gone.json": `${lines.replaceAll("T10:", "T11:").split("\n", 30).join("\n")}\n` };
  const keep = ["--keep", "web=36500d", "--keep-delay", "200ms", "--keep-min-free", "0"];
  const one = await startNode("one", files, ["--new-cluster", ...keep]);
  const token = (...flags: string[]): Promise<string> => client("cluster", "token", "--data-dir", at("one"), ...flags);
  const two = await startNode("two", {}, ["--join", one.listen, "--token", await token()]);
  await client("login", one.listen, "--token", await token("--user", "operator"));
  const through = ["--node", one.grpc];
  const shows = (pattern: RegExp, ...words: string[]): Promise<boolean> =>
    eventually(async () => {
      const seen = await client(...words, ...through).catch(String);
      return { seen, ...(pattern.test(seen) && { found: true }) };
    });
  await shows(/two/, "members");
  const job = await client("submit", "SELECT count(*) AS n FROM 'web:app.json'", ...through);
  await client("result", job, ...through);
  await client("alerts", "apply", at("rules.yaml"), ...through);
  await client("dashboards", "apply", at("dashboards.yaml"), ...through);
  rmSync(at("logs", "one", "gone.json"));
  await shows(/"n":30/, "query", "SELECT count(*) AS n FROM 'web:gone.json'");
  for (const node of [one, two]) {
    node.process.kill("SIGTERM");
    await node.ended;
  }
  const stored = readdirSync(at("one"), { recursive: true, encoding: "utf8" })
    .filter((path) => statSync(at("one", path)).isFile() && !/lock$/.test(path))
    .map((path) => [path, readFileSync(at("one", path), "latin1")]);
  return { id: one.id, job, files: Object.fromEntries(stored) };
}

try {
  writeFileSync(at("rules.yaml"), JSON.stringify(RULES));
  writeFileSync(at("dashboards.yaml"), JSON.stringify(DASHBOARDS));
  const fixtures = { requests: await recordRequests(), "data-directory": await recordDataDirectory() };
  const { version }: { version: string } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));
  const directory = join(packageRoot(), "test/unit/release/fixtures", version.split(".", 2).join("."));
  mkdirSync(directory, { recursive: true });
  for (const [name, fixture] of Object.entries(fixtures))
    writeFileSync(join(directory, `${name}.json.br`), brotliCompressSync(JSON.stringify(fixture)));
  console.log(`Wrote ${directory}. Add the release to OLD_RELEASES in test/support/old-releases.ts.`);
} finally {
  await processes.close();
}
