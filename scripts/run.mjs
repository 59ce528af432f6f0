/** Builds, then runs the named script: `node scripts/run.mjs bench --size 64MiB`. Without a name, only builds. */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { root, setUp } from "./build/setup.mjs";

setUp();
const [name, ...args] = process.argv.slice(2);
if (name !== undefined) {
  const script = join(root, `dist/scripts/${name}.js`);
  const outcome = spawnSync(process.execPath, [script, ...args], { stdio: "inherit" });
  process.exit(outcome.status ?? 1);
}
