/** Writes the caller's mask into each request that reads logs. The gate does this before any handler sees the request. */

import { messageOf } from "../../base/message-of.js";
import { parseSpec } from "../../engine/front/format-spec.js";
import type { QueryRequest, SubmitRequest } from "../../generated/logmr/v1/jobs.js";
import type { FollowRequest } from "../../generated/logmr/v1/tail.js";
import { joinMasks, type Mask, masksOf, maskWithout, withMasks, withoutMasks } from "../../job/masks.js";
import { withClusterKey } from "./pseudonym-key.js";
import type { Trust } from "./trust.js";

interface Formatted {
  format?: string | undefined;
}

/** The parts of a request that have a format, by method. A new method that reads logs needs a row. */
const FORMATTED_PARTS: Readonly<Record<string, (request: never) => readonly (Formatted | undefined)[]>> = {
  "/logmr.v1.Cluster/ListSources": (request: Formatted) => [request],
  "/logmr.v1.Jobs/Submit": ({ request }: SubmitRequest) => [request],
  "/logmr.v1.Jobs/Query": ({ request, snapshot }: QueryRequest) => [request, snapshot?.request],
  "/logmr.v1.Tail/Follow": ({ query }: FollowRequest) => [query],
  "/logmr.v1.Alerts/ApplyRules": (request: Formatted) => [request],
};

export interface MaskRefusal {
  readonly code: "invalid" | "forbidden";
  readonly message: string;
}

interface MaskContext {
  readonly enforced: Mask | undefined;
  readonly trust: Pick<Trust, "file"> | undefined;
}

/** Any other format could probe the original text while seeking, or turn off a decoder. */
function isOnlyDetection(format: string | undefined): boolean {
  if (!format) return true;
  const { prefixes, base } = parseSpec(format);
  return (
    base.kind === "detect" &&
    base.custom.length === 0 &&
    prefixes.every(({ kind }) => kind === "zone" || kind === "computed")
  );
}

/** Changes a decoded request of the method with this path in place, unless it is refused. */
export function enforceMasks(path: string, request: object, { enforced, trust }: MaskContext): MaskRefusal | undefined {
  for (const part of FORMATTED_PARTS[path]?.(request as never) ?? []) {
    const given = masksOf(part?.format);
    if (part === undefined || (given ?? enforced) === undefined) continue;
    const format = withoutMasks(part.format);
    if (enforced !== undefined && !isOnlyDetection(format)) {
      const message =
        "your logs are masked, so their format must be detected; omit --format and --formats, and unset LOGMR_FORMATS";
      return { code: "forbidden", message };
    }
    if (masksOf(format) !== undefined) return { code: "invalid", message: "a format can have only one list of masks" };
    try {
      // Masking an address twice would give it another pseudonym.
      const requested = maskWithout(joinMasks(given?.enforced, given?.requested), enforced);
      part.format = withMasks(format, withClusterKey({ enforced, requested, key: given?.key }, trust));
    } catch (error) {
      return { code: "invalid", message: messageOf(error) };
    }
  }
  return undefined;
}
