/** A temporary directory and a set of child processes, which are cleaned up when this process exits. */

import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";

export class Workspace {
  readonly directory: string;
  readonly #children = new Set<ChildProcess>();
  readonly #onExit = (): void => this.clear();

  /** `parent` must be on the same file system as the logs, which are hard-linked into the workspace. */
  constructor(parent: string) {
    this.directory = mkdtempSync(join(parent, "run-"));
    process.once("exit", this.#onExit);
  }

  /** Registers a process to be killed during cleanup. */
  adopt(child: ChildProcess): void {
    this.#children.add(child);
    child.once("exit", () => this.#children.delete(child));
  }

  /** Kills the remaining processes and removes the directory. */
  clear(): void {
    process.off("exit", this.#onExit);
    for (const child of this.#children) child.kill("SIGKILL");
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}
