/** What a holder says of a file: its sizes, its format, the digests of its sampled pages. Reads in place: see `inspector.ts`. */

import { fstatSync, readSync } from "node:fs";
import { digestOf } from "../../base/digest.js";
import type { Digest } from "../../base/ids.js";
import { detectFormat } from "../../engine/formats/detect-format.js";
import type { Encoding } from "../../job/manifest.js";
import { SAMPLE_PAGE_BYTES, samplePagesOf } from "../../job/vertex-key.js";
import type { FileDescription, FileQuestion } from "../../ports/source-catalog.js";
import { sampleText } from "../encodings.js";
import { isBeingWritten } from "../quiet-time.js";
import { DirectiveCache, type WholeLines } from "./directive-cache.js";

const FORMAT_SAMPLE_BYTES = 128 * 1024;
const END_BYTES = 8 * 1024;
const TAIL_BLOCK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** A file that is open, or a part of one that is a file of its own. */
export interface LocatedFile {
  readonly descriptor: number;
  readonly start: number;
  readonly size: number;
  readonly mtimeMs: number;
  /** Whether somebody may still write it. */
  readonly canGrow: boolean;
}

interface DescribingOptions {
  readonly wallMs: number;
  readonly detail: FileQuestion["detail"];
}

/** An archive is no file of its own: its members are. */
export interface ArchiveFound {
  readonly kind: "archive";
  /** How it is packed, if it is. */
  readonly encoding: Encoding | undefined;
}

export const locatedFile = (descriptor: number): LocatedFile => {
  const { size, mtimeMs } = fstatSync(descriptor);
  return { descriptor, start: 0, size, mtimeMs, canGrow: true };
};

/** Describes a file. Throws when it cannot be read, is compressed in a way that cannot be, or shrinks meanwhile. */
export async function describeFile(
  file: LocatedFile,
  path: string,
  { wallMs, detail }: DescribingOptions,
): Promise<FileDescription | ArchiveFound> {
  const { descriptor, start, size, mtimeMs } = file;
  const head = Buffer.alloc(Math.min(FORMAT_SAMPLE_BYTES, size));
  readFully(file, head, 0);
  const sample = await sampleText(path, descriptor, head, { size, sampleBytes: FORMAT_SAMPLE_BYTES, start });
  const { encoding } = sample;
  if (sample.isArchive) return { kind: "archive", encoding };
  const format = (bytes: Uint8Array, isWhole: boolean, end?: Uint8Array): string =>
    detectFormat({ bytes, isWhole, ...(end === undefined ? {} : { end }), referenceMs: mtimeMs }).format;
  const digests = (bytes: number): readonly Digest[] => (detail === "names" ? [] : digestsOf(file, bytes));
  if (encoding !== undefined) {
    // No newline of what is in it can be found without reading all of it: it counts as it is, and never as sealed.
    const sizes = { size, scanSize: size, sealedSize: 0 };
    const textFormat = format(sample.bytes, sample.isWhole);
    return { path, ...sizes, mtimeMs, encoding, format: textFormat, leafDigests: digests(size) };
  }
  const lastNewline = endOfLastLine(file);
  const scanSize = file.canGrow && isBeingWritten(mtimeMs, wallMs) ? lastNewline : size;
  const isHeadWhole = scanSize <= head.length;
  const firstFormat = format(head.subarray(0, scanSize), isHeadWhole, isHeadWhole ? undefined : endOf(file, scanSize));
  return {
    path,
    size,
    scanSize,
    sealedSize: lastNewline,
    mtimeMs,
    format: detail === "names" ? firstFormat : directives.formatOf(wholeLines(file, head, lastNewline), firstFormat),
    leafDigests: digests(scanSize),
  };
}

const directives = new DirectiveCache();

const wholeLines = ({ descriptor, start }: LocatedFile, head: Uint8Array, bytes: number): WholeLines => ({
  key: `${fstatSync(descriptor).ino} ${start}`,
  head,
  bytes,
  read: (target, position) => readSync(descriptor, target, 0, target.length, start + position),
});

/** The last bytes of a text, which may show other columns than the first. */
function endOf(file: LocatedFile, textBytes: number): Uint8Array {
  const end = Buffer.alloc(Math.min(END_BYTES, textBytes));
  readFully(file, end, textBytes - end.length);
  return end;
}

/** Offset after the last newline; 0 when there is none. */
function endOfLastLine(file: LocatedFile): number {
  const { size } = file;
  const block = Buffer.alloc(Math.min(TAIL_BLOCK_BYTES, size));
  for (let end = size; end > 0; ) {
    const start = Math.max(0, end - block.length);
    const part = block.subarray(0, end - start);
    readFully(file, part, start);
    const newline = part.lastIndexOf(NEWLINE);
    if (newline >= 0) return start + newline + 1;
    end = start;
  }
  return 0;
}

/** The digests of the sampled pages of a file's first `fileBytes`. Throws when it is shorter. */
export function digestsOf(file: Pick<LocatedFile, "descriptor" | "start">, fileBytes: number): readonly Digest[] {
  const page = Buffer.alloc(SAMPLE_PAGE_BYTES);
  return samplePagesOf(fileBytes).map(({ start, end }) => {
    const part = page.subarray(0, end - start);
    readFully(file, part, start);
    return digestOf(part);
  });
}

function readFully(
  { descriptor, start }: Pick<LocatedFile, "descriptor" | "start">,
  target: Uint8Array,
  position: number,
): void {
  for (let filled = 0; filled < target.length; ) {
    const count = readSync(descriptor, target, filled, target.length - filled, start + position + filled);
    if (count === 0) throw new RangeError(`the file ends at ${position + filled}`);
    filled += count;
  }
}
