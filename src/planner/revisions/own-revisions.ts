/** The revision of each function and format in this build. See `job/revisions.ts`. */

import { FORMATS, SAMPLED_FORMATS } from "../../engine/front/formats.js";
import {
  AGGREGATE_NAMES,
  EQUALS_ANY,
  FUNCTION_NAMES,
  SCALAR_NAMES,
  SYNONYMS,
  WINDOW_ONLY,
} from "../../engine/front/sql.js";
import { WRITTEN_TIMES } from "../../engine/plan.js";
import { VERSIONED_STEPS } from "../../job/manifest.js";
import { RELEASE_REVISION, SETTLED_IN_JOBS } from "../../job/releases.js";
import {
  DROPPED_HOLDERS,
  FORMAT_PREFIX,
  FUNCTION_PREFIX,
  LIMITED_RIGHTS,
  LISTINGS,
  MASKS,
  MICROSECOND_RANGE,
  type Revisions,
} from "../../job/revisions.js";
import { STORED_VIEW_FEATURE } from "../../job/stored-view.js";
import { BASELINE } from "./baseline.js";

/**
 * The functions and formats whose values changed after the baseline, and stay listed.
 */
const CHANGED: Revisions = {
  "function:quantity": 2,
  "format:mysql-slow": 2,
  "format:mariadb-slow": 2,
  "format:syslog5424": 2,
};

/**
 * Words of a format string, in lowercase, that turn on a behavior which the baseline lacks: prefixes, roles, types and keys.
 * Each has a revision like a format, so older nodes decline only the files that have it, instead of all JSON or CSV.
 */
const FORMAT_MARKERS: readonly string[] = [
  ...["cisco", "rails-request", "_datekey", "_epochkey", "_levelwithin", ...WRITTEN_TIMES],
  ...["mt", "messagetemplate", "leveldisplayname", "providername", "entrytype", "eventlevelname", "eventrecordid"],
  "audit-pairs",
  "single-quotes",
  "_otherlayout",
  "epochcolumn",
  "computed-fields",
];

/** Every name that can have a revision. */
export const VERSIONED_NAMES: ReadonlySet<string> = new Set([
  ...[...SCALAR_NAMES, ...AGGREGATE_NAMES, ...WINDOW_ONLY, ...FUNCTION_NAMES, ...SYNONYMS.keys()].map(
    (name) => FUNCTION_PREFIX + name,
  ),
  ...[...FORMATS, ...SAMPLED_FORMATS].map(({ name }) => FORMAT_PREFIX + name),
  ...[...VERSIONED_STEPS, ...FORMAT_MARKERS].map((name) => FORMAT_PREFIX + name),
  DROPPED_HOLDERS,
  MICROSECOND_RANGE,
  LISTINGS,
  ...Object.keys(SETTLED_IN_JOBS),
  LIMITED_RIGHTS,
  MASKS,
  STORED_VIEW_FEATURE,
  RELEASE_REVISION,
]);

/**
 * The formats and functions that a job uses only with their release's revision, which therefore stands for them. Every new name belongs
 * here, because a full node refuses a restricted node of the previous release that lacks any other revision.
 */
const IN_RELEASE = [
  ...["normal_list", "distinct_elements", "map_elements", "without_port"].map((name) => FUNCTION_PREFIX + name),
  ...["sum_quantities", "count_quantities", "min_element", "max_element"].map((name) => FUNCTION_PREFIX + name),
  ...["date_bin", "quantile_list", "sorted_list", "unicode_lower", "unicode_upper", "target_host"].map(
    (name) => FUNCTION_PREFIX + name,
  ),
  ...["stddev_pop", "var_pop", "var_samp", "variance", "unicode_ilike", EQUALS_ANY].map(
    (name) => FUNCTION_PREFIX + name,
  ),
  ...["xml", "pid-level", "level-thread", "comma-level", "django-verbose"].map((name) => FORMAT_PREFIX + name),
];

/** Any other name that was added after the baseline has revision 1, so it differs from a node that lacks it. */
export const OWN_REVISIONS: Revisions = {
  ...Object.fromEntries(
    [...VERSIONED_NAMES].filter((name) => !BASELINE.has(name) && !IN_RELEASE.includes(name)).map((name) => [name, 1]),
  ),
  ...CHANGED,
};
