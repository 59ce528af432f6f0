/** Parses `--max-result`, the highest result size limit that a node accepts in a job. */

import { parseByteSize } from "../../base/byte-size.js";
import { type Protocol, protocolWith } from "../../cluster/protocol.js";
import { DEFAULT_MAX_RESULT_BYTES } from "../../job/request.js";
import { defaultMemoryBytes, outputMemoryBytes, resultMemoryBytes } from "../../runtime/memory-size.js";

/** Every node must accept a request that uses the default limit. */
const MIN_BYTES = DEFAULT_MAX_RESULT_BYTES;
/** A result is held as a single value in memory, in the store and during replication. */
const MAX_BYTES = 2 ** 30;

/** The hint for a size that {@link parseResultCap} rejects. */
export const RESULT_CAP_HINT = "expected a size from 64MiB to 1GiB, such as 256MiB";

export function parseResultCap(text: string): number | undefined {
  const bytes = parseByteSize(text);
  return bytes !== undefined && bytes >= MIN_BYTES && bytes <= MAX_BYTES ? Math.floor(bytes) : undefined;
}

/** Returns the protocol override for the setting, if it is set. */
export const resultLimit = (maxResultBytes: number | undefined): Partial<Protocol> =>
  maxResultBytes === undefined ? {} : { maxResultBytes };

/** Lowers the limits on results and partials that a node retains in memory to what `--memory` allows. */
export function retentionLimits(memoryBytes: number = defaultMemoryBytes()): Partial<Protocol> {
  const defaults = protocolWith({});
  const maxBytes = resultMemoryBytes(outputMemoryBytes(memoryBytes));
  const names = ["endedResultBytes", "pinnedBytes", "mergingBytes"] as const;
  return Object.fromEntries(names.map((name) => [name, Math.min(defaults[name], maxBytes)]));
}
