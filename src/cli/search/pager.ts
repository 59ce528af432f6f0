/** Shows long output in the user's pager. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { EXIT } from "../../client/exit-codes.js";
import { platform } from "../../runtime/platform.js";
import type { Destination } from "./search-destination.js";

export interface Pager extends Destination {
  /** Resolves when the user has left the pager. */
  close(): Promise<void>;
}

/** Starts `$LOGMR_PAGER`, `$PAGER` or less. Returns undefined if there is no pager. If the user leaves it before `close`, the process exits. */
export function openPager(): Pager | undefined {
  const { LOGMR_PAGER, PAGER } = process.env;
  const command = LOGMR_PAGER ?? PAGER ?? platform.pager;
  if (!command) return undefined;
  // As with Git, less shows colors, and exits if the output fits the screen.
  const env = { LESS: "FRX", ...process.env };
  const child = spawn(command, { shell: true, stdio: ["pipe", "inherit", "inherit"], env });
  const exited = once(child, "exit");
  child.stdin.on("error", () => undefined);
  const exitWithPager = async (): Promise<void> => {
    const [code] = await exited;
    process.exit(code === 0 ? process.exitCode : EXIT.internal);
  };
  // Ctrl-C is meant for the pager.
  process.on("SIGINT", () => undefined);
  return {
    write: (text) =>
      new Promise((resolve) => child.stdin.write(text, (error) => (error ? exitWithPager() : resolve()))),
    async close() {
      child.stdin.end();
      await exited;
    },
  };
}
