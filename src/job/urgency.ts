/** Classifies jobs, so that a search or a rule does not wait for a large job, and a small one does not start many threads. */

import { getOrCreate } from "../base/get-or-create.js";
import { type Manifest, seekOffsetOf } from "./manifest.js";
import { isListing } from "./manifest-entry.js";
import { isEvaluation } from "./submitter.js";

/**
 * - `small`: a rule, or an interactive job with little to read. One thread is enough.
 * - `interactive`: a larger job of a search, of `why` or of the console.
 * - `bulk`: any other job.
 */
export type Urgency = "small" | "interactive" | "bulk";

/** One thread searches this much plain text in about a tenth of a second. */
export const SMALL_JOB_BYTES = 64 * 2 ** 20;

const known = new WeakMap<Manifest, Urgency>();

export function urgencyOf(manifest: Manifest): Urgency {
  return getOrCreate(known, manifest, classify);
}

function classify(manifest: Manifest): Urgency {
  const { request, files } = manifest;
  if (isEvaluation(request)) return "small";
  if (!manifest.mayDropHolders) return "bulk";
  const bytes = files.reduce((sum, file) => sum + file.scanSize - seekOffsetOf(manifest, file), 0);
  return bytes <= SMALL_JOB_BYTES && files.every((file) => isListing(file) || file.encoding === undefined)
    ? "small"
    : "interactive";
}
