/**
 * Generates the TypeScript signatures of the kernels, and the constants that they share with the host, from their
 * AssemblyScript source. With `--check`, fails if a generated file is out of date.
 */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../build/setup.mjs";
import { sharedConstantsOf } from "./kernel-constants.mjs";

const KERNELS = "src/engine/kernels";
const HEADER = "// Generated from assembly/ by scripts/generate/kernel-exports.mjs. Do not edit.";

const read = (module) => readFileSync(join(root, KERNELS, "assembly", `${module}.ts`), "utf8");

/** WebAssembly passes 64-bit integers as BigInt, and everything else as a number. */
const hostType = (type) => ({ i64: "bigint", u64: "bigint", void: "void" })[type] ?? "number";

/** Returns the functions that a module declares and exports. The host cannot call those that are inlined or have vector operands. */
function functionsOf(module) {
  const declarations = [...read(module).matchAll(/(?<!@inline\n)^export function (\w+)\(([^)]*)\): (\w+)/gm)];
  return declarations
    .filter(([text]) => !text.includes("v128"))
    .map(([, name, list, result]) => {
      const parameters = [...list.matchAll(/(\w+): (\w+)/g)].map(([, key, type]) => `${key}: ${hostType(type)}`);
      return { name, signature: `  ${name}(${parameters.join(", ")}): ${hostType(result)};` };
    });
}

const reexported = [...read("index").matchAll(/^export (\*|\{[^}]*\}) from "\.\/(.+)";/gm)].flatMap(
  ([, list, module]) => functionsOf(module).filter(({ name }) => list === "*" || list.match(/\w+/g).includes(name)),
);
const signatures = `${HEADER}

export type { Address, VectorAddress } from "./kernel-types.js";

/** The kernels, which are documented in assembly/. A returned address above 2 GiB is negative: apply \`>>> 0\`. */
export interface KernelExports {
${[...functionsOf("index"), ...reexported].map(({ signature }) => signature).join("\n")}
}
`;

const constants = readdirSync(join(root, KERNELS, "assembly"), { recursive: true })
  .filter((file) => file.endsWith(".ts"))
  .map((file) => file.replaceAll("\\", "/").slice(0, -".ts".length))
  .sort()
  .flatMap((module) => sharedConstantsOf(read(module)).map((line) => `${line} // ${module}.ts`));

const generated = { "kernel-exports.ts": signatures, "kernel-constants.ts": `${HEADER}\n\n${constants.join("\n")}\n` };
for (const [file, text] of Object.entries(generated)) {
  const target = join(root, KERNELS, file);
  if (!process.argv.includes("--check")) {
    writeFileSync(target, text);
  } else if (readFileSync(target, "utf8") !== text) {
    console.error(`${KERNELS}/${file} is out of date: run npm run generate`);
    process.exitCode = 1;
  }
}
