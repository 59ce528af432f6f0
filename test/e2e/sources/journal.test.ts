/** `journal:` with the real journalctl, locally, in the console and on a node. */

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { EXIT } from "../../../src/client/exit-codes.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { startConsole, startSecuredCluster } from "../../support/console-process.js";
import { MarkerSearch } from "../../support/find-marker.js";
import { JournalWriter, missingJournalTools } from "../../support/logs/journal-writer.js";
import { type Finished, freePort, Processes, runClient } from "../../support/node-process.js";
import { until } from "../../support/polling.js";
import { reservedListeners } from "../../support/ports.js";

const MISSING = missingJournalTools();
const HOUR_MS = 3_600_000;
const START_MS = Date.parse("2025-03-01T00:00:00Z");
const LONG = `long ${"x".repeat(100_000)}`;
const COUNT = "SELECT count(*) AS n";

const processes = new Processes();
afterAll(() => processes.close());
const path = (name: string): string => join(processes.directory, name);
const variables = {
  PATH: `${path("bin")}:${process.env.PATH}`,
  XDG_DATA_HOME: path("none"),
  XDG_CONFIG_HOME: path("none"),
};
const logmr = (...flags: readonly string[]): Promise<Finished> => runClient(flags, variables);

const linesOf = (text: string) => text.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line)));

async function rowsOf(...flags: readonly string[]) {
  const { code, stdout, stderr } = await logmr(...flags, "--output", "ndjson");
  expect(code, stderr).toBe(0);
  return linesOf(stdout);
}

const countOf = async (...flags: readonly string[]): Promise<number> => (await rowsOf("query", COUNT, ...flags))[0].n;

/** Returns the arguments of journalctl since the previous call. */
function takeCalls(): string {
  const calls = readFileSync(path("calls"), "utf8");
  writeFileSync(path("calls"), "");
  return calls;
}

function tail(...flags: readonly string[]): Promise<TailProcess> {
  const running = new TailProcess(flags, undefined, variables);
  processes.adopt(running.process);
  return running.started();
}

const messagesOf = ({ records }: TailProcess): readonly string[] => records.map(({ message }) => message);

/** One entry per hour for three days, with a rotation after the first. */
function writeHistory(name: string): { readonly journal: JournalWriter; readonly archive: string } {
  const journal = new JournalWriter(path(name));
  const entries = Array.from({ length: 72 }, (_, hour) => ({
    ...{ message: { 40: "\u001b[31mcolored\u001b[0m\nsecond line", 41: LONG }[hour] ?? `entry-${hour}` },
    ...{
      timeMs: START_MS + hour * HOUR_MS,
      unit: ["nginx", "php1", "php2"][hour % 3] ?? "",
      priority: hour % 9 ? 6 : 3,
    },
  }));
  journal.write(entries.slice(0, 24));
  const archive = journal.rotate();
  journal.write(entries.slice(24));
  return { journal, archive };
}

describe.skipIf(MISSING !== "")(`The journal${MISSING}`, () => {
  let history: JournalWriter;
  let input: string;

  beforeAll(() => {
    // This journalctl records its arguments, and fails within its output while the file `crash` exists.
    const real = execFileSync("sh", ["-c", "command -v journalctl"]).toString().trim();
    const crash = `if [ -e ${path("crash")} ]; then ${real} "$@" | head -c 900; kill -KILL $$; fi`;
    mkdirSync(path("bin"));
    writeFileSync(path("bin/journalctl"), `#!/bin/sh\necho "$@" >>${path("calls")}\n${crash}\nexec ${real} "$@"\n`, {
      mode: 0o755,
    });
    history = writeHistory("history").journal;
    input = `journal:${history.directory}`;
  });

  test("shows a limited user only the permitted units", async () => {
    const cluster = await startSecuredCluster(processes, { limited: ["--logs", `system=${input}`] });
    const user = await cluster.signIn("ada", "--sources", "system:php*");
    const query = (from: string) => runClient(["query", COUNT, from], user);
    expect((await query("system:")).stdout).toBe('{"n":48}\n');
    expect(await query("system:nginx")).toMatchObject({
      stdout: "",
      stderr: expect.stringContaining("only the units php*"),
    });
    const following = new TailProcess(["system:nginx"], undefined, user);
    processes.adopt(following.process);
    await following.until(() => JSON.stringify([following.gaps, following.stderr]).includes("only the units php*"));
    await following.interrupt();
  });

  test("has the entries that journalctl has, and passes units and times to it", async () => {
    expect([await countOf(input, `${input}:nginx`), history.count()]).toEqual([72, 72]);
    takeCalls();
    const count = await countOf(`${input}:php*`, "--since", "2025-03-02", "--until", "2025-03-02T12:30Z");
    const flags = ["--unit=php*", `--since=@${START_MS / 1000 + 86_400}`, `--until=@${START_MS / 1000 + 131_400}`];
    expect([count, history.count(...flags)]).toEqual([8, 8]);
    expect(takeCalls()).toContain(flags.join(" "));
  });

  test("is read only for its own side of a JOIN", async () => {
    const sql = `${COUNT} FROM '${input}' AS a JOIN '${input}:nginx' AS b USING (MESSAGE)`;
    expect(await rowsOf("query", sql)).toEqual([{ n: await countOf(`${input}:nginx`) }]);
  });

  test("has levels and whole messages, also with control characters", async () => {
    const sql = `SELECT _level, _message FROM '${input}' WHERE _level = 'error' AND _time < '2025-03-01 05:00' OR MESSAGE NOT LIKE 'entry%' ORDER BY _time`;
    expect(await rowsOf("query", sql)).toEqual([
      { _level: "error", _message: "entry-0" },
      { _level: "info", _message: "colored\nsecond line" },
      { _level: "info", _message: LONG },
    ]);
  });

  test("is searched with context across a rotation, and reported on", async () => {
    const records = await rowsOf("search", "entry-24", input, "-C", "1", "-n", "5");
    expect(records.map(({ message, match }) => [message, match])).toEqual([
      ["entry-23", false],
      ["entry-24", true],
      ["entry-25", false],
    ]);
    const { stdout } = await logmr("report", input, "--since", "2025-03-03", "--output", "json");
    expect(JSON.parse(stdout).summary.records).toBe(24);
  });

  test("never has fewer entries silently", async () => {
    const failure = (stderr: string) => ({ code: 3, stdout: "", stderr: expect.stringContaining(stderr) });
    expect(await runClient(["query", COUNT, input], { ...variables, PATH: "/none" })).toEqual(
      failure("journalctl is not on the PATH"),
    );
    expect(await logmr("query", COUNT, `journal:${path("bin")}`)).toEqual(failure("has no journal files"));
    writeFileSync(path("crash"), "");
    const crashed = await logmr("query", COUNT, input);
    rmSync(path("crash"));
    expect(crashed).toEqual(failure("SIGKILL"));
    const damaged = new JournalWriter(path("damaged"));
    damaged.write([{ message: "fine" }]);
    writeFileSync(join(damaged.directory, "cut.journal"), "cut");
    expect((await logmr("query", COUNT, `journal:${damaged.directory}`)).stderr).toContain("cut.journal");
    const unknown = await logmr("query", COUNT, `${input}:--rotate*`);
    expect(unknown).toEqual({ code: 0, stdout: '{"n":0}\n', stderr: expect.stringContaining("has no entries") });
  });

  test("shows no total if a search has read only the recent entries", async () => {
    const search = ["search", "entry", input, "-n", "2", "--until", "2025-03-04", "--output", "text"];
    expect((await logmr(...search)).stderr).toContain("Newest 2 matches.");
    expect((await logmr(...search, "--since", "2025-03-03")).stderr).toContain("Newest 2 of 24 matches.");
  });

  test("is local despite an unavailable cluster only if it has a path", async () => {
    const down = { ...variables, LOGMR_NODE: `127.0.0.1:${await freePort()}` };
    const refused = await runClient(["query", COUNT, "journal:"], down);
    expect(refused).toEqual({
      code: EXIT.unreachable,
      stdout: "",
      stderr: expect.stringContaining("name its directory"),
    });
    expect(await runClient(["query", COUNT, input], down)).toEqual({ code: 0, stdout: '{"n":72}\n', stderr: "" });
  });

  test("is counted once on a cluster if inputs overlap, and is joined only within the time range", async () => {
    const flags = ["--data-dir", path("overlap"), "--threads", "1", "--logs", `system=${input}`];
    const node = ["--node", (await processes.node(flags, "127.0.0.1", variables)).grpc];
    const sql = `${COUNT} FROM 'system:nginx' AS a JOIN 'system:php1' AS b USING (PRIORITY)`;
    expect(await rowsOf("query", sql, "--since", "2025-03-03", ...node)).toEqual([{ n: 48 }]);
    expect(takeCalls()).toContain(`--unit=php1 --since=@${START_MS / 1000 + 2 * 86_400}`);
    expect(await rowsOf("query", sql, "--since", "2026-01-01", ...node)).toEqual([{ n: 0 }]);
    expect(await countOf("system:", "system:nginx", ...node)).toBe(72);
    expect(await countOf("system:php*", "system:{php1,nginx}", "system:php2.service", ...node)).toBe(72);
    expect(await countOf("system:php1", "system:nginx", ...node)).toBe(48);
  });

  test("is followed through a rotation and a crash of journalctl, and vacuuming unread entries is a gap", async () => {
    const journal = new JournalWriter(path("followed"));
    const write = (...messages: readonly string[]): void => journal.write(messages.map((message) => ({ message })));
    write("old", "earlier");
    const running = await tail(`journal:${journal.directory}:{app,late*}`, "-n", "1");
    await running.until(() => running.records.length === 1);
    journal.write([{ message: "one" }, { message: "other unit", unit: "cron" }]);
    const archives = [journal.rotate()];
    journal.write([{ message: "two", unit: "later" }]);
    await running.until(() => running.records.length === 3);
    writeFileSync(path("crash"), "");
    const burst = Array.from({ length: 10 }, (_, index) => `burst ${index}`);
    write(...burst);
    await running.until(() => running.gaps.length > 0);
    rmSync(path("crash"));
    await running.until(() => running.records.length === 13);
    expect(messagesOf(running)).toEqual(["earlier", "one", "two", ...burst]);
    running.process.kill("SIGSTOP");
    write("vacuumed");
    archives.push(journal.rotate());
    write("last");
    for (const archive of archives) rmSync(archive);
    running.process.kill("SIGCONT");
    await running.until(() => messagesOf(running).includes("last"));
    expect([await running.interrupt(), running.gaps[0]?.kind, running.gaps.at(-1)?.kind]).toEqual([
      4,
      "unreadable",
      "removed",
    ]);
  });

  test("is read only within the time range on the right of a JOIN", async () => {
    const sql = `${COUNT} FROM '${input}:nginx' AS a JOIN '${input}:php1' AS b USING (PRIORITY)`;
    // Eight entries of each unit, of which two of nginx have another priority.
    expect(await rowsOf("query", sql, "--since", "2025-03-03")).toEqual([{ n: 48 }]);
    expect(takeCalls()).toContain(`--unit=php1 --since=@${START_MS / 1000 + 2 * 86_400}`);
    expect(await rowsOf("query", sql, "--since", "2026-01-01")).toEqual([{ n: 0 }]);
  });

  test("is read by a console only as far as it was started with, and its records can be opened", async () => {
    const ui = await startConsole(processes, [`${input}:nginx`], variables);
    const eventsOf = async (route: string, body: object) => linesOf(await (await ui.call(route, body)).text());
    for (const name of ["journal:", input, `${input}:php1`]) {
      expect((await ui.call("query", { sql: `${COUNT} FROM '${name}'` })).status).toBe(403);
      expect(await eventsOf("explore/tail", { inputs: [name] })).toMatchObject([{ code: "forbidden" }]);
    }
    // The journal ended long ago, so the range moves back to its last day.
    const { lines } = (await eventsOf("explore/search", { since: "23h" })).find(({ type }) => type === "lines");
    expect(lines).toHaveLength(8);
    const { file, offset, timeMs } = lines[0];
    for (const position of [
      { file, offset, timeMs },
      { file, offset },
    ]) {
      expect(JSON.parse((await eventsOf("explore/record", position))[0].raw).MESSAGE).toBe("entry-69");
    }
    await ui.stop();
  });

  test("is served by a node, whose results follow appends and vacuuming, and whose tail survives a restart", async () => {
    const { journal, archive } = writeHistory("served");
    const flags = ["--data-dir", path("node"), "--threads", "1", "--logs", `journal=journal:${journal.directory}`];
    writeFileSync(path("data.key"), "1".repeat(64), { mode: 0o600 });
    flags.push("--encryption-key-file", path("data.key"));
    const first = await processes.nodeWith([...flags, ...(await reservedListeners())], variables);
    const node = ["--node", first.grpc];
    takeCalls();
    expect(await countOf("journal:nginx", "--since", "2025-03-03T12:00Z", ...node)).toBe(4);
    expect(takeCalls()).toContain(`--unit=nginx --since=@${START_MS / 1000 + 2 * 86_400}`);
    expect(await countOf("journal:", ...node)).toBe(72);
    journal.write([{ message: "appended" }]);
    takeCalls();
    expect(await countOf("journal:", ...node)).toBe(73);
    expect(takeCalls()).toContain("--cursor=");
    rmSync(archive);
    expect([await countOf("journal:", ...node), journal.count()]).toEqual([49, 49]);
    const found = await rowsOf("search", "entry-50", "journal:", "-A", "1", ...node);
    expect(found).toMatchObject([{ file: "journal:journal-20250303.json" }, { message: "entry-51" }]);
    expect(await logmr("query", COUNT, `journal:${history.directory}`, ...node)).toMatchObject({ stdout: "" });

    const running = await tail("journal:app", "-n", "1", ...node);
    await running.until(() => running.records.length === 1);
    journal.write([{ message: "before" }]);
    await running.until(() => running.records.length === 2);
    const { written, withMarker } = new MarkerSearch("entry-50", realpathSync(path("node"))).search(first.process.pid);
    expect([written.has("logmr-temporary"), [...withMarker]]).toEqual([true, []]);
    first.process.kill("SIGKILL");
    await first.ended;
    journal.write([{ message: "while down" }]);
    journal.rotate();
    journal.write([{ message: "after" }]);
    await processes.nodeWith(
      [...flags, "--listen", first.listen, "--grpc", first.grpc, "--http", first.http],
      variables,
    );
    await until(
      () => running.records.length >= 4,
      () => running.records,
    );
    expect(messagesOf(running)).toEqual(["appended", "before", "while down", "after"]);
    expect(running.gaps.filter(({ lost }) => lost)).toEqual([]);
  });
});
