/**
 * Machine-readable error details: a `google.rpc.ErrorInfo` inside a `google.rpc.Status`, in the standard trailer. Both
 * messages are small, so they are encoded by hand. See status.proto and error_details.proto in
 * https://github.com/googleapis/googleapis/tree/master/google/rpc.
 */

import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { Metadata, type status } from "@grpc/grpc-js";

const TRAILER = "grpc-status-details-bin";
const ERROR_INFO = "type.googleapis.com/google.rpc.ErrorInfo";
const DOMAIN = "logmr";
/** Protobuf wire types. */
const LENGTH_DELIMITED = 2;
const VARINT = 0;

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
    const any = fieldsOf(trailer).get(3)?.[0];
    const fields = any === undefined ? undefined : fieldsOf(any);
    const info = fields?.get(2)?.[0];
    if (info === undefined || textOf(fields?.get(1)) !== ERROR_INFO) return undefined;
    const inner = fieldsOf(info);
    if (textOf(inner.get(2)) !== DOMAIN) return undefined;
    const entries = (inner.get(3) ?? []).map((entry) => {
      const pair = fieldsOf(entry);
      return [textOf(pair.get(1)), textOf(pair.get(2))] as const;
    });
    return { reason: textOf(inner.get(1)), metadata: Object.fromEntries(entries) };
  } catch {
    return undefined;
  }
}

function encodeStatus(code: status, details: string, { reason, metadata = {} }: ErrorInfo): Uint8Array {
  const info = new BinaryWriter();
  info.tag(1, LENGTH_DELIMITED).string(reason).tag(2, LENGTH_DELIMITED).string(DOMAIN);
  for (const [key, value] of Object.entries(metadata)) {
    const entry = new BinaryWriter().tag(1, LENGTH_DELIMITED).string(key).tag(2, LENGTH_DELIMITED).string(value);
    info.tag(3, LENGTH_DELIMITED).bytes(entry.finish());
  }
  const any = new BinaryWriter().tag(1, LENGTH_DELIMITED).string(ERROR_INFO).tag(2, LENGTH_DELIMITED);
  any.bytes(info.finish());
  const outer = new BinaryWriter().tag(1, VARINT).int32(code).tag(2, LENGTH_DELIMITED).string(details);
  return outer.tag(3, LENGTH_DELIMITED).bytes(any.finish()).finish();
}

/** Returns the length-delimited fields by number. Throws for a malformed message. */
function fieldsOf(message: Uint8Array): ReadonlyMap<number, readonly Uint8Array[]> {
  const reader = new BinaryReader(message);
  const fields = new Map<number, Uint8Array[]>();
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    if (wireType !== LENGTH_DELIMITED) reader.skip(wireType);
    else fields.set(field, [...(fields.get(field) ?? []), reader.bytes()]);
  }
  return fields;
}

const textOf = (values: readonly Uint8Array[] | undefined): string => new TextDecoder().decode(values?.[0]);
