/** The pages of the console, other than Explore, on three secured nodes. */

import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it, vi } from "vitest";
import type { ListedRule } from "../../src/cluster/alerts/listed-rule.js";
import type { JobStatus } from "../../src/job/status.js";
import { type RunningConsole, startConsole } from "../support/console-process.js";
import { Processes, runClient } from "../support/node-process.js";
import { describeInChromium, downloaded, type Tab, textOf } from "./chromium.js";
import { checkLooks, copied, startIncidentCluster } from "./console.js";

const HOSTILE = `<img src=x onerror="document.title='hacked'">'$(false)\u202e</script>`;
const HOSTILE_SHOWN = HOSTILE.replace("\u202e", "\\u{202e}");
const RULES = JSON.stringify({
  rules: [
    {
      name: "server-errors",
      search: "status:>=500",
      sources: ["web:access.log"],
      every: "10s",
      window: "2h",
      above: 1,
    },
    {
      name: "odd",
      search: JSON.stringify(HOSTILE.slice(0, 18)),
      sources: ["odd"],
      every: "1h",
      window: "1h",
      above: 5,
    },
    { name: "salaries", search: "ada", sources: ["payroll"], every: "1h", window: "1h", above: 5 },
  ],
});
const LONG_POLL = { timeout: 120_000 };

/** On `slowLog()`, this condition takes much longer than a test waits. */
const SLOW = "_raw ~ 'a[ab]{300}c'";

const slowLog = (lineOf = (text: string): string => text): string =>
  randomBytes(2 ** 20)
    .toString("hex")
    .replace(/[0-7]/g, "a")
    .replace(/[^a]/g, "b")
    .replace(/.{4096}/g, (text) => `${lineOf(`c${text}`)}\n`)
    .repeat(32);

const ago = (minutes: number): string => new Date(Date.now() - minutes * 60_000).toISOString();

const waitingJob = (name: string, rest: string): string =>
  `"SELECT count(*) AS ${name} WHERE ${SLOW} OR _level = 'info'" --since ${ago(45)} --until ${ago(15)} ${rest}`;

/** The arguments of each job, by the name of its column. */
const WAITING_JOBS = {
  one_input: waitingJob("one_input", "'web:{app,slow}.log'"),
  two_inputs: waitingJob("two_inputs", "web:app.log web:slow.log"),
  zoned: waitingJob("zoned", "web:slow.log --tz Asia/Tokyo"),
};

const cellsOf = (table: Locator): Promise<string[][]> =>
  table.locator("tbody tr").evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent)));

describeInChromium("The console of a cluster", ({ visit }) => {
  const processes = new Processes();
  const at = (name: string): string => join(processes.directory, name);
  let cluster: Awaited<ReturnType<typeof startIncidentCluster>>;
  let user: NodeJS.ProcessEnv;
  let ui: RunningConsole;
  let tab: Tab;
  let page: Page;

  const go = (name: string): Promise<void> => page.getByRole("navigation").getByRole("link", { name }).click();
  const result = (): Locator => page.getByRole("region", { name: "Result" });
  const showTable = (): Promise<void> => result().getByRole("button", { name: "Table" }).click();
  const jobs = async (): Promise<readonly JobStatus[]> =>
    (await (await ui.call("jobs")).json()) as readonly JobStatus[];
  async function runQuery(sql: string): Promise<void> {
    await go("Query");
    await page.getByRole("textbox", { name: "SQL" }).fill(sql);
    await page.keyboard.press("Control+Enter");
  }

  beforeAll(async () => {
    for (const name of ["odd", "payroll"]) mkdirSync(at(name));
    const record = { time: new Date().toISOString(), level: "error", message: HOSTILE, [HOSTILE]: HOSTILE };
    writeFileSync(at("odd/<img src=x onerror=alert(1)>.log"), `${JSON.stringify(record)}\n`);
    writeFileSync(at("payroll/salaries.log"), "ada earns 1\n");
    cluster = await startIncidentCluster(processes, {
      "web-1": ["--zone", "a"],
      "web-2": ["--zone", "a", "--logs", `odd=${at("odd")}`],
      "web-3": ["--zone", "b", "--logs", `payroll=${at("payroll")}`],
    });
    user = await cluster.signIn("ada", "--roles", "read,submit", "--sources", "web,odd");
    ui = await startConsole(processes, ["--node", cluster.nodes["web-1"]?.grpc ?? ""], user);
    tab = await visit(ui.url);
    page = tab.page;
  });
  afterEach(() => expect(tab.errors).toEqual([]));
  afterAll(() => processes.close());

  it("takes the token out of the URL, and shows the nodes and the permitted sources", async () => {
    await go("Overview");
    await page.getByRole("heading", { name: "No problems found. 3 of 3 nodes are healthy." }).waitFor();
    await page.locator(".holding", { hasText: "iB" }).first().waitFor();
    expect(page.url()).not.toContain(ui.token);
    expect((await cellsOf(page.getByRole("group", { name: "Sources by node" }))).map(([name]) => name)).toEqual([
      "odd",
      "web",
    ]);
    const nodes = () => cellsOf(page.getByRole("group", { name: "Nodes" }));
    const usage = ["up for ", /^idle$|\/s$/, /^\d+%$/].map((text) => expect.stringMatching(text));
    await expect
      .poll(async () => (await nodes()).flatMap((cells) => (cells.length > 1 ? [cells.slice(1, 4)] : [])), LONG_POLL)
      .toEqual([usage, usage, usage]);
    await checkLooks(page, "overview");
  });

  it("lists the files that logmr sources lists, and none of a forbidden source", async () => {
    await go("Sources");
    await page.getByRole("group", { name: "Files of web" }).waitFor();
    const listed: readonly { name: string; path: string }[] = JSON.parse(
      (await ui.run("logmr sources --output json")).stdout,
    );
    expect(await page.locator("main").textContent()).toMatch(/back to \d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC/);
    const shown = (await cellsOf(page.locator("main"))).map(([file]) => file);
    expect(shown).toEqual(listed.map(({ name, path }) => `${name}:${path}`));
    for (const route of ["status", "sources", "jobs"])
      expect(await (await ui.call(route)).text()).not.toMatch(/payroll|salaries/);
    await checkLooks(page, "sources");
  });

  it("refuses a forbidden source and a local file, also in a JOIN", async () => {
    for (const sql of [
      "SELECT * FROM 'payroll:*'",
      `SELECT count(*) FROM 'web:app.log' JOIN '${at("payroll/salaries.log")}' USING (_raw)`,
    ]) {
      expect((await ui.call("query", { sql })).status, sql).toBe(403);
    }
  });

  it("runs a query by keyboard, with the rows that its command prints", async () => {
    await page.getByRole("link", { name: "Overview" }).focus();
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: /^_level/ }).waitFor();
    await page.getByRole("textbox", { name: "SQL" }).press("Control+a");
    await page.keyboard.insertText("-- by node\nSELECT _node, count(*) AS lines GROUP BY 1 ORDER BY 1");
    for (const key of ["Tab", "Tab", "Tab", "Enter", "Tab", "Tab", "Tab", "Enter", "Shift+Tab", "Shift+Tab", "Enter"])
      await page.keyboard.press(key);
    await showTable();
    const command = await copied(page, "Copy command");
    expect(command).toMatch(/ --since \d{4}-/);
    const { stdout } = await ui.run(`${command} --output csv`);
    expect(stdout).toBe(`_node,lines\r\n${(await cellsOf(result())).map((cells) => `${cells.join()}\r\n`).join("")}`);
    expect((await downloaded(page.getByRole("button", { name: "CSV" }))).text).toBe(stdout);
    await checkLooks(page, "query");
  });

  it("charts a result over time, and shows an error with its place", async () => {
    await runQuery(
      "SELECT time_bucket('1 minute', _time) AS minute, count(*) AS lines, count_if(_level = 'error') AS errors GROUP BY 1",
    );
    await result().getByRole("button", { name: "Line", exact: true }).click();
    await page.getByRole("slider", { name: "lines, errors over time" }).waitFor();
    await checkLooks(page, "chart");
    await runQuery("SELECT stauts");
    expect(await textOf(page, "[role=alert]")).toMatch(/status.*\^/s);
  });

  it("shows hostile names and values as text", async () => {
    await runQuery(`SELECT *, _file FROM 'odd:*' WHERE _message = '${HOSTILE.replaceAll("'", "''")}'`);
    await result().getByRole("columnheader", { name: "onerror" }).waitFor();
    expect((await cellsOf(result())).flat()).toContain(HOSTILE_SHOWN);
    const { stdout } = await ui.run(await copied(page, "Copy command"));
    expect(JSON.parse(stdout)).toMatchObject({ message: HOSTILE });
    await go("Jobs");
    await page.getByRole("button", { name: "onerror" }).first().press("Enter");
    await page.getByRole("cell", { name: HOSTILE_SHOWN, exact: true }).first().waitFor();
    expect(await page.locator("img").count()).toBe(0);
    expect(await page.title()).toBe("Jobs - logmr");
    await checkLooks(page, "jobs");
  });

  it("shows the report of local files in a frame that cannot reach the token", async () => {
    const local = await startConsole(processes, [at("logs/web-1")]);
    const { page: other, errors } = await visit(local.url);
    await other.getByRole("link", { name: "Sources" }).click();
    expect(await other.getByRole("navigation").getByRole("link").allTextContents()).toEqual([
      "Explore",
      "Dashboards",
      "Query",
      "Sources",
      "Report",
    ]);
    await other.getByRole("link", { name: /^Report .*access.log/ }).click();
    const report = other.frameLocator("iframe").locator("html[data-ready=true]");
    await report.getByRole("button", { name: "Print" }).waitFor();
    expect(await report.locator(".mark:visible, [data-act=theme]:visible").count()).toBe(0);
    expect(await report.evaluate("origin")).toBe("null");
    const { stdout } = await local.run(`${await copied(other, "Copy command")} --output json`);
    expect(await report.locator("main").first().textContent()).toContain(
      `${JSON.parse(stdout).summary.requests.toLocaleString("en-US")} requests`,
    );
    await checkLooks(other, "report");
    expect(errors).toEqual([]);
    await other.close();
    await local.stop();
  });

  it("shows the permitted alert rules, with the value that logmr alerts lists and a backtest", async () => {
    writeFileSync(at("rules.yaml"), RULES);
    expect(await runClient(["alerts", "apply", at("rules.yaml"), "--data-dir", at("data-web-1")])).toMatchObject({
      code: 0,
    });
    await go("Alerts");
    await page.getByRole("heading", { name: "server-errors is firing." }).waitFor();
    const shown = await cellsOf(page.getByRole("group", { name: "Alert rules" }));
    expect(shown.map(([, rule]) => rule)).toEqual([
      expect.stringMatching(/^server-errors/),
      expect.stringMatching(/^odd"<img/),
    ]);
    // The value changes with each tick, and the page may still show the previous one.
    await vi.waitFor(async () => {
      const listed: readonly ListedRule[] = JSON.parse((await ui.run("logmr alerts list --output json")).stdout);
      const [first] = await cellsOf(page.getByRole("group", { name: "Alert rules" }));
      expect(first?.[3]).toBe(listed.find(({ name }) => name === "server-errors")?.value?.toLocaleString("en-US"));
    }, 60_000);
    await page.getByRole("button", { name: "server-errors" }).press("Enter");
    await page.getByText(/would have fired 1 time /).waitFor();
    await checkLooks(page, "alerts");
  });

  it("limits a console with arguments to those sources", async () => {
    const limited = await startConsole(processes, ["web:access*"], user);
    const statusOf = async (sql: string): Promise<number> => (await limited.call("query", { sql })).status;
    expect(await statusOf("SELECT count(*) FROM 'web:access.log'")).toBe(200);
    expect(await statusOf("SELECT count(*) FROM 'web:*'")).toBe(403);
    expect(await statusOf("SELECT count(*) FROM logs JOIN 'odd:*' USING (_raw)")).toBe(403);
    expect(await statusOf("SELECT count(*) FROM 'web:access.log' WHERE _raw IN (SELECT _raw FROM 'odd:*')")).toBe(403);
    for (const route of ["status", "sources", "jobs"])
      expect(await (await limited.call(route)).text()).not.toMatch(/odd|app\.log/);
    await ui.call("views/save", { definition: { name: "odd", sources: ["odd"] } });
    const errorsFor = async (name: string): Promise<readonly string[]> => {
      const rules = `rules: [{name: ${name}, sources: ["web:access.log"], search: a, above: 1}]`;
      const responses = [
        await limited.call("alerts/save", { rules, appliedAt: "2026-03-02T10:00:00Z" }),
        await limited.call("alerts/delete", { name }),
        await limited.call("views/delete", { name, version: "1" }),
      ];
      return await Promise.all(responses.map(async (one) => `${one.status} ${await one.text()}`.replaceAll(name, "X")));
    };
    expect(await errorsFor("odd")).toEqual(await errorsFor("nothing-at-all"));
    const taken = await limited.call("views/save", { definition: { name: "odd", sources: ["web:access.log"] } });
    expect(await taken.text()).toContain("the name odd is not available");
    await limited.stop();
  });

  it("asks for the token, guides a user without logs, and reports a lost connection", async () => {
    const empty = await startConsole(
      processes,
      [],
      await cluster.signIn("bob", "--roles", "read,submit", "--sources", "none"),
    );
    const { page: other, errors } = await visit(empty.url.replace(/#.*/, "#/overview"));
    await other.getByRole("heading", { name: "Sign in" }).waitFor();
    await checkLooks(other, "sign-in");
    await other.getByLabel("Token").fill(empty.token);
    await other.keyboard.press("Enter");
    await other.getByRole("heading", { name: /There are no logs yet/ }).waitFor();
    await checkLooks(other, "no-logs");
    expect(errors).toEqual([]);
    await empty.stop();
    await other.getByText("logmr ui is not responding.").waitFor();
    await checkLooks(other, "lost");
    await other.close();
  });

  it("continues through another node when its own is killed, and names what is missing", async () => {
    await go("Overview");
    expect(await textOf(page, ".rail-foot b")).toBe("web-1");
    // These jobs are still reading web-1 when it is killed.
    const time = ago(30);
    writeFileSync(
      at("logs/web-1/slow.log"),
      slowLog((message) => JSON.stringify({ time, message })),
    );
    for (const job of Object.values(WAITING_JOBS))
      expect(await ui.run(`logmr submit ${job}`)).toMatchObject({ code: 0 });
    cluster.nodes["web-1"]?.process.kill("SIGKILL");
    await page.getByRole("heading", { name: "web-1 is down." }).waitFor();
    // The diagnosis and the console's own state arrive separately.
    await expect
      .poll(() => textOf(page, ".page-verdict"), LONG_POLL)
      .toMatch(/moved from web-1 to web-[23]\..*"web".* logs are unavailable\..*members retire web-1/s);
    await expect.poll(() => page.title(), LONG_POLL).toBe("(!) web-1 is down - logmr");
    await checkLooks(page, "node-down");
    await runQuery("SELECT _node, count(*) FROM 'web:*' GROUP BY 1 ORDER BY 1");
    expect(await textOf(page, ".page-problem")).toMatch(/web-1.*Allow gaps/s);
    await page.getByRole("checkbox", { name: "Allow gaps" }).check();
    await result()
      .getByText(/This result lacks .* on web-1/)
      .waitFor();
    await showTable();
    expect((await cellsOf(result())).map(([node]) => node)).toEqual(["web-2", "web-3"]);
    expect(await ui.run(await copied(page, "Copy command"))).toMatchObject({ code: 4 });
    await checkLooks(page, "incomplete");
    expect(
      (await ui.call("search", { text: "", limit: 1, allowIncomplete: true })).headers.get("Logmr-Missing"),
    ).toMatch(/on web-1(, which may include web:\*\*)?$/);
  });

  it.each(["one_input", "two_inputs"] as const)("repeats the waiting job %s with its files and times", async (name) => {
    await go("Jobs");
    await page.locator(".job", { hasText: name }).getByRole("link", { name: "New query without web-1" }).click();
    await result().locator("figcaption", { hasText: name }).waitFor();
    const { stdout } = await ui.run(
      `logmr query ${WAITING_JOBS[name]} --allow-incomplete --output csv --node ${cluster.nodes["web-2"]?.grpc}`,
    );
    expect(stdout).toMatch(/\n[1-9]/);
    expect((await downloaded(page.getByRole("button", { name: "CSV" }))).text).toBe(stdout);
  });

  it("repeats a job in its own time zone, and shows its arguments", async () => {
    await go("Jobs");
    const job = page.locator(".job", { hasText: "zoned" });
    await job.getByText("Waiting for web-1.").waitFor();
    expect(await job.getByRole("link").getAttribute("href")).toContain("zone=Asia%2FTokyo");
    await job.getByRole("button", { name: "Preview" }).click();
    await job.getByText(/^Preview: .* of the input was read so far\./).waitFor();
    await job.getByText(/^--since \S+Z --until \S+Z --tz Asia\/Tokyo$/).waitFor();
  });

  it("cancels a job from the Jobs page, and when its connection closes", async () => {
    const sql = (name: string): string => `SELECT count(*) AS ${name} FROM 'odd:slow.log.gz' WHERE ${SLOW}`;
    // A query is small at first, and only a job has copies. An archive of this size always needs a job.
    const stateOf = async (name: string): Promise<string | undefined> =>
      (await jobs()).find((job) => job.sql === sql(name) && job.copies > 0)?.state;
    writeFileSync(at("odd/slow.log.gz"), gzipSync(slowLog(), { level: 1 }));
    const controller = new AbortController();
    const closed = ui.call("query", { sql: sql("closed") }, { signal: controller.signal }).catch(() => undefined);
    await expect.poll(() => stateOf("closed"), LONG_POLL).toBe("RUNNING");
    controller.abort();
    await closed;
    await expect.poll(() => stateOf("closed"), LONG_POLL).toBe("CANCELLED");
    await go("Jobs");
    const both = `SELECT count(*) AS clicked WHERE ${SLOW}`;
    const clicked = ui.call("query", { sql: both, inputs: ["odd:slow.log.gz", "web:syslog"], allowIncomplete: true });
    const job = page.locator(".job", { hasText: "clicked" });
    // It was planned without web-1, so it does not wait.
    await job.getByText("Without web-1").waitFor();
    expect(await job.textContent()).not.toContain("Waiting");
    await job.getByRole("button", { name: "Cancel" }).click();
    await job.getByRole("button", { name: "Yes, cancel it" }).click();
    expect((await clicked).status).toBe(422);
  });
});
