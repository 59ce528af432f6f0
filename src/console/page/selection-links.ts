/** Turns a selection of lines into a link, SQL or a command. */

import type { LineSelection, SearchSelection } from "../../charts/line-selection.js";
import { href, type Params } from "./location.js";
import { commandLine } from "./status.js";
import { zoneName } from "./times.js";

/** Returns the link to Explore, or to Query if no search can express the selection. */
export function linkOf(selection: LineSelection, more: Params = {}): string {
  const { inputs, since = "all", until } = selection;
  const [page, condition] = "sql" in selection ? ["query", { sql: selection.sql }] : ["explore", { q: selection.text }];
  return href(page, { ...condition, in: inputs, since, until, ...more });
}

export const flagsOf = (values: Readonly<Record<string, string | undefined>>): readonly string[] =>
  Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));

/** Returns a command that takes a search. With `-e`, the text can be neither an option nor the name of a file. */
export function searchCommand(name: "search" | "patterns", { text, inputs, since, until }: SearchSelection): string {
  const search = name === "patterns" && text === "" ? [] : ["-e", text];
  return commandLine([name, ...search, ...flagsOf({ since, until, tz: zoneName() })], inputs);
}
