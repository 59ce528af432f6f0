/** The permission table has a row for every method, and each role has the permissions that the manual lists. */

import { Server } from "@grpc/grpc-js";
import { service as healthService } from "grpc-health-check";
import { describe, expect, test } from "vitest";
import { nodeId } from "../../../../src/base/ids.js";
import type { Role } from "../../../../src/credentials/certificates.js";
import { AdminService } from "../../../../src/generated/logmr/v1/admin.js";
import { AlertsService } from "../../../../src/generated/logmr/v1/alerts.js";
import { ClusterService } from "../../../../src/generated/logmr/v1/cluster.js";
import { DashboardsService } from "../../../../src/generated/logmr/v1/dashboards.js";
import { ExchangeService } from "../../../../src/generated/logmr/v1/exchange.js";
import { JobsService } from "../../../../src/generated/logmr/v1/jobs.js";
import { LinkService } from "../../../../src/generated/logmr/v1/link.js";
import { TailService } from "../../../../src/generated/logmr/v1/tail.js";
import { addReflection } from "../../../../src/node/adapters/grpc/services/reflection.js";
import { type Caller, permitFor, RIGHTS } from "../../../../src/node/security/rights.js";
import { MATRIX } from "./matrix.js";

const cluster = "c";
const person = (...roles: readonly Role[]): Caller => ({
  ...{ kind: "user", cluster, name: "ada", count: 0, roles, sources: ["web"] },
});
const CALLERS = {
  local: { kind: "local" },
  node: { kind: "node", cluster, id: nodeId("a") },
  restricted: { kind: "restricted", cluster, id: nodeId("b"), name: "b", sources: ["web"] },
  metrics: person("metrics"),
  read: person("read"),
  submit: person("submit"),
  admin: person("admin"),
  nobody: person(),
} as const satisfies Record<string, Caller>;

const SERVICES = [
  AdminService,
  AlertsService,
  ClusterService,
  DashboardsService,
  ExchangeService,
  JobsService,
  LinkService,
  TailService,
  healthService,
];

test("Every method of a node's services has a row", () => {
  const methods = SERVICES.flatMap((service) => Object.values(service).map(({ path }) => path));
  expect(methods.filter((path) => !(path in RIGHTS))).toEqual([]);
});

test("Server reflection has a row in each of its versions", () => {
  const names: string[] = [];
  const server = new Server();
  server.addService = (service) => void names.push(...Object.values(service).map(({ path }) => path));
  addReflection(server);
  expect(names).toHaveLength(2);
  expect(names.filter((path) => !(path in RIGHTS))).toEqual([]);
});

test("A method without a row is denied to everyone, even the node's own user", () => {
  for (const caller of Object.values(CALLERS)) {
    expect(permitFor(caller, "/logmr.v1.Jobs/Forget")).toBeUndefined();
    expect(permitFor(caller, "toString")).toBeUndefined();
  }
});

test("The matrix has every row", () => expect(Object.keys(MATRIX).sort()).toEqual(Object.keys(RIGHTS).sort()));

test.each(Object.entries(MATRIX))("%s is for %j", (call, allowed) => {
  const may = Object.entries(CALLERS).flatMap(([name, caller]) => (permitFor(caller, call) ? [name] : []));
  expect(may.sort()).toEqual([...allowed].sort());
});

describe("For jobs", () => {
  const own = { submitter: "ada", sources: ["web"] };
  const other = { submitter: "bob", sources: ["web"] };
  const unread = { submitter: "bob", sources: ["app", "web"] };
  const local = { submitter: null, sources: ["app"] };
  const seen = (caller: Caller, call: string): readonly boolean[] =>
    [own, other, unread, local].map((job) => permitFor(caller, `/logmr.v1.Jobs/${call}`)?.allowsJob(job) ?? false);

  test.each([
    ["read", "GetResult", [true, true, false, false]],
    ["submit", "GetResult", [true, false, false, false]],
    ["submit", "Cancel", [true, false, false, false]],
    ["admin", "Cancel", [true, true, true, true]],
    ["local", "Cancel", [true, true, true, true]],
  ] as const)("%s may %s its own, another's, one with other sources, the node user's: %j", (who, call, may) => {
    expect(seen(CALLERS[who], call)).toEqual(may);
  });

  test.each(["GetResult", "GetStatus", "WatchStatus", "List"])(
    "%s hides an own job over a source that was lost",
    (call) => {
      const permit = permitFor(person("read", "submit"), `/logmr.v1.Jobs/${call}`);
      expect(permit?.allowsJob({ submitter: "ada", sources: ["bank"] })).toBe(false);
    },
  );

  test("roles are additive", () => {
    expect(seen(person("read", "submit"), "GetResult")).toEqual([true, true, false, false]);
    expect(seen(person("read", "submit"), "Cancel")).toEqual([true, false, false, false]);
  });
});

test("A submitter is identified by name, and an admin has all sources", () => {
  const submitterOf = (caller: Caller) => permitFor(caller, "/logmr.v1.Jobs/Submit")?.submitter;
  expect(submitterOf(CALLERS.submit)).toEqual({ name: "ada", sources: ["web"] });
  expect(submitterOf(CALLERS.admin)).toEqual({ name: "ada", sources: "all" });
  expect(submitterOf(CALLERS.local)).toBeUndefined();
});
