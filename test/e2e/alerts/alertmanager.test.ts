/** Notifications to a real Alertmanager on loopback. Needs `prometheus-alertmanager`, as Debian names it, on the PATH. */

import { spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Receiver } from "../../../src/job/alert-rule.js";
import { advanceRule, type Observation, type RuleStatus } from "../../../src/job/alert-status.js";
import { Notifier } from "../../../src/node/alerts/notify/notifier.js";
import { processClock } from "../../../src/runtime/clock.js";
import { freePort, Processes } from "../../support/node-process.js";
import { ruleOf } from "../../unit/analysis/rule-logs.js";

const hasAlertmanager = spawnSync("prometheus-alertmanager", ["--version"]).error === undefined;
const processes = new Processes();
afterAll(() => processes.close());

test.skipIf(!hasAlertmanager)(
  "Alertmanager lists an alert until it resolves (skipped without the program)",
  async ({ onTestFinished }) => {
    const address = `127.0.0.1:${await freePort()}`;
    const config = join(processes.directory, "alertmanager.yml");
    writeFileSync(config, "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n");
    const flags = [
      `--config.file=${config}`,
      `--storage.path=${processes.directory}`,
      `--web.listen-address=${address}`,
    ];
    const server = spawn("prometheus-alertmanager", [...flags, "--cluster.listen-address="], { stdio: "ignore" });
    onTestFinished(() => void server.kill("SIGKILL"));
    const ignore = (): void => undefined;
    const notifier = new Notifier({ clock: processClock, log: { info: ignore, warn: ignore, error: ignore } });
    const receiver: Receiver = { name: "on-call", kind: "alertmanager", url: `http://${address}` };
    const rule = ruleOf({ sql: 'SELECT "http.path", count(*) GROUP BY 1', every: "1s", labels: { severity: "page" } });
    let tickMs = Date.now() - 60_000;
    let status: RuleStatus | undefined;
    const labelsAfter = async (outcome: Partial<Observation>): Promise<unknown> => {
      tickMs += 1000;
      const step = advanceRule(rule, status, { tickMs, value: 0, breaches: [], ...outcome });
      status = step.status;
      for (const event of step.events)
        expect(await notifier.send(rule, event, receiver, () => Promise.reject())).toBe(true);
      const alerts = (await (await fetch(`${receiver.url}/api/v2/alerts`)).json()) as readonly { labels: object }[];
      return new Set(alerts.map(({ labels }) => labels));
    };

    const common = { alertname: "rule", severity: "page" };
    const breaches = [{ labels: { "http.path": "/<!here>" }, value: 3 }];
    const firing = { ...common, http_path: "/‹!here>" };
    expect(await labelsAfter({ breaches })).toEqual(new Set([firing]));
    expect(await labelsAfter({ unknown: "no logs from web-3" })).toEqual(new Set([firing]));
    expect(await labelsAfter({ unknown: "no logs from web-3" })).toEqual(
      new Set([firing, { ...common, state: "unknown" }]),
    );
    expect(await labelsAfter({ breaches })).toEqual(new Set([firing]));
    expect(await labelsAfter({})).toEqual(new Set());
  },
);
