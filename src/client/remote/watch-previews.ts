/** Fetches what a slow job has finished so far. */

import type { ResultTable } from "../../job/result.js";
import type { RoamingClient } from "./roaming-client.js";

/** Most jobs end sooner. A preview merges all finished partials, so the interval doubles. */
const FIRST_MS = 2_000;
const MAX_MS = 16_000;

/** Calls `onPreview` whenever more of the job has finished. Returns a function that stops the polling. */
export function watchPreviews(
  client: Pick<RoamingClient, "result">,
  jobId: string,
  onPreview: (table: ResultTable) => void,
): () => void {
  let shownBytes = 0;
  let timer: NodeJS.Timeout | undefined;
  const fetchAfter = (delayMs: number): void => {
    timer = setTimeout(async () => {
      // The call that waits for the result reports any failure.
      const preview = await client.result(jobId, true).catch(() => undefined);
      if (timer === undefined) return;
      if (preview?.status.state === "RUNNING" && preview.status.bytesDone > shownBytes) {
        shownBytes = preview.status.bytesDone;
        onPreview(preview.table);
      }
      fetchAfter(Math.min(2 * delayMs, MAX_MS));
    }, delayMs).unref();
  };
  fetchAfter(FIRST_MS);
  return () => {
    clearTimeout(timer);
    timer = undefined;
  };
}
