/** Compiles the scan of a manifest. The planner, the holder and the finish of a small query have different manifests of one scan. */

import { Cache } from "../base/cache.js";
import { CACHES } from "../base/cache-limits.js";
import { getOrCreate } from "../base/get-or-create.js";
import type { ScanHeader } from "../job/manifest.js";
import { scanHeaderOf } from "../job/manifest-parts.js";
import type { QueryState } from "./columns/query-state.js";
import { compileStage, type Stage } from "./compile-stage.js";

/** A plan takes about this much memory for each character of what it depends on. */
const BYTES_PER_CHARACTER = 16;
/** The plan of a larger request, as with a joined table, would displace all others. */
const MAX_KEY_CHARACTERS = 16 * 1024;

/** Later queries have another `now()`, so the cache needs only those that are running. */
const stages = new Cache<string, Stage>({
  ...CACHES.queryPlans,
  bytesOf: (_, key) => BYTES_PER_CHARACTER * key.length,
});

/** The parts of a request that the compiler reads. The type fails if one is missing. */
const PARAMETERS: Readonly<Record<Exclude<keyof QueryState["request"], "code">, true>> = {
  sql: true,
  also: true,
  format: true,
  inputs: true,
  accessLogsOnly: true,
  sinceMs: true,
  untilMs: true,
  sinceOffsetMicros: true,
  untilOffsetMicros: true,
  returnsUtc: true,
  rangeLacksZone: true,
  countsNearMisses: true,
  arrivals: true,
  timeZone: true,
};

/** Returns undefined if the plan also depends on the single files, on the results of subqueries, or on tables or code. */
function keyOf(manifest: ScanHeader): string | undefined {
  const { request, nowMs, kinds, parts } = scanHeaderOf(manifest);
  if (kinds === undefined || parts !== undefined || (request.lookups ?? request.code) !== undefined) return undefined;
  const parameters = Object.keys(PARAMETERS).map((name) => request[name as keyof typeof PARAMETERS]);
  const key = JSON.stringify([parameters, nowMs, kinds]);
  return key.length <= MAX_KEY_CHARACTERS ? key : undefined;
}

/** `state` must be that of the manifest. Throws what `compileStage` throws. */
export function stageOf(manifest: ScanHeader, state: QueryState): Stage {
  const key = keyOf(manifest);
  return key === undefined ? compileStage(state) : getOrCreate(stages, key, () => compileStage(state));
}
