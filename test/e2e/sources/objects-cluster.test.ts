import { gzipSync } from "node:zlib";
import { beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, runNode } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import {
  accessLog,
  LARGE,
  LARGE_LINES,
  logmr,
  MIXED,
  processes,
  rows,
  SUM,
  server,
  sumOf,
} from "../../support/servers/object-fixture.js";
import { sendError } from "../../support/servers/object-server.js";

describe("A cluster", () => {
  const nodes: NodeProcess[] = [];
  const on = (index: number): readonly string[] => ["--node", nodes[index]?.grpc ?? ""];

  beforeAll(async () => {
    const sources = ["web=s3://logs/mixed", "alb=s3://logs/AWSLogs/", `one=${server.url}/logs/mixed/large.log?sig=1`];
    for (const name of ["a", "b"]) {
      const seed = nodes[0] === undefined ? ["--shared-logs", "solo=s3://logs/mixed"] : ["--join", nodes[0].listen];
      const flags = ["--name", name, "--threads", "1", ...sources.flatMap((source) => ["--shared-logs", source])];
      nodes.push(await processes.node([...flags, ...seed], "127.0.0.1", server.environment));
    }
    for (const index of nodes.keys()) {
      await eventually(async () => {
        const { stdout } = await logmr("members", ...on(index), "--output", "json");
        return stdout.match(/"alive"/g)?.length === 2 ? { found: true, seen: stdout } : { seen: stdout };
      });
    }
  });

  test("reads a bucket, downloads nothing for the same query again, and then only what was replaced", async () => {
    expect(await rows(SUM, "web:", ...on(0))).toEqual(sumOf(...MIXED));
    // With two holders, a node that is suspected under load loses its spans. The simulator covers that case.
    expect(await rows(SUM, "solo:", ...on(0))).toEqual(sumOf(...MIXED));
    server.reset();
    expect(await rows(SUM, "solo:", ...on(1))).toEqual(sumOf(...MIXED));
    expect(server.downloads).toEqual([]);
    expect(await rows(SUM, "web:deep/*", ...on(0))).toEqual(sumOf(2));
    server.put("logs/mixed/deep/small.gz", gzipSync(accessLog(3)));
    expect(await rows(SUM, "web:deep/*", ...on(0))).toEqual(sumOf(3));
  });

  test("reads a URL, and skips date partitions", async () => {
    expect(await rows(SUM, "one:", ...on(0))).toEqual(sumOf(LARGE_LINES));
    const { stdout, stderr } = await logmr("search", "bytes:4", "alb:", "--since", "2026-03-19", ...on(1));
    expect(stdout.match(/20\/Mar/g) ?? [], stderr).toHaveLength(3);
    expect(stderr).toContain("Skipped 2 date partitions");
  });

  test("names an object that is deleted during a job", async () => {
    server.put("logs/mixed/gone/a.log", LARGE);
    server.intercept = ({ headers }) => {
      if (/^bytes=0-\d{7}/.test(headers.range ?? "")) server.delete("logs/mixed/gone/a.log");
      return false;
    };
    const { code, stderr } = await logmr("query", SUM, "web:gone/*", ...on(0));
    expect({ code, stderr }).toEqual({ code: 5, stderr: expect.stringMatching(/gone\/a\.log.*deleted/) });
  });

  test("says why a bucket cannot be listed", async () => {
    server.intercept = ({ name }, response) => name === undefined && sendError(response, 403, "AccessDenied");
    expect((await logmr("sources", ...on(0))).stderr).toMatch(/cannot read web:\*\* \(.*403 AccessDenied/);
    expect((await logmr("query", SUM, "web:", ...on(0))).stderr).toContain("The credentials need s3:ListBucket");
  });

  test("requests nothing outside its sources", async () => {
    for (const input of ["web:../mixed-secret.log", "one:mixed-secret.log"]) {
      expect((await logmr("query", SUM, input, ...on(0))).stderr).toContain("no file of");
    }
    const { stderr } = await logmr("query", `${SUM} FROM 's3://logs/mixed-secret.log'`, ...on(0));
    expect(stderr).toContain('no node offers a source "s3"');
    expect(server.downloads.filter((name) => name.includes("secret"))).toEqual([]);
  });

  test.each([
    ["--shared-logs", "web=s3://logs/*.gz", "declare a prefix"],
    ["--logs", "web=s3://logs", "use --shared-logs"],
  ])("refuses %s %s", async (flag, source, advice) => {
    expect((await runNode([flag, source], server.environment)).stderr).toContain(advice);
  });

  test("names the endpoint and the cause if the server is down, and blames neither a dead node nor the credentials", async () => {
    nodes[1]?.process.kill("SIGKILL");
    server.intercept = (_, response) => response.destroy().destroyed;
    const { code, stderr } = await logmr("query", SUM, "web:", ...on(0));
    expect(code).toBe(5);
    expect(stderr).toContain(`cannot read web:** (the request to ${new URL(server.url).host} failed (`);
    expect(stderr).toContain("Check that the source's server is running");
    expect(stderr).not.toContain("credentials");
  });
});
