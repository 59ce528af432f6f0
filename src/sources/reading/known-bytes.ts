/** Magic numbers of the file types that are decoded, and of those that are rejected with advice. */

import type { EncodingStep } from "../../job/manifest.js";
import { isTar } from "../decoding/tar.js";
import { InputError } from "../model/input-error.js";

interface FileType {
  /** A string stands for its ASCII bytes. */
  readonly magic: readonly number[] | string;
  /** Completes "the file is …" in messages. */
  readonly title: string;
  /** A command that converts such a file to text. */
  readonly tool: string;
}

interface DecodedType extends FileType {
  readonly step: EncodingStep;
}

const DECODED: readonly DecodedType[] = [
  { step: "gzip", magic: [0x1f, 0x8b], title: "gzip-compressed", tool: "zcat" },
  { step: "zstd", magic: [0x28, 0xb5, 0x2f, 0xfd], title: "zstd-compressed", tool: "zstdcat" },
  { step: "xz", magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00], title: "xz-compressed", tool: "xzcat" },
  { step: "bzip2", magic: "BZh", title: "bzip2-compressed", tool: "bzcat" },
  { step: "age", magic: "age-encryption.org/v1\n", title: "encrypted with age", tool: "age -d -i IDENTITY" },
  { step: "age", magic: "-----BEGIN AGE ENCRYPTED FILE-----", title: "encrypted with age", tool: "age -d -i IDENTITY" },
  // The first page header follows the magic number, which could otherwise start a line of text.
  { step: "parquet", magic: "PAR1\x15", title: "a Parquet file", tool: "parquet cat" },
  // Windows PowerShell writes UTF-16 with `>`. The byte order mark gives the endianness.
  { step: "utf-16le", magic: [0xff, 0xfe], title: "UTF-16", tool: "iconv -f UTF-16LE -t UTF-8" },
  { step: "utf-16be", magic: [0xfe, 0xff], title: "UTF-16", tool: "iconv -f UTF-16BE -t UTF-8" },
];

const COMPRESSIONS: ReadonlySet<EncodingStep> = new Set<EncodingStep>(["gzip", "zstd", "xz", "bzip2"]);

const JOURNAL_MAGIC = "LPKSHHRH";

const UNSUPPORTED: readonly FileType[] = [
  { magic: "PK\x07\x08", title: "a split ZIP archive", tool: "7z x -so" },
  { magic: [0x37, 0x7a, 0xbc, 0xaf, 0x27, 0x1c], title: "a 7z archive", tool: "7z x -so" },
  { magic: "Rar!\x1a\x07", title: "a RAR archive", tool: "unrar p -inul" },
  { magic: [0x04, 0x22, 0x4d, 0x18], title: "lz4-compressed", tool: "lz4cat" },
  { magic: "LZIP", title: "lzip-compressed", tool: "lzip -dc" },
  { magic: [0x1f, 0x9d], title: "compressed by compress (.Z)", tool: "zcat" },
  { magic: [0x5d, 0x00, 0x00], title: "lzma-compressed", tool: "xzcat --format=lzma" },
  { magic: "ElfFile\0", title: "a Windows event log", tool: "evtx_dump -o jsonl" },
];

function startsWith(head: Uint8Array, magic: FileType["magic"]): boolean {
  for (let at = 0; at < magic.length; at += 1) {
    if (head[at] !== (typeof magic === "string" ? magic.charCodeAt(at) : magic[at])) return false;
  }
  return true;
}

/** pzstd starts a file with a skippable frame, whose magic number has 16 values (RFC 8878, section 3.1.2). */
const isSkippableFrame = (head: Uint8Array): boolean =>
  (head[0] ?? 0) >> 4 === 5 && startsWith(head.subarray(1), [0x2a, 0x4d, 0x18]);

/** Number of UTF-16 code units that are examined. */
const UTF16_UNITS = 256;
const MIN_UTF16_UNITS = 4;

/** Recognizes UTF-16 without a byte order mark: most characters of a log are ASCII, so every other byte is zero. */
function unmarkedUtf16(head: Uint8Array): EncodingStep | undefined {
  if (head[0] !== 0 && head[1] !== 0) return undefined;
  const units = Math.min(UTF16_UNITS, head.length >> 1);
  const isAscii = (offset: number): boolean =>
    Array.from({ length: units }, (_, unit) => 2 * unit).filter(
      (at) => head[at + 1 - offset] === 0 && (head[at + offset] ?? 0) >= 0x09,
    ).length *
      2 >
    units;
  if (units < MIN_UTF16_UNITS || head[0] === head[1]) return undefined;
  if (head[1] === 0) return isAscii(0) ? "utf-16le" : undefined;
  return isAscii(1) ? "utf-16be" : undefined;
}

function decodedTypeOf(head: Uint8Array): DecodedType | undefined {
  const step = isSkippableFrame(head) ? "zstd" : unmarkedUtf16(head);
  return DECODED.find((type) => type.step === step || startsWith(head, type.magic));
}

/** The second magic number is that of an archive without members. */
export const isZip = (head: Uint8Array): boolean => startsWith(head, "PK\x03\x04") || startsWith(head, "PK\x05\x06");

export const isArchive = (head: Uint8Array): boolean => isTar(head) || isZip(head);

const knownTypeOf = (head: Uint8Array): FileType | undefined =>
  UNSUPPORTED.find(({ magic }) => startsWith(head, magic)) ?? decodedTypeOf(head);

/** Names the type of a log that cannot be read from an archive, as in "a Windows event log". */
export const unsupportedTypeOf = (head: Uint8Array): string | undefined =>
  startsWith(head, JOURNAL_MAGIC)
    ? "a systemd journal"
    : UNSUPPORTED.find(({ magic }) => startsWith(head, magic))?.title;

/** Whether bytes must be decoded or extracted, or are of a type that is rejected. Needs the first 512 bytes. */
export const isEncoded = (head: Uint8Array): boolean => knownTypeOf(head) !== undefined || isArchive(head);

/** Whether an archive member is not a log, like an image or the `._*` files of macOS: it has NUL bytes and no known magic number. */
export const isBinary = (head: Uint8Array): boolean =>
  head.subarray(0, 8 * 1024).includes(0) && knownTypeOf(head) === undefined && !isZip(head);

/**
 * Returns the outermost decoding step, or undefined for text. Throws an {@link InputError} for an unsupported file
 * type.
 */
export function stepOf(path: string, head: Uint8Array): EncodingStep | undefined {
  if (startsWith(head, JOURNAL_MAGIC)) {
    const name = `journal:${path.includes("/") ? path : `./${path}`}`;
    throw InputError.about("unsupported", path, `is a systemd journal. Name it as ${name}`);
  }
  // What follows is a plain page header, or the 32-bit length of an encrypted one.
  if (startsWith(head, "PARE") && (head[4] === 0x15 || head[7] === 0)) {
    throw InputError.about("unsupported", path, "is an encrypted Parquet file. Decrypt it first.");
  }
  const unsupported = UNSUPPORTED.find(({ magic }) => startsWith(head, magic));
  if (unsupported !== undefined) {
    const { title, tool } = unsupported;
    const message =
      path === "-"
        ? `Standard input is ${title}. Convert it to text first: ${tool} | logmr … -`
        : `"${path}" is ${title}, which logmr cannot read. Pipe it to standard input: ${tool} ${path} | logmr … -`;
    throw new InputError("unsupported", path, message);
  }
  return decodedTypeOf(head)?.step;
}

/** Returns undefined if the file is not compressed in a supported format. */
export const compressionOf = (head: Uint8Array): EncodingStep | undefined =>
  [...COMPRESSIONS].find((step) => step === decodedTypeOf(head)?.step);

/** Needs the first 34 bytes. */
export const isAge = (head: Uint8Array): boolean => decodedTypeOf(head)?.step === "age";

export const isParquet = (head: Uint8Array): boolean => decodedTypeOf(head)?.step === "parquet";

/** Throws an {@link InputError} if the start of standard input is not text that can be followed. */
export function refuseEncodedStdin(head: Uint8Array): void {
  if (isParquet(head) || isArchive(head)) {
    const problem = `Standard input is ${isParquet(head) ? "Parquet" : "an archive"}, which cannot be followed.`;
    throw new InputError("unsupported", "-", `${problem} Use logmr search instead.`);
  }
  const known = knownTypeOf(head);
  if (known === undefined) return;
  const message = `Standard input is ${known.title}. Convert it to text first: ${known.tool} | logmr … -`;
  throw new InputError("unsupported", "-", message);
}
