import { sqlName } from "../base/sql-text.js";
import { EMBEDDED_NAMES } from "../engine/front/formats.js";
import { queryErrorOf } from "../job/query-error-details.js";

/**
 * Finds out whether queries can read fields inside text, without a job of its own. They cannot while some member of a cluster
 * runs release 0.2. `run` must select `probe`, which is a constant. Rethrows its other errors.
 */
export async function probingEmbeddedFields<Result>(
  run: (probe: string) => Promise<Result>,
): Promise<{ readonly result: Result; readonly readsEmbeddedFields: boolean }> {
  try {
    return { result: await run(sqlName(EMBEDDED_NAMES)), readsEmbeddedFields: true };
  } catch (error) {
    if (queryErrorOf(error)?.column !== EMBEDDED_NAMES) throw error;
    return { result: await run("''"), readsEmbeddedFields: false };
  }
}
