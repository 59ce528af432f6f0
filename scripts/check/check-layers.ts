/**
 * Checks the import rules, and that the pure cores use no ambient state. The rules are in `.dependency-cruiser.cjs`. It
 * first runs the rules on a canary tree with one violation of each, to verify that they detect it.
 */

import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { directoryCycles } from "./layers/directory-cycles.js";

interface CruiseSummary {
  readonly violations: readonly {
    readonly rule: { readonly name: string };
    readonly from: string;
    readonly to: string;
  }[];
  readonly totalCruised: number;
}

interface CruiseResult {
  readonly summary: CruiseSummary;
  readonly modules: readonly {
    readonly source: string;
    readonly dependencies: readonly { readonly resolved: string }[];
  }[];
}

/** For each directory, one that it must not import. */
const FORBIDDEN_IMPORTS: Readonly<Record<string, string>> = {
  base: "job",
  job: "engine",
  engine: "cluster",
  cluster: "engine",
  ports: "runtime",
  runtime: "sources",
  sources: "planner",
  planner: "executor",
  executor: "node",
  node: "client",
  client: "report",
  report: "console",
  demo: "report",
  console: "mcp",
  mcp: "console",
  service: "console",
  charts: "report",
  credentials: "node",
  wire: "node",
  transport: "node",
};

const FORMATS = "src/engine/formats";
const FORMAT_LAYERS = ["model", "lines", "canonical", "steps", "parsing", "definitions", "inference", "detection"];

/** One violation of each rule, by rule name. */
const CANARY: Readonly<Record<string, { readonly file: string; readonly source: string }>> = {
  ...Object.fromEntries(
    Object.entries(FORBIDDEN_IMPORTS).map(([from, to]) => [
      `layer-${from}`,
      { file: `src/${from}/layer-canary.ts`, source: `import "../${to}/target.js";` },
    ]),
  ),
  ...Object.fromEntries(
    FORMAT_LAYERS.map((layer) => [
      `formats-${layer}`,
      { file: `${FORMATS}/${layer}/canary.ts`, source: 'import "../doubts/target.js";' },
    ]),
  ),
  "detection-names-no-format": {
    file: `${FORMATS}/detection/name-canary.ts`,
    source: 'import "../definitions/known/target.js";',
  },
  "client-imports-no-node": { file: "src/client/remote/canary.ts", source: 'import "../../node/target.js";' },
  "front-ends-import-no-report": { file: "src/console/canary.ts", source: 'import "../report/target.js";' },
  "planner-foundations": { file: "src/planner/finding/canary.ts", source: 'import "../columns/target.js";' },
  "sources-building-blocks": { file: "src/sources/files/canary.ts", source: 'import "../discover.js";' },
  "sources-reading": { file: "src/sources/reading/canary.ts", source: 'import "../local/target.js";' },
  "cores-import-no-packages": { file: "src/cluster/npm-canary.ts", source: 'import "lmdb";' },
  "cores-import-no-node-modules": { file: "src/cluster/fs-canary.ts", source: 'import "node:fs";' },
  "driver-imports-only-ports": { file: "src/node/driver/canary.ts", source: 'import "../adapters/target.js";' },
  "only-adapters-do-io": { file: "src/report/canary.ts", source: 'import "lmdb";' },
  "src-imports-no-tests": { file: "src/cli/canary.ts", source: 'import "../../test/target.js";' },
  "tests-import-no-scripts": { file: "test/canary.ts", source: 'import "../scripts/target.js";' },
  "no-cycles": { file: "src/job/back.ts", source: 'import type { canary as other } from "./cycle.js";' },
  "engine-front": { file: "src/cli/engine-canary.ts", source: 'import "../engine/target.js";' },
};
const CANARY_TARGETS = [
  ...Object.values(FORBIDDEN_IMPORTS),
  "node/adapters",
  "sources/local",
  "planner/columns",
  "engine/formats/doubts",
  "engine/formats/definitions/known",
].map((path) => `src/${path}/target.ts`);

const AMBIENT =
  /\bDate\b|\bMath\.random\b|\bset(?:Timeout|Interval|Immediate)\b|\bqueueMicrotask\b|\bprocess\.|\bPromise\b|\basync\b/;
const PURE_FOLDERS = ["src/cluster", "src/job"];

function cruise(directory: string): CruiseResult {
  const root = packageRoot();
  const args = [
    join(root, "node_modules/dependency-cruiser/bin/dependency-cruise.mjs"),
    ...["src", "test", "scripts"],
    "--config",
    join(root, ".dependency-cruiser.cjs"),
    "--output-type",
    "json",
  ];
  const outcome = spawnSync(process.execPath, args, { cwd: directory, encoding: "utf8", maxBuffer: 256 * 1024 * 1024 });
  if (outcome.stdout === "") throw new Error(`dependency-cruiser printed nothing: ${outcome.stderr}`);
  return JSON.parse(outcome.stdout) as CruiseResult;
}

function plantCanary(directory: string): void {
  const write = (file: string, source: string) => {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), `${source}\nexport const canary = 1;\n`);
  };
  for (const { file, source } of Object.values(CANARY)) write(file, source);
  for (const file of CANARY_TARGETS) write(file, "");
  write("test/target.ts", "");
  write("scripts/target.ts", "");
  write("src/sources/discover.ts", "");
  write("src/job/cycle.ts", 'import "./back.js";');
  writeFileSync(join(directory, "package.json"), readFileSync(join(packageRoot(), "package.json")));
  writeFileSync(join(directory, "tsconfig.json"), readFileSync(join(packageRoot(), "tsconfig.json")));
  symlinkSync(join(packageRoot(), "node_modules"), join(directory, "node_modules"));
}

/** Returns the rules whose canary was not reported. */
function undetectedRules(): readonly string[] {
  const directory = temporaryDirectory("layers");
  try {
    plantCanary(directory);
    const seen = new Set(
      cruise(directory).summary.violations.map((violation) => `${violation.rule.name} ${violation.from}`),
    );
    return Object.entries(CANARY)
      .filter(([rule, { file }]) => !seen.has(`${rule} ${file}`))
      .map(([rule]) => rule);
  } finally {
    removeDirectory(directory);
  }
}

function ambientUses(): readonly string[] {
  const files = PURE_FOLDERS.flatMap((folder) =>
    readdirSync(join(packageRoot(), folder), { recursive: true, encoding: "utf8" }).map((file) => join(folder, file)),
  );
  return files
    .filter((file) => file.endsWith(".ts"))
    .flatMap((file) =>
      readFileSync(join(packageRoot(), file), "utf8")
        .split("\n")
        .map((line, index) => ({ where: `${file}:${index + 1}`, code: line.replace(/^\s*(?:\/?\*|\/\/).*/, "") }))
        .filter(({ code }) => AMBIENT.test(code))
        .map(({ where, code }) => `${where}: ${code.trim()}`),
    );
}

function main(): void {
  const undetected = undetectedRules();
  if (undetected.length > 0) fail(`The layer check is broken: it missed violations of ${undetected.join(", ")}.`);
  const { summary, modules } = cruise(packageRoot());
  const { violations, totalCruised } = summary;
  const cycles = directoryCycles(
    modules.flatMap(({ source, dependencies }) => dependencies.map(({ resolved }) => ({ from: source, to: resolved }))),
  );
  for (const { from, to } of cycles) process.stderr.write(`cycle between directories: ${from} → ${to}\n`);
  for (const { rule, from, to } of violations) process.stderr.write(`${rule.name}: ${from} → ${to}\n`);
  const ambient = ambientUses();
  for (const use of ambient) process.stderr.write(`ambient state in a pure core: ${use}\n`);
  if (violations.length + cycles.length + ambient.length > 0) fail("The layer check failed.");
  process.stdout.write(`Layer check passed: ${totalCruised} modules, ${Object.keys(CANARY).length} rules verified.\n`);
}

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

main();
