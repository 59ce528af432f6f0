/** Encodes the requests of small queries and their replies. Like job records, they are compressed JSON; partials follow as they are. */

import { deflateJson, inflateJson } from "../base/deflated-json.js";
import { isCount, isNumber, isString, listOf, objectWith, optional } from "../base/json-shape.js";
import { isCallFailure } from "../job/holder-failure.js";
import {
  type HolderReply,
  type HolderRequest,
  NOT_SCANNED,
  type NotScanned,
  type OmittedBytes,
} from "../ports/holder-requests.js";
import { listingForOthers } from "./listing-messages.js";
import { isWellFormedListing } from "./listing-shapes.js";

/** The JSON of a reply. It follows its own length, as four little-endian bytes, and has the lengths of the partials. */
interface ReplyHead extends Pick<HolderReply, "holders" | "late" | "failed"> {
  readonly scan: NotScanned | (OmittedBytes & { readonly partials: readonly number[] });
}

const LENGTH_BYTES = 4;

const isScanned = objectWith({ partials: listOf(isCount), ruledOutBytes: isNumber, skippedBytes: isNumber });
const isReplyHead = objectWith({
  holders: listOf(objectWith({ holder: isString, listings: listOf(isWellFormedListing) })),
  scan: (scan) => NOT_SCANNED.some((reason) => reason === scan) || isScanned(scan),
  late: optional(listOf(isString)),
  failed: optional(listOf(objectWith({ holder: isString, cause: isCallFailure }))),
});

const isSlots = objectWith({ first: isCount, count: isCount });
const isRequest = objectWith({
  questions: listOf(objectWith({ source: isString, glob: isString })),
  tasks: listOf(
    objectWith({
      holder: isString,
      questions: listOf(objectWith({ index: isCount })),
      lists: listOf(objectWith({ entry: objectWith({ source: isString, digest: isString }), slots: isSlots })),
    }),
  ),
});

export const holderRequestToBytes = (request: HolderRequest): Buffer => Buffer.from(deflateJson(request).buffer);

/** Returns undefined if the bytes are damaged. */
export function holderRequestFromBytes(bytes: Uint8Array): HolderRequest | undefined {
  const request = inflateJson(bytes);
  return isRequest(request) ? (request as HolderRequest) : undefined;
}

export function holderReplyToBytes({ holders, scan, late, failed }: HolderReply): Uint8Array {
  const partials = typeof scan === "string" ? [] : scan.partials;
  const head = deflateJson({
    holders: holders.map(({ holder, listings }) => ({ holder, listings: listings.map(listingForOthers) })),
    scan: typeof scan === "string" ? scan : { ...scan, partials: partials.map(({ length }) => length) },
    ...(late && { late }),
    ...(failed && { failed }),
  } satisfies ReplyHead);
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32LE(head.length);
  return Buffer.concat([length, head, ...partials]);
}

/** Returns undefined if the bytes are damaged. A partial has its own checksum, which its merge verifies. */
export function holderReplyFromBytes(bytes: Uint8Array): HolderReply | undefined {
  if (bytes.length < LENGTH_BYTES) return undefined;
  let end = LENGTH_BYTES + new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
  const head = inflateJson(bytes.subarray(LENGTH_BYTES, end));
  if (!isReplyHead(head)) return undefined;
  const { holders, scan, late, failed } = head as ReplyHead;
  const responders = { holders, ...(late && { late }), ...(failed && { failed }) };
  if (typeof scan === "string") return { ...responders, scan };
  // Each partial gets its own buffer, because a thread receives a copy of the whole buffer.
  const partials = scan.partials.map((length) => {
    end += length;
    return new Uint8Array(bytes.subarray(end - length, end));
  });
  return end === bytes.length ? { ...responders, scan: { ...scan, partials } } : undefined;
}
