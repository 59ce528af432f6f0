/** Finds out from its first bytes how a file is read. */

import type { JsonForm } from "../../sources/decoding/json-converter.js";
import { jsonFormOf } from "../../sources/decoding/json-form.js";
import { isTar } from "../../sources/decoding/tar.js";
import { CHECKED_BYTES } from "../../sources/files/fingerprint.js";
import { kindOf } from "../../sources/follow/file-kind.js";
import type { OpenText } from "../../sources/follow/file-text.js";
import { compressionOf, isBinary, isParquet } from "../../sources/reading/known-bytes.js";
import { type Coding, DecodedFile } from "./decoded-file.js";
import { HEAD_BYTES } from "./stream-matcher.js";

export interface Examined {
  readonly coding: Coding;
  /** The start of the text. */
  readonly head: Buffer;
}

interface Circumstances {
  /** Whether the file may still be written. */
  readonly isFresh: boolean;
  /** Whether a stream has this JSON document as it was written, which is how release 0.3 keeps it. */
  isKeptVerbatim(head: Buffer): boolean;
}

async function headOf(
  text: OpenText,
  size: number,
  coding: Coding,
): Promise<{ readonly head: Buffer; readonly isCut: boolean }> {
  const decoded = new DecodedFile(text, coding);
  const head = (await decoded.next(size, HEAD_BYTES)).subarray(0, HEAD_BYTES);
  decoded.close();
  return { head, isCut: decoded.error !== undefined };
}

/** A file is `too-short` until its first record shows what it is. */
export async function examineFile(
  text: OpenText,
  size: number,
  { isFresh, isKeptVerbatim }: Circumstances,
): Promise<Examined | "omitted" | "no-log" | "encrypted" | "too-short"> {
  const compression = compressionOf(text.read(0, CHECKED_BYTES));
  const kind = compression === undefined ? kindOf(text) : "text";
  if (kind === "binary" || kind === "unsupported") return "no-log";
  if (kind !== "text" && kind !== "recovered") return kind === "encrypted" ? kind : "omitted";
  const { head, isCut } = await headOf(text, size, { compression });
  if (isTar(head) || isParquet(head)) return "omitted";
  if (compression !== undefined && isBinary(head.subarray(0, head.indexOf("\n") + 1 || head.length))) return "no-log";
  const found = formOf(head);
  const coding = { compression, form: found !== undefined && isKeptVerbatim(head) ? undefined : found };
  const start = coding.form === undefined ? head : (await headOf(text, size, coding)).head;
  const hasLine = start.length >= CHECKED_BYTES || /[^\s[{][^\n\r]*[\n\r]/.test(start.toString("latin1"));
  return isFresh && !hasLine && (compression === undefined || isCut) ? "too-short" : { coding, head: start };
}

/** Converting drops the other members of an envelope, so a line that may be the first of many JSON lines is kept as it is. */
function formOf(head: Buffer): JsonForm | undefined {
  const form = jsonFormOf(head, head.length < HEAD_BYTES);
  const isOneLine = head.indexOf("\n") === head.length - 1;
  return form === "member" && isOneLine && jsonFormOf(Buffer.concat([head, head]), true) !== form ? undefined : form;
}
