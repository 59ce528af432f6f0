import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { encodeClusterFile, makeCluster } from "../../../src/credentials/cluster-file.js";
import { freePort, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

const readyStatus = (http: string): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    get(`https://${http}/readyz`, { rejectUnauthorized: false }, (response) =>
      resolve(response.resume().statusCode),
    ).on("error", reject);
  });

test("A seed node that lost its data directory does not answer from its own logs alone", async () => {
  const path = (name: string): string => join(processes.directory, name);
  mkdirSync(path("logs"));
  writeFileSync(path("logs/app.log"), "a line\n");
  writeFileSync(path("cluster.json"), encodeClusterFile((await makeCluster()).file), { mode: 0o600 });
  const seed = `127.0.0.1:${await freePort()}`;
  const start = (name: string, listen: string) =>
    processes.nodeWith([
      ...["--listen", listen, "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--threads", "1"],
      ...["--name", name, "--data-dir", path(name), "--logs", `app=${path("logs")}`],
      ...["--trust", path("cluster.json"), "--join", seed],
    ]);
  const query = (...flags: string[]) =>
    runClient(["query", "SELECT count(*) AS n FROM 'app:*'", "--data-dir", path("web-1"), ...flags]);
  const lost = await start("web-1", seed);
  const other = await start("web-2", "127.0.0.1:0");
  await eventually(async () => {
    const seen = await query();
    return seen.stdout === '{"n":2}\n' ? { found: true, seen } : { seen };
  });

  // The other node is paused so that it cannot redial before the query is submitted.
  other.process.kill("SIGSTOP");
  lost.process.kill("SIGKILL");
  await lost.ended;
  rmSync(path("web-1"), { recursive: true });
  const replaced = await start("web-1", seed);
  expect(await readyStatus(replaced.http)).toBe(503);
  const result = query("--allow-incomplete");
  other.process.kill("SIGCONT");
  // The node's previous identity is still a member, and counts as missing until it is retired.
  expect(await result).toMatchObject({ code: 4, stdout: '{"n":2}\n' });
  // The sizes of its files were lost with the data directory.
  expect((await result).stderr).toContain("only part of the input was read");
  expect(await readyStatus(replaced.http)).toBe(200);
});
