/**
 * Upgrades a secured cluster from the previous release, one node at a time, and back. Needs a built checkout of that release:
 * `LOGMR_PREVIOUS_RELEASE=DIR npm test -- test/e2e/release/rolling-upgrade.test.ts`.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { reservedAddresses } from "../../support/ports.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const NAMES = ["one", "two", "three"];
const LINES_PER_FILE = 120;

const checkout = RELEASED ?? "";
let processes: Processes;
let directory: string;
let home: NodeJS.ProcessEnv;

const timeOf = (line: number) => new Date(Date.UTC(2026, 2, 2, 10, line)).toISOString();
const clockOf = (line: number) => timeOf(line).slice(11, 19);
const levelOf = (line: number) => (line % 10 === 0 ? "error" : "info");
const wordOf = (line: number) => (line % 30 === 0 ? "needle" : "hay");
const jsonOf = (line: number) =>
  JSON.stringify({ time: timeOf(line), level: levelOf(line), msg: `found ${wordOf(line)}`, items: line });
const LOGS = {
  "access.log": (line) =>
    `10.0.0.${line % 7} - - [02/Mar/2026:${clockOf(line)} +0000] "GET /${wordOf(line)} HTTP/1.1" ${line % 10 === 0 ? 500 : 200} ${line} "-" "curl/8"`,
  "app.json": jsonOf,
  "app.logfmt": (line) => `time=${timeOf(line)} level=${levelOf(line)} msg="found ${wordOf(line)}" items=${line}`,
  "java.log": (line) =>
    `2026-03-02 ${clockOf(line)},000 [main] ${levelOf(line).toUpperCase()} com.shop.Cart - found ${wordOf(line)}`,
  "pod.log": (line) => `${timeOf(line)} stdout F ${jsonOf(line)}`,
};

const nodes = new Map<string, NodeProcess>();
const dataDirOf = (name: string) => join(directory, name);

/** A restart reuses the node's addresses. */
async function start(name: string, version: "released" | "this", more: readonly string[] = []) {
  const { listen, grpc, http } = nodes.get(name) ?? (await reservedAddresses());
  const flags = [
    ...["--listen", listen, "--grpc", grpc, "--http", http, "--name", name, "--threads", "1"],
    ...["--data-dir", dataDirOf(name), "--logs", `web=${join(directory, `logs-${name}`)}`, ...more],
  ];
  const released = [nodeFile(checkout), ...flags];
  nodes.set(
    name,
    await (version === "this" ? processes.nodeWith(flags) : processes.command(process.execPath, released)),
  );
}

async function restart(name: string, version: "released" | "this") {
  const old = nodes.get(name);
  old.process.kill("SIGTERM");
  await old.ended;
  await start(name, version);
  expect(nodes.get(name).id).toBe(old.id);
  await untilComplete();
}

const newClient = (flags: readonly string[]) => runClient(flags, home);
const oldClient = (flags: readonly string[]) => runClient(flags, home, join(checkout, "dist/bin/logmr.js"));

async function untilComplete() {
  for (const { grpc } of nodes.values()) {
    await eventually(async () => {
      const seen = await oldClient(["query", "SELECT count(*) AS n FROM 'web:access.log'", "--node", grpc]);
      return seen.stdout.includes(`:${NAMES.length * LINES_PER_FILE}}`) ? { found: true, seen } : { seen };
    });
  }
}

/** Checks each kind of command against the counts that the logs were written with. */
async function expectAnswers(client: typeof newClient, through: string) {
  const run = async (...flags: string[]) => {
    const { code, stdout, stderr } = await client([...flags, "--node", nodes.get(through).grpc]);
    expect(code, `${flags.join(" ")}: ${stderr}`).toBe(0);
    return stdout;
  };
  const json = async (...flags: string[]) => JSON.parse(await run(...flags, "--output", "json"));
  const found = async (...flags: string[]) =>
    (await run("search", ...flags, "--output", "ndjson")).split("\n").length - 1;
  const files = Object.keys(LOGS);

  const levels = "SELECT _file, count(*) AS n, count_if(_level = 'error') AS errors FROM 'web:*' GROUP BY 1 ORDER BY 1";
  expect(await json("query", levels)).toEqual(files.map((file) => ({ _file: `web:${file}`, n: 360, errors: 36 })));
  expect(await json("query", "SELECT sum(items) AS items FROM 'web:app.*'")).toEqual([{ items: 6 * 7140 }]);
  expect(await found("needle", "web:")).toBe(files.length * 12);
  expect(await found("level:error", "web:", "--since", "2026-03-02T11:00:00Z")).toBe(files.length * 18);
  expect(await found("items:>=110", "web:app.json", "-B", "1")).toBe(3 * 11);
  expect((await json("patterns", "web:app.json")).reduce((sum, { lines }) => sum + lines, 0)).toBe(360);
  expect((await json("why", "web:app.json")).onset).toBeNull();
  expect((await json("report", "web:access.log")).summary.requests).toBe(360);
}

describe.skipIf(RELEASED === undefined)(
  "During a rolling upgrade from the previous release (skipped without LOGMR_PREVIOUS_RELEASE)",
  () => {
    let job: string;

    afterAll(() => processes.close());
    beforeAll(async () => {
      processes = new Processes();
      directory = processes.directory;
      home = { XDG_CONFIG_HOME: join(directory, "config") };
      const token = async (...flags: string[]) =>
        (await oldClient(["cluster", "token", "--data-dir", dataDirOf("one"), ...flags])).stdout.trim();
      for (const name of NAMES) {
        mkdirSync(join(directory, `logs-${name}`));
        for (const [file, lineOf] of Object.entries(LOGS)) {
          const lines = Array.from({ length: LINES_PER_FILE }, (_, line) => `${lineOf(line)}\n`);
          writeFileSync(join(directory, `logs-${name}`, file), lines.join(""));
        }
        // With so many files, upgraded holders keep their lists.
        for (let file = 0; file < 12; file += 1)
          writeFileSync(join(directory, `logs-${name}`, `empty-${file}.logfmt`), "");
        const seed = nodes.get("one");
        await start(name, "released", seed ? ["--join", seed.listen, "--token", await token()] : ["--new-cluster"]);
      }
      const { listen, grpc } = nodes.get("one");
      const login = await oldClient(["login", listen, "--token", await token("--user", "operator")]);
      expect(login.code, login.stderr).toBe(0);
      await untilComplete();
      job = (await oldClient(["submit", "SELECT count(*) AS n FROM 'web:app.json'", "--node", grpc])).stdout.trim();
      expect((await oldClient(["result", job, "--node", grpc])).code).toBe(0);
      await restart("three", "this");
    });

    test("a new client gets exact answers through a new node", () => expectAnswers(newClient, "three"));
    test("a new client gets exact answers through an old node", () => expectAnswers(newClient, "one"));
    test("an old client gets exact answers through a new node", () => expectAnswers(oldClient, "three"));

    test("afterwards, the nodes have their identities, credentials and jobs", async () => {
      await restart("one", "this");
      await restart("two", "this");
      const { stdout, stderr } = await newClient(["result", job, "--node", nodes.get("two").grpc]);
      expect(stdout, stderr).toBe('{"n":360}\n');
      await expectAnswers(newClient, "two");
    });

    test("a rollback keeps the identities, credentials and jobs, also with a dashboard in the store", async () => {
      const through = ["--node", nodes.get("one").grpc];
      const sql = "SELECT count(*) AS n FROM 'web:*.logfmt'";
      const file = join(directory, "dashboards.yaml");
      const panels = [{ title: "Needles", search: "needle" }];
      writeFileSync(file, JSON.stringify({ dashboards: [{ name: "web", sources: ["web"], panels }] }));
      const applied = await newClient(["dashboards", "apply", file, ...through]);
      expect(applied.code, applied.stderr).toBe(0);
      const newJob = (await newClient(["submit", sql, ...through])).stdout.trim();
      expect((await newClient(["result", newJob, ...through])).code).toBe(0);

      for (const name of NAMES) await restart(name, "released");
      for (const id of [job, newJob]) {
        const { stdout, stderr } = await oldClient(["result", id, ...through]);
        expect(stdout, stderr).toBe('{"n":360}\n');
      }
      await expectAnswers(oldClient, "one");
    });
  },
);
