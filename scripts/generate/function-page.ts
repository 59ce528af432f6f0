/** Writes docs/functions.md from the function definitions; with `--check` says whether it is what they say. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { readFlags } from "../command-line.js";
import { functionPage } from "./function-page/page-text.js";

const HELP = `Usage: npm run generate

  --check   compare only
`;

const { check } = readFlags(HELP, { check: { type: "boolean", default: false } });
const path = join(packageRoot(), "docs/functions.md");
if (!check) {
  writeFileSync(path, functionPage());
} else if (readFileSync(path, "utf8") !== functionPage()) {
  console.error("docs/functions.md is not what the function definitions say: run npm run generate");
  process.exitCode = 1;
}
