/** What a file's bytes stand for, told by its content, with the beginning of its text. */

import { constants, gunzipSync } from "node:zlib";
import { type Encoding, type EncodingStep, isEncoding } from "../job/manifest.js";
import { isTar } from "./archives/tar.js";
import { hasCarriageReturns, replaceCarriageReturns } from "./decoding/carriage-returns.js";
import { decodedText } from "./decoding/decoded-text.js";
import { DecodingError, inputErrorOf, serializeError } from "./decoding/decoding-error.js";
import { jsonFormOf } from "./decoding/json-form.js";
import { skipLeadingNuls } from "./decoding/leading-nuls.js";
import { partsOf, readPrefix } from "./decoding/parts.js";
import { InputError } from "./input-error.js";
import { stepOf } from "./known-bytes.js";

/** The beginning of a file's text. */
export interface TextSample {
  /** Undefined if the bytes of the file are its text. */
  readonly encoding: Encoding | undefined;
  readonly bytes: Uint8Array;
  readonly isWhole: boolean;
  /** Whether that is a tar archive: then nothing but its packing is undone. */
  readonly isArchive: boolean;
}

interface SamplingOptions {
  /** Of the file. */
  readonly size: number;
  readonly sampleBytes: number;
  readonly start?: number;
  /** Whether JSON documents are read as JSON lines; they are by default. */
  readonly readsJson?: boolean;
}

/** What a gzip file is told by, if it has more. Deflate makes at most 1032 bytes of one: enough, and little enough to hold. */
const GZIP_HEAD_BYTES = 32 * 1024;
/** Nobody packs more often. */
const MAX_STEPS = 4;
const SAMPLING = { isBeingWritten: true };

/**
 * Looks into a file, whose first bytes are `head` and which begins at `start` of an open one, up to `sampleBytes` of its text. Throws an {@link InputError} for
 * what cannot be read here, and for what is damaged there.
 */
export async function sampleText(
  path: string,
  descriptor: number,
  head: Uint8Array,
  { size, sampleBytes, start = 0, readsJson = true }: SamplingOptions,
): Promise<TextSample> {
  const steps: EncodingStep[] = [];
  let bytes = head;
  let isWhole = head.length === size;
  const window = { start, end: start + size };
  try {
    for (let step = stepOf(path, bytes); step !== undefined; step = stepOf(path, bytes)) {
      if (steps.length === MAX_STEPS || (step === "xz" && steps.includes(step))) throw packedTooOften(path);
      steps.push(step);
      const inflated = steps.length === 1 && step === "gzip" ? gunzipHead(head) : undefined;
      if (inflated !== undefined && inflated[0] !== 0) {
        bytes = inflated.subarray(0, sampleBytes);
        isWhole = size <= GZIP_HEAD_BYTES && bytes.length < sampleBytes;
      } else {
        const text = decodedText(joined(steps), partsOf(descriptor, window), SAMPLING);
        ({ bytes, isWhole } = await readPrefix(skipLeadingNuls(text), sampleBytes));
      }
    }
    if (isTar(bytes)) return { encoding: encodingOf(steps), bytes, isWhole, isArchive: true };
    if (hasCarriageReturns(bytes)) {
      steps.push("cr");
      bytes = replaceCarriageReturns(Buffer.from(bytes));
    }
    const place = readsJson ? jsonFormOf(bytes, isWhole) : undefined;
    if (place !== undefined) {
      const step = place === "member" ? "json-member" : "json";
      steps.push(step);
      ({ bytes } = await readPrefix(decodedText(step, once(bytes), SAMPLING), sampleBytes));
    }
  } catch (error) {
    throw error instanceof DecodingError ? inputErrorOf(path, serializeError(error)) : error;
  }
  return { encoding: encodingOf(steps), bytes, isWhole, isArchive: false };
}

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

const packedTooOften = (path: string): InputError =>
  new InputError("unsupported", path, `"${path}" is packed in packed files. Unpack it once, and name what comes out.`);

/** Whether a sample is valid UTF-8, apart from a character that its end may truncate. */
export function isUtf8Sample(sample: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(sample, { stream: true });
    return true;
  } catch {
    return false;
  }
}
