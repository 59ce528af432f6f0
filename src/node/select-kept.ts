/** Finds the kept records that `logmr forget` removes. It compiles and runs the search as `logmr search` does, as ordinary jobs. */

import { randomUUID } from "node:crypto";
import {
  allOf,
  hasRange,
  isInRange,
  orTimeless,
  rangeCondition,
  type SearchedLogs,
} from "../analysis/search/matches.js";
import { withNeighborTimes } from "../analysis/search/neighbor-times.js";
import { withPredicate } from "../analysis/search/with-predicate.js";
import { assert } from "../base/assert.js";
import type { NodeId } from "../base/ids.js";
import { nameOfKeeper } from "../base/ids.js";
import { messageOf } from "../base/message-of.js";
import { nameList } from "../base/name-list.js";
import { sqlString } from "../base/sql-text.js";
import type { Protocol } from "../cluster/protocol.js";
import { PREFER_CANONICAL } from "../engine/front/formats.js";
import {
  fieldTestsOf,
  fileKeyOf,
  POSITION_COLUMNS,
  type RecordPosition,
  recordOf,
  type Search,
  SearchCompiler,
} from "../engine/front/search.js";
import type { Extent } from "../job/extent.js";
import { allFilesOf } from "../job/manifest.js";
import { isFile } from "../job/manifest-entry.js";
import type { Note } from "../job/note.js";
import type { QueryErrorDetails } from "../job/query-error-details.js";
import { DEFAULT_DEADLINE_MS } from "../job/request.js";
import type { LazyResultTable } from "../job/result.js";
import type { JobStatus } from "../job/status.js";
import { STORED_VIEW } from "../job/stored-view.js";
import { parseGeneration } from "../keep/serving/kept-version.js";
import type { UncopiedText } from "../keep/streams/copier.js";
import type { SourceGlob } from "../planner/source-glob.js";
import { parseSuppliedFields, SUPPLIED_FIELDS } from "../sources/model/format-fields.js";
import type { NodeDriver } from "./driver/node-driver.js";
import { valuesSearch, widenedSearch } from "./forget-leftovers.js";
import type { FinishedJob, SubmitRefusal, Submitted } from "./node-service.js";

/** Bounds the memory of one call, and the size of its messages. The next call finds more. */
const MAX_RECORDS = 1_000_000;
const PAGE_ROWS = 250_000;

export interface SelectingNode {
  readonly node: Pick<NodeDriver, "view" | "submit" | "result" | "manifestOf">;
  readonly protocol: Pick<Protocol, "maxResultBytes">;
}

export interface SelectedStream {
  readonly stream: string;
  /** The node that has kept it, or undefined if that is absent. */
  readonly holder: NodeId | undefined;
  /** The `keeperName` of the absent node. */
  readonly keeper: string | undefined;
  /** Ascending. */
  readonly offsets: number[];
}

export interface KeptSelection {
  readonly streams: readonly SelectedStream[];
  /** The files that were searched, as `NAME:path`. */
  readonly files?: readonly string[];
  /** Why more records may match. */
  readonly problems: readonly string[];
  /** Whether nothing could be searched. */
  readonly hasFailed?: boolean;
}

class JobError extends Error {
  readonly code: SubmitRefusal["code"] | "failed";
  readonly queryError: QueryErrorDetails | undefined;

  constructor({
    code,
    message,
    queryError,
  }: Pick<JobError, "code" | "message"> & Partial<Pick<JobError, "queryError">>) {
    super(message);
    this.code = code;
    this.queryError = queryError;
  }
}

/** Throws if the search does not fit the logs. */
export async function selectKept(
  parts: SelectingNode,
  search: Search,
  globs: readonly SourceGlob[],
  extent: Extent | undefined,
): Promise<KeptSelection> {
  const jobs = new SearchJobs(
    parts,
    globs.map(({ source, glob }) => `${source}:${STORED_VIEW}${glob}`),
    extent,
  );
  try {
    const logs = await jobs.open();
    const problems: string[] = [];
    const undated = new Set<string>();
    let count = 0;
    for await (const position of matchesOf(logs, search, extent ?? {}, {
      onNote: (note) => checkExclusions(search, note),
    })) {
      if (position.time === null && hasRange(extent ?? {})) {
        undated.add(position.file);
        continue;
      }
      count += 1;
      if (count > MAX_RECORDS) {
        problems.push(`more than ${MAX_RECORDS} records match`);
        break;
      }
      const stream = jobs.streams.get(fileKeyOf(position));
      assert(stream !== undefined, "every match is in a kept stream");
      stream.offsets.push(position.offset);
    }
    if (undated.size > 0)
      problems.push(
        `matches in ${nameList([...undated].sort())} have no timestamp nearby, so no time range selects them; omit --since and --until to remove them`,
      );
    if (count <= MAX_RECORDS) problems.push(...(await leftoversOf(logs, search)));
    const streams = [...jobs.streams.values()].filter(({ offsets }) => offsets.length > 0);
    for (const { offsets } of streams) offsets.sort((left, right) => left - right);
    return { streams, files: [...jobs.files], problems: [...problems, ...jobs.problems] };
  } catch (error) {
    if (!(error instanceof JobError) || error.queryError !== undefined) throw error;
    return error.code === "no-files"
      ? { streams: [], problems: [] }
      : { streams: [], problems: [error.message], hasFailed: true };
  }
}

const positionKey = (position: RecordPosition): string => `${fileKeyOf(position)} ${position.offset}`;

async function filesOf(
  matches: AsyncIterable<RecordPosition>,
  isWanted: (match: RecordPosition) => boolean = () => true,
): Promise<string | undefined> {
  const files = new Set<string>();
  for await (const match of matches) if (isWanted(match)) files.add(match.file);
  return files.size === 0 ? undefined : nameList([...files].sort());
}

/** Describes the records that the search does not select, although they may match. */
async function leftoversOf(logs: SearchedLogs, search: Search): Promise<readonly string[]> {
  const values = valuesSearch(search);
  if (values === undefined) return [];
  const unselected = (wider: Search): Search => ({
    ...wider,
    root: { kind: "and", operands: [wider.root, { kind: "not", operand: search.root }] },
  });
  const scope = { hasNodes: true, hasContainerText: false, hasTemplates: false };
  const sql = `SELECT NULL, _node, _file, _offset FROM unparsed() WHERE ${new SearchCompiler([values], scope).predicate(values)} LIMIT ${PAGE_ROWS}`;
  const unparsed = await logs.stream(
    { sql },
    async ({ table }) => new Set(Array.from(table.rows, (row) => positionKey(recordOf(row)))),
  );
  const isUnparsed = (match: RecordPosition): boolean =>
    unparsed.has(positionKey(match)) || (unparsed.size === PAGE_ROWS && match.time === null);
  // The time of an unparsed line is not known.
  const withLines =
    unparsed.size > 0 && (await filesOf(matchesOf(logs, unselected(widenedSearch(search)), {}), isUnparsed));
  const problem = "may match, but do not parse, so they have no fields; search for the value as text to remove them";
  return withLines ? [`lines in ${withLines} ${problem}`] : [];
}

/** Searches the original logs of one node. Returns a problem if the text that it has yet to copy has a match. */
export async function checkUncopied(
  parts: SelectingNode,
  search: Search,
  { source, glob, node, uncopied }: SourceGlob & { readonly node: string; readonly uncopied: readonly UncopiedText[] },
  extent: Extent | undefined,
): Promise<readonly string[]> {
  if (uncopied.length === 0) return [];
  const offsets = new Map(uncopied.map(({ path, offset }) => [`${source}:${path}`, offset]));
  const isUncopied = ({ file, offset }: RecordPosition): boolean =>
    offset >=
    (offsets.get(file) ?? offsets.get(file.slice(0, Math.max(source.length, file.indexOf("/")) + 1)) ?? Infinity);
  try {
    const logs = await new SearchJobs(parts, [`${source}:${glob}`], extent).open();
    const files = await filesOf(
      matchesOf(logs, search, extent ?? {}, { only: `_node = ${sqlString(node)}` }),
      isUncopied,
    );
    return files === undefined
      ? []
      : [`keeping is paused or delayed, and will still copy matches in ${files}; see logmr sources`];
  } catch (error) {
    if (error instanceof JobError && error.code === "no-files") return [];
    return [
      `keeping is paused or delayed, and the lines that it will still copy could not be searched: ${messageOf(error)}`,
    ];
  }
}

function negatedNames(node: Search["root"]): readonly string[] {
  if ("operands" in node) return node.operands.flatMap(negatedNames);
  return node.kind === "not" ? fieldTestsOf(node).map(({ name }) => name) : [];
}

/** A misspelled field excludes nothing, so the records that it was meant to spare would be removed. */
function checkExclusions({ root }: Search, { code, parameters, text }: Note): void {
  if (code !== "not-a-field" || !negatedNames(root).includes(parameters.name ?? "")) return;
  throw new Error(`nothing was removed, because an exclusion needs a known field or quoted text: ${text}`);
}

async function* matchesOf(
  logs: SearchedLogs,
  search: Search,
  range: Extent,
  { only, onNote }: { readonly only?: string; readonly onNote?: (note: Note) => void } = {},
): AsyncGenerator<RecordPosition> {
  for (let skipped = 0; ; skipped += PAGE_ROWS) {
    const page = await withPredicate(
      search,
      logs,
      (predicate) => {
        const condition = allOf(predicate, only ?? "true", orTimeless(rangeCondition(range)));
        const sql = `SELECT ${POSITION_COLUMNS} FROM records() WHERE ${condition} ORDER BY _node, _file, _offset LIMIT ${PAGE_ROWS} OFFSET ${skipped}`;
        return logs.stream({ sql }, async ({ table }) => Array.from(table.rows, (row) => recordOf(row)));
      },
      onNote,
    );
    yield* hasRange(range)
      ? (await withNeighborTimes(logs, page)).filter((match) => match.time === null || isInRange(match, range))
      : page;
    if (page.length < PAGE_ROWS) return;
  }
}

/** A series of jobs over one snapshot of the logs. */
class SearchJobs {
  /** By {@link fileKeyOf}. */
  readonly streams = new Map<string, SelectedStream>();
  readonly files = new Set<string>();
  readonly problems = new Set<string>();
  readonly #parts: SelectingNode;
  readonly #inputs: readonly string[];
  readonly #extent: Extent | undefined;
  #previous: JobStatus | undefined;

  constructor(parts: SelectingNode, inputs: readonly string[], extent: Extent | undefined) {
    this.#parts = parts;
    this.#inputs = inputs;
    this.#extent = extent;
  }

  async open(): Promise<SearchedLogs> {
    const [[listed = "[]"] = []] = (await this.#run(`SELECT "${SUPPLIED_FIELDS}" FROM records() LIMIT 1`)).rows;
    const { fields, traits } = parseSuppliedFields([...JSON.parse(String(listed)), "_node"]);
    const suffix = traits.hasShadowingKey ? PREFER_CANONICAL : "";
    return {
      fields,
      traits: { ...traits, hasNodes: true },
      paths: [],
      stream: async ({ sql }, consume) => await consume({ table: await this.#run(sql + suffix) }),
    };
  }

  async #run(sql: string): Promise<LazyResultTable> {
    const { node, protocol } = this.#parts;
    const request = {
      ...{ sql, title: "forget", inputs: this.#inputs, allowIncomplete: true },
      ...{ deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: protocol.maxResultBytes },
      ...(this.#extent && { extent: this.#extent }),
      ...(this.#previous && { continues: this.#previous.id }),
    };
    const submitted = await new Promise<Submitted | SubmitRefusal>((resolve) =>
      node.submit(randomUUID(), request, resolve),
    );
    if ("code" in submitted) throw new JobError(submitted);
    const job = await new Promise<FinishedJob | undefined>((resolve) => node.result(submitted.jobId, resolve));
    if (job?.table === undefined)
      throw new JobError({
        code: "failed",
        message: job?.status.error ?? "the search has no result",
        queryError: job?.status.queryError,
      });
    const { missing, notes } = job.status;
    if (missing.length > 0) this.problems.add([`${nameList(missing)} could not be searched`, ...notes].join("; "));
    this.#previous = job.status;
    this.#identifyFiles(job.status);
    return job.table;
  }

  /** Rotation gives a name to another stream, so only the job's own manifest says which text a row is from. */
  #identifyFiles(status: JobStatus): void {
    const changed = new JobError({ code: "failed", message: "the logs changed during the search" });
    const manifest = this.#parts.node.manifestOf(status);
    if (manifest === undefined) throw changed;
    const names = new Map(this.#parts.node.view().members.map(({ id, name }) => [id, name]));
    for (const { source, path, node, generation = "" } of allFilesOf(manifest).filter(isFile)) {
      const version = parseGeneration(generation);
      if (version === undefined || node === null) continue;
      const key = fileKeyOf({
        node: (version.node && nameOfKeeper(version.node)) ?? names.get(node) ?? null,
        file: `${source}:${path}`,
      });
      const known = this.streams.get(key) ?? {
        stream: version.stream,
        holder: version.node === undefined ? node : undefined,
        keeper: version.node,
        offsets: [],
      };
      if (known.stream !== version.stream) throw changed;
      this.streams.set(key, known);
      this.files.add(`${source}:${path}`);
    }
  }
}
