/**
 * What npm runs once it has installed this package's own dependencies: in a clone, and where `npm install git+…` made one.
 * Without the development packages there is nothing to build with, and a clone stays as it is.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { buildIfChanged, root } from "./setup.mjs";

if (existsSync(join(root, "node_modules/esbuild"))) buildIfChanged();
else process.stderr.write("logmr: not built, for want of the development packages (npm ci installs them)\n");
