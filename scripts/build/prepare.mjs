/**
 * Builds after npm has installed the dependencies, in a clone or for `npm install git+…`. Does nothing without the
 * development dependencies.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { buildIfChanged, root } from "./setup.mjs";

if (existsSync(join(root, "node_modules/esbuild"))) buildIfChanged();
else process.stderr.write("logmr: not built, because the development dependencies are missing; run npm ci\n");
