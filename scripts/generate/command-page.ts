/** Writes docs/reference/commands.md from the command definitions. With `--check`, fails if the page is out of date. */

import { COMMANDS } from "../../src/cli/lazy-commands.js";
import { OPTIONAL_INPUTS_HELP } from "../../src/cli/options/query-options.js";
import type { CommandOutline, OutlineFlag } from "../../src/cli/program/program-outline.js";
import { programOutlines } from "../../src/cli/program/program-outlines.js";
import { writeTables } from "./manual/write-tables.js";

/** The options that the page describes only once, by the name of their group. */
const SHARED_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  time: ["--since", "--until", "--tz"],
  format: ["--format", "--formats", "--log-tz", "--countries", "--age-identity"],
  mask: ["--mask"],
  search: ["-e", "--no-seek"],
  matching: [
    "--ignore-case",
    "--invert-match",
    "--word-regexp",
    "--fixed-strings",
    "--extended-regexp",
    "--files-with-matches",
  ],
  context: ["--after-context", "--before-context", "--context"],
  query: ["--allow-incomplete", "--access-logs", "--seek", "--max-result", "--strict"],
  result: ["-o", "--stats"],
  listing: ["--output"],
  verbosity: ["--quiet", "--verbose"],
  resource: ["--threads", "--memory"],
  connection: ["--node", "--data-dir"],
  job: ["--id", "--deadline", "--durability", "--expect-holders", "--priority"],
};

const escaped = (text: string): string => text.replace(/[|<>*$]/g, "\\$&");
const capitalized = (text: string): string => text.replace(/^./, (letter) => letter.toUpperCase());
const listed = (items: readonly string[]): string =>
  items.length < 2 ? items.join("") : `${items.slice(0, -1).join(", ")} and ${items.at(-1)}`;
/** Markdown joins the wrapped lines. */
const wrapped = (list: string): string => list.replace(/(.{90,}?,) /g, "$1\n");
const table = (heading: string, rows: readonly string[]): string =>
  [`| ${heading} | description |`, "|---|---|", ...rows].join("\n");
const row = (name: string, description: string): string => `| \`${name.replaceAll("|", "\\|")}\` | ${description} |`;
const flagRow = ({ usage, description }: OutlineFlag): string =>
  row(usage, escaped(description.replace(" (default: false)", "")));

const isSame = (left: OutlineFlag, right: OutlineFlag): boolean =>
  left.usage === right.usage && left.description === right.description;
const flagsBelow = ({ flags, commands }: CommandOutline): readonly OutlineFlag[] => [
  ...flags,
  ...commands.flatMap(flagsBelow),
];

/** Returns the most frequent wording of an option. */
function usualFlag(name: string, all: readonly OutlineFlag[]): OutlineFlag {
  const count = (flag: OutlineFlag): number => all.filter((other) => isSame(flag, other)).length;
  const [usual] = all.filter(({ names }) => names.includes(name)).sort((left, right) => count(right) - count(left));
  if (usual === undefined) throw new Error(`no command has the shared option ${name}`);
  return usual;
}

interface Group {
  readonly name: string;
  readonly flags: readonly OutlineFlag[];
}

/** Names the groups that a command takes completely, and its other shared options. */
function sharedLine(flags: readonly OutlineFlag[], groups: readonly Group[]): readonly string[] {
  const takes = (flag: OutlineFlag): boolean => flags.some((own) => isSame(own, flag));
  const takesVariant = ({ usage }: OutlineFlag): boolean => flags.some((own) => own.usage === usage);
  const whole = groups.filter((group) => group.flags.some(takes) && group.flags.every(takesVariant));
  const links = whole.map(({ name }) => `[${name}](#${name}-options)`);
  const singles = groups
    .filter((group) => !whole.includes(group))
    .flatMap((group) => group.flags.filter(takes).map(({ names }) => `[\`${names[0]}\`](#${group.name}-options)`));
  const items = [...links, ...singles];
  return items.length === 0 ? [] : [`Shared options: ${wrapped(listed(items))}.`];
}

/** A shared option is also in the command's own table if its description differs there. */
function sections(command: CommandOutline, path: readonly string[], groups: readonly Group[]): readonly string[] {
  const name = [...path, command.name].join(" ");
  const flags = command.flags.filter(({ names }) => !names.includes("--help"));
  const usage = `${name} ${command.usage}`.replace(" [options]", "");
  const shared = groups.flatMap((group) => group.flags);
  const rows = [
    ...command.arguments
      // The top of the page describes the usual inputs.
      .filter(({ description }) => description !== OPTIONAL_INPUTS_HELP)
      .map(({ name: argument, description }) => row(argument, escaped(description))),
    ...flags.filter((flag) => !shared.some((other) => isSame(flag, other))).map(flagRow),
  ];
  return [
    `${path.length === 1 ? "##" : "###"} ${name}`,
    `${escaped(capitalized(command.description))}.`,
    command.examples.length === 0
      ? `\`${usage}\``
      : ["```text", usage, "", ...command.examples.map((line) => `  ${line}`), "```"].join("\n"),
    ...(rows.length === 0 ? [] : [table("argument", rows)]),
    ...sharedLine(flags, groups),
    ...command.commands.flatMap((inner) => sections(inner, [...path, command.name], groups)),
  ];
}

const [client] = await programOutlines(COMMANDS);
const commands = client?.commands ?? [];
const allFlags = commands.flatMap(flagsBelow);
const groups = Object.entries(SHARED_OPTIONS).map(([name, names]) => ({
  name,
  flags: names.map((flag) => usualFlag(flag, allFlags)),
}));
const overview = commands.map(({ name }) => `[\`${name}\`](#logmr-${name})`);
const blocks = [
  ...groups.flatMap(({ name, flags }) => [`### ${capitalized(name)} options`, table("option", flags.map(flagRow))]),
  ...commands.flatMap((command) => sections(command, ["logmr"], groups)),
];
writeTables("docs/reference/commands.md", {
  commands: [`The commands are ${wrapped(listed(overview))}.`],
  reference: [blocks.join("\n\n")],
});
