/** Runs each scenario locally and on a cluster, and compares rows, notes and exit codes. */

import { spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CLIENT_FILE, type Finished, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";
import type { Scenario } from "./parity-scenario.js";
import { SCENARIOS } from "./parity-scenarios.js";

const processes = new Processes();
const logs = join(processes.directory, "logs");
/** The address of a node without logs, so that file descriptions cross the network. */
let node = "";

beforeAll(async () => {
  mkdirSync(logs);
  const holder = await processes.node(["--name", "holder", "--logs", `app=${logs}`, "--threads", "1"]);
  node = (await processes.node(["--join", holder.listen, "--threads", "1"])).grpc;
  await eventually(async () => {
    const { stdout } = await runClient(["members", "--node", node, "--output", "json"]);
    return stdout.includes('"holder"') ? { found: stdout, seen: stdout } : { seen: stdout };
  });
});
afterAll(() => processes.close());

/** Writes the files of a scenario, and returns its flags. */
function prepare({ files, flags = [], formats }: Scenario, directory: string): readonly string[] {
  mkdirSync(directory);
  // A node waits for the last line of a file that was written recently.
  const past = new Date("2026-03-02T00:00:00Z");
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(directory, name), content);
    utimesSync(join(directory, name), past, past);
  }
  if (formats === undefined) return flags;
  writeFileSync(`${directory}.yaml`, formats);
  return [...flags, "--formats", `${directory}.yaml`];
}

/** Removes what must differ: the directory in file names, and the excerpt of the query in an error. */
const normalized = ({ code, stdout, stderr }: Finished, prefix: string): Finished => ({
  code,
  stdout,
  stderr: stderr.replaceAll(`${prefix}/`, "").replace(/^ {2}.*\n/gm, ""),
});

test.each(SCENARIOS.map((scenario, index) => [scenario.name, scenario, index] as const))(
  "%s",
  async (_name, scenario, index) => {
    const { sql, rows, code = 0, stderr = /^$/ } = scenario;
    const directory = join(logs, `s${index}`);
    const flags = [...prepare(scenario, directory), "--output", "json"];
    const query = async (prefix: string, ...more: readonly string[]): Promise<Finished> =>
      normalized(await runClient(["query", sql.replaceAll("@", prefix), ...flags, ...more]), prefix);

    const local = await query(directory);
    expect(local).toMatchObject({ code, stderr: expect.stringMatching(stderr) });
    expect(local.stdout === "" ? undefined : JSON.parse(local.stdout)).toEqual(rows);
    expect(await query(`app:s${index}`, "--node", node)).toEqual(local);

    // With so many files, the holder keeps their list.
    for (let file = 0; file < 33; file += 1) writeFileSync(join(directory, `zz-empty-${file}`), "");
    expect(await query(`app:s${index}`, "--node", node)).toEqual(await query(directory));
    if (scenario.onStdin !== true) return;
    const args = [CLIENT_FILE, "query", sql.replaceAll("'@/*'", "logs"), "-", ...flags];
    const [input] = Object.values(scenario.files);
    const piped = spawnSync(process.execPath, args, { input, env: environment(), encoding: "utf8" });
    expect(normalized({ ...piped, code: piped.status }, directory)).toEqual(local);
  },
);

test("a billion combinations of elements are refused", async () => {
  const path = join(logs, "cube.json");
  writeFileSync(path, `${JSON.stringify({ list: Array(1000).fill(1) })}\n`);
  const sql = "SELECT sum(x + y + z) FROM logs, unnest(list) a(x), unnest(list) b(y), unnest(list) c(z)";
  const stderr = expect.stringContaining("unnest fewer lists");
  expect(await runClient(["query", sql, path])).toMatchObject({ code: 2, stderr });
  expect(await runClient(["query", sql, "app:cube.json", "--node", node])).toMatchObject({ code: 5, stderr });
});

test("a log with a hole stays correct as it grows and is truncated again", async () => {
  const path = join(logs, "hole.json");
  const lines = (n: number, count: number): string => `{"n":${n},"pad":"${"x".repeat(1000)}"}\n`.repeat(count);
  const expectTotal = async (total: number): Promise<void> => {
    const query = (from: string, ...more: readonly string[]): Promise<Finished> =>
      runClient(["query", `SELECT sum(n) AS total FROM '${from}'`, "--output", "json", ...more]);
    const local = await query(path);
    expect(JSON.parse(local.stdout)).toEqual([{ total }]);
    expect(await query("app:hole.json", "--node", node)).toEqual(local);
  };
  const writeAfterHole = (holeSize: number, text: string): void => {
    writeFileSync(path, "");
    truncateSync(path, holeSize);
    appendFileSync(path, text);
  };

  writeAfterHole(5_000_001, lines(1, 2500));
  await expectTotal(2500);
  appendFileSync(path, lines(2, 1500));
  await expectTotal(5500);
  writeAfterHole(5_000_001 + lines(1, 4000).length, lines(3, 2500));
  await expectTotal(7500);
});
