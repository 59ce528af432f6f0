/** The details of a query error as the `metadata` of an `ErrorInfo`. The keys are listed in proto/logmr/v1/jobs.proto. */

import { definedOnly } from "../base/defined-only.js";
import { QUERY_ERROR_CODES, type QueryErrorDetails } from "../job/query-error-details.js";

type ErrorMetadata = Readonly<Record<string, string>>;

/** Metadata is sent in a header, whose size is limited. A longer value is omitted. */
const MAX_VALUE_BYTES = 512;

export function queryErrorToMetadata(details: QueryErrorDetails | undefined): ErrorMetadata {
  if (details === undefined) return {};
  const { code, position, column, suggestion, operand, lacksTime } = details;
  const values = definedOnly({ code, position, column, suggestion, operand, lacks_time: lacksTime });
  const entries = Object.entries(values).map(([key, value]) => [key, String(value)] as const);
  return Object.fromEntries(entries.filter(([, value]) => Buffer.byteLength(value) <= MAX_VALUE_BYTES));
}

/** Returns undefined if the metadata does not describe a query error. */
export function queryErrorFromMetadata(metadata: ErrorMetadata = {}): QueryErrorDetails | undefined {
  const code = QUERY_ERROR_CODES.find((known) => known === metadata.code);
  if (code === undefined) return undefined;
  const { position, column, suggestion, operand } = metadata;
  return {
    code,
    ...definedOnly({ column, suggestion, operand }),
    ...(position !== undefined && { position: Number(position) }),
    ...(metadata.lacks_time === "true" && { lacksTime: true }),
  };
}
