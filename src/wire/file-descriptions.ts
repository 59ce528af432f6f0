/** Converts file descriptions to and from the wire format. The digests of a large file span several messages. */

import type { Digest } from "../base/ids.js";
import type { FileDescription as WireDescription } from "../generated/logmr/v1/exchange.js";
import { isEncoding } from "../job/manifest.js";
import type { FileDescription } from "../ports/source-catalog.js";
import { FRAME_BYTES } from "./frames.js";

const DIGEST_BYTES = 16;

/** One message covers 64 GiB of log. */
const DIGESTS_PER_MESSAGE = FRAME_BYTES / DIGEST_BYTES;

/** Maximum number of files in one response. A larger source must be queried with a narrower glob. */
const MAX_FILES = 1_000_000;

export function* allMessagesOf(files: readonly FileDescription[]): Generator<WireDescription, void> {
  for (const file of files) yield* messagesOf(file);
}

/** Yields at least one message. */
function* messagesOf(file: FileDescription): Generator<WireDescription, void> {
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
      isKept: file.isKept === true,
      keptNode: file.keptNode ?? "",
      watermarkMs: file.watermarkMs,
      gaps: file.gaps && { ...file.gaps, kinds: [...file.gaps.kinds], latest: [...file.gaps.latest] },
      ruledOutBytes: file.ruledOutBytes === undefined ? undefined : BigInt(file.ruledOutBytes),
    };
    first += DIGESTS_PER_MESSAGE;
  } while (first < file.leafDigests.length);
}

/** Reassembles file descriptions from a stream of messages. */
export class DescriptionJoiner {
  readonly #files = new Map<string, FileDescription>();

  get files(): readonly FileDescription[] {
    return [...this.#files.values()];
  }

  /** Returns false if the peer has sent too many files. */
  push(message: WireDescription | undefined): boolean {
    if (message === undefined) return true;
    if (this.#files.size >= MAX_FILES) return false;
    const key = `${message.keptNode}\0${message.path}`;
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
      ...(message.pod && { pod: message.pod.workload === "" ? "unknown" : message.pod }),
      ...(message.hasFormatError && { hasFormatError: true }),
      ...(message.isKept && { isKept: true }),
      ...(message.keptNode !== "" && { keptNode: message.keptNode }),
      ...(message.watermarkMs !== undefined && { watermarkMs: message.watermarkMs }),
      ...(message.gaps && { gaps: message.gaps }),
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
