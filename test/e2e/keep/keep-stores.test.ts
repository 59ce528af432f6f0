/** Keeping in buckets that fail, or that differ from Amazon S3's defaults. */

import { once } from "node:events";
import { appendFileSync, rmSync } from "node:fs";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { test as base, expect } from "vitest";
import { KeepCluster, numberedLines, QUICKLY, segmentsIn } from "../../support/clusters/keep-cluster.js";
import { type NodeProcess, Processes } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";
import { ObjectServer, sendError } from "../../support/servers/object-server.js";
import { BUCKET, hasSeaweed, seaweedEnvironment, startSeaweed } from "../../support/servers/seaweed.js";

const FLAGS = ["--keep", "web=7d", "--keep-in", `s3://${BUCKET}/kept`, ...QUICKLY];
const COUNT = "SELECT count(*) AS n FROM 'web:'";

class Site extends KeepCluster {
  readonly server = new ObjectServer();
  lines = 0;

  begin(...flags: readonly string[]): Promise<NodeProcess> {
    return this.start("a", [...FLAGS, ...flags], this.server.environment);
  }

  write(name = "app.log"): void {
    appendFileSync(join(this.logs("a"), name), numberedLines(this.lines, this.lines + 100));
    this.lines += 100;
  }

  /** Resolves once the bucket has two more segments, of which the second follows the last write. */
  async uploaded(): Promise<void> {
    const { size } = this.server.contents;
    await until(() => this.server.contents.size >= size + 2, this.node("a").log);
  }

  logged(text: string): Promise<boolean> {
    return until(() => this.node("a").log().includes(text), this.node("a").log);
  }

  async loseDataDirectory(): Promise<void> {
    this.node("a").process.kill("SIGTERM");
    await this.node("a").ended;
    await this.kill("a");
    rmSync(join(this.directory, "a"), { recursive: true });
  }
}

const test = base.extend<{ site: Site }>({
  site: async ({ task: _task }, use) => {
    const site = new Site();
    await site.server.start();
    site.write();
    await use(site);
    await site.close();
    site.server.close();
  },
});

test.skipIf(!hasSeaweed())(
  "Uploads go on if the response to every first attempt is lost (skipped without SeaweedFS)",
  async ({ site, onTestFinished }) => {
    const servers = new Processes();
    onTestFinished(() => servers.close());
    const { port } = await startSeaweed(servers);
    const stored = new Set<string | undefined>();
    const proxy = createServer((incoming, outgoing) => {
      const { method, url: path, headers } = incoming;
      const forwarded = request({ host: "127.0.0.1", port, method, path, headers }, (response) => {
        if (method === "PUT" && response.statusCode === 200 && !stored.has(path)) {
          stored.add(path);
          outgoing.destroy();
        } else response.pipe(outgoing.writeHead(response.statusCode ?? 500, response.headers));
      });
      incoming.pipe(forwarded.on("error", () => outgoing.destroy()));
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    const node = await site.start("a", FLAGS, seaweedEnvironment((proxy.address() as AddressInfo).port));
    await eventually(async () => {
      site.write();
      return { found: stored.size >= 10 || undefined, seen: node.log() };
    });
    await until(() => stored.size >= segmentsIn(site.keptIn("a")).length, node.log);
    expect(node.log()).not.toContain("Keeping has failed");
    await site.loseDataDirectory();
    rmSync(join(site.logs("a"), "app.log"));
    await site.start("a", FLAGS, seaweedEnvironment(port));
    await site.until("a", COUNT, [{ n: site.lines }]);
  },
);

test.for([false, true])(
  "A new node keeps logs while the bucket is down (with a predecessor: %s)",
  async (hasPredecessor, { site }) => {
    if (hasPredecessor) {
      await site.begin();
      await site.poll("a");
      await site.loseDataDirectory();
    }
    site.server.intercept = (_request, response) => sendError(response, 503, "ServiceUnavailable");
    site.write("brief.log");
    await site.begin();
    expect(await site.rows("a", COUNT)).toEqual([{ n: 200 }]);
    rmSync(join(site.logs("a"), "brief.log"));
    expect(await site.rows("a", COUNT)).toEqual([{ n: 200 }]);
    site.server.reset();
    await site.uploaded();
    await site.until("a", COUNT, [{ n: 200 }]);
    await site.loseDataDirectory();
    rmSync(join(site.logs("a"), "app.log"));
    await site.begin();
    await site.until("a", COUNT, [{ n: 200 }]);
    expect((await site.run("a", ["query", COUNT])).stderr).not.toContain("segment");
  },
);

test("Archived segments are named by searches and by forget, until they are restored", async ({ site }) => {
  const { server } = site;
  await site.begin();
  await site.poll("a");
  await site.loseDataDirectory();
  rmSync(join(site.logs("a"), "app.log"));
  const archived = server.contents;
  await site.begin();
  await site.until("a", COUNT, [{ n: 100 }]);
  for (const [name, bytes] of archived) server.put(name, bytes, "<StorageClass>GLACIER</StorageClass>");
  server.intercept = ({ name = "" }, response) => archived.has(name) && sendError(response, 403, "InvalidObjectState");
  for (const words of [["forget", "--yes"], ["search"]]) {
    const { code, stderr } = await site.run("a", [...words, "n:7", "web:"]);
    expect([code, stderr]).toEqual([4, expect.stringContaining(".zst is in an archive storage class: restore it")]);
  }
  server.reset();
  expect((await site.run("a", ["forget", "n:7", "web:", "--yes"])).code).toBe(0);
  expect(await site.rows("a", COUNT)).toEqual([{ n: 99 }]);
});

test.for(["ignores", "refuses"])(
  "If the bucket %s conditions, a node warns, uploads, and stops at a second writer",
  async (kind, { site }) => {
    const { server } = site;
    server.honorsConditions = false;
    server.intercept = ({ headers }, response) =>
      kind === "refuses" && "if-none-match" in headers && sendError(response, 501, "NotImplemented");
    await site.begin();
    await site.logged("does not support conditional writes");
    site.write();
    await site.uploaded();
    const [name = "", bytes = ""] = [...server.contents].at(-1) ?? [];
    const foreign = name.replace(/\d{12}/g, (number) => String(Number(number) + 3).padStart(12, "0"));
    server.put(foreign, bytes);
    await eventually(async () => {
      site.write();
      const seen = site.node("a").log();
      return { found: seen.includes("another node with the same name") || undefined, seen };
    });
    await site.loseDataDirectory();
    expect([[...server.contents.keys()].sort().at(-1), server.contents.get(foreign)]).toEqual([foreign, bytes]);
  },
);

test("A bucket that requires an encryption header names the setting, and works with it", async ({ site }) => {
  site.server.intercept = ({ method, headers }, response) =>
    method === "PUT" &&
    (headers["x-amz-server-side-encryption"] !== "aws:kms" ||
      headers["x-amz-server-side-encryption-aws-kms-key-id"] !== "alias/logs") &&
    sendError(response, 403, "AccessDenied");
  await site.begin();
  await site.logged("--keep-sse");
  await site.kill("a");
  await expect(site.begin("--keep-sse", "AES256", "--keep-sse-key", "alias/logs")).rejects.toThrow(
    "needs --keep-sse aws:kms",
  );
  await site.begin("--keep-sse", "aws:kms", "--keep-sse-key", "alias/logs");
  site.write();
  await site.uploaded();
});

test("A node warns if deleting a segment only adds a marker", async ({ site }) => {
  site.server.isVersioned = true;
  await site.begin();
  await site.poll("a");
  site.write();
  await site.uploaded();
  expect((await site.run("a", ["forget", "n:7", "web:", "--yes"])).code).toBe(0);
  await site.logged("NoncurrentVersionExpiration");
});

test("During an outage, a search answers from the local segments and names the rest", async ({ site }) => {
  await site.begin();
  await site.poll("a");
  await site.loseDataDirectory();
  site.write();
  await site.begin();
  await site.poll("a");
  rmSync(join(site.logs("a"), "app.log"));
  // The outage begins after the first job has been planned.
  let isDown = false;
  site.server.intercept = ({ method, name, headers }, response) => {
    isDown ||= method === "GET" && name !== undefined && headers.range !== "bytes=0-0";
    if (isDown) response.destroy();
    return isDown;
  };
  const search = (...flags: string[]) => site.run("a", ["search", "-c", "order", "web:", ...flags]);
  const stderr = expect.stringContaining("web:(kept by a up to 2026-03-02T00:01:39Z, in an unavailable bucket)");
  expect(await search()).toMatchObject({ code: 4, stdout: "100\n", stderr });
  expect(await search("--since", "2026-03-02T00:02:00Z")).toMatchObject({ code: 0, stdout: "80\n" });
  expect(await search("--until", "2026-03-02T00:01:00Z")).toMatchObject({ code: 4, stdout: "0\n", stderr });
  expect(await site.run("a", ["query", COUNT])).toMatchObject({ code: 5, stdout: "", stderr });
  const allowed = await site.run("a", ["query", COUNT, "--allow-incomplete", "--output", "csv"]);
  expect(allowed).toMatchObject({ code: 4, stdout: "n\r\n100\r\n", stderr });
  site.server.reset();
  await site.until("a", COUNT, [{ n: 200 }]);
});

const UNAVAILABLE = expect.stringMatching(/web:\(kept by a up to \S+, in an unavailable bucket\)/);

/** The bucket has 100 lines of a removed file from the node's predecessor, and a file has 100 more. */
async function expectToLackPredecessor(site: Site): Promise<void> {
  const search = (...flags: string[]) => site.run("a", ["search", "-c", "order", "web:", ...flags]);
  const searched = await search();
  expect(searched).toMatchObject({ code: 4, stdout: "100\n", stderr: UNAVAILABLE });
  expect(searched.stderr).not.toContain("a segment is missing");
  const refused = await site.run("a", ["query", COUNT]);
  expect(refused).toMatchObject({ code: 5, stdout: "", stderr: UNAVAILABLE });
  expect(refused.stderr).toContain("Check the storage of the kept logs");
  expect(await search("--since", new Date(Date.now() + 1000).toISOString())).toMatchObject({ stdout: "0\n", code: 0 });
  site.server.reset();
  await site.until("a", COUNT, [{ n: 200 }]);
}

test("A replacement that restarts during an outage names its predecessor's segments", async ({ site }) => {
  await site.begin();
  await site.poll("a");
  await site.loseDataDirectory();
  rmSync(join(site.logs("a"), "app.log"));
  site.write("next.log");
  await site.begin();
  await site.until("a", COUNT, [{ n: 200 }]);
  await until(() => segmentsIn(site.keptIn("a")).length > 0, site.node("a").log);
  await site.kill("a");
  site.server.intercept = (_request, response) => sendError(response, 503, "ServiceUnavailable");
  await site.begin();
  await expectToLackPredecessor(site);
});

test("A replacement that first starts during an outage names its predecessor's segments", async ({ site }) => {
  await site.start("b", FLAGS, site.server.environment);
  await site.begin();
  await site.poll("a");
  await site.loseDataDirectory();
  rmSync(join(site.logs("a"), "app.log"));
  site.write("next.log");
  site.server.intercept = (_request, response) => sendError(response, 503, "ServiceUnavailable");
  await site.begin("--replace-dead");
  await site.converge();
  await expectToLackPredecessor(site);
});
