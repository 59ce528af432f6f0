/** Files that are told by their first bytes: those that are decoded, and those that are refused by their name. */

import type { EncodingStep } from "../job/manifest.js";
import { InputError } from "./input-error.js";

interface KnownBytes {
  /** The first bytes of such a file; text stands for its ASCII. */
  readonly magic: readonly number[] | string;
  /** As messages say it. */
  readonly title: string;
  /** What makes text of a file elsewhere, when its path follows. */
  readonly tool: string;
}

interface Decoded extends KnownBytes {
  readonly step: EncodingStep;
}

const DECODED: readonly Decoded[] = [
  { step: "gzip", magic: [0x1f, 0x8b], title: "gzip-compressed", tool: "zcat" },
  { step: "zstd", magic: [0x28, 0xb5, 0x2f, 0xfd], title: "zstd-compressed", tool: "zstdcat" },
  { step: "xz", magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00], title: "xz-compressed", tool: "xzcat" },
  { step: "bzip2", magic: "BZh", title: "bzip2-compressed", tool: "bzcat" },
  // What PowerShell of Windows writes with `>`. The mark tells the order of bytes.
  { step: "utf-16le", magic: [0xff, 0xfe], title: "UTF-16", tool: "iconv -f UTF-16 -t UTF-8" },
  { step: "utf-16be", magic: [0xfe, 0xff], title: "UTF-16", tool: "iconv -f UTF-16 -t UTF-8" },
];

/** Those that make a file smaller, and leave its text as it was. */
const PACKINGS: ReadonlySet<EncodingStep> = new Set<EncodingStep>(["gzip", "zstd", "xz", "bzip2"]);

const REFUSED: readonly KnownBytes[] = [
  { magic: "PK\x03\x04", title: "a ZIP archive", tool: "unzip -p" },
  { magic: "PK\x05\x06", title: "a ZIP archive without files", tool: "unzip -p" },
  { magic: "PK\x07\x08", title: "a ZIP archive in parts", tool: "unzip -p" },
  { magic: [0x37, 0x7a, 0xbc, 0xaf, 0x27, 0x1c], title: "a 7z archive", tool: "7z x -so" },
  { magic: "Rar!\x1a\x07", title: "a RAR archive", tool: "unrar p -inul" },
  { magic: [0x04, 0x22, 0x4d, 0x18], title: "lz4-compressed", tool: "lz4cat" },
  { magic: "LZIP", title: "lzip-compressed", tool: "lzip -dc" },
  { magic: [0x1f, 0x9d], title: "compressed by compress (.Z)", tool: "zcat" },
  { magic: [0x5d, 0x00, 0x00], title: "lzma-compressed", tool: "xzcat --format=lzma" },
  { magic: "LPKSHHRH", title: "a journal of systemd", tool: "journalctl -o json --file" },
  { magic: "ElfFile\0", title: "a Windows event log", tool: "evtx_dump -o jsonl" },
];

function begins(head: Uint8Array, magic: KnownBytes["magic"]): boolean {
  for (let at = 0; at < magic.length; at += 1) {
    if (head[at] !== (typeof magic === "string" ? magic.charCodeAt(at) : magic[at])) return false;
  }
  return true;
}

/** Whether such bytes begin a file that is decoded, or refused by its name. */
export const isKnown = (head: Uint8Array): boolean => [...DECODED, ...REFUSED].some(({ magic }) => begins(head, magic));

/**
 * What undoes the outermost encoding of such bytes; undefined if nothing has to. Throws an {@link InputError} with another
 * way for those that cannot be read here.
 */
export function stepOf(path: string, head: Uint8Array): EncodingStep | undefined {
  const refused = REFUSED.find(({ magic }) => begins(head, magic));
  if (refused !== undefined) {
    const { title, tool } = refused;
    const message = `"${path}" is ${title}, which logmr cannot read. Pipe it, with - for the file: ${tool} ${path} | logmr … -`;
    throw new InputError("unsupported", path, message);
  }
  return DECODED.find(({ magic }) => begins(head, magic))?.step;
}

/** What undoes the packing of a file that begins so; undefined if it is not packed, or not in a way that can be read here. */
export const packingOf = (head: Uint8Array): EncodingStep | undefined =>
  DECODED.find(({ step, magic }) => PACKINGS.has(step) && begins(head, magic))?.step;

/** Standard input is taken as it comes. Throws an {@link InputError} if that is no text. */
export function refuseEncodedStdin(head: Uint8Array): void {
  const known = [...DECODED, ...REFUSED].find(({ magic }) => begins(head, magic));
  if (known === undefined) return;
  const message = `Standard input is ${known.title}. Make text of it: ${known.tool} | logmr … -`;
  throw new InputError("unsupported", "-", message);
}
