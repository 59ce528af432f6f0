/** Writes the inputs of the comparison. Each is a directory of logs, below the name of its set. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { packageRoot } from "../../../../src/base/package-root.js";
import { REAL_LOGS } from "../../../support/real-logs.js";
import { STACKS } from "./stacks.js";

export const CORPUS = join(packageRoot(), "test/unit/engine/formats/corpus");
const TRACES = join(packageRoot(), "test/unit/engine/traces/recorded");
/** The recorded incidents lie next to the real logs. */
const INCIDENTS = join(REAL_LOGS, "../incidents");
const RECORDED_SETS = ["shop", "orders"];

export const KINDS = ["plain", "gzip", "tar", "pipe", "node"] as const;
export type Kind = (typeof KINDS)[number];

export interface Input {
  /** For example, `corpus/cri-json`. It is also the path below the root. */
  readonly name: string;
  readonly format?: string;
  /** The time of its files, from which a timestamp without a year gets one. */
  readonly modified: Date;
}

const filesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => statSync(join(directory, path)).isFile())
    .sort();

function put(path: string, content: string | Buffer, modified: Date): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  utimesSync(path, modified, modified);
}

/** Returns a log of the format corpus with its options. */
export function corpusInput(name: string): Input & { readonly text: Buffer } {
  const path = join(CORPUS, name, "options.json");
  const { modified = "2026-06-01T00:00:00Z", format } = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
  const text = readFileSync(join(CORPUS, name, "input.log"));
  return { name: `corpus/${name}`, format, modified: new Date(modified), text };
}

/** Writes the project's own inputs, and the real logs and recordings if they are present. */
export function writeInputs(root: string): readonly Input[] {
  const inputs: Input[] = [];
  const add = (input: Input, files: Record<string, string | Buffer>): void => {
    for (const [path, text] of Object.entries(files)) put(join(root, input.name, path), text, input.modified);
    inputs.push(input);
  };
  const modified = new Date("2026-06-01T00:00:00Z");
  for (const [name, files] of Object.entries(STACKS)) add({ name: `stacks/${name}`, modified }, files());
  for (const input of readdirSync(CORPUS).sort().map(corpusInput)) add(input, { "app.log": input.text });
  add(
    { name: "traces/recorded", modified },
    Object.fromEntries(filesIn(TRACES).map((name) => [name, readFileSync(join(TRACES, name))])),
  );
  for (const name of existsSync(REAL_LOGS) ? filesIn(REAL_LOGS).filter((one) => one.endsWith(".log")) : [])
    add({ name: `real/${name.replace(/\.log$/, "")}`, modified }, { [name]: readFileSync(join(REAL_LOGS, name)) });
  for (const set of RECORDED_SETS.filter((one) => existsSync(join(INCIDENTS, `${one}.tar.zst`)))) {
    const directory = join(root, set);
    mkdirSync(directory);
    execFileSync("tar", ["--extract", "--no-same-owner", "--file", join(INCIDENTS, `${set}.tar.zst`)], {
      cwd: directory,
    });
    for (const run of readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory()))
      inputs.push({ name: `${set}/${run.name}`, modified: statSync(join(directory, run.name)).mtime });
  }
  return inputs;
}

/** How a command gets an input: as arguments, or as a file that is piped to it. */
export interface Reading {
  readonly words: readonly string[];
  readonly piped?: string;
}

/** Writes the input in the form of `kind` below `scratch`, if necessary. A node serves `root` as the source `s`. */
export function readingOf({ name, modified }: Input, kind: Kind, root: string, scratch: string): Reading {
  const [directory, copy] = [join(root, name), join(scratch, kind, name)];
  const files = filesIn(directory);
  switch (kind) {
    case "plain":
      return { words: [directory] };
    case "gzip":
      for (const file of files) put(join(copy, `${file}.gz`), gzipSync(readFileSync(join(directory, file))), modified);
      return { words: [copy] };
    case "tar":
      put(
        `${copy}.tgz`,
        execFileSync("tar", ["-czf", "-", ...files], { cwd: directory, maxBuffer: 2 ** 28 }),
        modified,
      );
      return { words: [`${copy}.tgz`] };
    case "pipe": {
      const paths = files.map((file) => join(directory, file));
      return { words: ["-"], piped: paths.sort((one, other) => statSync(other).size - statSync(one).size)[0] };
    }
    case "node":
      return { words: [`s:${name}/**`] };
  }
}
