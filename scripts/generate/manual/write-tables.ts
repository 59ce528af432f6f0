/** Writes generated tables into a page of the manual that is otherwise edited directly. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../src/base/package-root.js";
import { readFlags } from "../../command-line.js";

const HELP = `Usage: npm run generate

  --check   fail if the file is out of date, without writing it
`;

/**
 * Replaces the lines between `<!-- NAME: written by npm run generate -->` and `<!-- end -->` for each table. With `--check` on the
 * command line, only sets the exit code to 1 if they differ. Throws if the page lacks a marker.
 *
 * @param page relative to the package root, such as `docs/reference/formats.md`
 * @param tables the lines of each table, by name
 */
export function writeTables(page: string, tables: Readonly<Record<string, readonly string[]>>): void {
  const { check } = readFlags(HELP, { check: { type: "boolean", default: false } });
  const path = join(packageRoot(), page);
  const current = readFileSync(path, "utf8");
  let wanted = current;
  for (const [name, lines] of Object.entries(tables)) {
    const begin = `<!-- ${name}: written by npm run generate -->\n`;
    const start = wanted.indexOf(begin);
    const end = wanted.indexOf("<!-- end -->", start);
    if (start < 0 || end < 0) throw new Error(`${page} has no markers for the ${name} table`);
    wanted = `${wanted.slice(0, start)}${begin}${lines.join("\n")}\n${wanted.slice(end)}`;
  }
  if (!check) {
    writeFileSync(path, wanted);
  } else if (current !== wanted) {
    console.error(`${page} has outdated tables: run npm run generate`);
    process.exitCode = 1;
  }
}
