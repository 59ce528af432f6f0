import { mkdirSync, readdirSync, watch, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

/** More than a lookup takes, and enough for partials that are written to files. */
const REQUESTS = 20_000;

const processes = new Processes();
afterAll(() => processes.close());

/** Starts a node with one private log. `received` collects the names of the files that it writes for pulled partials. */
async function startNode(name: string, flags: readonly string[]) {
  const [logs, dataDir] = [join(processes.directory, name), join(processes.directory, `${name}-data`)];
  const line = (request: number): string =>
    `{"time":"2026-03-02T10:00:00Z","level":"info","request_id":"request-${request}","${name}_ms":${request}}\n`;
  mkdirSync(logs);
  writeFileSync(join(logs, "log"), Array.from({ length: REQUESTS }, (_, request) => line(request)).join(""));
  const node = await processes.node([...flags, "--threads", "1", "--logs", `${name}=${logs}`, "--data-dir", dataDir]);
  const vertices = join(dataDir, "vertices");
  const isReceived = (file: string | null): boolean => file?.startsWith("received") === true;
  const received: unknown[] = [];
  watch(vertices, { persistent: false }, (_event, file) => isReceived(file) && received.push(file));
  return { ...node, received, remaining: () => readdirSync(vertices).filter(isReceived) };
}

test("The rows of a join cross between an encrypted node and another in files, which are then deleted", async () => {
  const key = join(processes.directory, "key");
  writeFileSync(key, "1".repeat(64), { mode: 0o600 });
  const web = await startNode("web", ["--encryption-key-file", key]);
  const app = await startNode("app", ["--join", web.listen]);
  const sql = "SELECT count(*), sum(web_ms + app_ms) FROM 'web:log' a JOIN 'app:log' b USING (request_id)";
  const stdout = await eventually(async () => {
    const seen = await runClient(["query", sql, "--node", web.grpc, "--output", "csv"]);
    return seen.code === 0 ? { found: seen.stdout, seen } : { seen };
  });
  expect(stdout).toContain(`${REQUESTS},${REQUESTS * (REQUESTS - 1)}`);
  await eventually(async () => {
    const seen = { received: [...web.received, ...app.received], remaining: [...web.remaining(), ...app.remaining()] };
    return seen.received.length > 0 && seen.remaining.length === 0 ? { found: true, seen } : { seen };
  });
});
