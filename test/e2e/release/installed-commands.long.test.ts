/**
 * Runs every command of the installed package against a secured node with a non-default data directory: first with cold
 * caches, then with the client's code cache and the node's query cache. A new command needs an entry in `SCENARIOS`.
 */

import { execFile } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import type { Command } from "commander";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { COMMANDS } from "../../../src/cli/lazy-commands.js";
import { programWith } from "../../../src/cli/program/client-program.js";
import { install, pack } from "../../support/installed-package.js";
import { type NodeProcess, Processes } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { environment, freeListeners } from "../../support/spawn-node.js";

const processes = new Processes();
const { directory } = processes;
const project = join(directory, "project");
const bundles = join(project, "node_modules/logmr/dist/bin");
const logs = join(directory, "logs");
const dataDir = join(directory, "state");
const LOCAL_NODE = ["--data-dir", dataDir];
const RECOVERY = ["--recovery", join(dataDir, "recovery.key")];
const LINE = '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7\n';
const OLDER_LINES = LINE.replace("10/Oct", "09/Oct").repeat(200);
const ALL_LINES = OLDER_LINES + LINE.repeat(100);
const COUNT = "SELECT count(*) AS lines FROM 'web:access.log*'";
const ANSWER = '{"lines":300}\n';

let node: NodeProcess;
let skipReason: string | undefined;
/** The home and working directory of the current scenario. */
let home: string;
let joinedCount = 0;

/** Starts the installed `logmr`. The promise rejects unless the exit code is 0. */
function start(args: readonly string[]) {
  const env = {
    ...environment(),
    HOME: home,
    XDG_CONFIG_HOME: join(home, "config"),
    XDG_DATA_HOME: join(home, "data"),
    XDG_CACHE_HOME: join(home, "cache"),
  };
  return promisify(execFile)(join(project, "node_modules/.bin/logmr"), args, { cwd: home, env });
}

const logmr = async (...args: readonly string[]): Promise<string> => (await start(args)).stdout;

/** Runs `logmr tail` until it has printed something. */
async function firstOfTail(...args: readonly string[]): Promise<string> {
  const running = start(["tail", "-e", "GET", "-n", "1", ...args]);
  running.child.stdout?.once("data", () => running.child.kill());
  return (await running).stdout;
}

const onNode = (...args: readonly string[]): Promise<string> => logmr(...args, ...LOCAL_NODE);
const submit = async (): Promise<string> => (await onNode("submit", COUNT)).trim();
const token = async (...flags: readonly string[]): Promise<string> =>
  (await onNode("cluster", "token", ...flags)).trim();
const signIn = async (user: string): Promise<string> =>
  logmr("login", node.listen, "--token", await token("--user", user));
const queryAsUser = (): Promise<string> => logmr("query", COUNT, "--node", node.grpc);

function startNode(...flags: readonly string[]): Promise<NodeProcess> {
  const listeners = freeListeners();
  return processes.command(join(project, "node_modules/.bin/logmr-node"), [...listeners, "--threads", "1", ...flags]);
}

async function waitForMember(name: string, isListed: boolean): Promise<void> {
  await eventually(async () => {
    const seen = await onNode("members");
    return seen.includes(`"${name}"`) === isListed ? { found: true, seen } : { seen };
  });
}

/** Joins a second node, kills it, and returns its name. */
async function lostNode(): Promise<string> {
  const name = `lost-${++joinedCount}`;
  const flags = ["--name", name, "--data-dir", join(home, name), "--join", node.listen, "--token", await token()];
  const joined = await startNode(...flags);
  await waitForMember(name, true);
  joined.process.kill("SIGKILL");
  await joined.ended;
  return name;
}

const JOB = `import { defineJob } from "logmr";
export default defineJob({ map: (row: { method: string }, emit) => emit(row.method, 1), reduce: (a, b) => a + b });`;

function rulesFile(): string {
  writeFileSync(
    join(home, "rules.yaml"),
    "rules:\n  - { name: busy, search: GET, sources: [web], every: 1h, above: 50 }\n",
  );
  return "rules.yaml";
}

async function withRule(check: () => Promise<void>): Promise<void> {
  await onNode("alerts", "apply", rulesFile());
  await check();
  await onNode("alerts", "delete", "busy");
}

const SCENARIOS: Readonly<Record<string, () => Promise<void>>> = {
  query: async () => {
    expect(await logmr("query", "SELECT count(*) AS lines", logs)).toBe(ANSWER);
    expect(await onNode("query", COUNT)).toBe(ANSWER);
  },
  report: async () => {
    expect(await logmr("report", logs, "--output", "html")).toMatch(/^<!doctype html>/i);
    expect(await onNode("report", "web:access.log*", "--output", "json")).toContain("300");
  },
  search: async () => {
    expect(await logmr("search", "status:200", logs)).toBe(ALL_LINES);
    expect(await onNode("search", "status:200", "web:")).toBe(ALL_LINES);
  },
  tail: async () => {
    expect(await firstOfTail(join(logs, "access.log"))).toBe(LINE);
    expect(await firstOfTail("web:access.log", ...LOCAL_NODE)).toBe(LINE);
  },
  why: async () => {
    const expected = "There are no errors from 2024-10-09 13:00 to 2024-10-10 13:00.";
    expect(await logmr("why", logs)).toContain(expected);
    expect(await onNode("why", "web:")).toContain(expected);
  },
  patterns: async () => {
    expect(await logmr("patterns", logs)).toContain("GET <path> 200");
    expect(await onNode("patterns", "web:")).toContain("GET <path> 200");
  },
  run: async () => {
    writeFileSync(join(home, "job.ts"), JOB);
    expect(await logmr("run", "job.ts", logs)).toBe('{"key":"GET","value":300}\n');
    await expect(onNode("run", "job.ts", "web:")).rejects.toThrow(/--allow-code/);
  },
  ui: async () => {
    const running = start(["ui", logs, "--listen", "127.0.0.1:0", "--no-open"]);
    const [ready] = await once(running.child.stdout ?? running.child, "data");
    try {
      expect(await (await fetch(new URL("main.js", JSON.parse(ready).url))).text()).toContain("Explore");
    } finally {
      running.child.kill();
      await running.catch(() => undefined);
    }
  },
  demo: async () => {
    const running = start(["demo", "--listen", "127.0.0.1:0", "--no-open"]);
    const [printed] = await once(running.child.stdout ?? running.child, "data");
    try {
      expect(await (await fetch(new URL("main.js", /http:\S+/.exec(printed)?.[0]))).text()).toContain("Explore");
      expect(await logmr("why", "logmr-demo")).toContain("version 4.18.0");
    } finally {
      running.child.kill();
      await running.catch(() => undefined);
    }
  },
  "alerts test": async () => expect(await logmr("alerts", "test", rulesFile(), logs)).toContain("busy"),
  "alerts apply": () => withRule(async () => expect(await onNode("alerts", "list")).toContain("busy")),
  "alerts list": async () => expect(await onNode("alerts", "list", "--output", "json")).not.toContain("busy"),
  alerts: () => expect(onNode("alerts")).rejects.toThrow("Usage: logmr alerts"),
  "alerts silence": () =>
    withRule(async () => {
      await onNode("alerts", "silence", "busy");
      expect(await onNode("alerts", "list", "--output", "json")).toMatch(/"silencedUntil": ?"2/);
    }),
  "alerts send-test": async () => {
    writeFileSync(join(home, "receivers.yaml"), "receivers:\n  - {name: down, slack: 'http://127.0.0.1:1/hook'}\n");
    await onNode("alerts", "apply", "receivers.yaml");
    await expect(onNode("alerts", "send-test", "down")).rejects.toThrow("did not accept the test notification");
  },
  "alerts delete": async () => {
    await expect(onNode("alerts", "delete", "busy")).rejects.toThrow(/busy/);
  },
  dashboards: () => expect(onNode("dashboards")).rejects.toThrow("Usage: logmr dashboards"),
  "dashboards apply": async () => {
    writeFileSync(join(home, "dashboards.yaml"), "dashboards: [{name: busy, sources: [web]}]\n");
    expect(await onNode("dashboards", "apply", "dashboards.yaml")).toBe("dashboard busy created\n");
    expect(await onNode("dashboards", "show", "busy")).toContain("- name: busy");
    await onNode("dashboards", "delete", "busy");
  },
  "dashboards list": async () => expect(await logmr("dashboards", "list", "--dashboards", "none.yaml")).toBe("[]\n"),
  "dashboards show": () => expect(onNode("dashboards", "show", "idle")).rejects.toThrow(/no dashboard named "idle"/),
  "dashboards delete": () => expect(onNode("dashboards", "delete", "idle")).rejects.toThrow(/no dashboard named/),
  mcp: async () => {
    const running = start(["mcp", logs]);
    const params = { name: "query", arguments: { sql: "SELECT count(*)" } };
    running.child.stdin?.end(`${JSON.stringify({ jsonrpc: "2.0", id: 1, method: "tools/call", params })}\n`);
    const { result } = JSON.parse((await running).stdout);
    expect(JSON.parse(result.content[0].text).logData.rows).toEqual([[300]]);
  },
  secrets: async () => {
    writeFileSync(join(home, "leak.log"), "password=abc\n");
    expect(JSON.parse(await logmr("secrets", "leak.log"))).toMatchObject([{ kind: "secrets", count: 1 }]);
    expect(await logmr("search", "password", "leak.log", "--mask", "secrets")).toContain("password=***");
  },
  index: async () => {
    writeFileSync(join(home, "old.log.gz"), gzipSync("one line\n"));
    expect(await logmr("index", "old.log.gz")).toContain("Indexed 1 file.");
  },
  forget: async () => {
    await expect(onNode("forget", "ann", "web:")).rejects.toThrow(/no node keeps/);
  },
  detect: async () => expect(await logmr("detect", join(logs, "access.log"))).toContain("common"),
  formats: async () => {
    writeFileSync(
      join(home, "formats.yaml"),
      "mine:\n  format: '$remote_addr $status'\n  samples:\n    - line: 10.0.0.1 200\n      expect: { status: 200 }\n",
    );
    expect(await logmr("formats", "--formats", "formats.yaml")).toContain("mine");
  },
  submit: async () => expect(await onNode("submit", COUNT, "--wait")).toBe(ANSWER),
  status: async () => {
    const job = await submit();
    expect(await onNode("status", job)).toContain(job);
  },
  result: async () => expect(await onNode("result", await submit())).toBe(ANSWER),
  cancel: async () => {
    const job = await submit();
    await onNode("cancel", job);
    expect(await onNode("status", job)).toMatch(/"state": "(?:CANCELL?ED|COMPLETED)"/);
  },
  jobs: async () => {
    const job = await submit();
    expect(await onNode("jobs")).toContain(job);
  },
  doctor: async () => expect(await onNode("doctor")).toContain("healthy"),
  members: async () => expect(await onNode("members")).toContain('"first"'),
  "members retire": async () => {
    const name = await lostNode();
    await onNode("members", "retire", name, "--yes");
    await waitForMember(name, false);
  },
  sources: async () => expect(await onNode("sources")).toContain("access.log.1.gz"),
  "cache clear": async () => {
    const job = await submit();
    expect(await onNode("result", job)).toBe(ANSWER);
    expect(await onNode("cache", "clear", "--results")).toContain("on 1 of 1 nodes");
    await expect(onNode("result", job)).rejects.toMatchObject({ code: 3 });
    expect(await onNode("query", COUNT)).toBe(ANSWER);
  },
  "cluster init": async () => {
    await logmr("cluster", "init");
    expect(readdirSync(home)).toEqual(expect.arrayContaining(["cluster.json", "recovery.key"]));
    const started = await startNode("--trust", join(home, "cluster.json"), "--data-dir", join(home, "node"));
    started.process.kill("SIGKILL");
  },
  "cluster token": async () => expect(await token()).toMatch(/^logmr-join-/),
  "cluster sso apply": async () => {
    writeFileSync(
      join(home, "sso.yaml"),
      "issuer: http://127.0.0.1:1\nclient_id: logmr\ngroups: {sre: {roles: [read]}}\n",
    );
    expect(await onNode("cluster", "sso", "apply", join(home, "sso.yaml"))).toContain("sre: read; all sources");
  },
  "cluster sso show": async () => expect(await onNode("cluster", "sso", "show")).toMatch(/--fingerprint [0-9a-f]{32}/),
  "cluster sso off": async () => expect(await onNode("cluster", "sso", "off")).toBe("Single sign-on is off.\n"),
  login: async () => {
    await signIn("ada");
    expect(await queryAsUser()).toBe(ANSWER);
  },
  "cluster revoke": async () => {
    await signIn("bob");
    await onNode("cluster", "revoke", "bob");
    await expect(queryAsUser()).rejects.toThrow(/logmr login|sign in/);
  },
  "cluster renew": async () => {
    await signIn("eve");
    await onNode("cluster", "renew", ...RECOVERY);
    await expect(queryAsUser()).rejects.toThrow(/logmr login|sign in/);
    expect(await onNode("query", COUNT)).toBe(ANSWER);
  },
  "cluster remove": async () => {
    const name = await lostNode();
    await onNode("cluster", "remove", name, ...RECOVERY, "--yes");
    await waitForMember(name, false);
  },
  "encryption keygen": async () => {
    await logmr("encryption", "keygen", "data.key");
    expect(readFileSync(join(home, "data.key"), "utf8")).toMatch(/^[\da-f]{64}\n$/);
  },
  "encryption audit-log": async () => {
    await logmr("encryption", "keygen", "data.key");
    writeFileSync(join(home, "audit.log"), '{"user":"forged"}\n');
    const printed = logmr("encryption", "audit-log", "audit.log", "--key-file", "data.key");
    await expect(printed).rejects.toMatchObject({
      code: 3,
      stdout: "",
      stderr: expect.stringContaining("1 of 1 lines"),
    });
  },
  completion: async () => expect(await logmr("completion", "bash")).toContain("complete "),
};

/** Lists the commands below `parent`. A command such as `cluster`, which only groups subcommands, is not runnable. */
function runnableCommands(parent: Command): readonly string[] {
  return parent.commands.flatMap((command) => {
    const isGroup = command.commands.length > 0 && command.options.length === 0;
    const subcommands = runnableCommands(command).map((name) => `${command.name()} ${name}`);
    return isGroup ? subcommands : [command.name(), ...subcommands];
  });
}

const codeCaches = (): readonly string[] => readdirSync(bundles).filter((file) => file.endsWith(".cache"));

function runScenarios(): void {
  for (const [name, scenario] of Object.entries(SCENARIOS)) test(`logmr ${name}`, scenario);
}

afterAll(() => processes.close());

test("Every command has a scenario", async () => {
  const commands = runnableCommands(await programWith(COMMANDS, () => true));
  expect(Object.keys(SCENARIOS).sort()).toEqual([...commands].sort());
});

describe("The installed package", () => {
  beforeAll(async () => {
    try {
      install(project, pack(directory), (reason) => {
        skipReason = reason;
      });
    } catch (error) {
      if (skipReason === undefined) throw error;
      return;
    }
    mkdirSync(logs);
    writeFileSync(join(logs, "access.log"), LINE.repeat(100));
    writeFileSync(join(logs, "access.log.1.gz"), gzipSync(OLDER_LINES));
    node = await startNode("--new-cluster", "--name", "first", "--logs", `web=${logs}`, ...LOCAL_NODE);
    // Without the warm-up program, the first command cannot create a new code cache.
    for (const file of codeCaches()) rmSync(join(bundles, file));
    renameSync(join(bundles, "warm-up.js"), join(directory, "warm-up.js"));
  });

  beforeEach((context) => {
    if (skipReason !== undefined) context.skip(skipReason);
    home = mkdtempSync(join(directory, "home-"));
  });

  describe("with cold caches", runScenarios);

  test("creates a missing code cache after the first command", async () => {
    expect(codeCaches()).toEqual([]);
    renameSync(join(directory, "warm-up.js"), join(bundles, "warm-up.js"));
    // The failed attempt postpones the next one.
    utimesSync(join(bundles, "warm-up.lock"), 0, 0);
    await logmr("formats");
    await eventually(async () =>
      codeCaches().length === 4 ? { found: true, seen: [] } : { seen: readdirSync(bundles) },
    );
  });

  describe("with warm caches", runScenarios);
});
