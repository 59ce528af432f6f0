/** Segments are stored under their node's name, so a node that gets another name must take them along. */

import { existsSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { type KeepSettings, keptDirectory } from "./keep-settings.js";
import { nodeDirectory, nodeOfDirectory } from "./stores/segment-store.js";

/** Moves the local segments to the node's current name. Returns why the node cannot start, if they are elsewhere too. */
export function adoptSegments({ rules, destination }: KeepSettings, dataDir: string, node: string): string | undefined {
  for (const { source } of rules) {
    const directory = join(keptDirectory(dataDir), source);
    const entries = existsSync(directory) ? readdirSync(directory, { withFileTypes: true }) : [];
    const names = entries.flatMap((entry) => (entry.isDirectory() ? (nodeOfDirectory(entry.name) ?? []) : []));
    const [former] = names;
    if (former === undefined || names.includes(node)) continue;
    const [from, to] = [nodeDirectory(former), nodeDirectory(node)];
    if (destination !== undefined) {
      const problem = `"${source}" is kept under the name ${former}, so another node would stand in for it and count its lines twice`;
      return `${problem}. Use --name ${former}, or rename ${source}/${from} to ${source}/${to} in both ${keptDirectory(dataDir)} and ${destination}`;
    }
    renameSync(join(directory, from), join(directory, to));
  }
  return undefined;
}
