/** Writes the man pages of both programs to `dist/man`. Run by the build. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { builtFile, packageVersion } from "../../src/base/package-root.js";
import { COMMANDS } from "../../src/cli/lazy-commands.js";
import { programOutlines } from "../../src/cli/program/program-outlines.js";
import { manPage } from "./lib/man-page.js";

const directory = builtFile("man");
mkdirSync(directory, { recursive: true });
const programs = await programOutlines(COMMANDS);
for (const program of programs) {
  const others = programs.filter((other) => other !== program).map(({ name }) => name);
  writeFileSync(join(directory, `${program.name}.1`), manPage(program, packageVersion(), others));
}
