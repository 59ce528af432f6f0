/**
 * Kills the node that evaluates a rule before, while and after the rule fires. The cluster has three nodes. Each time, a
 * webhook and a real Alertmanager must get the alert within two intervals plus 15 s, under one ID, and see it resolve.
 */

import { spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { RuleCluster, requestLine } from "../../test/support/clusters/rule-cluster.js";
import { freePort } from "../../test/support/node-process.js";
import { eventually } from "../../test/support/polling.js";
import { choice, onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- check-alerts [options]

Needs prometheus-alertmanager or alertmanager on the PATH.

  --every N      the rule's interval in seconds (default 3)
  --only WHEN    kill only "before", "while" or "after" the rule fires
`;

const MOMENTS = ["before", "while", "after"] as const;

const flags = readFlags(HELP, { every: { type: "string", default: "3" }, only: { type: "string" } });
const everyMs = wholeNumber("--every", flags.every, 1) * 1000;
const limitMs = 2 * everyMs + 15_000;

interface Receivers {
  readonly webhook: string;
  readonly alertmanager: string;
}

/** Returns the labels of the active alerts of a rule. */
async function activeAlerts({ alertmanager }: Receivers, rule: string): Promise<readonly string[]> {
  const response = await fetch(`${alertmanager}/api/v2/alerts?filter=alertname%3D${rule}`);
  return ((await response.json()) as { labels: object }[]).map(({ labels }) => JSON.stringify(labels));
}

const until = (holds: () => Promise<boolean>, what: string): Promise<number> =>
  eventually(async () => ({ ...((await holds()) && { found: Date.now() }), seen: `still waiting for ${what}` }));

async function check(cluster: RuleCluster, receivers: Receivers, moment: (typeof MOMENTS)[number]): Promise<boolean> {
  const rule = `killed-${moment}`;
  const timing = `every: ${everyMs / 1000}s, window: ${(2 * everyMs) / 1000}s`;
  const file = cluster.file(`receivers:
  - {name: hook, webhook: "${receivers.webhook}"}
  - {name: manager, alertmanager: "${receivers.alertmanager}"}
rules:
  - {name: ${rule}, search: "status:>=500", sources: [web], ${timing}, above: 0, notify: [hook, manager]}
`);
  await cluster.run(["alerts", "apply", file]);
  await cluster.untilRule(rule, ({ state }) => state === "ok");
  // A restarted node takes its rules back a few seconds after it starts.
  await sleep(3000 + everyMs);
  const victim = (await cluster.untilRule(rule, () => true)).evaluatedBy ?? "";
  if (moment === "before") await cluster.kill(victim);
  // The webhook kills the node before it responds, so the delivery is never acknowledged.
  cluster.onPosted = () => (moment === "while" ? cluster.kill(victim) : undefined);
  const startMs = Date.now();
  const writer = setInterval(() => cluster.append(requestLine(500)), 100).unref();
  const seen = new Set<string>();
  const isActive = async (): Promise<boolean> => {
    const alerts = await activeAlerts(receivers, rule);
    for (const labels of alerts) seen.add(labels);
    return alerts.length > 0;
  };
  const [posted, activeMs] = await Promise.all([cluster.untilPosted(rule, "firing"), until(isActive, "the alert")]);
  if (moment === "after") await cluster.kill(victim);
  const { evaluatedBy } = await cluster.untilRule(
    rule,
    (listed) => listed.evaluatedBy !== victim && listed.state === "firing",
  );
  clearInterval(writer);
  await Promise.all([cluster.untilPosted(rule, "resolved"), until(async () => !(await isActive()), "the resolution")]);
  const events = cluster.posted.filter((event) => event.rule === rule);
  const ids = new Set(events.map(({ id }) => id)).size;
  const delaysMs = [posted.atMs - startMs, activeMs - startMs];
  const [hook, manager] = delaysMs.map((ms) => `${(ms / 1000).toFixed(1)} s`);
  console.log(`${victim} killed ${moment} the rule fired, and ${evaluatedBy} took over`);
  console.log(`  webhook: after ${hook}, ${ids} ID, ${events.map(({ state }) => state).join(", ")}`);
  console.log(`  Alertmanager: after ${manager}, ${seen.size} alert, resolved (limit: ${limitMs / 1000} s)`);
  await cluster.run(["alerts", "delete", rule]);
  await cluster.start(victim);
  return ids === 1 && seen.size === 1 && delaysMs.every((ms) => ms <= limitMs);
}

await run("check-alerts", async () => {
  const program = ["prometheus-alertmanager", "alertmanager"].find(
    (name) => spawnSync(name, ["--version"]).status === 0,
  );
  if (program === undefined) throw new ScriptError("Alertmanager is not installed; install prometheus-alertmanager");
  const cluster = new RuleCluster();
  const address = `127.0.0.1:${await freePort()}`;
  writeFileSync(cluster.path("alertmanager.yml"), "route: {receiver: none}\nreceivers: [{name: none}]\n");
  const files = [`--config.file=${cluster.path("alertmanager.yml")}`, `--storage.path=${cluster.path("alertmanager")}`];
  const child = spawn(program, [...files, `--web.listen-address=${address}`, "--cluster.listen-address="], {
    stdio: "ignore",
  });
  const close = (): Promise<void> => {
    child.kill("SIGKILL");
    return cluster.close();
  };
  onSignals((code) => void close().then(() => process.exit(code)));
  try {
    const receivers = { webhook: await cluster.listen(), alertmanager: `http://${address}` };
    for (const name of ["web-1", "web-2", "web-3"]) await cluster.start(name);
    for (const moment of choice("--only", flags.only, MOMENTS, String)) {
      if (!(await check(cluster, receivers, moment))) process.exitCode = 1;
    }
  } finally {
    await close();
  }
});
