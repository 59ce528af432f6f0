/** Runs a tail: starts following, delivers the newest earlier matches through a search, and then the new ones. */

import { compileGlob } from "../../base/glob.js";
import { nameList } from "../../base/name-list.js";
import { isKeptPath } from "../../base/rotated-names.js";
import { microsOf } from "../../base/unix-time.js";
import { FormatError, resolveFormat } from "../../engine/front/formats.js";
import { checkSearch, fieldTerm, fileKeyOf, type LogRecord, parseSearch, withTerm } from "../../engine/front/search.js";
import type { FeedBatch, FilePosition, FollowResponse } from "../../generated/logmr/v1/tail.js";
import type { NoteCode } from "../../job/note.js";
import { isJournalName, JOURNAL, parseJournalName } from "../../sources/journal/journal-name.js";
import { STDIN } from "../../sources/reading/stdin-reader.js";
import { valueFromWire } from "../../tail/wire-values.js";
import { EXIT, exitCodeOf, refusalReasonOf } from "../exit-codes.js";
import type { TailGap } from "../library/types.js";
import { nodeFor, openClient } from "../open-client.js";
import type { ClientOptions } from "../query-client.js";
import type { SearchRequest } from "../search/search-request.js";
import { FeedStates } from "./feed-states.js";
import { RecentRecords } from "./recent-records.js";

/** `limit`, `sinceMs` and `seeks` apply to the earlier matches. */
export type TailRequest = Omit<SearchRequest, "untilMs" | "cursor" | "isRawOnly"> & {
  /** The identities of the local files to which the records are written. They are not followed. */
  readonly outputs?: ReadonlySet<string>;
};

export interface TailStart {
  /** The number of nonempty, uncompressed files. Undefined for standard input. */
  readonly files: number | undefined;
  /** Undefined for local inputs. */
  readonly nodes: FeedStates["nodes"] | undefined;
}

/** Nothing more is read until a handler has finished. */
export interface TailEvents {
  /** Called once the starting positions are fixed, before any record. */
  onStart(start: TailStart): Promise<void> | void;
  /** `isLive` is false for the earlier matches. */
  onRecords(records: readonly LogRecord[], isLive: boolean): Promise<void> | void;
  onGap(gap: TailGap): Promise<void> | void;
}

export class Tail {
  readonly #options: ClientOptions;
  readonly #request: TailRequest;
  readonly #events: TailEvents;
  readonly #states = new FeedStates();
  /** The batches with the starting positions. Undefined once the tail has started. */
  #opening: FeedBatch[] | undefined = [];
  #node: string | undefined;
  #hasLostLines = false;
  /** Whether a search for earlier matches has given its notes. Unlike those of a feed, they are about all files. */
  #hasSearched = false;
  /** Each note of the feeds is shown for only one file. */
  readonly #noted = new Set<string>();
  readonly #recentBatched = new RecentRecords((record) => `${fileKeyOf(record)} ${record.raw}`);
  /** A file that is deleted just after the start is both followed and searched, under two names but with the same offsets. */
  readonly #recentKept = new RecentRecords(
    ({ node, file, offset, raw }) => `${node} ${sourceOf(file)}${offset} ${raw}`,
  );

  constructor(options: ClientOptions, request: TailRequest, events: TailEvents) {
    this.#options = options;
    this.#request = request;
    this.#events = events;
  }

  /** Whether every line so far has been delivered: no gap has lost any, and all nodes are being followed. */
  get isComplete(): boolean {
    return !this.#hasLostLines && this.#states.nodes.missing.length === 0;
  }

  /** Runs until the process exits or standard input ends. Throws what a search throws. */
  async run(): Promise<void> {
    const { inputs, format } = this.#options;
    const { search, before = 0, after = 0, outputs, columns = [] } = this.#request;
    // Mistakes in the search are reported before any input is opened.
    checkSearch(search);
    if (format !== undefined) checkFormat(format);
    // Without inputs, a tail follows every source of the default cluster.
    const isDefault = inputs.length === 0 && (await nodeFor(this.#options)) === undefined;
    const node = isDefault ? (await import("../remote/default-node.js")).defaultNode() : this.#options.node;
    const client = await openClient({ ...this.#options, node });
    this.#node = client.node;
    await client.follow(
      { search: search.text, before, after, outputs, ...(columns.length > 0 && { columns: { names: [...columns] } }) },
      { onResponse: (response) => this.#take(response), onDisconnected: () => this.#emit(this.#states.disconnect()) },
    );
  }

  async #take({ part }: FollowResponse): Promise<void> {
    const opening = this.#opening;
    if (part?.$case === "batch") {
      if (opening === undefined) await this.#deliver(part.value);
      else opening.push(part.value);
    } else if (part?.$case === "feeds") {
      const gaps = this.#states.update(part.value.feeds);
      this.#opening = undefined;
      if (opening !== undefined) await this.#start(opening);
      await this.#emit(gaps);
      for (const batch of opening ?? []) await this.#deliver(batch);
    }
  }

  async #start(opening: readonly FeedBatch[]): Promise<void> {
    const positions = opening.flatMap(({ feed, positions }) =>
      positions.map((position) => ({ ...position, ...this.#originOf(feed, position.path) })),
    );
    const files = this.#options.inputs.includes(STDIN)
      ? undefined
      : positions.filter(({ isIgnored }) => !isIgnored).length;
    await this.#events.onStart({ files, nodes: this.#node === undefined ? undefined : this.#states.nodes });
    await this.#noteUnmatched(positions);
    if (this.#request.limit === 0) return;
    if (positions.length > 0 || this.#node !== undefined) await this.#deliverEarlier(positions);
    const { missing } = this.#states.nodes;
    if (missing.length === 0) return;
    const message = `Earlier lines of ${nameList(missing)} are not shown. Find them later with logmr search.`;
    await this.#emit([{ gap: true, kind: "unreadable", lost: true, node: null, file: null, message }]);
  }

  /** Names the inputs without files, which the total number of files would hide. A missing node may have them. */
  async #noteUnmatched(positions: readonly (FilePosition & Pick<LogRecord, "file">)[]): Promise<void> {
    const { inputs, observer } = this.#options;
    if (inputs.length < 2 || this.#states.nodes.missing.length > 0) return;
    const matched = await this.#inputsWithFiles(positions);
    for (const input of inputs.filter((input) => !matched.includes(input)))
      observer?.onNote?.(`"${input}" matches no file with lines yet; tail will follow any that appears`);
  }

  /** Searches for the matches before the starting positions. */
  async #deliverEarlier(positions: readonly (FilePosition & Pick<LogRecord, "node" | "file">)[]): Promise<void> {
    const ends = new Map(positions.map((one) => [fileKeyOf(one), one.isIgnored ? Infinity : Number(one.offset)]));
    const archives = [...ends].flatMap(([key, end]) => (end === Infinity ? [`${key}/`] : []));
    const batched = new Set(positions.filter(({ hasBatches }) => hasBatches === true).map(fileKeyOf));
    const journals = positions.filter(({ log }) => log === JOURNAL);
    const journalEnds = new Map(journals.map((one) => [this.#journalOf(one), Math.round(one.birthtimeMs * 1000)]));
    const isKept = this.#keptTest(ends);
    // The search sees the files a little later. Whatever has been written by then comes from the follower.
    const isEarlier = (record: LogRecord): boolean => {
      const endMicros = journalEnds.get(this.#journalOf(record));
      if (endMicros !== undefined) return Number(record.time) <= endMicros;
      const key = fileKeyOf(record);
      if (batched.has(key) || isKept(record)) return true;
      return record.offset < (ends.get(key) ?? (archives.some((archive) => key.startsWith(archive)) ? Infinity : 0));
    };
    const { searchLogs } = await import("../search/search-logs.js");
    const onRecords = (records: readonly LogRecord[]) => {
      if (batched.size > 0) this.#recentBatched.add(records.filter((record) => batched.has(fileKeyOf(record))));
      this.#recentKept.add(records.filter(isKept));
      return this.#events.onRecords(records.filter(isEarlier), false);
    };
    const live = positions.length === 0 ? [] : await this.#inputsWithFiles(positions);
    // A gap reports the missing nodes. Their kept lines are not shown, and so must not count toward the limit.
    const search = this.#states.nodes.missing.reduce(
      (narrowed, node) => parseSearch(withTerm(narrowed, `-${fieldTerm("_node", node, true)}`)),
      this.#request.search,
    );
    const request = { ...this.#request, search, readsJournal: journals.length > 0 };
    let problem: string | undefined;
    try {
      const inputs = [...live, ...(await this.#inputsWithKeptLogs(live))];
      if (inputs.length === 0) return;
      const options = { ...this.#options, node: this.#node, inputs };
      const { notes, status } = await searchLogs(options, { ...request, explainsRange: false }, { onRecords });
      this.#options.observer?.onNotes?.(notes.filter(({ code }) => code !== "no-match"));
      this.#hasSearched = true;
      const { absentHolders = [] } = status;
      // A tail waits for a file that does not exist yet.
      const awaited = notes.flatMap(({ code, parameters }) => (code === "no-match" ? (parameters.input ?? []) : []));
      const missing = status.missing.filter((name) => !awaited.includes(name));
      const cause = absentHolders.length === 0 ? "" : ` (unavailable: ${nameList(absentHolders)})`;
      if (missing.length > 0) problem = `cannot read ${nameList(missing)}${cause}`;
    } catch (error) {
      if (live.length === 0 && refusalReasonOf(error) === "NO_FILES") return;
      // Following must go on if a node dies or a file is rotated during the search.
      const code = exitCodeOf(error);
      if (!(error instanceof Error) || code === EXIT.usage || code === EXIT.internal) throw error;
      problem = error.message;
    }
    if (problem === undefined) return;
    const message = `Earlier lines are missing: ${problem}`;
    await this.#emit([{ gap: true, kind: "unreadable", lost: true, node: null, file: null, message }]);
  }

  /** Returns a test for the records of kept logs that had no starting position. `ends` has the files that had one. */
  #keptTest(ends: ReadonlyMap<string, number>): (record: LogRecord) => boolean {
    if (this.#node === undefined) return () => false;
    const followed = new Set(this.#states.feeds.flatMap(({ node }) => node ?? []));
    const { missing } = this.#states.nodes;
    return (record) => {
      const { node, file } = record;
      // A gap reports the earlier lines of a missing node. All logs of a retired node are kept ones, whatever their names.
      if (node !== null && missing.includes(node)) return false;
      return (isKeptPath(file) || (node !== null && !followed.has(node))) && !ends.has(fileKeyOf(record));
    };
  }

  /** Returns the inputs, other than `live`, whose source has kept logs. */
  async #inputsWithKeptLogs(live: readonly string[]): Promise<readonly string[]> {
    if (this.#node === undefined) return [];
    const { inputs } = this.#options;
    const followed = new Set(
      this.#states.feeds.flatMap(({ source, problem }) => (problem === undefined ? `${source}:` : [])),
    );
    const others = (inputs.length === 0 ? [...followed] : inputs).filter(
      (input) => !live.includes(input) && followed.has(sourceOf(input)),
    );
    if (others.length === 0) return [];
    const { sourcesWithKeptLogs } = await import("../remote/kept-sources.js");
    const nameOf = (input: string): string => sourceOf(input).slice(0, -1);
    const kept = await sourcesWithKeptLogs(this.#node, new Set(others.map(nameOf)));
    return others.filter((input) => kept.has(nameOf(input)));
  }

  /** Identifies the journal that a file may be part of. A search names those files differently from a feed. */
  #journalOf({ node, file }: Pick<LogRecord, "node" | "file">): string {
    if (this.#node !== undefined) return `${node} ${sourceOf(file)}`;
    return isJournalName(file) ? JOURNAL + (parseJournalName(file).path ?? "") : "";
  }

  /** A search refuses an input without files, whereas a tail waits for them. */
  async #inputsWithFiles(
    files: readonly (Pick<LogRecord, "file"> & Pick<FilePosition, "log">)[],
  ): Promise<readonly string[]> {
    const { inputs } = this.#options;
    if (this.#node === undefined) return await (await import("../local/local-tail.js")).inputsWithFiles(inputs);
    if (inputs.length === 0) return [...new Set(files.map(({ file }) => sourceOf(file)))];
    return inputs.filter((input) => {
      const source = sourceOf(input);
      const { matches } = compileGlob(input.slice(source.length) || "**");
      return files.some(
        ({ file, log }) => file.startsWith(source) && (log === JOURNAL || matches(file.slice(source.length))),
      );
    });
  }

  async #deliver({ feed, path, records, gaps, notes, container }: FeedBatch): Promise<void> {
    await this.#emit(
      gaps.map(({ kind, path, message }) => {
        const { node, file } = this.#originOf(feed, path);
        return { gap: true, kind, lost: true, node, file, message: node === null ? message : `${node}: ${message}` };
      }),
    );
    const origin = this.#originOf(feed, path);
    for (const { code, text } of notes?.notes ?? []) {
      // A pod may have started after the search for earlier matches.
      const isAboutPod = code === ("pod-labels-unknown" satisfies NoteCode);
      if (this.#noted.has(text) || (this.#hasSearched && !isAboutPod)) continue;
      this.#options.observer?.onNote?.(isAboutPod ? text : `in ${origin.file}, ${text}`);
      this.#noted.add(text);
    }
    const { sinceMs } = this.#request;
    // For files, the search has applied the start time.
    const since = sinceMs !== undefined && this.#options.inputs.includes(STDIN) ? microsOf(sinceMs) : undefined;
    const delivered = records
      .filter(({ time }) => since === undefined || (time !== undefined && time >= since))
      .map(({ time = null, offset, raw, level = null, message = raw, isContext, values }) => {
        const record = {
          time,
          ...origin,
          offset: Number(offset),
          raw,
          level,
          message,
          match: !isContext,
          ...(container && { container }),
        };
        return values.length === 0 ? record : { ...record, values: values.map(valueFromWire) };
      })
      .filter((record) => !this.#recentBatched.take(record) && !this.#recentKept.take(record));
    if (delivered.length > 0) await this.#events.onRecords(delivered, true);
  }

  async #emit(gaps: readonly TailGap[]): Promise<void> {
    for (const gap of gaps) {
      this.#hasLostLines ||= gap.lost;
      await this.#events.onGap(gap);
    }
  }

  /** Returns the values of `_node` and `_file`. */
  #originOf(feed: string, path: string): Pick<LogRecord, "node" | "file"> {
    const { node = null, source = "" } = this.#states.get(feed) ?? {};
    return { node, file: source === "" ? path : `${source}:${path}` };
  }
}

const sourceOf = (name: string): string => name.slice(0, name.indexOf(":") + 1);

/** Throws a FormatError if no file can have the format. */
function checkFormat(format: string): void {
  try {
    resolveFormat(format, { bytes: new Uint8Array(), referenceMs: Date.now() });
  } catch (error) {
    if (!(error instanceof FormatError && error.code === "needs-sample")) throw error;
  }
}
