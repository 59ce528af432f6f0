import { type FileFigures, listedTime } from "../../base/log-totals.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import { unreachableNote, withNode } from "../../client/remote/connect.js";
import { shortName } from "../../engine/front/formats.js";
import { isJournalName, parseJournalName } from "../../sources/journal/journal-name.js";
import { journalBytes } from "../../sources/journal/journal-source.js";
import { inspectInputs } from "../../sources/local/inputs.js";
import { permitsFile } from "../../sources/model/confinement.js";
import { displayName } from "../../sources/model/object-url.js";
import type { InputFile } from "../../sources/model/source.js";
import { lastTimeOf, timeSpanOf } from "../../sources/sampling/time-span.js";
import { failureOf } from "../failure.js";
import { jsonRoute } from "../route.js";
import { confinementOf, inputsOf, type Scope } from "../scope.js";

export interface ListedFile extends FileFigures {
  /** The input that has the file: `NAME:` on a cluster, or an argument of `logmr ui`. */
  readonly source: string;
  /** The name by which a query reads the file. */
  readonly input: string;
  /** The value of `input` before rotation. */
  readonly log: string;
  readonly format: string;
  /** Names of the nodes that have the file, or of the absent node that kept it. */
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

const LOCAL = { holders: [], shared: false, kept: false, firstTime: null, lastTime: null } as const;

/** `unrotatedPath` would normalize the directory, and thus change a URL or a relative path. */
function logOf(input: string): string {
  const nameAt = input.lastIndexOf("/") + 1;
  return `${input.slice(0, nameAt)}${unrotatedPath(input.slice(nameAt))}`;
}

function localTimes(file: InputFile): Partial<Pick<ListedFile, "firstTime" | "lastTime">> {
  const { size = 0, mtimeMs, isEmpty: hasEmptyText, encoding } = file;
  try {
    const span = timeSpanOf(file);
    return {
      firstTime: listedTime(span.firstMs),
      lastTime: listedTime(lastTimeOf({ ...span, size, mtimeMs, hasEmptyText, ...(encoding && { encoding }) })),
    };
  } catch {
    // The file has been rotated since it was listed.
    return {};
  }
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
        files.push({ source, input: source, log: source, bytes, format: "json", ...LOCAL });
      } catch (error) {
        onUnreadable(error);
      }
      continue;
    }
    const found = await inspectInputs([source], { format, onUnreadable, estimates: true }).catch(onUnreadable);
    for (const file of found ?? []) {
      const { path, size = 0, format: detected, isEmpty } = file;
      const name = isEmpty ? "" : shortName(detected);
      files.push({ source, input: path, log: logOf(path), bytes: size, format: name, ...LOCAL, ...localTimes(file) });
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
      .filter(({ name, path }) => permitsFile(limits, `${name}:${path}`))
      .map(({ name, path, bytes, format, holders, shared, kept, firstMs, lastMs }) => ({
        source: `${name}:`,
        input: `${name}:${path}`,
        log: `${name}:${logOf(path)}`,
        bytes: Number(bytes),
        holders,
        shared,
        format: format === "" ? "" : shortName(format),
        kept,
        firstTime: listedTime(firstMs),
        lastTime: listedTime(lastMs),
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
  summary: "List the log files, with their sizes, times, formats and nodes.",
  body: {},
  run: (_body, scope) => listSources(scope),
});
