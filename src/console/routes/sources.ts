import { unreachableNote, withNode } from "../../client/remote/connect.js";
import { shortName } from "../../engine/front/formats.js";
import { isJournalName, parseJournalName } from "../../sources/journal/journal-name.js";
import { journalBytes } from "../../sources/journal/journal-source.js";
import { inspectInputs } from "../../sources/local/inputs.js";
import { permitsSource } from "../../sources/model/confinement.js";
import { displayName } from "../../sources/objects/object-url.js";
import { failureOf } from "../failure.js";
import { jsonRoute } from "../route.js";
import { confinementOf, inputsOf, type Scope } from "../scope.js";

export interface ListedFile {
  /** The input that has the file: `NAME:` on a cluster, or an argument of `logmr ui`. */
  readonly source: string;
  /** The name by which a query reads the file. */
  readonly input: string;
  readonly bytes: number;
  readonly format: string;
  /** Names of the nodes that have the file. */
  readonly holders: readonly string[];
  readonly shared: boolean;
}

export interface SourceListing {
  readonly files: readonly ListedFile[];
  /** False if a node did not respond, or if a local input or some files could not be listed. */
  readonly isComplete: boolean;
  /** Why files may be missing from the list. */
  readonly notes: readonly string[];
}

async function listLocal({ inputs, format }: Scope): Promise<SourceListing> {
  const files: ListedFile[] = [];
  const notes: string[] = [];
  const onUnreadable = (error: unknown): void => void notes.push(failureOf(error).message);
  for (const source of inputs.map(displayName)) {
    if (isJournalName(source)) {
      // The size of its text is known only after it has been copied.
      try {
        const bytes = journalBytes(parseJournalName(source));
        files.push({ source, input: source, bytes, format: "json", holders: [], shared: false });
      } catch (error) {
        onUnreadable(error);
      }
      continue;
    }
    const found = await inspectInputs([source], { format, onUnreadable, estimates: true }).catch(onUnreadable);
    for (const { path, size = 0, format: detected, isEmpty } of found ?? []) {
      const name = isEmpty ? "" : shortName(detected);
      files.push({ source, input: path, bytes: size, format: name, holders: [], shared: false });
    }
  }
  return { files, isComplete: notes.length === 0, notes };
}

async function listCluster(scope: Scope, node: string): Promise<SourceListing> {
  const { files, unreachable, omitted, notes } = await withNode(node, (client) => client.sources(scope.format));
  const limits = confinementOf(scope);
  const isShown = (source: string): boolean => inputsOf(scope).some((input) => input.startsWith(`${source}:`));
  return {
    files: files
      .filter(({ name, path }) => permitsSource(limits, `${name}:${path}`))
      .map(({ name, path, bytes, format, holders, shared }) => ({
        source: `${name}:`,
        input: `${name}:${path}`,
        bytes: Number(bytes),
        holders,
        shared,
        format: format === "" ? "" : shortName(format),
      })),
    isComplete: omitted === 0 && !unreachable.some(isShown),
    notes: [
      ...unreachable.filter(isShown).map(unreachableNote),
      ...(omitted > 0 ? [`${omitted} more files are not listed because the response is too large`] : []),
      // A node's notes may name any source.
      ...(limits.sources === "all" ? notes : []),
    ],
  };
}

export const listSources = (scope: Scope): Promise<SourceListing> =>
  scope.cluster === undefined ? listLocal(scope) : listCluster(scope, scope.cluster.addresses.join());

export const sourcesRoute = jsonRoute({
  name: "sources",
  summary: "List the log files, with their sizes, formats and nodes.",
  body: {},
  run: (_body, scope) => listSources(scope),
});
