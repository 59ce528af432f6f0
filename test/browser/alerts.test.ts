/** Creating, editing and silencing a rule in the console, on a phone. */

import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterAll, expect, it } from "vitest";
import { startConsole, startSecuredCluster } from "../support/console-process.js";
import { Processes, runClient } from "../support/node-process.js";
import { describeInChromium, PHONE } from "./chromium.js";
import { checkLooks } from "./console.js";

describeInChromium("Alerts in the page", ({ visit }) => {
  const processes = new Processes();
  const at = (name: string): string => join(processes.directory, name);
  const server = createServer();
  afterAll(async () => {
    server.close().closeAllConnections();
    await processes.close();
  });

  it("creates a rule from a chart, whose notification links to the page, and then edits, silences and deletes it", async () => {
    mkdirSync(at("web"));
    const lineOf = (age: number) =>
      JSON.stringify({ time: new Date(Date.now() - age * 1000), level: "error", message: "refused" });
    writeFileSync(at("web/app.log"), `${[900, 600, 120, 100, 80].map(lineOf).join("\n")}\n`);
    await once(server.listen(0, "127.0.0.1"), "listening");
    const notified = new Promise<unknown>((resolve) =>
      server.on("request", (request, response) =>
        json(request)
          .then(resolve)
          .then(() => response.end()),
      ),
    );
    const cluster = await startSecuredCluster(processes, { one: ["--logs", `web=${at("web")}`] });
    writeFileSync(
      at("receivers.yaml"),
      `receivers: [{name: chat, webhook: "http://127.0.0.1:${(server.address() as { port: number }).port}"}]`,
    );
    await runClient(["alerts", "apply", at("receivers.yaml"), "--data-dir", at("data-one")]);
    const ui = await startConsole(processes, [], await cluster.signIn("ada"));
    const { page } = await visit(ui.url, PHONE);
    const button = (name: string) => page.getByRole("button", { name, exact: true });
    const sql = "SELECT time_bucket('1 minute', _time), count(*) AS errors GROUP BY ALL";
    await page.goto(`${ui.url.split("#")[0]}#/query?${new URLSearchParams({ sql })}`);
    await page.getByRole("link", { name: "Alert on this" }).click();
    await page.getByLabel("Name").fill("refusals");
    expect(await page.getByLabel("SQL").inputValue()).toBe("SELECT count(*) AS errors");
    await page.getByLabel("Threshold").fill("2");
    await page.getByRole("combobox", { name: "In", exact: true }).selectOption("1h");
    await page.getByRole("combobox", { name: "For", exact: true }).selectOption("0");
    await page.getByLabel("chat").check();
    await page.getByText(/^It would have fired 1 time/).waitFor();
    await checkLooks(page, "alert-new");
    await button("Create alert").click();
    await page.getByRole("heading", { name: "refusals is firing." }).waitFor();
    expect(await notified).toMatchObject({
      rule: "refusals",
      value: 5,
      link: expect.stringContaining(`http://${ui.listen}/#/query?sql=`),
    });

    await button("Silence").click();
    await page.getByLabel("Comment").fill("<b>known</b>");
    await checkLooks(page, "alert-silence");
    await page.getByRole("dialog").getByRole("button", { name: "Silence" }).click();
    await page.getByRole("heading", { name: "refusals is silenced." }).waitFor();
    await page.getByRole("button", { name: "Silenced by ada: “<b>known</b>”" }).click();
    await checkLooks(page, "alert-silenced");

    await button("Edit").click();
    expect(await page.getByRole("combobox", { name: "Check every" }).inputValue()).toBe("1m");
    await page.getByLabel("Threshold").fill("50");
    const [{ appliedAt }] = (await (await ui.call("alerts")).json()) as [{ appliedAt: string }];
    await button("Save").click();
    await page.getByText("more than 50").or(page.getByText("above 50")).first().waitFor();
    const stale = { rules: "rules: [{name: refusals, sources: [web], above: 1}]", appliedAt };
    expect((await ui.call("alerts/save", stale)).status).toBe(409);
    await button("Delete").click();
    await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
    await page.getByText("There are no alert rules yet.").waitFor();
    await expect.poll(() => page.url()).not.toContain("delete=");
  });
});
