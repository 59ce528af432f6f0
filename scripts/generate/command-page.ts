/** Generates docs/commands.md from the command definitions. With `--check`, fails if the page is out of date. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { COMMANDS } from "../../src/cli/program/lazy-commands.js";
import type { CommandOutline } from "../../src/cli/program/program-outline.js";
import { programOutlines } from "../../src/cli/program/program-outlines.js";
import { readFlags } from "../command-line.js";

const HELP = `Usage: npm run generate

  --check   compare only
`;

const INTRODUCTION = `# Commands

<!-- Generated from the command definitions by npm run generate. Do not edit. -->

This page lists every command and flag of \`logmr\`. \`logmr COMMAND --help\` prints the same information. See also the
[exit codes](queries.md#exit-codes), and the settings of \`logmr-node\` in [operations](operations.md).

The command can be omitted: \`logmr access.log\` runs \`report\`, and \`logmr "SELECT …" access.log\` runs \`query\`.

## Inputs

| input | reads |
|---|---|
| \`access.log\`, \`/var/log/nginx\`, \`'logs/*.gz'\` | a local file, directory or glob |
| \`s3://bucket/prefix/\`, \`https://host/access.log\` | [objects in S3, or a file over HTTP](s3.md) |
| \`-\` | standard input |
| \`web:access.log\`, \`'web:**/*.gz'\` | the matching files of the cluster source \`web\` |
| \`web:\` | all files of that source |

An existing local file takes precedence over a source with the same name. Mixing local inputs and sources, or passing \`--node\`
with local inputs, fails with exit code 2. \`$LOGMR_NODE\` is ignored for local inputs.`;

const cell = (text: string): string => text.replace(/[|<>*$]/g, "\\$&");

function table(heading: string, rows: readonly (readonly [name: string, description: string])[]): readonly string[] {
  const lines = rows.map(([name, description]) => `| \`${name.replaceAll("|", "\\|")}\` | ${cell(description)} |`);
  return rows.length === 0 ? [] : [[`| ${heading} | description |`, "|---|---|", ...lines].join("\n")];
}

function sections(command: CommandOutline, parent: string): readonly string[] {
  const name = `${parent} ${command.name}`;
  const flags = command.flags.filter(({ names }) => !names.includes("--help"));
  const flagTables = [...new Set(flags.map(({ group }) => group))].flatMap((group) =>
    table(
      group.toLowerCase().replace(":", ""),
      flags.filter((flag) => flag.group === group).map(({ usage, description }) => [usage, description]),
    ),
  );
  return [
    `## ${name}`,
    `${cell(command.description.replace(/^./, (letter) => letter.toUpperCase()))}.`,
    ["```text", `Usage: ${name} ${command.usage}`, ...command.examples.map((line) => `  ${line}`), "```"].join("\n"),
    ...table(
      "arguments",
      command.arguments.map(({ name: argument, description }) => [argument, description]),
    ),
    ...flagTables,
    ...command.commands.flatMap((inner) => sections(inner, name)),
  ];
}

const { check } = readFlags(HELP, { check: { type: "boolean", default: false } });
const [client] = await programOutlines(COMMANDS);
const commands = (client?.commands ?? []).flatMap((command) => sections(command, "logmr"));
const page = `${[INTRODUCTION, ...commands].join("\n\n")}\n`;
const path = join(packageRoot(), "docs/commands.md");
if (!check) {
  writeFileSync(path, page);
} else if (readFileSync(path, "utf8") !== page) {
  console.error("docs/commands.md is out of date: run npm run generate");
  process.exitCode = 1;
}
