/** Starts the parts of a node that use the Kubernetes API. */

import { setTimeout as sleep } from "node:timers/promises";
import type { NodeDescription } from "../../cluster/member.js";
import type { GapSummary } from "../../job/gap-summaries.js";
import type { CatalogRequest, FileDescription, Listing, SourceCatalog } from "../../ports/source-catalog.js";
import { monotonicMs } from "../../runtime/clock.js";
import { callCatalog } from "../../sources/model/listing.js";
import type { WatchedPods } from "../../sources/model/pod-table.js";
import { ConfigError } from "../settings/config.js";
import type { KubernetesSettings } from "../settings/kubernetes-settings.js";
import { DeletedNodes, type DeletedNodesOptions } from "./deleted-nodes.js";
import { KubernetesApi } from "./kubernetes-api.js";
import { PodWatcher, type PodWatcherOptions } from "./pod-watcher.js";

/** A node starts without labels if the API takes longer than this. */
const FIRST_LIST_MS = 3_000;
const MAX_CHECK_INTERVAL_MS = 15_000;

export interface RunningKubernetes {
  readonly pods: WatchedPods & Readonly<Pick<PodWatcher, "problem">>;
  /** For this node's member record. */
  readonly description: Pick<NodeDescription, "kubernetes">;
  /** Returns a catalog that adds the pod to the description of each pod log. */
  withPods(catalog: SourceCatalog): SourceCatalog;
  retireDeletedNodes(node: DeletedNodesOptions["node"]): void;
  stop(): Promise<void>;
}

/** The kubelet sets these variables in every container. */
function inClusterUrl(): string {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = "443" } = process.env;
  if (!host) throw new ConfigError("bad-value", "outside a pod, --kubernetes-node requires --kubernetes-api");
  return `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** `signal` aborts all requests. Throws a {@link ConfigError}. */
export const openKubernetesApi = (config: KubernetesSettings, signal: AbortSignal): KubernetesApi =>
  new KubernetesApi({ ...config, url: config.url ?? inClusterUrl() }, signal);

/** Throws a {@link ConfigError}. */
export async function startKubernetes(
  config: KubernetesSettings,
  options: Omit<PodWatcherOptions, "api">,
): Promise<RunningKubernetes> {
  const stopping = new AbortController();
  const { signal } = stopping;
  const api = openKubernetesApi(config, signal);
  const cluster = await api.clusterId();
  const pods = new PodWatcher({ ...options, api });
  const running: Promise<void>[] = [];
  await new Promise<void>((resolve) => {
    setTimeout(resolve, FIRST_LIST_MS).unref();
    running.push(pods.run(signal, resolve));
  });
  const checkNodes = async (nodes: DeletedNodes): Promise<void> => {
    const intervalMs = Math.min(MAX_CHECK_INTERVAL_MS, Math.max(250, config.retireAfterMs / 4));
    while (await sleep(intervalMs, true, { signal }).catch(() => false)) await nodes.check(monotonicMs());
  };
  return {
    pods,
    description: cluster === undefined ? {} : { kubernetes: { cluster, node: config.node } },
    withPods: (catalog) => {
      const withPod = (file: FileDescription): FileDescription => {
        const pod = pods.podOf(file.path);
        // Kept logs have what their own node knew. For this node's logs, the table may be newer.
        const isStoredBetter = file.pod !== undefined && (pod === "unknown" || file.keptNode !== undefined);
        return pod === undefined || isStoredBetter ? file : { ...file, pod };
      };
      const withWorkload = (gaps: GapSummary): GapSummary => {
        const pod = pods.podOf(gaps.latest[0]?.path ?? "");
        return gaps.pods && typeof pod === "object"
          ? { ...gaps, pods: { ...gaps.pods, workload: pod.workload } }
          : gaps;
      };
      const call = (request: CatalogRequest, done: (listing: Listing) => void): void =>
        callCatalog(catalog, request, (listing) =>
          done({
            ...listing,
            files: listing.files.map(withPod),
            ...(listing.gaps && { gaps: listing.gaps.map(withWorkload) }),
          }),
        );
      return {
        describe: call,
        prune: call,
        standIn: call,
        open: (...parameters) => catalog.open(...parameters),
        ...(catalog.searchBlocks && { searchBlocks: catalog.searchBlocks.bind(catalog) }),
      };
    },
    retireDeletedNodes: (node) => {
      running.push(checkNodes(new DeletedNodes({ api, node, log: options.log, retireAfterMs: config.retireAfterMs })));
    },
    stop: async () => {
      stopping.abort();
      await Promise.all(running);
    },
  };
}
