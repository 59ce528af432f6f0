/** Measures the live JavaScript heap of another process. Unlike its resident size, that excludes garbage and spare pages. */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../test/support/polling.js";

/** On SIGUSR2, collects all garbage and writes the size of the heap to a file that is named after the process. */
const PRELOAD = `process.on("SIGUSR2", () => {
  const session = new (require("node:inspector").Session)();
  session.connect();
  session.post("HeapProfiler.collectGarbage", () => {
    require("node:fs").writeFileSync(__dirname + "/heap-" + process.pid, String(process.memoryUsage().heapUsed));
    setImmediate(() => session.disconnect());
  });
});`;

export class HeapProbe {
  /** The environment of the processes to measure. */
  readonly variables: NodeJS.ProcessEnv;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    const preload = join(directory, "heap-probe.cjs");
    writeFileSync(preload, PRELOAD);
    this.variables = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  }

  /** Throws if the process does not respond. */
  async liveBytes(pid: number): Promise<number> {
    const file = join(this.#directory, `heap-${pid}`);
    rmSync(file, { force: true });
    process.kill(pid, "SIGUSR2");
    return await eventually(async () => {
      const seen = existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
      return seen > 0 ? { found: seen, seen } : { seen };
    });
  }
}
