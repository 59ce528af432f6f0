/** Generates docs/reference/functions.md from the function definitions. With `--check`, verifies that it is up to date. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { readFlags } from "../command-line.js";
import { functionPage } from "./function-page/page-text.js";

const HELP = `Usage: npm run generate

  --check   fail if the file is out of date, without writing it
`;

const { check } = readFlags(HELP, { check: { type: "boolean", default: false } });
const path = join(packageRoot(), "docs/reference/functions.md");
if (!check) {
  writeFileSync(path, functionPage());
} else if (readFileSync(path, "utf8") !== functionPage()) {
  console.error("docs/reference/functions.md is out of date: run npm run generate");
  process.exitCode = 1;
}
