/**
 * Restricts what this process may read. `logmr ui` and `logmr mcp` run SQL that must not reach any other input. Local
 * files and URLs are checked in `Source.list`, through which every path is found, and sources wherever a job is requested.
 */

import { compileGlob } from "../../base/glob.js";
import { compileLogGlob, exactGlobOf, namedLogsOf, pathOfExactGlob } from "../../base/log-glob.js";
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

/** Returns the globs that are permitted in the source of `input`. */
function globsFor(sources: readonly string[], input: string): readonly string[] {
  const prefix = input.slice(0, input.indexOf(":") + 1);
  return sources.flatMap((source) => (prefix !== "" && source.startsWith(prefix) ? source.slice(prefix.length) : []));
}

const pathOf = (input: string): string => input.slice(input.indexOf(":") + 1);

/** Whether every file that `input` can match is permitted, apart from rotated files. Below a glob, only literal paths and the same glob are. */
export function permitsFile({ sources }: Confinement, input: string): boolean {
  if (sources === "all") return true;
  const path = pathOfExactGlob(pathOf(input));
  return globsFor(sources, input).some(
    (glob) =>
      ["", "**", pathOf(input)].includes(glob) || (/^[^*?[{]+$/.test(path) && compileLogGlob({ glob }).matches(path)),
  );
}

/** Like {@link permitsFile}, but the rotated files of a log that `input` names must be permitted too. */
export function permitsSource(limits: Confinement, input: string): boolean {
  const [{ sources }, path] = [limits, pathOf(input)];
  if (sources === "all" || namedLogsOf(path).length === 0) return permitsFile(limits, input);
  // Rotation can put a number or a date before the extension. Only a wildcard matches the NUL that represents that ending.
  const anyRotation = `${path.replace(/(?<=[^/])[.][^./]*$/, "")}\0`;
  const hasRotations = (glob: string): boolean =>
    glob.endsWith("*")
      ? compileGlob(glob).matches(anyRotation)
      : namedLogsOf(glob).some((log) => compileGlob(log).matches(path));
  const isCovered = globsFor(sources, input).some((glob) => ["", "**", path].includes(glob) || hasRotations(glob));
  return isCovered && permitsFile(limits, input);
}

/** If the process may read a file but not its rotated files, returns an input that selects only that file. Otherwise returns `input`. */
export function confinedInput(input: string): string {
  const isNarrowed = current !== undefined && !permitsSource(current, input) && permitsFile(current, input);
  return isNarrowed ? exactGlobOf(input) : input;
}

/** Throws an {@link InputError} if the process is confined and may not read one of these cluster inputs. */
export function checkSources(inputs: readonly string[]): void {
  for (const input of inputs) {
    if (current !== undefined && !permitsSource(current, input)) throw forbiddenInput(input, current);
  }
}
