import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { packageRoot } from "../../../src/base/package-root.js";
import { NodeMetrics } from "../../../src/node/adapters/metrics/node-metrics.js";

const deployed = (file: string): string => readFileSync(join(packageRoot(), "deploy", file), "utf8");

interface Rule {
  readonly alert: string;
  readonly expr: string;
}

interface Panel {
  readonly title: string;
  readonly targets: readonly { readonly expr: string }[];
}

/** Extracts the logmr and process metric names from a PromQL expression. */
const metricsIn = (expression: string): readonly string[] =>
  expression.match(/\b(?:logmr|nodejs|process)_[a-z0-9_]+/g) ?? [];

const DISK = { freeBytes: 1, totalBytes: 1, storeBytes: { records: 1, vertices: 1 } };

async function exported(): Promise<ReadonlySet<string>> {
  const text = await new NodeMetrics("0", () => DISK).text();
  const names = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].flatMap(([, name = "", type]) =>
    type === "histogram" ? [`${name}_bucket`, `${name}_count`, `${name}_sum`] : [name],
  );
  return new Set(names);
}

describe("The shipped files for Prometheus and Grafana", () => {
  test("use only metrics that a node exports", async () => {
    const names = await exported();
    const { groups } = parse(deployed("prometheus/alerts.yml")) as { groups: readonly { rules: readonly Rule[] }[] };
    const { panels } = JSON.parse(deployed("grafana/logmr.json")) as { panels: readonly Panel[] };
    const requested = [
      ...groups.flatMap(({ rules }) => rules.map(({ alert, expr }) => [alert, expr] as const)),
      ...panels.flatMap(({ title, targets }) => targets.map(({ expr }) => [title, expr] as const)),
    ].flatMap(([where, expression]) => metricsIn(expression).map((metric) => ({ where, metric })));
    expect(requested.length).toBeGreaterThan(25);
    expect(requested.filter(({ metric }) => !names.has(metric))).toEqual([]);
  });

  test("chart every metric of kept logs and alert rules", async () => {
    const names = [...(await exported())].filter((name) => /^logmr_(?:keep|alert)_/.test(name));
    expect(names).toEqual(expect.arrayContaining(["logmr_keep_gaps", "logmr_alert_state"]));
    expect(metricsIn(deployed("grafana/logmr.json"))).toEqual(expect.arrayContaining(names));
  });

  const promtool = spawnSync("promtool", ["--version"]).status === 0;
  test.skipIf(!promtool)(`alert over the faults that they name${promtool ? "" : " (needs promtool)"}`, () => {
    const file = join(packageRoot(), "deploy/prometheus/alerts.test.yml");
    const { status, stdout, stderr } = spawnSync("promtool", ["test", "rules", file], { encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
  });
});
