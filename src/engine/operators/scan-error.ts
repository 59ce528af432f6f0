/** Errors raised while scanning a range, other than those from its reader. */

export type ScanErrorCode = "input-ended" | "fields-changed";

export class ScanError extends Error {
  readonly code: ScanErrorCode;

  constructor(code: ScanErrorCode, message: string) {
    super(message);
    this.name = "ScanError";
    this.code = code;
  }
}

/** The file was truncated during the scan. */
export const inputEnded = (position: number, scanSize: number): ScanError =>
  new ScanError(
    "input-ended",
    `The input ended at byte ${position}, but ${scanSize} bytes were expected; run the query again`,
  );
