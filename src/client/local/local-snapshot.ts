/** A snapshot of local files: they are inspected once, and every query reads them up to the size they had then. */

import { existsSync } from "node:fs";
import { definedOnly } from "../../base/defined-only.js";
import { prestartHelper } from "../../executor/thread-program.js";
import { CONTAINER_NAME } from "../../job/containers.js";
import type { Note } from "../../job/note.js";
import { inMemory } from "../../job/result.js";
import { noteOnSkipped, selectAccessLogs } from "../../planner/access-logs.js";
import { allComputedNames } from "../../planner/columns/computed-fields.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { defaultMemoryBytes, threadsWithin } from "../../runtime/memory-size.js";
import { type InputFile, inspectInputs } from "../../sources/local/inputs.js";
import { samplePieces } from "../../sources/local/sampled-inputs.js";
import { withWholeLines } from "../../sources/local/whole-lines.js";
import { parseSuppliedFields, suppliedFields } from "../../sources/model/format-fields.js";
import { asInputError } from "../../sources/model/input-error.js";
import { displayName } from "../../sources/model/object-url.js";
import { STDIN } from "../../sources/reading/stdin-reader.js";
import { COMPLETE } from "../combined-status.js";
import { preferCanonical } from "../prefer-canonical.js";
import type { BufferedQuery, ClientOptions, Snapshot } from "../query-client.js";
import type { GroupCache } from "./group-cache.js";
import { runLocalQuery, streamLocalQuery } from "./local-query.js";
import { needsLongPass } from "./local-summaries.js";
import { MissingInputs } from "./missing-inputs.js";
import { type ScreenedInputs, screenInputs } from "./screen-inputs.js";
import { SpareKernels } from "./spare-kernels.js";
import { withSpooledInput } from "./spooled-input.js";

/** `kept` is given when the files are followed as they grow. Standard input is copied to a temporary file. */
export async function withLocalSnapshot<Output>(
  options: ClientOptions,
  kept: GroupCache | undefined,
  use: (snapshot: Snapshot) => Promise<Output>,
): Promise<Output> {
  const run = async (spooled: string): Promise<Output> =>
    await use(preferCanonical(await takeSnapshot(options, kept, spooled)));
  return options.inputs.includes(STDIN) ? await withSpooledInput(run) : await run(STDIN);
}

async function takeSnapshot(options: ClientOptions, kept: GroupCache | undefined, spooled: string): Promise<Snapshot> {
  const { format, memoryBytes, observer, extent, findsDoubts = true, screen, threads = availableCpus() } = options;
  const files = options.inputs.map((name) => (name === STDIN ? spooled : name));
  const nameOfFile = (path: string): string =>
    path === spooled || path.startsWith(`${spooled}/`) ? STDIN + path.slice(spooled.length) : displayName(path);
  const withInputNames = (note: Note): Note => ({
    ...note,
    text: note.text.replaceAll(spooled, STDIN),
    files: note.files.map(nameOfFile),
  });
  const missing = new MissingInputs(options.allowIncomplete ?? false);
  const onUnreadable = (error: unknown, path: string): void => {
    // An argument that names nothing is a mistake, and does not just make the result incomplete.
    if (files.some((name) => displayName(name) === path) && !existsSync(path)) throw asInputError(error, path);
    missing.add(error, path);
  };
  const defersDetection = screen !== undefined;
  const all = await inspectInputs(files, { format, threads, extent, findsDoubts, defersDetection, onUnreadable });
  missing.check(all);
  // The launcher cannot predict this thread. It starts while formats are detected and the search is planned.
  const { usualSeek } = options;
  const mayHelp = threadsWithin(memoryBytes ?? defaultMemoryBytes(), threads) > 1;
  if (usualSeek !== undefined && mayHelp && all.some((input) => needsLongPass(input, usualSeek))) prestartHelper();
  const common = {
    files,
    ...definedOnly({ format, memoryBytes, usesIndexes: options.usesIndexes }),
  };
  const overAll: BufferedQuery = (request) => runLocalQuery({ ...request, ...common, inputs: all, threads });
  const screening: ScreenedInputs = defersDetection ? await screenInputs(all, screen, overAll) : { inputs: all };
  const { inputs: found, screened, skippedBytes } = screening;
  const inputs = kept === undefined ? found : withWholeLines(found, Date.now());
  const { logs, skipped } = options.accessLogsOnly ? selectAccessLogs(inputs) : { logs: inputs, skipped: [] };
  const notes = noteOnSkipped(skipped.map((file) => ({ ...file, path: nameOfFile(file.path) })));
  const skippedPaths = new Set(skipped.map(({ path }) => path));
  const names = files.filter((path) => !skippedPaths.has(path)).map(nameOfFile);
  const overPart = (part: readonly InputFile[]): BufferedQuery => {
    return (request) => runLocalQuery({ ...request, ...common, inputs: part, threads: 1 });
  };
  const spare = new SpareKernels(memoryBytes ?? defaultMemoryBytes(), threads);
  const stream: Snapshot["stream"] = (request, consume) => {
    const query = { ...request, ...common, inputs: selectFiles(logs, request.onlyFiles), threads, kept, missing };
    const running = streamLocalQuery({ ...query, ...definedOnly({ onProgress: observer?.onProgress }) }, (result) => {
      observer?.onIdle?.();
      const { leftOut } = result;
      const first = leftOut?.first && { ...leftOut.first, path: nameOfFile(leftOut.first.path) };
      return consume({
        ...result,
        // The coverage is a share of all logs, also if the query has read only some of them.
        status: request.onlyFiles === undefined ? result.status : missing.complete(COMPLETE, logs),
        patterns: names,
        notes: [...notes, ...result.notes.map(withInputNames)],
        leftOut: leftOut && { ...leftOut, first },
      });
    });
    return running.finally(() => observer?.onIdle?.());
  };
  const formats = [...new Set(logs.flatMap((log) => (log.isEmpty ? [] : log.format)))];
  const computed = computedNamesOf(logs, format);
  const { fields, traits } = parseSuppliedFields(suppliedFields(formats, computed).filter((name) => name !== "_node"));
  const firstLog = logs.find(({ isEmpty }) => !isEmpty);
  return {
    names,
    paths: all.map(({ path }) => path),
    equivalent: {
      // A directory or glob would include the skipped files.
      inputs: skipped.every(({ path }) => files.includes(path)) ? names : logs.map(({ path }) => nameOfFile(path)),
      format,
    },
    fields: logs.some(({ pod }) => pod) ? new Set([...fields, CONTAINER_NAME]) : fields,
    traits: { ...traits, hasNodes: false, hasOneFormat: formats.length === 1 },
    bytes: logs.reduce((sum, { size = 0 }) => sum + size, 0),
    screened,
    skippedBytes,
    nameOfFile,
    peek: overPart(firstLog === undefined ? logs : [firstLog]),
    async query(request) {
      await spare.makeRoom();
      const reusing = { ...request, spare: kept === undefined ? spare : undefined };
      return await stream(reusing, async (result) => ({ ...result, table: inMemory(result.table) }));
    },
    stream,
    sample() {
      // A sample changes as the files grow, which would change the plans whose groups are kept.
      const sampled = kept === undefined ? samplePieces(logs) : undefined;
      return sampled && { query: overPart(sampled.inputs), share: sampled.share };
    },
  };
}

const computedNamesOf = (logs: readonly InputFile[], format: string | undefined): ReturnType<typeof allComputedNames> =>
  allComputedNames({
    request: definedOnly({ format }),
    formats: logs.map((log) => log.format),
    filesByFrom: undefined,
    traitsOf: (file) => ({
      name: logs[file]?.path ?? "",
      isEmpty: logs[file]?.isEmpty ?? true,
      hasUnlistedKeys: false,
    }),
  });

function selectFiles(logs: readonly InputFile[], paths: ReadonlySet<string> | undefined): readonly InputFile[] {
  const selected = paths === undefined ? logs : logs.filter(({ path }) => paths.has(path));
  // The value of `_file` is not always the path, for example for an object.
  return selected.length === paths?.size ? selected : logs;
}
