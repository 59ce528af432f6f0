/** Docker's containers have names in local files, on a cluster and in kept logs. */

import { spawn } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { startConsole } from "../../support/console-process.js";
import { CONTAINER_SECRET, DockerContainer } from "../../support/logs/docker-container.js";
import { CLIENT_FILE, type Finished, Processes, runClient } from "../../support/node-process.js";
import { LONGEST_WAIT_MS, until } from "../../support/polling.js";
import { scrape } from "../../support/scrape.js";

const processes = new Processes();
afterAll(() => processes.close());
const at = (path: string): string => join(processes.directory, path);
const POLLING = { timeout: LONGEST_WAIT_MS / 3, interval: 500 };

async function logmr(...flags: readonly string[]): Promise<Finished> {
  const finished = await runClient(flags);
  expect(finished.stdout + finished.stderr).not.toContain(CONTAINER_SECRET);
  expect(finished.code, finished.stderr).toBe(0);
  return finished;
}

const rowsOf = async (...flags: readonly string[]): Promise<Record<string, unknown>[]> =>
  JSON.parse((await logmr(...flags, "--output", "json")).stdout);

const found = async (search: string, ...input: readonly string[]): Promise<string[]> =>
  (await rowsOf("search", search, ...input)).map(({ container, message }) => `${container} ${message}`).sort();

test("The lines and names of a Compose project survive rotation, replacement, renaming and a restart", {
  timeout: 240_000,
}, async () => {
  const root = at("compose");
  const [web, db] = [new DockerContainer(root, "shop-web-1", "web"), new DockerContainer(root, "shop-db-1", "db")];
  writeFileSync(at("metrics.yaml"), "- {name: lines_total, sources: docker, labels: {service: _workload}}");
  const flags = [
    "--insecure",
    "--logs",
    `docker=${root}`,
    "--keep",
    "docker=1d",
    "--keep-delay",
    "1s",
    "--data-dir",
    at("data"),
  ];
  const holder = await processes.node([...flags, "--metrics", at("metrics.yaml")]);
  const entry = await processes.node(["--insecure", "--name", "entry", "--join", holder.listen]);
  const cluster = ["docker:", "--node", entry.grpc];
  await web.run("sh", "-c", "echo calling api; echo api is slow >&2");
  await db.run("seq", "3");
  const expected: string[] = [];
  let api: DockerContainer | undefined;
  for (const version of [1, 2, 3]) {
    api?.rename(`${api.id.slice(0, 12)}_shop-api-1`);
    api?.remove();
    api = new DockerContainer(root, "shop-api-1", "api");
    for (const part of [1, 2, 3]) {
      if (part > 1) api.rotate();
      await api.run(process.execPath, "-p", `JSON.stringify({ level: "info", msg: "order ${version}.${part}" })`);
      expected.push(`shop-api-1 order ${version}.${part}`);
    }
    expect(await found("_workload:api", root)).toEqual(expected.slice(-3));
    expect(await found("_workload:api", ...cluster)).toEqual(expected);
    await expect
      .poll(() => scrape(holder.http, "lines_total"), POLLING)
      .toMatchObject({ 'lines_total{service="api"}': 3 * version });
  }
  const names = (...input: readonly string[]) =>
    rowsOf("query", "SELECT _container, count(*) AS n WHERE _container LIKE '%db%' GROUP BY 1", ...input);
  expect(await names(...cluster)).toEqual([{ _container: "shop-db-1", n: 3 }]);
  db.rename("old-db");
  await expect.poll(() => names(...cluster), POLLING).toEqual([{ _container: "old-db", n: 3 }]);

  const tail = spawn(process.execPath, [CLIENT_FILE, "tail", "_workload:web", ...cluster, "--output", "text"]);
  processes.adopt(tail);
  let shown = "";
  for (const stream of [tail.stdout, tail.stderr])
    stream.on("data", (text) => {
      shown += text;
    });
  await until(
    () => shown.includes("shop-web-1 calling api"),
    () => shown,
  );
  web.write("followed");
  await until(
    () => shown.includes("shop-web-1 followed"),
    () => shown,
  );
  tail.kill();

  for (const node of [entry, holder]) node.process.kill("SIGTERM");
  await holder.ended;
  for (const container of [api, web, db]) container?.remove();
  const kept = ["docker:", "--node", (await processes.node(flags)).grpc];
  expect(await found("label.tier:api-tier", ...kept)).toEqual(expected);
  expect(await names(...kept)).toEqual([{ _container: "old-db", n: 3 }]);
  expect(await found("", ...kept)).toHaveLength(15);
});

test("The columns describe each container, and a filter reads only its files", async () => {
  const root = at("columns");
  const [api, lone] = [new DockerContainer(root, "shop-api-1", "api"), new DockerContainer(root, "lone")];
  api.write('{"msg":"paid","namespace":"billing"}');
  lone.write("hello");
  mkdirSync(join(root, "kube_dns-0_0d1f/core"), { recursive: true });
  writeFileSync(join(root, "kube_dns-0_0d1f/core/0.log"), readFileSync(lone.log, "utf8").replace("hello", "lookup"));
  // The key `namespace` of one log does not change what that name means for the pod.
  const sql = 'SELECT container, _workload, _namespace, _pod, _image, "label.tier", namespace ORDER BY 1';
  expect((await rowsOf("query", sql, root)).map(Object.values)).toEqual([
    ["core", "dns", "kube", "dns-0", null, null, "kube"],
    ["lone", "lone", null, null, "busybox:1", null, null],
    ["shop-api-1", "api", "shop", null, "api:1", "api-tier", "billing"],
  ]);
  const { stdout, stderr } = await logmr("search", "_container:lone", root, "--output", "text", "--stats");
  expect(stdout).toContain("lone hello");
  expect(stderr).toContain(`"bytes":${statSync(lone.log).size},`);
  expect(await rowsOf("search", "paid", root, "--fields", "msg")).toEqual([{ msg: "paid" }]);
  expect(await found("paid", root, "-C", "1")).toEqual(["shop-api-1 paid"]);

  const { listen, token } = await startConsole(processes, [root]);
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const post = async (route: string, body: object): Promise<string> =>
    (
      await fetch(`http://${listen}/api/v1/explore/${route}`, { method: "POST", headers, body: JSON.stringify(body) })
    ).text();
  const page = await post("search", { text: "", withFields: true });
  expect(page).toContain('"container":{"name":"shop-api-1","project":"shop","service":"api"}');
  expect(page).toContain('"column":"_workload"');
  expect(await post("record", { file: api.log, offset: 0 })).toContain('"term":"_workload:api"');
});

test("Unusable metadata costs only the names, and binary logs get advice", async () => {
  const root = at("damaged");
  const damages: readonly ((config: string) => void)[] = [
    rmSync,
    (config) => writeFileSync(config, readFileSync(config).subarray(0, -20)),
    (config) => {
      writeFileSync(at("elsewhere.json"), readFileSync(config));
      rmSync(config);
      symlinkSync(at("elsewhere.json"), config);
    },
  ];
  for (const [index, damage] of damages.entries()) {
    const container = new DockerContainer(root, "damaged");
    container.write(`line ${index}`);
    damage(container.config);
  }
  const { stdout, stderr } = await logmr("query", "SELECT _container, count(*) AS n GROUP BY 1", root);
  expect(JSON.parse(stdout)).toEqual({ _container: null, n: 3 });
  expect(stderr).toMatch(/container [0-9a-f]{12}.* are unknown/);
  const logs = join(new DockerContainer(root, "binary").directory, "local-logs");
  mkdirSync(logs);
  writeFileSync(join(logs, "container.log"), "\0\0\0\x0e\n\x06stdout\x10\x01\x1a\x02hi\0\0\0\x0e");
  expect((await logmr("search", "line", root)).stderr).toContain('"log-driver": "json-file"');
});

test("why names the service whose errors rose", async () => {
  const root = at("incident");
  for (const service of ["api", "web", "db"]) {
    const container = new DockerContainer(root, `shop-${service}-1`, service);
    for (let second = 0; second < 3_600; second += 3) {
      const fails = (service === "db" && second > 3_000) || second % 300 === 0;
      container.write(
        JSON.stringify(fails ? { level: "error", msg: "disk full" } : { level: "info", msg: "ok" }),
        1_772_445_600_000 + second * 1_000,
      );
    }
  }
  const node = await processes.node(["--insecure", "--logs", `docker=${root}`]);
  for (const input of [[root], ["docker:", "--node", node.grpc]]) {
    const { stdout } = await logmr("why", ...input, "--output", "text");
    expect(stdout).toMatch(/\bdb\b/);
    expect(stdout).not.toMatch(/[0-9a-f]{40}/);
  }
});

test("Many small logs of one format each have their own container", async () => {
  const names = Array.from({ length: 120 }, (_, index) => `job-${index}`);
  for (const name of names) new DockerContainer(at("small"), name).write(JSON.stringify({ msg: name }));
  expect(await found("", at("small"))).toEqual(names.map((name) => `${name} ${name}`).sort());
});

test("A log's own field wins even if no sample has it, and labels show no secrets", async () => {
  const root = at("rare");
  const container = new DockerContainer(root, "shop-api-1", "api");
  for (let line = 0; line < 6_000; line += 1)
    container.write(
      JSON.stringify({ msg: "ok ".repeat(300), ...(line === 2_061 && { namespace: "billing", label: { x: "y" } }) }),
    );
  const labels = '"label.x", "label.backup.url", "label.traefik.http.middlewares.a.basicauth.users"';
  const rows = await rowsOf("query", `SELECT workload, ${labels} WHERE namespace = 'billing'`, root);
  expect(rows.map(Object.values)).toEqual([["api", "y", "***", "***"]]);
});
