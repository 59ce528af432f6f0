/** Machine-readable error details: a `google.rpc.ErrorInfo` inside a `google.rpc.Status`, in the standard trailer. */

import { Metadata, type status } from "@grpc/grpc-js";
import { RpcErrorInfo, RpcStatus } from "../generated/logmr/v1/errors.js";

const TRAILER = "grpc-status-details-bin";
const ERROR_INFO = "type.googleapis.com/google.rpc.ErrorInfo";
const DOMAIN = "logmr";
/**
 * Maximum size of an error message. It appears in the headers twice, once percent-encoded. Many libraries accept only 8
 * KiB of headers, and above 64 KiB Node sends none, which would leave the call hanging.
 */
const MAX_DETAILS_BYTES = 1600;

/** `reason` is an uppercase constant, and `metadata` has its parameters. */
export interface ErrorInfo {
  readonly reason: string;
  readonly metadata?: Readonly<Record<string, string>>;
}

/** The error that a grpc-js handler responds with. */
export interface Refusal {
  readonly code: status;
  readonly details: string;
  readonly metadata: Metadata;
}

export function refusal(code: status, message: string, info: ErrorInfo): Refusal {
  const details = headerText(message);
  const metadata = new Metadata();
  metadata.set(TRAILER, Buffer.from(encodeStatus(code, details, info)));
  return { code, details, metadata };
}

/** Cuts the middle out of a long message. Split characters become U+FFFD, because grpc-js would throw on them. */
export function headerText(text: string): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= MAX_DETAILS_BYTES) return bytes.toString();
  const half = MAX_DETAILS_BYTES / 2;
  return `${bytes.subarray(0, half)} … ${bytes.subarray(-half)}`;
}

/** Reads the details of a received error. Returns undefined if it did not come from a logmr node. */
export function errorInfoOf(metadata: Metadata | undefined): ErrorInfo | undefined {
  const [trailer] = metadata?.get(TRAILER) ?? [];
  if (!(trailer instanceof Buffer)) return undefined;
  try {
    const [detail] = RpcStatus.decode(trailer).details;
    if (detail?.typeUrl !== ERROR_INFO) return undefined;
    const { domain, ...info } = RpcErrorInfo.decode(detail.value);
    return domain === DOMAIN ? info : undefined;
  } catch {
    return undefined;
  }
}

function encodeStatus(code: status, details: string, { reason, metadata = {} }: ErrorInfo): Uint8Array {
  const value = Buffer.from(RpcErrorInfo.encode({ reason, domain: DOMAIN, metadata }).finish());
  return RpcStatus.encode({ code, message: details, details: [{ typeUrl: ERROR_INFO, value }] }).finish();
}
