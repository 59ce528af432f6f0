/** Alert rules on a secured cluster: permissions, failover and restarts. The tests share the cluster, in order. */

import { existsSync, readFileSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RuleCluster, requestLine } from "../../support/clusters/rule-cluster.js";
import { type Finished, runClient } from "../../support/node-process.js";

const cluster = new RuleCluster();
afterAll(() => cluster.close());

const rule = (name: string, source: string, more = ""): string =>
  `  - {name: ${name}, search: "status:>=500", sources: [${source}], every: 1s, window: 3s, above: 0${more}}\n`;

const as = (user: string, ...command: readonly string[]): Promise<Finished> =>
  runClient(command, { XDG_CONFIG_HOME: cluster.path(user), XDG_DATA_HOME: cluster.path("none") });

async function signIn(user: string, roles: string, ...flags: readonly string[]): Promise<void> {
  const { stdout } = await cluster.run(["cluster", "token", "--user", user, "--roles", roles, "--sources", "web"]);
  await as(user, "login", cluster.running.get("one")?.listen ?? "", "--token", stdout.trim(), ...flags);
}

function auditText(): string {
  // Only a node that has served an audited call has the file.
  const paths = ["one", "two"].map((name) => cluster.path(name, "audit.log")).filter((path) => existsSync(path));
  return paths.map((path) => readFileSync(path, "utf8")).join("");
}

beforeAll(async () => {
  for (const name of ["one", "two"]) await cluster.start(name);
  const receivers = `receivers:\n  - {name: hook, webhook: "${await cluster.listen()}"}\n`;
  const rules = `rules:\n${rule("web-errors", "web", ", notify: [hook]")}${rule("app-errors", "app")}`;
  expect(await cluster.run(["alerts", "apply", cluster.file(receivers + rules)])).toEqual({
    code: 0,
    stdout: "receiver hook created\nrule web-errors created\nrule app-errors created\n",
    stderr: "",
  });
  await Promise.all([signIn("ada", "submit"), signIn("scraper", "metrics", "--files", cluster.path("pem"))]);
});

test("A file with a mistake is refused with its line, and none of it is applied", async () => {
  const file = cluster.file(`rules:\n${rule("fine", "web")}${rule("wrong", "web", ", notify: [nobody]")}`);
  expect(await cluster.run(["alerts", "apply", file])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("rules.yaml:3: "),
  });
  expect((await cluster.list("two")).map(({ name }) => name)).toEqual(["app-errors", "web-errors"]);
});

test("Users and scrapers see only the rules over their sources, and no receiver's URL", async () => {
  await cluster.untilRule("web-errors", ({ state }) => state === "ok");
  const { stdout } = await as("ada", "alerts", "list");
  expect(JSON.parse(stdout)).toMatchObject([{ name: "web-errors", value: 0 }]);
  expect(stdout).not.toContain("hook-secret");
  const [ca, cert, key] = ["ca", "cert", "key"].map((name) => readFileSync(cluster.path("pem", `${name}.pem`)));
  const options = { ca, cert, key, checkServerIdentity: () => undefined };
  const metrics = await new Promise<string>((resolve, reject) => {
    get(`https://${cluster.running.get("two")?.http}/metrics`, options, (body) => resolve(text(body))).on(
      "error",
      reject,
    );
  });
  expect(metrics).toContain('logmr_alert_value{rule="web-errors"} 0');
  expect(metrics).not.toContain("app-errors");
});

test("A user's rule stops when the user is revoked", async () => {
  const apply = (yaml: string): Promise<Finished> => as("ada", "alerts", "apply", cluster.file(yaml));
  expect((await apply('receivers: [{name: own, webhook: "http://127.0.0.1/"}]')).stderr).toContain("only an admin");
  expect((await apply(`rules:\n${rule("adas", "app")}`)).stderr).toContain("ada may not read app");
  expect(await apply(`rules:\n${rule("adas", "web")}`)).toMatchObject({ code: 0 });
  await cluster.untilRule("adas", ({ state, appliedBy }) => state === "ok" && appliedBy === "ada");
  await cluster.run(["cluster", "revoke", "ada"]);
  expect(auditText()).toMatch(/"name":"ada".*"Alerts.ApplyRules".*"changed":\["adas"\]/);
  expect(await cluster.untilRule("adas", ({ recent }) => recent.at(-1)?.value === null)).toMatchObject({
    state: "unknown",
    reason: "stopped because ada was revoked; apply the rule again",
  });
});

test("An alert keeps its ID and resolves when its node is killed", async () => {
  const writer = setInterval(() => cluster.append(requestLine(500)), 200);
  const firing = await cluster.untilPosted("web-errors", "firing").finally(() => clearInterval(writer));
  expect(firing.samples).not.toEqual([]);
  const { evaluatedBy } = await cluster.untilRule("web-errors", () => true);
  await cluster.kill(evaluatedBy ?? "");
  await cluster.untilPosted("web-errors", "resolved");
  expect(new Set(cluster.posted.map(({ id }) => id))).toEqual(new Set([firing.id]));
  expect(JSON.parse((await cluster.run(["jobs"])).stdout)).toEqual([]);
});

test("Changes that a node missed survive a restart of all nodes", async () => {
  const [survivor = ""] = cluster.running.keys();
  const stale = survivor === "one" ? "two" : "one";
  expect(await cluster.run(["alerts", "delete", "app-errors"])).toEqual({
    code: 0,
    stdout: "rule app-errors deleted\n",
    stderr: expect.stringMatching(`stored on 1 of 2 nodes.*${stale}`),
  });
  await cluster.run(["alerts", "silence", "web-errors", "--for", "1h"]);
  await cluster.kill(survivor);
  for (const name of [stale, survivor]) await cluster.start(name);
  const { history } = await cluster.untilRule("web-errors", ({ silencedUntil }) => silencedUntil !== null, stale);
  expect(history.slice(-2).map(({ state }) => state)).toEqual(["resolved", "firing"]);
  for (const node of [stale, survivor]) {
    expect((await cluster.list(node)).map(({ name }) => name)).toEqual(["adas", "web-errors"]);
  }
});

test("The audit log records whether a test notification was delivered", async () => {
  expect((await cluster.run(["alerts", "send-test", "hook"])).code).toBe(0);
  expect(auditText()).toMatch(/"Alerts.TestReceiver".*"changed":\["hook"\].*"outcome":"OK"/);
  await cluster.run(["alerts", "apply", cluster.file('receivers: [{name: down, webhook: "http://127.0.0.1:1/"}]')]);
  expect((await cluster.run(["alerts", "send-test", "down"])).code).toBe(5);
  expect(auditText()).toMatch(/"Alerts.TestReceiver".*"changed":\["down"\].*"outcome":"NOT_DELIVERED"/);
});
