/** The revision of each function and format in this build. See `job/revisions.ts`. */

import { FORMATS, SAMPLED_FORMATS } from "../../engine/front/formats.js";
import { AGGREGATE_NAMES, FUNCTION_NAMES, SCALAR_NAMES, SYNONYMS, WINDOW_ONLY } from "../../engine/front/sql.js";
import { VERSIONED_STEPS } from "../../job/manifest.js";
import { FORMAT_PREFIX, FUNCTION_PREFIX, MICROSECOND_RANGE, type Revisions } from "../../job/revisions.js";
import { BASELINE } from "./baseline.js";

/**
 * The functions and formats whose values have changed since `SEMANTICS_VERSION` was last raised. Enter 2 for the first
 * change, as in `"function:lower": 2`, and increment it once per release. A new function or format needs no entry.
 */
const CHANGED: Revisions = {};

/** Every name that can have a revision. */
export const VERSIONED_NAMES: ReadonlySet<string> = new Set([
  ...[...SCALAR_NAMES, ...AGGREGATE_NAMES, ...WINDOW_ONLY, ...FUNCTION_NAMES, ...SYNONYMS.keys()].map(
    (name) => FUNCTION_PREFIX + name,
  ),
  ...[...FORMATS, ...SAMPLED_FORMATS].map(({ name }) => FORMAT_PREFIX + name),
  ...VERSIONED_STEPS.map((name) => FORMAT_PREFIX + name),
  MICROSECOND_RANGE,
]);

/** A name that was added after the baseline has revision 1, so it differs from a node that lacks it. */
export const OWN_REVISIONS: Revisions = {
  ...Object.fromEntries([...VERSIONED_NAMES].filter((name) => !BASELINE.has(name)).map((name) => [name, 1])),
  ...CHANGED,
};
