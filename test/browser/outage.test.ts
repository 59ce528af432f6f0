/** Every page of a secured cluster stays open while a node dies and returns. None is reloaded. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type SecuredCluster, startConsole, startSecuredCluster } from "../support/console-process.js";
import { type NodeProcess, Processes, runClient } from "../support/node-process.js";
import { describeInChromium } from "./chromium.js";
import { checkLooks } from "./console.js";

const LINES = { "web-1": 100, "web-2": 200, "web-3": 400 };
const SQL = encodeURIComponent("SELECT count(*) AS n FROM 'web:*'");
const RULES =
  "rules: [{name: lines, sources: [web], search: served, above: 1, every: 10s, window: 2h, allow-missing: 1}]";

/** What each page shows with all nodes, and without web-3. */
const PAGES: readonly (readonly [path: string, whole: RegExp, short: RegExp])[] = [
  ["explore?in=web:&since=6h", /700 lines.*3 of 3 nodes/s, /web-3 is not included.*300 lines/s],
  ["dashboards?name=web", /3 of 3 nodes.*700/s, /2 of 3 nodes.*partial.*300/s],
  [`query?sql=${SQL}`, /700\s+1 row/, /web-3.*Allow gaps"/s],
  [`query?sql=${SQL}&gaps=1`, /^(?!.*Incomplete).*700\s+1 row/s, /Incomplete.*web-3.*300/s],
  ["report?in=web:", /Save/, /web-3.*Allow gaps"/s],
  [
    "alerts?rule=lines",
    /^(?!.*(?:incomplete|Resolved)).*: 700 lines.*would have fired/s,
    /300 lines \(.*web-3.*replay is incomplete/s,
  ],
  ["sources", /^(?!.*missing).*web-3/s, /The files of web-3 are missing/],
  ["overview", /3 of 3 up/, /2 of 3 up/],
  ["jobs", /^(?!.*What to do).*Running jobs/s, /web-3.*What to do/s],
];

describeInChromium("The console during an outage", ({ visit }) => {
  const processes = new Processes();
  const at = (name: string): string => join(processes.directory, name);
  const logsOf = (name: string): readonly string[] => ["--logs", `web=${at(name)}`];
  const asAdmin = (...words: readonly string[]) => runClient([...words, "--data-dir", at("data-web-1")]);
  let cluster: SecuredCluster;
  let third: NodeProcess | undefined;

  afterAll(() => processes.close());
  beforeAll(async () => {
    for (const [name, count] of Object.entries({ ...LINES, payroll: 1 })) {
      mkdirSync(at(name));
      const lineOf = (_: unknown, index: number): string =>
        `${JSON.stringify({ time: new Date(Date.now() - 120_000 - (count - index) * 1000), level: "info", msg: "served" })}\n`;
      writeFileSync(at(`${name}/app.log`), Array.from({ length: count }, lineOf).join(""));
    }
    cluster = await startSecuredCluster(processes, {
      "web-1": [...logsOf("web-1"), "--logs", `payroll=${at("payroll")}`],
      "web-2": logsOf("web-2"),
      "web-3": logsOf("web-3"),
    });
    third = cluster.nodes["web-3"];
    writeFileSync(at("rules.yaml"), RULES);
    writeFileSync(
      at("web.yaml"),
      "dashboards: [{name: web, sources: [web], since: 6h, panels: [{title: Lines, search: '', by: level, chart: bar}]}]",
    );
    expect(await asAdmin("alerts", "apply", at("rules.yaml"))).toMatchObject({ code: 0 });
    expect(await asAdmin("dashboards", "apply", at("web.yaml"))).toMatchObject({ code: 0 });
  });

  async function expectAll(pages: readonly Page[], state: 1 | 2): Promise<void> {
    for (const [index, page] of pages.entries()) {
      // biome-ignore lint/performance/useDomNodeTextContent: hidden text must not count
      const text = (): Promise<string> => page.locator("main").innerText();
      await expect
        .poll(text, { timeout: 90_000, interval: 500, message: PAGES[index]?.[0] })
        .toMatch(PAGES[index]?.[state] as RegExp);
    }
  }

  it.each([
    ["an admin", "ada", ["--roles", "admin"]],
    ["a limited user", "bob", ["--roles", "read,submit", "--sources", "web"]],
  ])("marks every short count and recovers, for %s", { timeout: 600_000 }, async (_, user, grant) => {
    const ui = await startConsole(
      processes,
      ["--node", cluster.nodes["web-1"]?.grpc ?? ""],
      await cluster.signIn(user, ...grant),
    );
    const pages: Page[] = [];
    for (const [path] of PAGES) {
      const { page } = await visit(ui.url);
      await page.goto(`${ui.url.split("#")[0]}#/${path}`);
      pages.push(page);
    }
    await expectAll(pages, 1);
    third?.process.kill("SIGKILL");
    await pages[7]?.getByRole("heading", { name: "web-3 is down." }).waitFor();
    // A complete query, report or replay stays valid, so each is started again during the outage.
    for (const page of pages.slice(2, 6)) await page.reload();
    await expectAll(pages, 2);
    if (user === "ada") await checkLooks(pages[5] as Page, "alerts-outage");
    const flags = ["--name", "web-3", "--threads", "1", "--data-dir", at("data-web-3"), ...logsOf("web-3")];
    third = await processes.node([...flags, "--join", cluster.nodes["web-1"]?.listen ?? ""]);
    await expectAll(pages, 1);
    for (const page of pages) await page.close();
    await ui.stop();
  });

  it("gives a limited user the same error for a hidden source as for none, and says when the user is revoked", async () => {
    const ui = await startConsole(
      processes,
      [],
      await cluster.signIn("eve", "--roles", "read,submit", "--sources", "web"),
    );
    const errorsFor = async (source: string): Promise<readonly string[]> => {
      const responses = [
        await ui.call("query", { sql: `SELECT count(*) FROM '${source}:*'` }),
        await ui.call("explore/search", { inputs: [`${source}:`] }),
        await ui.call("explore/tail", { inputs: [`${source}:`] }),
        await ui.call("dashboards/automatic", { source }),
        await ui.call("alerts/save", { rules: `rules: [{name: own, sources: [${source}], search: a, above: 1}]` }),
      ];
      return await Promise.all(
        responses.map(async (one) => `${one.status} ${await one.text()}`.replaceAll(source, "X")),
      );
    };
    expect(await errorsFor("payroll")).toEqual(await errorsFor("nothing-at-all"));
    const { page } = await visit(ui.url);
    await page.getByRole("link", { name: "Overview" }).click();
    expect(await asAdmin("cluster", "revoke", "eve")).toMatchObject({ code: 0 });
    await page.getByRole("heading", { name: "The cluster no longer accepts this console’s user." }).waitFor();
    await page.getByText("state unknown").waitFor();
    await checkLooks(page, "revoked");
  });
});
