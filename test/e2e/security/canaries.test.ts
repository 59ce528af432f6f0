/**
 * Calls every gRPC method and HTTP route as a limited user, with each field set in turn, after an admin has made the same calls. The
 * lines, keys and file names that the user may not read contain a canary, which no reply may show. No request contains it.
 */

import { readFileSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { inflateRawSync } from "node:zlib";
import { Client, status } from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROUTES } from "../../../src/console/routes.js";
import type { Credential } from "../../../src/credentials/certificates.js";
import { RIGHTS } from "../../../src/node/security/rights.js";
import { channelSecurity } from "../../../src/transport/grpc/secure-channel.js";
import { startConsole } from "../../support/console-process.js";
import { type Aim, bodiesOf, METHODS, requestsOf } from "../../support/generated-requests.js";
import { HIDDEN, LimitedCluster, ruleOf, SHOP, savedOf } from "./limited-cluster.js";

/** The first user may not read `pods` at all, although `web` has symlinks into it. The second may read a part of it. */
const USERS = { eve: "web", ada: "web,pods:shop_*/**" };
/** An admin's other calls would remove what the users are to look for. */
const READS = /\/(?:Submit|Query|Follow|List\w*|Get\w*)$/;
/** How deep the fields of a request are set, unless the user's role already excludes the method. */
const MAX_DEPTH = 3;
const FOLLOW_MS = 300;
const CONCURRENT_CALLS = 6;
/** The state of a snapshot is compressed, after its signature. */
const SIGNATURE_BYTES = 32;

const cluster = new LimitedCluster();
const clients: Record<string, Client> = {};
const credentials: Record<string, Credential> = {};
const aims: Aim[] = [];
/** The number of refusals that each user has received. */
const refusals: Record<string, number> = { eve: 0, ada: 0 };

const methodNamed = (name: string) => METHODS.find(({ path }) => path.endsWith(`/${name}`));

async function inTurns<Item>(items: readonly Item[], work: (item: Item) => Promise<unknown>): Promise<void> {
  const queue = items.values();
  await Promise.all(
    Array.from({ length: CONCURRENT_CALLS }, async () => {
      for (const item of queue) await work(item);
    }),
  );
}

/** Returns everything that the node sent, including the status and the result of a job that the call has submitted. */
async function call(
  user: string,
  method,
  request: object,
): Promise<{ code: status; messages: object[]; seen: string }> {
  const stream = clients[user].makeBidiStreamRequest(method.path, method.requestSerialize, (bytes) => bytes);
  const replies: Buffer[] = [];
  if (method.path.endsWith("/Follow")) stream.once("data", () => setTimeout(() => stream.cancel(), FOLLOW_MS));
  stream
    .on("data", (bytes) => replies.push(bytes))
    .on("error", () => undefined)
    .end(request);
  const { code, details, metadata } = await new Promise((resolve) => stream.on("status", resolve));
  if (code === status.PERMISSION_DENIED) refusals[user] += 1;
  const messages = replies.map(method.responseDeserialize);
  const states = messages.flatMap(({ state }) =>
    Buffer.isBuffer(state) ? inflateRawSync(state.subarray(SIGNATURE_BYTES)) : [],
  );
  const seen = [...replies, ...states, details, ...Object.values(metadata.getMap())].map(String);
  const [job] = method.path.endsWith("/Submit") ? messages : [];
  for (const name of job ? ["GetResult", "GetStatus"] : []) seen.push((await call(user, methodNamed(name), job)).seen);
  return { code, messages, seen: seen.join("\n") };
}

async function aimAt(input: string, columns: string): Promise<Aim> {
  const sql = `SELECT ${columns} FROM '${input}'`;
  const request = { sql: `SELECT * FROM '${input}'` };
  const [job] = (await call("admin", methodNamed("Submit"), { request })).messages;
  const opened = await call("admin", methodNamed("Query"), { client_key: "a", snapshot: { key: input, request } });
  const [jobid] = Object.values(job);
  return {
    ...{
      input,
      sql,
      rows: sql,
      also: sql,
      search: "paid",
      text: "paid",
      format: "cri:json",
      name: "ledger",
      source: input.split(":")[0],
    },
    ...{ jobid, id: jobid, continues: jobid, series: jobid, state: opened.messages.find(({ state }) => state)?.state },
    ...{
      yaml: ruleOf("ledger", input),
      rules: ruleOf("ledger", input),
      timezone: "UTC",
      tz: "UTC",
      since: "10m",
      until: "now",
    },
    ...{
      file: `web:pods/${SHOP}/link/file.log`,
      node: "a",
      field: "duration_ms",
      definition: { name: "ledger", sources: [input] },
    },
    dashboard: { name: "ledger", sources: [input], panels: [{ title: "all", sql: "SELECT * FROM logs" }] },
  };
}

beforeAll(async () => {
  await cluster.start();
  for (const [user, flags] of Object.entries({
    admin: ["--roles", "admin"],
    eve: ["--sources", USERS.eve],
    ada: ["--sources", USERS.ada],
  })) {
    credentials[user] = await cluster.credential(user, flags);
    const { credentials: channel, options } = channelSecurity(credentials[user]);
    clients[user] = new Client(cluster.nodes.a.grpc, channel, options);
  }
  for (const [command, yaml] of [
    ["alerts", ruleOf("ledger", "pods")],
    ["dashboards", savedOf("ledger", "pods:treasury_*/**")],
  ])
    expect(await cluster.asWide(command, "apply", cluster.write(`${command}.yaml`, yaml))).toMatchObject({ code: 0 });
  await cluster.until(() => cluster.asWide("alerts", "list", "--output", "json"), HIDDEN);
  // The error for an unknown column lists the known ones.
  aims.push(await aimAt("pods:**", "*"), await aimAt("web:**", "*"), await aimAt("web:**", "unknown"));
});
afterAll(() => {
  for (const client of Object.values(clients)) client.close();
  return cluster.close();
});

describe.each(METHODS.map((method) => [method.path, method]))("%s", (path, method) => {
  test("shows no canary", async () => {
    const isOpen = "submit" in RIGHTS[path];
    const requests = aims
      .slice(0, isOpen ? undefined : 1)
      .flatMap((aim) =>
        requestsOf(method, aim, isOpen ? MAX_DEPTH : 0).map(([field, request]) => ({ aim, field, request })),
      );
    let isShownToAdmin = false;
    await inTurns(requests, async ({ aim, field, request }) => {
      if (isOpen && READS.test(path))
        isShownToAdmin = HIDDEN.test((await call("admin", method, request)).seen) || isShownToAdmin;
      for (const user of Object.keys(USERS)) {
        const { code, seen } = await call(user, method, request);
        const label = `${user} sets ${field || "no optional field"} for ${aim.sql}`;
        expect.soft(seen.match(/.{0,60}treasury.{0,60}/is)?.[0], label).toBeUndefined();
        const namesLogs = /"(?:sql|inputs)":/.test(JSON.stringify(request));
        const isForbidden = !isOpen || (user === "eve" && aim.input === "pods:**" && namesLogs);
        // Only the admin socket has the service Admin.
        if (isForbidden)
          expect.soft(status[code], label).toMatch(path.includes(".Admin/") ? /UNIMPLEMENTED/ : /PERMISSION_DENIED/);
      }
    });
    if (/\/(?:Submit|Query|GetResult|ListSources|ListRules|ListDashboards)$/.test(path))
      expect(isShownToAdmin).toBe(true);
  });
});

test("The audit log has every refusal", () => {
  const entries = readFileSync(cluster.at("data-a/audit.log"), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  for (const user of Object.keys(USERS)) {
    expect(refusals[user]).toBeGreaterThan(40);
    expect(entries.filter(({ name, outcome }) => name === user && outcome === "PERMISSION_DENIED")).toHaveLength(
      refusals[user],
    );
  }
});

test.each(Object.keys(RIGHTS).filter((path) => path.lastIndexOf("/") === 0))("%s shows no canary", async (path) => {
  for (const user of ["admin", ...Object.keys(USERS)]) {
    const { certificate: cert, key, issuer: ca } = credentials[user];
    const servername = channelSecurity(credentials[user]).options["grpc.default_authority"];
    const seen = await new Promise<string>((resolve, reject) => {
      get(`https://${cluster.nodes.a.http}${path}`, { cert, key, ca, servername }, (response) =>
        resolve(text(response)),
      ).on("error", reject);
    });
    if (user !== "admin") expect(seen).not.toMatch(HIDDEN);
  }
});

test("No route of the console shows a canary", async () => {
  const server = await startConsole(cluster.processes, [], await cluster.signIn("eve", "--sources", USERS.eve));
  const requests = ROUTES.filter(({ isEndless }) => !isEndless).flatMap((route) =>
    [bodiesOf(route, aims[0])[0], ...bodiesOf(route, aims[1])].map(([parameter, body]) => ({ route, parameter, body })),
  );
  const answered = new Set<string>();
  await inTurns(requests, async ({ route: { name }, parameter, body }) => {
    const response = await server.call(name, body);
    if (response.ok) answered.add(name);
    expect.soft(await response.text(), `${name} with ${parameter}`).not.toMatch(HIDDEN);
  });
  await server.stop();
  expect([...answered]).toEqual(
    expect.arrayContaining(["query/events", "search", "fields", "explore/search", "dashboards/panels"]),
  );
});
