/** Generates the library's type declarations in `dist/library/`. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import typescript from "typescript";
import { root } from "./setup.mjs";

/** The files in `src/client/library/` with public types. Their declarations may import only each other and the model. */
const PUBLIC = ["query", "search", "tail", "run", "define-job", "patterns", "why", "types", "logmr-error"];
/** Relative to that directory. */
const WHY_MODEL = "../../analysis/series/why-model";

export function writeLibraryTypes() {
  mkdirSync(join(root, "dist/library"), { recursive: true });
  writeFileSync(join(root, "dist/library/package.json"), '{ "type": "commonjs" }\n');
  for (const name of [...PUBLIC, WHY_MODEL]) {
    const fileName = join(root, `src/client/library/${name}.ts`);
    const { outputText, diagnostics = [] } = typescript.transpileDeclaration(readFileSync(fileName, "utf8"), {
      fileName,
      reportDiagnostics: true,
      compilerOptions: { target: "ES2022", module: "NodeNext", verbatimModuleSyntax: true },
    });
    for (const { messageText } of diagnostics) throw new Error(`${fileName}: ${JSON.stringify(messageText)}`);
    writeFileSync(join(root, `dist/library/${basename(name)}.d.ts`), outputText.replace(WHY_MODEL, "./why-model"));
  }
}
