/** `logmr dashboards`: manages the dashboards and saved views of a cluster or of a local file. */

import { Command } from "commander";
import { dashboardsYaml } from "../../analysis/dashboards/parse-dashboards.js";
import { compare } from "../../base/compare.js";
import { messageOf } from "../../base/message-of.js";
import { safeDocument, safeText } from "../../base/safe-text.js";
import { readText } from "../../client/dashboards/file-store.js";
import type { SavedStore } from "../../client/dashboards/saved-store.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { openSavedStore } from "../../client/open-saved-store.js";
import type { Saved } from "../../job/dashboard.js";
import { findItem, type ItemName, itemNotFound } from "../../job/saved-changes.js";
import {
  type ListingColumn,
  type ListingFormat,
  listingFormat,
  listingOutputOption,
  listingText,
  nodeOption,
} from "../options/listing.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

interface Flags {
  readonly node?: string;
  readonly dashboards?: string;
  readonly view?: boolean;
  readonly output?: ListingFormat;
}

type Listed = Saved & { readonly name: string };

const COLUMNS: readonly ListingColumn<Listed>[] = [
  { name: "name", type: "string", value: ({ name }) => name },
  { name: "kind", type: "string", value: ({ kind }) => kind },
  { name: "title", type: "string", value: ({ definition }) => definition.title ?? "" },
  { name: "sources", type: "string", value: ({ definition }) => definition.sources?.join(", ") ?? "" },
  { name: "changed by", type: "string", value: ({ changedBy = "" }) => changedBy },
];

export function dashboardsCommand(): Command {
  const commands = [
    new Command("apply")
      .description("create or replace the dashboards and views of a file")
      .argument("<file>", "the dashboards and views, in YAML; - reads standard input")
      .action(apply),
    new Command("list").description("list the dashboards and views").addOption(listingOutputOption()).action(list),
    new Command("show")
      .description("print a dashboard as YAML")
      .argument("[name]", "the name of the dashboard (default: all dashboards and views)")
      .option("--view", "print the view with this name instead")
      .action(show),
    new Command("delete")
      .description("delete a dashboard")
      .argument("<name>", "the name of the dashboard")
      .option("--view", "delete the view with this name instead")
      .action(remove),
  ];
  const dashboards = new Command("dashboards");
  for (const command of commands) {
    command.option("--dashboards <file>", "use this file of logmr ui instead of a cluster");
    dashboards.addCommand(command.addOption(nodeOption().conflicts("dashboards")));
  }
  return dashboards;
}

const storeOf = ({ dashboards: file, node }: Flags): Promise<SavedStore> =>
  openSavedStore({ file, node, isLocal: false });

const nameOf = (name: string, { view }: Flags): ItemName => ({ kind: view === true ? "view" : "dashboard", name });

async function sortedItems(flags: Flags): Promise<readonly Listed[]> {
  const items = (await (await storeOf(flags)).list()).map((saved) => ({ name: saved.definition.name, ...saved }));
  return items.sort((left, right) => compare(left.kind, right.kind) || compare(left.name, right.name));
}

async function apply(file: string, flags: Flags): Promise<void> {
  let yaml: string;
  try {
    yaml = readText(file === "-" ? 0 : file);
  } catch (cause) {
    throw new CommandError(EXIT.input, `cannot read the dashboards file: ${messageOf(cause)}`, cause);
  }
  const { changes, notes } = await (await storeOf(flags)).apply({ file, yaml });
  if (changes.length === 0) throw usageError(`${file}:1: expected "dashboards" or "views" with at least one item`);
  for (const { saved, action } of changes) {
    standardOutput().write(`${safeText(`${saved.kind} ${saved.definition.name} ${action}`)}\n`);
  }
  printNotes(notes);
}

async function list(flags: Flags): Promise<void> {
  const items = await sortedItems(flags);
  standardOutput().write(listingText(items, COLUMNS, flags.output, standardOutput()));
  const isTable = listingFormat(flags.output, standardOutput()) === "table";
  if (isTable && items.length === 0) printNotes(["there are no dashboards; add some with logmr dashboards apply FILE"]);
}

async function show(name: string | undefined, flags: Flags): Promise<void> {
  const items = await sortedItems(flags);
  const found = name === undefined ? undefined : findItem(items, nameOf(name, flags));
  if (name !== undefined && found === undefined)
    throw new CommandError(EXIT.input, itemNotFound(nameOf(name, flags)).message);
  const yaml = dashboardsYaml(found ? [found] : items.filter(({ kind }) => flags.view !== true || kind === "view"));
  standardOutput().write(standardOutput().isTTY === true ? safeDocument(yaml, false) : yaml);
}

async function remove(name: string, flags: Flags): Promise<void> {
  const item = nameOf(name, flags);
  const { notes } = await (await storeOf(flags)).delete(item);
  standardOutput().write(`${item.kind} ${safeText(name)} deleted\n`);
  printNotes(notes);
}
