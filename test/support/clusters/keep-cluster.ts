/** Nodes that keep their source `web`, and the queries that check them. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Finished, runClient } from "../node-process.js";
import { eventually } from "../polling.js";
import { TailCluster } from "./tail-cluster.js";

/** Tests must not depend on how full the disk is. */
export const QUICKLY = ["--keep-delay", "200ms", "--keep-min-free", "0"];

export class KeepCluster extends TailCluster {
  run(node: string, words: readonly string[]): Promise<Finished> {
    return runClient([...words, "--node", this.node(node).grpc]);
  }

  /** Throws unless the query succeeds. */
  async rows(node: string, sql: string, flags: readonly string[] = []): Promise<Record<string, unknown>[]> {
    const { code, stdout, stderr } = await this.run(node, ["query", sql, "--output", "json", ...flags]);
    if (code !== 0) throw new Error(`exit code ${code}: ${stderr}`);
    return JSON.parse(stdout) as Record<string, unknown>[];
  }

  keptIn(node: string): string {
    return join(this.directory, node, "kept");
  }

  /** Resolves once the keeper has seen the files as they are now. Every query makes it poll. */
  async poll(node: string): Promise<void> {
    await this.run(node, ["sources"]);
  }

  /** Waits until the query has these rows. */
  until(node: string, sql: string, expected: unknown): Promise<boolean> {
    return eventually(async () => {
      const seen = await this.rows(node, sql).catch(String);
      return { ...(JSON.stringify(seen) === JSON.stringify(expected) && { found: true }), seen };
    });
  }
}

/** Returns the paths of the segments below a directory, oldest first. */
export function segmentsIn(directory: string): string[] {
  try {
    const names = existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: "utf8" }) : [];
    return names.flatMap((name) => (name.endsWith(".zst") ? join(directory, name) : [])).sort();
  } catch {
    // Retention has removed a directory.
    return segmentsIn(directory);
  }
}

/** Returns JSON lines with the numbers from `first` up to `end`, one second apart from `startMs` on. */
export function numberedLines(first: number, end: number, startMs = Date.UTC(2026, 2, 2)): string {
  const line = (n: number): string =>
    `${JSON.stringify({ time: new Date(startMs + n * 1000), level: "info", n, msg: `order ${n} was paid` })}\n`;
  return Array.from({ length: end - first }, (_, index) => line(first + index)).join("");
}
