import type { NodeConfig } from "./config.js";

/** The settings that a reload applies to a running node. */
const RELOADED: ReadonlySet<string> = new Set<keyof NodeConfig>([
  "sources",
  "followLinks",
  "keep",
  "metricsFile",
  "logLevel",
]);

/** Returns the {@link NodeConfig} keys that changed but take effect only after a restart. */
export const settingsNeedingRestart = (before: NodeConfig, after: NodeConfig): readonly string[] =>
  (Object.keys(after) as (keyof NodeConfig)[]).filter(
    (name) => !RELOADED.has(name) && JSON.stringify(before[name]) !== JSON.stringify(after[name]),
  );
