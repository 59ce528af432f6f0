/** Opens everything that reads a node's own logs. */

import { rmSync } from "node:fs";
import { KeptCatalog } from "../keep/kept-catalog.js";
import { adoptSegments } from "../keep/renamed-node.js";
import type { Log } from "../ports/log.js";
import { processClock } from "../runtime/clock.js";
import { skipDowntime } from "../sources/arrivals/growth-store.js";
import { NodeCatalog } from "../sources/catalog/node-catalog.js";
import { nodeIndexDirectory } from "../sources/index/index-directories.js";
import { NodeFeeds } from "../tail/node-feeds.js";
import { boundedCatalog } from "./adapters/links/restricted/bounded-replies.js";
import { startKubernetes } from "./kubernetes/start-kubernetes.js";
import { LogMetrics } from "./log-metrics/log-metrics.js";
import { readMetricsFile } from "./log-metrics/metrics-file.js";
import type { DataDir } from "./open-data-dir.js";
import { ConfigError, type NodeConfig } from "./settings/config.js";

/** Enough for about 100 GiB of text. */
const DEFAULT_INDEX_BYTES = 2 * 2 ** 30;

export type Catalogs = Awaited<ReturnType<typeof openCatalogs>>;

/** `files` has the declared sources, `kept` adds their kept logs, and `catalog` the pods that wrote them. */
export async function openCatalogs(
  config: NodeConfig,
  { name, store, log, pseudonymKeyOf }: DataDir,
  closers: (() => unknown)[],
) {
  const { sources, followLinks, dataDir, zone } = config;
  const metrics = readMetricsFile(config);
  const problem = adoptSegments(config.keep, dataDir, name);
  if (problem !== undefined) throw new ConfigError("bad-value", problem);
  skipDowntime(dataDir);
  const files = new NodeCatalog(sources, followLinks, { clock: processClock, dataDir, log });
  const kept = new KeptCatalog(files, { node: name, zone, dataDir, log, cache: store.cache });
  kept.configure(config.keep);
  closers.push(() => kept.close().finally(() => files.close()), startIndexing(files, config, log));
  const kubernetes =
    config.kubernetes && (await startKubernetes(config.kubernetes, { store, log, keptMs: () => kept.maxAgeMs }));
  closers.push(() => kubernetes?.stop());
  if (kubernetes) kept.watchPods(kubernetes.pods);
  const feeds = new NodeFeeds(files, dataDir, zone, kubernetes?.pods, pseudonymKeyOf);
  const logMetrics = new LogMetrics(feeds, dataDir, { name, log });
  closers.push(() => logMetrics.stop());
  await logMetrics.define(metrics);
  const catalog = kubernetes?.withPods(kept) ?? kept;
  return { files, kept, catalog: config.restricted ? boundedCatalog(catalog) : catalog, kubernetes, feeds, logMetrics };
}

/** Returns a function that stops it. An ephemeral node would not live to use its indexes. */
function startIndexing(catalog: NodeCatalog, config: NodeConfig, log: Log): () => unknown {
  const { ephemeral, indexBytes = DEFAULT_INDEX_BYTES } = config;
  if (ephemeral || indexBytes === 0) {
    rmSync(nodeIndexDirectory(config.dataDir), { recursive: true, force: true });
    return () => undefined;
  }
  const indexer = catalog.startIndexing(indexBytes, log);
  return () => indexer.close();
}
