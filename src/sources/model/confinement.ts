/**
 * Restricts what this process may read. `logmr ui` and `logmr mcp` run SQL that must not reach any other input. Local
 * files and URLs are checked in `Source.list`, through which every path is found, and sources wherever a job is requested.
 */

import { compileGlob } from "../../base/glob.js";
import { nameList } from "../../base/name-list.js";
import { InputError } from "./input-error.js";
import { displayName } from "./object-url.js";

export interface Confinement {
  /** The command whose arguments these are. */
  readonly command: "ui" | "mcp";
  /** Local files, directories, globs and URLs. */
  readonly files: readonly string[];
  /** Cluster sources, as `NAME:` or `NAME:glob`, or `all` that the user's certificate permits. */
  readonly sources: readonly string[] | "all";
}

let current: Confinement | undefined;

export function confine(confinement: Confinement): void {
  current = confinement;
}

/** Undefined if the process may read anything. */
export const confinement = (): Confinement | undefined => current;

/** The message is the same whether or not the input exists. */
export function forbiddenInput(name: string, { command, files, sources }: Confinement): InputError {
  const permitted = sources === "all" ? "the cluster's sources" : nameList([...files.map(displayName), ...sources]);
  const server = command === "ui" ? "console" : "server";
  const problem = `"${name}" is not among the inputs of this ${server}, which reads only ${permitted}.`;
  return new InputError("forbidden", name, `${problem} To read it, pass it to logmr ${command}.`);
}

/** Whether every file that `input` can match is permitted. Below a glob, only literal paths and the same glob are. */
export function permitsSource({ sources }: Confinement, input: string): boolean {
  if (sources === "all") return true;
  const start = input.indexOf(":") + 1;
  const path = input.slice(start);
  return sources.some((source) => {
    if (start === 0 || !source.startsWith(input.slice(0, start))) return false;
    const glob = source.slice(start);
    return ["", "**", path].includes(glob) || (/^[^*?[{]+$/.test(path) && compileGlob(glob).matches(path));
  });
}

/** Throws an {@link InputError} if the process is confined and may not read one of these cluster inputs. */
export function checkSources(inputs: readonly string[]): void {
  for (const input of inputs) {
    if (current !== undefined && !permitsSource(current, input)) throw forbiddenInput(input, current);
  }
}
