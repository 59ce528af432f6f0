/** What `import { query } from "logmr"` loads, with the types that an editor shows: `dist/library/`. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import typescript from "typescript";
import { root } from "./setup.mjs";

/** Files of `src/client/library/` whose types callers see. They import nothing but each other, as far as those say. */
const PUBLIC = ["query", "types", "logmr-error"];

export function writeLibraryTypes() {
  mkdirSync(join(root, "dist/library"), { recursive: true });
  writeFileSync(join(root, "dist/library/package.json"), '{ "type": "commonjs" }\n');
  for (const name of PUBLIC) {
    const fileName = join(root, `src/client/library/${name}.ts`);
    const { outputText, diagnostics = [] } = typescript.transpileDeclaration(readFileSync(fileName, "utf8"), {
      fileName,
      reportDiagnostics: true,
      compilerOptions: { target: "ES2022", module: "NodeNext", verbatimModuleSyntax: true },
    });
    for (const { messageText } of diagnostics) throw new Error(`${fileName}: ${JSON.stringify(messageText)}`);
    writeFileSync(join(root, `dist/library/${name}.d.ts`), outputText);
  }
}
