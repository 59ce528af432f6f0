/** The names of the columns that describe a record's exception. */

export const EXCEPTION_COLUMNS = {
  type: "_exception",
  message: "_exception_message",
  signature: "_exception_signature",
} as const;

export const isExceptionColumn = (name: string): boolean =>
  Object.values<string>(EXCEPTION_COLUMNS).includes(name.toLowerCase());

/** A signature is `TYPE in FRAME`, `TYPE: TEMPLATE` or `TYPE`. Unlike `_exception`, it is never a key of the log's own. */
export const typeOfSignature = (signature: string): string => signature.split(/ in |: /, 1)[0] ?? "";
