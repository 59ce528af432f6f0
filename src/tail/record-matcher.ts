/** Runs a search over the new bytes of one log, and adds the context of the matches. */

import type { ByteReader } from "../engine/front/bytes.js";
import { keyedSpecOf, resolveFormat } from "../engine/front/formats.js";
import { maskUnknownSample } from "../engine/front/masking.js";
import { fieldNamesOf, type LogRecord, parseSearch, type Search } from "../engine/front/search.js";
import type { FeedBatch, TailQuery } from "../generated/logmr/v1/tail.js";
import { binaryLogNote, containerOf } from "../job/containers.js";
import { withoutMasks } from "../job/masks.js";
import { type Note, noteOf } from "../job/note.js";
import { LABEL_PREFIX, parsePodPath } from "../job/pods.js";
import { noteOnUnknownContainers } from "../planner/columns/query-containers.js";
import { noteOnUnknownPods } from "../planner/columns/query-pods.js";
import { formatsToScan } from "../planner/columns/query-state.js";
import { batchFormIn } from "../sources/decoding/json-form.js";
import type { Sample } from "../sources/model/source.js";
import { readsJson } from "../sources/reading/encodings.js";
import { SAMPLE_BYTES } from "../sources/reading/sample.js";
import { inferredZoneOf, keepsZone, withLogZone, type ZonedFormat } from "../sources/zones/log-zone.js";
import { BatchRecords } from "./batch-records.js";
import { ChunkMasker, type ReadText } from "./chunk-masker.js";
import { type Chunk, ChunkScanner } from "./chunk-scanner.js";
import { ContextWindow } from "./context-window.js";
import { type KeyedKind, type Lines, splitKeyedLines } from "./keyed-lines.js";

/** The scanners for one format: one for the search, and one for every record, which only context needs. */
interface Scanners {
  readonly matches: Pick<ChunkScanner, "format" | "useFormat" | "match"> & Partial<Pick<ChunkScanner, "compiler">>;
  readonly all: ChunkScanner;
}

/** The records of a chunk, in file order. `all` is empty unless there is context. */
type Scanned = Readonly<Record<keyof Scanners, readonly LogRecord[]>>;

/** How much of a stream is remembered, to find the time of the record before a crash. */
const PRECEDING_BYTES = 32 * 1024;

export class RecordMatcher {
  readonly #query: TailQuery;
  readonly #search: Search;
  readonly #window: ContextWindow | undefined;
  readonly #scanners: Scanners;
  readonly #masker: ChunkMasker | undefined;
  /** The notes about the latest chunk, and those that {@link takeNotes} has returned. */
  #notes: readonly Note[] = [];
  readonly #taken = new Set<string>();
  #batches: BatchRecords | undefined;
  /** The detected format, and the Unix time at which its zone was last checked. */
  #zoned: ZonedFormat | undefined;
  #zonedAtMs = 0;
  /** Whether the format is to be detected from the next records. A sample of batches may have none, but only spans. */
  #awaitsRecords = false;
  /** The end of the previous chunks, if the log cannot be read again. */
  #before: Buffer = Buffer.alloc(0);

  /** A `counter` takes the place of the search. Throws a QueryError. */
  constructor(query: TailQuery, counter?: Scanners["matches"]) {
    this.#query = query;
    this.#masker = ChunkMasker.of(query.format);
    this.#search = parseSearch(query.search);
    this.#scanners = { ...this.#newScanners(), ...(counter && { matches: counter }) };
    const { before, after } = query;
    this.#window = before + after === 0 ? undefined : new ContextWindow(before, after);
  }

  /** The format of the next chunk. */
  get format(): string {
    return this.#scanners.matches.format;
  }

  /** Whether the lines are batches of records. A chunk may then end anywhere, and have far more text in its matches. */
  get hasBatches(): boolean {
    return this.#batches !== undefined;
  }

  /**
   * Determines the format. `before` reads the text that precedes the next chunk, and `edges` has the evidence of the zone.
   * Throws a FormatError if the requested format is unknown or does not fit.
   */
  detect(sample: Sample, before: Pick<ByteReader, "read">, edges = sample): void {
    const form = readsJson(this.#query.format) ? batchFormIn(sample.bytes) : undefined;
    if (form !== undefined) this.#batches ??= new BatchRecords(form);
    if (this.hasBatches) {
      this.#awaitsRecords = true;
      return;
    }
    this.#zoned = withLogZone(maskUnknownSample(sample, this.#query.format).resolve(), this.#withEarlierZone(edges));
    this.#useFormat(this.#zoned.format, before);
  }

  /** Whether the first and the last page of the log show another zone than detection chose. */
  hasOtherZone(readEdges: () => Sample): boolean {
    const zoned = this.#zoned;
    return zoned !== undefined && zoned.zoneReason !== "own" && !keepsZone(zoned, this.#withEarlierZone(readEdges()));
  }

  #withEarlierZone(sample: Sample): Sample {
    const zone = this.#zoned && inferredZoneOf(this.#zoned);
    const earlier = zone === undefined ? undefined : { zone, atMs: this.#zonedAtMs };
    this.#zonedAtMs = sample.referenceMs;
    return { ...sample, origin: { ...sample.origin, earlier } };
  }

  #useFormat(resolved: string, before?: Pick<ByteReader, "read">): void {
    const [format = "plain"] = formatsToScan([resolved], this.#query.format);
    this.#scanners.matches.useFormat(format, before);
  }

  /** Returns the matches and their context in file order. Throws a QueryError if the search does not fit the format's types. */
  match(read: Chunk, readAround?: ReadText): readonly LogRecord[] {
    const converted = this.#batches?.convert(read);
    const masked = converted ? this.#masker?.apply(converted) : this.#masker?.apply(read, readAround, this.format);
    const chunk = this.#withPrecedingText(masked ?? converted ?? read, readAround);
    if (this.hasBatches && chunk.bytes.length === 0) return [];
    if (this.#awaitsRecords) {
      const sample = { bytes: chunk.bytes.subarray(0, SAMPLE_BYTES), isWhole: false, referenceMs: Date.now() };
      this.#useFormat(resolveFormat(this.#query.format, sample).format);
      this.#awaitsRecords = false;
    }
    const scanned = this.#scan(this.#scanners, chunk);
    const apart = this.#scanKeyedLinesApart(chunk);
    const notes = (apart?.compiler ?? this.#scanners.matches.compiler)?.notes(this.#search) ?? [];
    this.#notes = [...notes, ...this.#podNotes(chunk)];
    const { all, matches } = apart ?? scanned;
    return this.#window?.select(all, matches) ?? matches;
  }

  /** Without `readAround`, only the previous chunks supply that text. */
  #withPrecedingText(chunk: Chunk, readAround: ReadText | undefined): Chunk {
    if (this.hasBatches) return chunk;
    if (readAround === undefined) {
      const before = this.#before;
      this.#before = Buffer.concat([before, chunk.bytes.subarray(-PRECEDING_BYTES)]).subarray(-PRECEDING_BYTES);
      return { ...chunk, readBefore: (length) => before.subarray(Math.max(0, before.length - length)) };
    }
    const readBefore = (length: number): Buffer => {
      const offset = Math.max(0, chunk.offset - length);
      const text = { ...chunk, offset, bytes: readAround(offset, chunk.offset - offset) };
      return (this.#masker?.apply(text, readAround, this.format) ?? text).bytes;
    };
    return { ...chunk, readBefore };
  }

  /** Returns the new notes about the search, as a part of the batch with the latest matches. */
  takeNotes(): Pick<FeedBatch, "notes"> {
    const notes = this.#notes
      .filter(({ text }) => !this.#taken.has(text))
      .map((note) => ({ ...note, files: [], gaps: [] }));
    for (const { text } of notes) this.#taken.add(text);
    return notes.length === 0 ? {} : { notes: { notes } };
  }

  #podNotes({ pod, file }: Chunk): readonly Note[] {
    const binary = binaryLogNote(file);
    if (binary !== undefined) return [noteOf("file-remark", binary)];
    if (containerOf(pod)?.name === "") return [noteOnUnknownContainers([file])];
    const needsLabels = pod === "unknown" && fieldNamesOf(this.#search).some((name) => name.startsWith(LABEL_PREFIX));
    const path = needsLabels ? parsePodPath(file) : undefined;
    return path === undefined ? [] : [noteOnUnknownPods([`${path.namespace}/${path.pod}`], [file])];
  }

  #newScanners(): Scanners {
    const scannerOf = (search: Search) => new ChunkScanner(search, this.#query.format, this.#query.columns?.names);
    return { matches: scannerOf(this.#search), all: scannerOf(parseSearch("")) };
  }

  #scan({ matches, all }: Scanners, chunk: Chunk): Scanned {
    all.useFormat(matches.format);
    return { all: this.#window === undefined ? [] : all.match(chunk), matches: matches.match(chunk) };
  }

  /**
   * A log may turn to JSON or logfmt long before its samples show it. So lines of those kinds that have a key which the
   * search tests and the format lacks are scanned in a format of their own. Returns undefined if there are none.
   */
  #scanKeyedLinesApart(chunk: Chunk): (Scanned & Pick<ChunkScanner, "compiler">) | undefined {
    const names = this.#scanners.matches.compiler?.namesTakenAsText(this.#search) ?? [];
    if (names.length === 0 || withoutMasks(this.#query.format) !== undefined) return undefined;
    const ownKind = keyedSpecOf(this.format)?.kind;
    const kinds = (["json", "logfmt"] satisfies KeyedKind[]).filter((kind) => kind !== ownKind);
    const split = splitKeyedLines(chunk.bytes, kinds, names);
    if (split === undefined) return undefined;
    const keyed = this.#newScanners();
    const sample = { bytes: split.keyed.bytes, isWhole: true, referenceMs: Date.now() };
    keyed.matches.useFormat(resolveFormat(split.kind, sample).format);
    const parts = [this.#scanLines(keyed, chunk, split.keyed), this.#scanLines(this.#scanners, chunk, split.others)];
    const merged = (key: keyof Scanned): readonly LogRecord[] =>
      parts.flatMap((part) => part[key]).sort((left, right) => left.offset - right.offset);
    return { all: merged("all"), matches: merged("matches"), compiler: keyed.matches.compiler };
  }

  #scanLines(scanners: Scanners, chunk: Chunk, { bytes, offsets }: Lines): Scanned {
    if (bytes.length === 0) return { all: [], matches: [] };
    const { all, matches } = this.#scan(scanners, { ...chunk, bytes, offset: 0 });
    const placed = (record: LogRecord): LogRecord => ({
      ...record,
      offset: chunk.offset + (offsets.get(record.offset) ?? 0),
    });
    return { all: all.map(placed), matches: matches.map(placed) };
  }
}
