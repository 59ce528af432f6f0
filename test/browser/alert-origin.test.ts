/** One incident in a notification, on the Alerts page, and in Explore's headline for a search. */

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

const MINUTE_MS = 60_000;

describeInChromium("The origin of an alert", ({ visit }) => {
  const processes = new Processes();
  const at = (name: string): string => join(processes.directory, name);
  const server = createServer();
  afterAll(async () => {
    server.close().closeAllConnections();
    await processes.close();
  });

  it("is on the Alerts page, and a search over 30 days has the incident's minute and rate", async () => {
    const onsetMs = Math.floor(Date.now() / MINUTE_MS - 8) * MINUTE_MS;
    const lines = Array.from({ length: 38 * 60 }, (_, index) => index - 30 * 60).flatMap((second) => {
      const record = (service: string, fails: boolean, error: string): string =>
        `${JSON.stringify({ time: new Date(onsetMs + 1000 * second), service, level: fails ? "error" : "info", message: fails ? error : "done" })}\n`;
      return [record("store", second >= 0, "cannot append"), record("api", second >= 5, "order was lost")];
    });
    mkdirSync(at("web"));
    writeFileSync(at("web/app.log"), lines.join(""));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const notified = once(server, "request").then(([request, response]) => json(request).finally(() => response.end()));
    const cluster = await startSecuredCluster(processes, { one: ["--logs", `web=${at("web")}`] });
    const receivers = [{ name: "chat", webhook: `http://127.0.0.1:${(server.address() as { port: number }).port}` }];
    const rule = { name: "errors", sources: "web", search: "level:error", window: "15m", above: 5, notify: "chat" };
    writeFileSync(at("rules.yaml"), JSON.stringify({ receivers, rules: [rule] }));
    await runClient(["alerts", "apply", at("rules.yaml"), "--data-dir", at("data-one")]);
    // A busy machine may miss the deadline for the details.
    expect(await notified).toHaveProperty("origin");

    const ui = await startConsole(processes, [], await cluster.signIn("ada"));
    const { page } = await visit(ui.url, PHONE);
    await page.goto(`${ui.url.split("#")[0]}#/alerts`);
    await page.getByText('The origin is likely store, which logged "cannot append". web:app.log on one').waitFor();
    await checkLooks(page, "alert-origin");

    await page.goto(`${ui.url.split("#")[0]}#/explore?q=store&since=30d`);
    const clock = new Date(onsetMs).toISOString().slice(11, 16);
    await page.getByRole("heading", { name: new RegExp(`^Errors began at .*${clock}\\.$`) }).waitFor();
    await page.getByText("60 per minute, up from 0.").waitFor();
  });
});
