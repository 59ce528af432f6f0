/**
 * Generates the tables of settings, metrics and caches in docs/reference. With `--check`, verifies that they are up to
 * date.
 */

import { formatByteSize } from "../../src/base/byte-size.js";
import { CACHES, maxBytesOf, scaleCaches } from "../../src/base/cache-limits.js";
import { nodeId } from "../../src/base/ids.js";
import { SKIP_STEPS } from "../../src/base/skip-steps.js";
import type { KeeperStatus } from "../../src/keep/keeper-status.js";
import { NodeMetrics } from "../../src/node/adapters/metrics/node-metrics.js";
import { environmentName } from "../../src/node/settings/config.js";
import { NODE_SETTINGS, SETTING_NAMES } from "../../src/node/settings/node-settings.js";
import { writeTables } from "./manual/write-tables.js";

function settingsTable(): readonly string[] {
  const rows = SETTING_NAMES.map((name) => {
    const { placeholder, repeated, description } = NODE_SETTINGS[name];
    const flag = placeholder === "" ? `--${name}` : `--${name} ${placeholder.replaceAll("|", "\\|")}`;
    return `| \`${flag}\`${repeated ? " …" : ""} | \`${environmentName(name)}\` | ${description} |`;
  });
  return ["| flag | environment | what it does |", "|---|---|---|", ...rows];
}

const IDLE_KEEPER: KeeperStatus = {
  ...{ source: "", delayMs: 0, oldestMs: undefined, watermarkMs: undefined },
  ...{ storedBytes: 0, spoolBytes: 0, pause: undefined, problems: [], rules: [], gaps: [] },
};

/** Lists logmr's own metrics with their labels. */
async function metricsTable(): Promise<readonly string[]> {
  const disk = { freeBytes: 0, totalBytes: 0, storeBytes: { records: 0, vertices: 0 } };
  const metrics = new NodeMetrics("", () => disk, { statuses: [IDLE_KEEPER] });
  metrics.serve(
    {
      view: () => ({ self: nodeId("none"), members: [] }),
      jobCounts: () => new Map(),
      backlog: () => ({ oldestSubmitMs: undefined, underReplicatedJobs: 0, queuedBytes: 0 }),
      scannedBytes: () => 0,
    },
    undefined,
    { states: () => [{ name: "", state: "ok", value: 0, delayMs: 0, isSilenced: false, undelivered: 0, failing: 0 }] },
  );
  const text = await metrics.text();
  const rows = [...text.matchAll(/^# HELP (logmr_\w+) (.*)\n# TYPE \w+ (\w+)$/gm)].map(([, name = "", help, type]) => {
    const labels = new RegExp(`^${name}(?:_bucket)?\\{(.*)\\}`, "m").exec(text)?.[1] ?? "";
    const names = [...labels.matchAll(/(\w+)="/g)].map(([, label = ""]) => label).filter((label) => label !== "le");
    return `| \`${name}${names.length === 0 ? "" : `{${names.join(",")}}`}\` | ${type} | ${help} |`;
  });
  return ["| metric | type | meaning |", "|---|---|---|", ...rows];
}

/** Lists the largest caches, whose limits follow `--memory`. */
function cachesTable(): readonly string[] {
  const scaled = Object.values(CACHES).filter(({ maxBytes }) => typeof maxBytes === "function");
  const rows = scaled.map((cache) => {
    const limits = [256 * 2 ** 20, 2 ** 30].map((memoryBytes) => {
      scaleCaches(memoryBytes);
      return formatByteSize(maxBytesOf(cache));
    });
    return `| \`${cache.name}\` | ${cache.holds} | ${[...new Set(limits)].join(" to ")} | ${cache.per} |`;
  });
  return ["| cache | holds | limit | per |", "|---|---|---|---|", ...rows];
}

function skipStepsTable(): readonly string[] {
  const rows = Object.entries(SKIP_STEPS).map(
    ([name, { skips, condition, thread, code }]) =>
      `| \`${name}\` | ${skips} | ${condition} | ${thread} | \`src/${code}\` |`,
  );
  return ["| step | skips | if | thread | code |", "|---|---|---|---|---|", ...rows];
}

writeTables("docs/internals/search-path.md", { steps: skipStepsTable() });
writeTables("docs/reference/caches.md", { caches: cachesTable() });
writeTables("docs/reference/settings.md", { settings: settingsTable() });
writeTables("docs/reference/metrics.md", { metrics: await metricsTable() });
process.exit();
