/**
 * Converts listings to and from the wire format. The digests of a large file span several messages. The protocol has only
 * files, so the other parts of a listing travel as empty ones, in the form that older releases expect.
 */

import { definedOnly } from "../base/defined-only.js";
import { deflateJson, inflateJson } from "../base/deflated-json.js";
import type { Digest } from "../base/ids.js";
import type { FileDescription as WireDescription } from "../generated/logmr/v1/exchange.js";
import { type GapSummary, limitSummaries } from "../job/gap-summaries.js";
import type { ListingSummary } from "../job/listed-files.js";
import { isEncoding } from "../job/manifest.js";
import type { FilePod, PodMetadata } from "../job/pods.js";
import type { FileDescription, Listing } from "../ports/source-catalog.js";
import { FRAME_BYTES } from "./frames.js";

const DIGEST_BYTES = 16;

/** One message covers 64 GiB of log. */
const DIGESTS_PER_MESSAGE = FRAME_BYTES / DIGEST_BYTES;

/** Maximum number of files in one response. A larger source must be queried with a narrower glob. */
const MAX_FILES = 1_000_000;

const NO_FILE = { path: "", size: 0, scanSize: 0, sealedSize: 0, mtimeMs: 0, format: "", leafDigests: [] };
const PART_PATH = /^\(.*\)$/s;
const NOTE_PATH = "(kept logs)";
/** Enough for one gap in each workload of a full Kubernetes node. */
const MAX_GAP_ITEMS = 400;

type Entry = FileDescription & {
  readonly watermarkMs?: number;
  readonly gaps?: GapSummary;
  readonly summary?: ListingSummary;
};

export function* allMessagesOf(listing: Listing): Generator<WireDescription, void> {
  const { files, lists = [], notes = [], unreadable = [], gaps = [], watermarks = [], narrowed = [] } = listing;
  // Older releases keep the last entry of a path, so a failure must follow the notes.
  const others: readonly Partial<Entry>[] = [
    ...notes.map(({ text, ...node }) => ({ ...node, path: NOTE_PATH, problem: text, note: text })),
    ...unreadable.map(({ part, ...rest }) => ({ ...rest, path: `(${part})` })),
    ...limitSummaries(gaps, MAX_GAP_ITEMS).map(({ keptNode = "", ...gaps }, index) => ({
      keptNode,
      gaps,
      path: index === 0 ? "(gaps)" : `(gaps ${index})`,
    })),
    ...watermarks.map(({ keptNode, timeMs }) => ({ keptNode, watermarkMs: timeMs, problem: "is a watermark" })),
    ...narrowed.map(({ generation, rest = "", ruledOutBytes, sizes }) => ({
      ...sizes,
      path: generation,
      generation: rest,
      ruledOutBytes,
    })),
  ];
  for (const { glob: path, digest: generation, sampleFormat: format, ...list } of lists) {
    const { scanSize, seekOffset, linkedSource, selectedBy, ...summary } = list;
    const sizes = { scanSize, seekOffset, ...definedOnly({ linkedSource, selectedBy }) };
    yield* messagesOf({ ...NO_FILE, path, generation, format, ...sizes, summary });
  }
  for (const file of files) yield* messagesOf(file);
  for (const entry of others) yield* messagesOf({ ...NO_FILE, ...entry });
}

/** Yields at least one message. */
function* messagesOf(file: Entry): Generator<WireDescription, void> {
  let first = 0;
  do {
    const digests = file.leafDigests.slice(first, first + DIGESTS_PER_MESSAGE);
    yield {
      path: file.path,
      size: BigInt(file.size),
      holeSize: BigInt(file.holeSize ?? 0),
      scanSize: BigInt(file.scanSize),
      sealedSize: BigInt(file.sealedSize),
      mtimeMs: file.mtimeMs,
      format: file.format,
      leafDigests: Buffer.from(digests.join(""), "hex"),
      problem: file.problem ?? "",
      encoding: file.encoding ?? "",
      note: file.note ?? "",
      generation: file.generation ?? "",
      linkedSource: file.linkedSource ?? "",
      isFullySampled: file.isFullySampled === true,
      hasInvalidUtf8: file.hasInvalidUtf8 === true,
      hasEmptyText: file.hasEmptyText === true,
      startMs: file.startMs,
      firstMs: file.firstMs,
      lastMs: file.lastMs,
      seekOffset: BigInt(file.seekOffset ?? 0),
      offsetMinutes: file.offsetMinutes ?? 0,
      doubts: [...(file.doubts ?? [])],
      pod: file.pod === "unknown" ? { workload: "", labels: {} } : file.pod,
      hasFormatError: file.hasFormatError === true,
      isBeingKept: file.isBeingKept,
      isKept: file.isKept === true,
      summary: Buffer.from(file.summary ? deflateJson(file.summary) : []),
      selectedBy: [...(file.selectedBy ?? [])],
      keptNode: file.keptNode ?? "",
      watermarkMs: file.watermarkMs,
      gaps: file.gaps && {
        ...file.gaps,
        pods: file.gaps.pods,
        kinds: [...file.gaps.kinds],
        latest: [...file.gaps.latest],
      },
      ruledOutBytes: file.ruledOutBytes === undefined ? undefined : BigInt(file.ruledOutBytes),
    };
    first += DIGESTS_PER_MESSAGE;
  } while (first < file.leafDigests.length);
}

/** Reassembles a listing from a stream of messages. */
export class DescriptionJoiner {
  readonly #files = new Map<string, FileDescription>();
  readonly #others: { [Key in Exclude<keyof Listing, "files" | "duplicates">]: Required<Listing>[Key][number][] } = {
    unreadable: [],
    gaps: [],
    watermarks: [],
    notes: [],
    narrowed: [],
    lists: [],
  };
  readonly #isNarrowing: boolean;
  #otherCount = 0;

  /** `isNarrowing` says whether the request has `keptGenerations`. */
  constructor(isNarrowing: boolean) {
    this.#isNarrowing = isNarrowing;
  }

  get listing(): Listing {
    const lists = Object.entries(this.#others).filter(([, items]) => items.length > 0);
    return { ...Object.fromEntries(lists), files: [...this.#files.values()] };
  }

  /** Returns false if the message describes a file. */
  #takeOther({
    path,
    problem,
    note,
    keptNode,
    gaps,
    watermarkMs,
    generation,
    ruledOutBytes,
    scanSize,
    seekOffset,
    hasFormatError,
  }: WireDescription): boolean {
    const [others, node] = [this.#others, keptNode === "" ? {} : { keptNode }];
    if (gaps !== undefined) others.gaps.push({ ...gaps, ...node });
    else if (watermarkMs !== undefined) others.watermarks.push({ keptNode, timeMs: watermarkMs });
    else if (this.#isNarrowing && ruledOutBytes !== undefined)
      others.narrowed.push({
        generation: path,
        ruledOutBytes: Number(ruledOutBytes),
        ...(generation !== "" && { rest: generation }),
        ...(scanSize > 0n && { sizes: { scanSize: Number(scanSize), seekOffset: Number(seekOffset) } }),
      });
    else if (problem === "" || hasFormatError) return false;
    else if (path === NOTE_PATH && note !== "") others.notes.push({ text: note, ...node });
    else if (PART_PATH.test(path) && note === "") others.unreadable.push({ part: path.slice(1, -1), problem, ...node });
    else return false;
    this.#otherCount += 1;
    return true;
  }

  /** Returns false unless the message has an intact summary. */
  #takeList({
    summary: bytes,
    path,
    generation,
    format,
    linkedSource,
    selectedBy,
    ...sizes
  }: WireDescription): boolean {
    const summary = bytes.length === 0 ? undefined : (inflateJson(bytes) as ListingSummary | undefined);
    if (typeof summary !== "object" || summary === null) return false;
    this.#otherCount += 1;
    this.#others.lists.push({
      ...summary,
      ...{ glob: path, digest: generation, sampleFormat: format },
      ...{ scanSize: Number(sizes.scanSize), seekOffset: Number(sizes.seekOffset) },
      ...(linkedSource !== "" && { linkedSource }),
      ...(selectedBy.length > 0 && { selectedBy }),
    });
    return true;
  }

  /** Returns false if the peer has sent too many files. */
  push(message: WireDescription | undefined): boolean {
    if (message === undefined) return true;
    if (this.#files.size + this.#otherCount >= MAX_FILES) return false;
    if (this.#takeOther(message) || this.#takeList(message)) return true;
    const key = `${message.keptNode}\0${message.path}\0${message.selectedBy}`;
    const earlier = this.#files.get(key)?.leafDigests ?? [];
    this.#files.set(key, {
      path: message.path,
      size: Number(message.size),
      ...(message.holeSize === 0n ? {} : { holeSize: Number(message.holeSize) }),
      scanSize: Number(message.scanSize),
      sealedSize: Number(message.sealedSize),
      mtimeMs: message.mtimeMs,
      format: message.format,
      leafDigests: [...earlier, ...digestsOf(message.leafDigests)],
      ...(message.problem === "" ? {} : { problem: message.problem }),
      ...encodingOf(message),
      ...(message.summary.length > 0 && { problem: "has a damaged list of files" }),
      ...(message.selectedBy.length > 0 && { selectedBy: message.selectedBy }),
      ...(message.note === "" ? {} : { note: message.note }),
      ...(message.generation === "" ? {} : { generation: message.generation }),
      ...(message.linkedSource === "" ? {} : { linkedSource: message.linkedSource }),
      ...(message.isFullySampled && { isFullySampled: true }),
      ...(message.offsetMinutes !== 0 && { offsetMinutes: message.offsetMinutes }),
      ...(message.doubts.length > 0 && { doubts: message.doubts }),
      ...(message.hasInvalidUtf8 && { hasInvalidUtf8: true }),
      ...(message.hasEmptyText && { hasEmptyText: true }),
      ...(message.startMs !== undefined && { startMs: message.startMs }),
      ...(message.firstMs !== undefined && { firstMs: message.firstMs }),
      ...(message.lastMs !== undefined && { lastMs: message.lastMs }),
      ...(message.seekOffset > 0n && { seekOffset: Number(message.seekOffset) }),
      ...(message.ruledOutBytes !== undefined && { ruledOutBytes: Number(message.ruledOutBytes) }),
      ...(message.pod && { pod: podFromWire(message.pod) }),
      ...(message.hasFormatError && { hasFormatError: true }),
      ...(message.isBeingKept && { isBeingKept: true }),
      ...(message.isKept && { isKept: true }),
      ...(message.keptNode !== "" && { keptNode: message.keptNode }),
    });
    return true;
  }
}

/** Marks a file as unreadable if this version does not support its encoding. */
function encodingOf({ encoding, problem }: WireDescription): Pick<FileDescription, "encoding" | "problem"> {
  if (encoding === "" || problem !== "") return {};
  if (isEncoding(encoding)) return { encoding };
  return { problem: `is encoded as ${encoding}, which this node does not support` };
}

function* digestsOf(bytes: Uint8Array): Generator<Digest, void> {
  const hex = Buffer.from(bytes).toString("hex");
  for (let start = 0; start < hex.length; start += DIGEST_BYTES * 2) {
    yield hex.slice(start, start + DIGEST_BYTES * 2) as Digest;
  }
}

function podFromWire({ container, ...pod }: PodMetadata): FilePod {
  if (container !== undefined) return { ...pod, container };
  return pod.workload === "" ? "unknown" : pod;
}
