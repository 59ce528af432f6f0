/** The routes of a node and its console, and a valid request for each. */

import { join } from "node:path";
import { loadSync, type MethodDefinition } from "@grpc/proto-loader";
import { packageRoot } from "../../../../src/base/package-root.js";
import { ROUTES } from "../../../../src/console/routes.js";
import { RIGHTS } from "../../../../src/node/security/rights.js";
import type { RandomStream } from "../../../support/random-stream.js";
import type { Target } from "./target.js";

const isRpc = (path: string): boolean => path.lastIndexOf("/") > 0;

/** A node denies any route that is not in its authorization table, so new routes are covered automatically. */
export const RPC_PATHS = [...Object.keys(RIGHTS).filter(isRpc), "/logmr.v1.Jobs/Unknown"];
export const HTTP_PATHS = [...Object.keys(RIGHTS).filter((path) => !isRpc(path)), "/livez", "/unknown"];
export const CONSOLE_PATHS = ["/", ...ROUTES.map(({ name }) => `/api/v1/${name}`)];

const PROTO_FILES = ["admin", "alerts", "cluster", "dashboards", "exchange", "jobs", "tail"].map(
  (name) => `logmr/v1/${name}.proto`,
);
const METHODS = new Map(
  Object.values(loadSync(PROTO_FILES, { includeDirs: [join(packageRoot(), "proto")] }))
    .flatMap((definition) => ("format" in definition ? [] : Object.values(definition)))
    .map((method: MethodDefinition<object, object>) => [method.path, method]),
);

/** A `ServerReflectionRequest` that sets only `list_services`, field 7. */
const LIST_SERVICES = Buffer.from([(7 << 3) | 2, 0]);

const SQL = "SELECT status, count(*) FROM 'web:*.log' GROUP BY 1";
const RULES = "rules: [{ name: errors, search: 'status:>=500', sources: [web], every: 1h, window: 1h, above: 1 }]";

/** Returns the encoded request. A method that is not listed here gets an empty message. */
export function rpcMessage(path: string, { job }: Target, random: RandomStream): Buffer {
  if (path.endsWith("/ServerReflectionInfo")) return LIST_SERVICES;
  const jobId = random.chance(0.8) ? job.id : "0".repeat(20);
  const pull = { jobId, manifestDigest: job.manifestDigest, vertex: "r0.0.0" };
  const query = { search: "GET", inputs: ["web:live.log"] };
  // No second holder ever joins, so such a submission waits until its caller disconnects.
  const waiting = { request: { sql: SQL, expectHolders: 2 }, waitMs: 3_600_000 };
  const messages: Readonly<Record<string, object>> = {
    CreateToken: { redeemMs: 1_000 },
    ApplyRules: { file: "rules.yaml", yaml: RULES },
    DeleteRule: { name: "errors" },
    SilenceRule: { name: "errors", durationMs: 1_000 },
    ApplyDashboards: { file: "dashboards.yaml", yaml: "views: [{ name: errors, sources: [web] }]" },
    DeleteDashboard: { name: "errors", isView: true },
    Revoke: { name: "former" },
    Pull: { number: 1, task: pull },
    Replicate: { data: job.record },
    FetchRecord: { jobId },
    Describe: { source: "web", glob: "*.log" },
    Submit: random.chance(0.5) ? waiting : { request: { sql: SQL } },
    GetStatus: { jobId },
    WatchStatus: { jobId },
    GetResult: { jobId, preview: random.chance(0.5) },
    Cancel: { jobId },
    Follow: { query },
    FollowFeed: { query, source: "web" },
  };
  return METHODS.get(path)?.requestSerialize(messages[path.slice(path.lastIndexOf("/") + 1)] ?? {}) ?? Buffer.alloc(0);
}

export const httpRequest = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`;

export function consoleRequest(path: string, { job, console }: Target): string {
  const route = ROUTES.find(({ name }) => path === `/api/v1/${name}`);
  if (route === undefined) return httpRequest(path);
  const values = { sql: SQL, text: "GET", id: job.id, name: "errors", rules: RULES, file: "web:access.log", offset: 0 };
  const body = JSON.stringify(Object.fromEntries(Object.entries(values).filter(([name]) => name in route.body)));
  const headers = ["Host: localhost", `Authorization: Bearer ${console.token}`, `Content-Length: ${body.length}`];
  return `POST ${path} HTTP/1.1\r\n${headers.join("\r\n")}\r\n\r\n${body}`;
}
