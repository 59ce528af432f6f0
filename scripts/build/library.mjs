/** Generates the library's type declarations in `dist/library/`. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { fingerprintOf, once, root } from "./setup.mjs";

/** The files in `src/client/library/` with public types. Their declarations may import only each other and the models. */
const PUBLIC = ["query", "search", "tail", "run", "define-job", "patterns", "why", "types", "logmr-error"];
/** Relative to that directory. */
const MODELS = ["../../analysis/series/why-model", "../../analysis/patterns/pattern-model"];

const NAMES = [...PUBLIC, ...MODELS];
const pathOf = (name) => `src/client/library/${name}.ts`;

/** Does nothing if the sources are unchanged, because loading the compiler takes a second. */
export function writeLibraryTypes() {
  const inputs = [...NAMES.map(pathOf), "scripts/build/library.mjs", "package-lock.json"];
  once(join(root, "dist/.declarations-built"), fingerprintOf(inputs), writeDeclarations);
}

function writeDeclarations() {
  const typescript = createRequire(import.meta.url)("typescript");
  mkdirSync(join(root, "dist/library"), { recursive: true });
  writeFileSync(join(root, "dist/library/package.json"), '{ "type": "commonjs" }\n');
  for (const name of NAMES) {
    const fileName = join(root, pathOf(name));
    const { outputText, diagnostics = [] } = typescript.transpileDeclaration(readFileSync(fileName, "utf8"), {
      fileName,
      reportDiagnostics: true,
      compilerOptions: { target: "ES2022", module: "NodeNext", verbatimModuleSyntax: true },
    });
    for (const { messageText } of diagnostics) throw new Error(`${fileName}: ${JSON.stringify(messageText)}`);
    const declarations = MODELS.reduce((text, model) => text.replace(model, `./${basename(model)}`), outputText);
    writeFileSync(join(root, `dist/library/${basename(name)}.d.ts`), declarations);
  }
}
