/** The metrics of `--metrics` in Prometheus's text format, and their health. */

import { Counter, Gauge, Registry } from "prom-client";
import type { ScrapedMetric } from "../../log-metrics/log-metrics.js";

/** A histogram of prom-client takes only single observations, so it cannot hold the counts of a scan. */
export function seriesText({ definition: { name, help, buckets }, series }: ScrapedMetric): string {
  const lines = [
    `# HELP ${name} ${help.replaceAll("\\", "\\\\").replaceAll("\n", "\\n")}`,
    `# TYPE ${name} ${buckets === undefined ? "counter" : "histogram"}`,
  ];
  const add = (suffix: string, labels: string, value = 0): unknown =>
    lines.push(`${name}${suffix}${labels && `{${labels}}`} ${Number.isFinite(value) ? value : "+Inf"}`);
  for (const [labels, { totals }] of series) {
    const [sum, count, ...cumulative] = totals;
    if (buckets === undefined) add("", labels, sum);
    else {
      for (const [index, bound] of [...buckets, "+Inf"].entries())
        add("_bucket", `${labels && `${labels},`}le="${bound}"`, cumulative[index] ?? count);
      add("_sum", labels, sum);
      add("_count", labels, count);
    }
  }
  return `${lines.join("\n")}\n`;
}

/** Returns a registry for one scrape, because each caller sees only the metrics of its own sources. */
export function metricHealth(metrics: readonly ScrapedMetric[]): Registry {
  const registry = new Registry();
  const options = (name: string, help: string) => ({ name, help, labelNames: ["metric"], registers: [registry] });
  const lag = new Gauge(
    options("logmr_metric_lag_seconds", "Time since the logs of a metric were last read to their ends."),
  );
  const gaps = new Counter(options("logmr_metric_gaps_total", "Times that a metric from logs may have missed lines."));
  const unparsed = new Counter(
    options("logmr_metric_unparsed_lines_total", "Lines that a metric omits because they did not parse."),
  );
  const skipped = new Counter(
    options(
      "logmr_metric_skipped_values_total",
      "Records that a metric omits because their value is NULL or negative.",
    ),
  );
  for (const one of metrics) {
    const labels = { metric: one.definition.name };
    lag.set(labels, one.lagMs / 1000);
    gaps.inc(labels, one.gaps);
    unparsed.inc(labels, one.unparsed);
    skipped.inc(labels, one.skipped);
  }
  return registry;
}
