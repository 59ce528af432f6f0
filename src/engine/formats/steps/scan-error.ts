/** Errors raised while scanning a range, other than those from its reader. */

import { CodedError } from "../../../base/coded-error.js";

export type ScanErrorCode = "input-ended" | "fields-changed" | "line-too-long";

export class ScanError extends CodedError<ScanErrorCode> {
  override readonly name = "ScanError";
}

/** The file was truncated during the scan. */
export const inputEnded = (position: number, scanSize: number): ScanError =>
  new ScanError(
    "input-ended",
    `The input ended at byte ${position}, but ${scanSize} bytes were expected; run the query again`,
  );

export const lineTooLong = (fileName: string | undefined, maxBytes: number): ScanError =>
  new ScanError(
    "line-too-long",
    `${fileName === undefined ? "The input" : `"${fileName}"`} has a line longer than ${maxBytes / 2 ** 20} MiB. Omit the file, or split its lines: fold -b -w 1000000 FILE | logmr query "…" -`,
  );
