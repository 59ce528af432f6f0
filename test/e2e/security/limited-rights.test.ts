/** For a user who is limited to one namespace, the others do not exist. `limited-guards.ts` has the cases. */

import { readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { Client as GrpcClient, type ServiceError } from "@grpc/grpc-js";
import { loadFileDescriptorSetFromBuffer, type ServiceDefinition } from "@grpc/proto-loader";
import { Client as McpClient } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { ROUTES } from "../../../src/console/routes.js";
import type { Credential } from "../../../src/credentials/certificates.js";
import { descriptorSetBase64 } from "../../../src/generated/descriptor-set.js";
import { TOOLS } from "../../../src/mcp/tools.js";
import { RIGHTS } from "../../../src/node/security/rights.js";
import { channelSecurity } from "../../../src/transport/grpc/secure-channel.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { type RunningConsole, startConsole } from "../../support/console-process.js";
import { CLIENT_FILE, type Finished } from "../../support/node-process.js";
import { environment } from "../../support/spawn-node.js";
import { HIDDEN, LINES, LimitedCluster, linesOf, ruleOf, SHOP, savedOf, TREASURY } from "./limited-cluster.js";
import { COMMAND_GUARDS, type Guard, ROUTE_GUARDS, RPC_GUARDS, TOOL_GUARDS } from "./limited-guards.js";

const ALL = "SELECT * FROM 'pods:**'";
const cluster = new LimitedCluster();
const { asLimited, asWide } = cluster;
const values: Record<string, string> = {};
let credential: Credential;

const outputOf = ({ stdout, stderr }: Finished): string => stdout + stderr;
const filled = <Value>(value: Value): Value =>
  JSON.parse(JSON.stringify(value).replace(/\$([A-Z]+)/g, (_, name) => values[name]));

function expectOnlyOwn(response: string, shows: RegExp): void {
  expect(response).not.toMatch(HIDDEN);
  expect(response).toMatch(shows);
}

function testGuards<Request>(
  guards: Readonly<Record<string, string | readonly Guard<Request>[]>>,
  send: (name: string, request: Request, shows: RegExp) => Promise<string>,
): void {
  for (const [name, cases] of Object.entries(guards)) {
    for (const [request, shows] of typeof cases === "string" ? [] : cases) {
      test.concurrent(`${name} ${JSON.stringify(request).slice(0, 100)}`, async () =>
        expectOnlyOwn(await send(name, filled(request), shows), shows));
    }
  }
}

/** Appends to both namespaces, the other one first, until `follow` has seen the user's own lines. */
async function whileWriting<Result>(follow: () => Promise<Result>): Promise<Result> {
  const timer = setInterval(() => {
    cluster.write(`a/pods/${TREASURY}/app/0.log`, linesOf("treasury_live", 1, 0));
    cluster.write(`a/pods/${SHOP}/app/0.log`, linesOf("shop_live", 1, 0));
  }, 300);
  return await follow().finally(() => clearInterval(timer));
}

/** Reads a stream until it ends or, if it is endless, until it matches. */
async function readStream(stream: AsyncIterable<Uint8Array>, until: RegExp | undefined): Promise<string> {
  let read = "";
  for await (const chunk of stream) {
    read += Buffer.from(chunk).toString();
    if (until?.test(read)) break;
  }
  return read;
}

beforeAll(async () => {
  await cluster.start();
  credential = await cluster.credential();
  // The other namespace gets a gap, and both get a log that is only kept.
  await asWide("sources");
  await cluster.until(() => asWide("query", `SELECT DISTINCT "label.team" FROM 'pods:tr*/app/*'`), /"treasury"/);
  for (const node of ["a", "b"]) {
    for (const pod of [SHOP, TREASURY]) rmSync(cluster.at(`${node}/pods/${pod}/gone`), { recursive: true });
  }
  truncateSync(cluster.at(`b/pods/${TREASURY}/app/0.log`));
  const apply = async (run: typeof asWide, command: string, yaml: string): Promise<void> => {
    const { code, stderr } = await run(command, "apply", cluster.write(`${crypto.randomUUID()}.yaml`, yaml));
    expect(code, stderr).toBe(0);
  };
  await apply(asWide, "alerts", ruleOf("ledger", "pods:shop_*/link/*"));
  await apply(asWide, "alerts", ruleOf("treasury", "pods"));
  await apply(asLimited, "alerts", ruleOf("own", "pods"));
  await apply(asWide, "dashboards", savedOf("ledger", "pods:treasury_*/**"));
  await apply(asWide, "dashboards", savedOf("treasury", "pods"));
  await apply(asWide, "dashboards", savedOf("for-shop", "pods:shop_cart*/app/*"));
  Object.assign(values, {
    JOB: (await asWide("submit", `${ALL} WHERE msg <> 'treasury'`, "--id", "taken")).stdout.trim(),
    OWN: (await asLimited("submit", ALL)).stdout.trim(),
    RULE: cluster.write("rule.yaml", ruleOf("ledger", "pods")),
    SAVED: cluster.write("saved.yaml", savedOf("ledger", "pods")),
    CODE: cluster.write("job.js", "export default { map() {}, reduce() {} };"),
  });
  await cluster.until(() => asLimited("alerts", "list", "--output", "json"), /shop_cart/);
});
afterAll(() => cluster.close());

test("Every command, route, tool and RPC has a guard", () => {
  // The command reference is generated, and much cheaper to read than the commands are to load.
  const reference = readFileSync(new URL("../../../docs/reference/commands.md", import.meta.url), "utf8");
  const commands = [...reference.matchAll(/^###? logmr (.+)$/gm)].map(([, name]) => name);
  const isGroup = (name: string): boolean => name !== "members" && commands.some((one) => one.startsWith(`${name} `));
  expect(commands).toContain("query");
  const lacking = (names: readonly string[], guards: object) => names.filter((name) => !(name in guards));
  expect([
    ...lacking(
      commands.filter((name) => !isGroup(name)),
      COMMAND_GUARDS,
    ),
    ...lacking(
      ROUTES.map(({ name }) => name),
      ROUTE_GUARDS,
    ),
    ...lacking(
      TOOLS.map(({ name }) => name),
      TOOL_GUARDS,
    ),
    // A node denies every call that is not in this table.
    ...lacking(Object.keys(RIGHTS), RPC_GUARDS),
  ]).toEqual([]);
});

test("A user with all sources sees the other namespace, also through the symlinks, and fills the caches", async () => {
  const links = ["file.log", "dot.log", "chain.log", "directory/docker/*"].map((name) => `pods:${SHOP}/link/${name}`);
  const scalars = [...links, "links:fake*", "web:link.log", "bucket:*/app.log"].map(
    (from, index) => `(SELECT max(msg) FROM '${from}') AS m${index}`,
  );
  const { stdout, stderr } = await asWide("query", `SELECT ${scalars.join()} FROM 'web:access.log' LIMIT 1`);
  expect(stdout.match(/"treasury\w* paid"/g), stderr).toHaveLength(scalars.length);
  expect((await asWide("result", values.JOB)).stdout).toMatch(/treasury_old paid/);
  expect((await asWide("query", "SELECT count(*) AS n FROM 'pods:**'")).code).toBe(0);
});

describe("The command", () => {
  testGuards(COMMAND_GUARDS, async (name, words) => outputOf(await asLimited(...name.split(" "), ...words)));

  test("query with computed fields", async () => {
    const path = join(cluster.processes.directory, "own.yaml");
    const fields = { _user: { sql: "_file || _raw" } };
    writeFileSync(
      path,
      JSON.stringify({
        all: { format: "auto", fields },
        other: { format: "auto", files: "*_tre*/**", fields: { x: { sql: "nope" } } },
      }),
    );
    expect((await asWide("query", "SELECT _user FROM 'pods:**'", "--formats", path)).stdout).toMatch(HIDDEN);
    expectOnlyOwn(
      outputOf(await asLimited("query", "SELECT _user, * FROM 'pods:**'", "--formats", path)),
      /shop_docker paid/,
    );
  });

  test("tail", async () => {
    const tail = new TailProcess(["-e", "paid", "-n", "1000", "pods:", "links:", "web:"], undefined, cluster.limited);
    cluster.processes.adopt(tail.process);
    await tail.started();
    await whileWriting(() => tail.until(() => tail.lines.filter((line) => line.includes("shop_live")).length > 3));
    await tail.interrupt();
    expectOnlyOwn(JSON.stringify([tail.records, tail.gaps, tail.stderr]), /shop_docker paid/);
  });
});

describe("The console's route", () => {
  let server: RunningConsole;
  beforeAll(async () => {
    server = await startConsole(cluster.processes, [], cluster.limited);
  });
  afterAll(() => server.stop());

  testGuards(ROUTE_GUARDS, async (name, body, shows) => {
    const { body: stream } = await server.call(name, body);
    const isEndless = ROUTES.some((route) => route.name === name && route.isEndless);
    return await (isEndless ? whileWriting(() => readStream(stream, shows)) : readStream(stream, undefined));
  });
});

describe("The MCP tool", () => {
  const client = new McpClient({ name: "test", version: "1" });
  beforeAll(async () => {
    const env = { ...environment(), ...cluster.limited } as Record<string, string>;
    await client.connect(new StdioClientTransport({ command: process.execPath, args: [CLIENT_FILE, "mcp"], env }));
  });
  afterAll(() => client.close());

  testGuards(TOOL_GUARDS, async (name, parameters) =>
    JSON.stringify(await client.callTool({ name, arguments: { ...parameters } }, undefined, { timeout: 90_000 })),
  );
});

describe("The node's call", () => {
  const services = loadFileDescriptorSetFromBuffer(Buffer.from(descriptorSetBase64, "base64"));

  function overHttp(path: string): Promise<string> {
    const { certificate: cert, key, issuer: ca } = credential;
    const servername = channelSecurity(credential).options["grpc.default_authority"];
    const url = `https://${cluster.nodes.a.http}${path}`;
    return new Promise((resolve, reject) => {
      get(url, { cert, key, ca, servername }, (response) => resolve(text(response))).on("error", reject);
    });
  }

  /** Returns the bytes of the responses as text, or the error. */
  async function overGrpc(path: string, request: object, until?: RegExp): Promise<string> {
    const [, service, method] = path.split("/");
    const { requestSerialize } = (services[service] as ServiceDefinition)[method];
    const { credentials, options } = channelSecurity(credential);
    const client = new GrpcClient(cluster.nodes.a.grpc, credentials, options);
    const call = client.makeBidiStreamRequest(path, requestSerialize, (bytes) => bytes);
    call.on("error", () => undefined).end(request);
    const read = await readStream(call, until).catch(
      (error: ServiceError) => error.details + JSON.stringify(error.metadata),
    );
    call.cancel();
    client.close();
    return read;
  }

  testGuards(RPC_GUARDS, (path, request, shows) => {
    if (!path.startsWith("/logmr.")) return overHttp(path);
    return path.endsWith("/Follow") ? whileWriting(() => overGrpc(path, request, shows)) : overGrpc(path, request);
  });

  test("/metrics has no sizes of a source that the user reads in part", async () => {
    expect(await overHttp("/metrics")).not.toContain('source="pods"');
  });

  test("Submit does not inherit the files of a job with wider rights", async () => {
    const client = new NodeClient(cluster.nodes.a.grpc, credential);
    const limits = { allowIncomplete: false, deadlineMs: 60_000, maxResultBytes: 2 ** 20 };
    const { jobId } = await client.submit("continued", { ...limits, sql: ALL, continues: values.JOB as never });
    client.close();
    expectOnlyOwn(outputOf(await asLimited("result", jobId)), /shop paid/);
  });
});

describe("While a node is down", () => {
  beforeAll(async () => {
    await asWide("sources");
    await asLimited("sources");
    cluster.nodes.b.process.kill("SIGKILL");
    await cluster.until(() => asWide("members"), /"dead"/);
  });

  test("its last listing has only the user's files", async () => {
    const query = ["query", "SELECT count(*) AS n FROM 'links:**'", "--wait", "0s"];
    expect(outputOf(await asWide(...query))).toMatch(HIDDEN);
    expectOnlyOwn(outputOf(await asLimited(...query)), /last seen with links:app_shop_1\.log\)/);
    expectOnlyOwn(outputOf(await asLimited(...query, "--allow-incomplete")), /app_shop_1/);
  });

  test("a stand-in serves only the user's kept logs", async () => {
    const sql = "SELECT msg, count(*) AS n FROM 'pods:**' WHERE _node = 'b' GROUP BY 1 ORDER BY 1";
    const query = ["query", sql, "--wait", "0s", "--allow-incomplete"];
    expect((await asWide(...query)).stdout).toMatch(HIDDEN);
    const { stdout, stderr } = await asLimited(...query);
    expect(stdout).toBe(
      ["shop", "shop_docker", "shop_old"].map((word) => `{"msg":"${word} paid","n":${LINES}}\n`).join(""),
    );
    expect(stderr).not.toMatch(HIDDEN);
  });
});
