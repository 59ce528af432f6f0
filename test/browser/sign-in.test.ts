/** Two people of different groups in one console. */

import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startSsoCluster } from "../support/clusters/sso-cluster.js";
import { Processes } from "../support/node-process.js";
import { describeInChromium, textOf } from "./chromium.js";
import { checkLooks } from "./console.js";

describeInChromium("Single sign-on", ({ visit }) => {
  const processes = new Processes();
  let cluster: Awaited<ReturnType<typeof startSsoCluster>>;
  beforeAll(async () => {
    cluster = await startSsoCluster(processes);
  });
  afterAll(async () => {
    cluster.provider.close();
    await processes.close();
  });

  async function signIn(page: Page, account: string): Promise<void> {
    await page.getByRole("button", { name: "Continue with 127.0.0.1" }).click();
    await page.getByRole("link", { name: account }).click();
  }

  it("returns each person to their link, and shows only their logs on every page", async () => {
    const people = [
      { account: "ada", own: "shop", other: /billing/ },
      { account: "bob", own: "billing", other: /shop/ },
    ];
    const tabs = await Promise.all(
      people.map(async ({ account, own, other }) => {
        const { page, errors } = await visit(`${cluster.url}#/explore?q=text`);
        const responses: Promise<string>[] = [];
        page.on(
          "response",
          (response) => response.url().includes("/api/") && responses.push(response.text().catch(() => "")),
        );
        await signIn(page, account);
        await page.getByText(`text of ${own}`).first().waitFor();
        expect(page.url()).toContain("#/explore?q=text");
        expect(await textOf(page, ".account")).toContain(`${account}@example.com`);
        for (const link of await page.getByRole("navigation").getByRole("link").all()) {
          await link.click();
          await page.getByRole("heading", { level: 1 }).first().waitFor({ state: "attached" });
          expect(await textOf(page, "body")).not.toMatch(other);
        }
        expect(errors).toEqual([]);
        return { page, responses, other };
      }),
    );
    for (const { page, responses, other } of tabs) {
      await page.evaluate(() => localStorage.setItem("logmr-queries", '["SELECT 1"]'));
      await page.getByRole("button", { name: "Sign out" }).click();
      await page.getByRole("heading", { name: "Sign in" }).waitFor();
      expect(await page.evaluate(() => localStorage.getItem("logmr-queries"))).toBeNull();
      await page.close();
      expect((await Promise.all(responses)).join()).not.toMatch(other);
    }
    const submitters = cluster.audit().filter(({ call }) => call === "Jobs.Submit");
    expect(new Set(submitters.map(({ name }) => name))).toEqual(new Set(["ada@example.com", "bob@example.com"]));
  });

  it("asks for the account in any tab after a sign-out, until someone has signed in", async () => {
    const { page } = await visit(cluster.url);
    await signIn(page, "ada");
    await page.getByRole("button", { name: "Sign out" }).waitFor();
    // Without a status, the page does not know who is signed in.
    await page.route(/\/status$/, (route) => route.abort());
    await page.reload();
    const [signedOut] = await Promise.all([
      page.waitForResponse("**/sso/sign-out"),
      page.waitForEvent("load"),
      page.getByRole("button", { name: "Sign out" }).click(),
    ]);
    expect(signedOut.status()).toBe(200);
    await page.unrouteAll();
    await page.reload();
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    for (const attempt of ["first", "after an abandoned one"]) {
      const [tab] = await Promise.all([
        page.context().waitForEvent("page"),
        page.evaluate('open(location.href, "", "noopener")'),
      ]);
      const [request] = await Promise.all([
        tab.waitForRequest(/\/auth\?/),
        tab.getByRole("button", { name: "Continue with" }).click(),
      ]);
      expect(request.url(), attempt).toContain("prompt=login");
    }
  });

  it("gives a person CSV without formulas, however a spreadsheet splits it", async () => {
    const sql = `SELECT -1 AS n, 'a;=1+1;b' AS s, 'a;"@b\t+c\n=d' AS t`;
    const { page } = await visit(`${cluster.url}#/query?sql=${encodeURIComponent(`${sql}, _message`)}`);
    await signIn(page, "ada");
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: "Download CSV" }).click(),
    ]);
    expect(readFileSync(await download.path(), "utf8")).toBe(
      `n,s,t,_message\r\n-1,a;'=1+1;b,"a;'""@b\t'+c\n'=d",text of shop\r\n`,
    );
  });

  it("tells a person without a role why there is no access", async () => {
    const { page } = await visit(cluster.url);
    await signIn(page, "intern");
    expect(await page.getByRole("alert").textContent()).toContain("intern@example.com has no access");
    await checkLooks(page, "sign-in-refused");
  });

  it("shows a person whose access was revoked why the session has ended", async () => {
    const { page } = await visit(`${cluster.url}#/explore?q=text`);
    await signIn(page, "bob");
    await page.getByText("text of billing").first().waitFor();
    await cluster.admin("cluster", "revoke", "bob@example.com");
    await page.getByRole("heading", { name: "Sign in" }).waitFor();
    expect(await page.getByRole("alert").textContent()).toContain("not signed in: your certificate was revoked");
  });
});
