/** Detects the encoding of a file from its content, and decodes the start of its text. */

import { constants, gunzipSync } from "node:zlib";
import { type DeclaredColumn, isDetected, parseSpec } from "../../engine/front/formats.js";
import { type Encoding, type EncodingStep, isEncoding } from "../../job/manifest.js";
import { withoutMasks } from "../../job/masks.js";
import { hasCarriageReturns, replaceCarriageReturns } from "../decoding/carriage-returns.js";
import { decodedText } from "../decoding/decoded-text.js";
import { DecodingError, inputErrorOf, serializeError } from "../decoding/decoding-error.js";
import { JSON_STEPS } from "../decoding/json-converter.js";
import { jsonFormOf } from "../decoding/json-form.js";
import { skipLeadingNuls } from "../decoding/leading-nuls.js";
import { partsFrom, readPrefix } from "../decoding/parts.js";
import { type ReadAt, readRange } from "../files/read-at.js";
import { InputError } from "../model/input-error.js";
import { isArchive, stepOf } from "./known-bytes.js";
import { SAMPLE_BYTES } from "./sample.js";
import { PADDED_MEMBER, textOfMember } from "./small-gzip.js";

/** An open file, an archive member or an object. `path` appears in errors. */
export interface OpenFile {
  readonly path: string;
  readonly size: number;
  /** Must not be used beyond `size`. */
  readonly read: ReadAt;
}

export const headOf = ({ read, size }: OpenFile): Uint8Array => readRange(read, 0, Math.min(size, SAMPLE_BYTES));

/** The start of a file's text. */
interface TextSample {
  /** Undefined if the file needs no decoding. */
  readonly encoding: Encoding | undefined;
  readonly bytes: Uint8Array;
  readonly isWhole: boolean;
  /** Whether the file is a tar or ZIP archive. `encoding` then only covers its compression. */
  readonly isArchive: boolean;
  /** The schema of a Parquet file. */
  readonly columns?: readonly DeclaredColumn[];
  /** All of the text, if sampling has decompressed and verified it, and it needs no other decoding. */
  readonly text?: Uint8Array | undefined;
}

/** How much of a gzip file is inflated. Deflate expands by at most a factor of 1032, so the result fits in memory. */
const GZIP_HEAD_BYTES = 32 * 1024;
/** Maximum number of nested encodings. */
const MAX_STEPS = 4;
const SAMPLING = { isBeingWritten: true };

/** JSON documents are converted to JSON lines, unless `--format` names a format other than JSON. */
export function readsJson(format: string | undefined): boolean {
  if (isDetected(format)) return true;
  const { prefixes, base } = parseSpec(withoutMasks(format) ?? "");
  const name = base.kind === "records" ? base.records.kind : base.kind === "named" ? base.name : undefined;
  return name === "json" && prefixes.every(({ kind }) => kind === "zone" || kind === "computed");
}

/** Whether {@link sampleText} finds neither an encoding nor an archive. Throws an {@link InputError} for an unsupported type. */
export const isPlainText = (path: string, head: Uint8Array, isWhole: boolean, format: string | undefined): boolean =>
  stepOf(path, head) === undefined &&
  !isArchive(head) &&
  !hasCarriageReturns(head) &&
  !(readsJson(format) && jsonFormOf(head, isWhole) !== undefined);

/**
 * Decodes up to {@link SAMPLE_BYTES} of a file whose first bytes are `head`. `format` is the value of `--format`. Throws an
 * {@link InputError} if the file is corrupt or of an unsupported type.
 */
export async function sampleText(file: OpenFile, head: Uint8Array, format?: string): Promise<TextSample> {
  const { path, size, read } = file;
  const steps: EncodingStep[] = [];
  let bytes = head;
  let isWhole = head.length === size;
  let member: Uint8Array | undefined;
  try {
    for (let step = stepOf(path, bytes); step !== undefined; step = stepOf(path, bytes)) {
      if (steps.length === MAX_STEPS || (step === "xz" && steps.includes(step))) throw nestedTooDeeply(path);
      steps.push(step);
      const isOuterGzip = steps.length === 1 && step === "gzip";
      member = isOuterGzip && isWhole && size <= GZIP_HEAD_BYTES ? textOfMember(bufferOf(head)) : undefined;
      const inflated = member ?? (isOuterGzip ? gunzipHead(head) : undefined);
      // zlib stops at zero padding, so a short result may not be all there is.
      if (
        inflated !== undefined &&
        inflated[0] !== 0 &&
        (inflated.length >= SAMPLE_BYTES || !bufferOf(head).includes(PADDED_MEMBER))
      ) {
        bytes = inflated.subarray(0, SAMPLE_BYTES);
        isWhole = size <= GZIP_HEAD_BYTES && bytes.length < SAMPLE_BYTES;
      } else {
        const text = decodedText(joined(steps), partsFrom(read, { end: size }), { ...SAMPLING, stored: file });
        ({ bytes, isWhole } = await readPrefix(skipLeadingNuls(text), SAMPLE_BYTES));
      }
    }
    if (steps[0] === "parquet") {
      const columns = await (await import("../decoding/parquet.js")).parquetColumns(file);
      return { encoding: "parquet", bytes, isWhole, isArchive: false, columns };
    }
    if (isArchive(bytes)) return { encoding: encodingOf(steps), bytes, isWhole, isArchive: true };
    if (hasCarriageReturns(bytes)) {
      steps.push("cr");
      bytes = replaceCarriageReturns(Buffer.from(bytes));
    }
    const form = readsJson(format) ? jsonFormOf(bytes, isWhole) : undefined;
    if (form !== undefined) {
      steps.push(JSON_STEPS[form]);
      // The records of a batch may depend on members that are beyond the sample.
      const text =
        !isWhole && (form === "otlp" || form === "cloudwatch")
          ? decodedText(joined(steps), partsFrom(read, { end: size }), SAMPLING)
          : decodedText(JSON_STEPS[form], once(bytes), SAMPLING);
      const lines = await readPrefix(text, SAMPLE_BYTES);
      bytes = lines.bytes;
      isWhole &&= lines.isWhole;
    }
  } catch (error) {
    throw error instanceof DecodingError ? inputErrorOf(path, serializeError(error)) : error;
  }
  const text = steps.length === 1 ? member : undefined;
  return { encoding: encodingOf(steps), bytes, isWhole, isArchive: false, text };
}

const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length);

function gunzipHead(head: Uint8Array): Uint8Array {
  try {
    return gunzipSync(head.subarray(0, GZIP_HEAD_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
  } catch (error) {
    throw new DecodingError("gzip", error);
  }
}

function joined(steps: readonly EncodingStep[]): Encoding {
  const name = steps.join("+");
  if (!isEncoding(name)) throw new TypeError(`no encoding: ${name}`);
  return name;
}

const encodingOf = (steps: readonly EncodingStep[]): Encoding | undefined =>
  steps.length === 0 ? undefined : joined(steps);

async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

const nestedTooDeeply = (path: string): InputError =>
  InputError.about("unsupported", path, "has too many layers of compression. Remove one layer, and query the result.");
