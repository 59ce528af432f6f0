/** Finds the local Chromium for tests and benchmarks. No browser is ever downloaded. */

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** Returns the path of the first working browser on PATH. The headless shell is lightest. */
export const findChromium = (): string | undefined =>
  ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"]
    .flatMap((name) => (process.env.PATH ?? "").split(delimiter).map((folder) => join(folder, name)))
    .find((path) => existsSync(path) && spawnSync(path, ["--version"]).status === 0);
