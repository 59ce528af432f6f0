/** Polls a job while another call waits for its result. That call reports any failure. */

import type { Note } from "../../job/note.js";
import type { ResultTable } from "../../job/result.js";
import type { RoamingClient } from "./roaming-client.js";

/** Most jobs end sooner, and so cost no request. */
const FIRST_MS = 2_000;
/** A preview merges all finished partials, so its interval doubles up to this limit. */
const MAX_PREVIEW_MS = 16_000;

/** Passes on what `fetch` returns, or undefined if it fails. Returns a function that stops the polling. */
function poll<Value>(fetch: () => Promise<Value>, maxMs: number, use: (value: Value | undefined) => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const fetchAfter = (delayMs: number): void => {
    timer = setTimeout(async () => {
      const value = await fetch().catch(() => undefined);
      if (timer === undefined) return;
      use(value);
      fetchAfter(Math.min(2 * delayMs, maxMs));
    }, delayMs).unref();
  };
  fetchAfter(FIRST_MS);
  return () => {
    clearTimeout(timer);
    timer = undefined;
  };
}

/** Calls `onBlocked` whenever the job begins to wait for other nodes. Returns a function that stops the polling. */
export function watchForBlock(
  client: Pick<RoamingClient, "status">,
  jobId: string,
  onBlocked: (note: Note) => void,
): () => void {
  let lastText: string | undefined;
  const fetch = () => client.status(jobId);
  return poll(fetch, FIRST_MS, (status) => {
    const note = status?.typedNotes.find(({ code }) => code === "waiting-for-nodes");
    if (note !== undefined && note.text !== lastText) onBlocked(note);
    lastText = note?.text;
  });
}

/** Calls `onPreview` whenever more of the job has finished. Returns a function that stops the polling. */
export function watchPreviews(
  client: Pick<RoamingClient, "result">,
  jobId: string,
  onPreview: (table: ResultTable) => void,
): () => void {
  let shownBytes = 0;
  const fetch = () => client.result(jobId, true);
  return poll(fetch, MAX_PREVIEW_MS, (preview) => {
    if (preview?.status.state !== "RUNNING" || preview.status.bytesDone <= shownBytes) return;
    shownBytes = preview.status.bytesDone;
    onPreview(preview.table);
  });
}
