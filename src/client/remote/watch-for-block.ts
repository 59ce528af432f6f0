/** Reports the nodes that a running job waits for. */

import type { Note } from "../../job/note.js";
import type { RoamingClient } from "./roaming-client.js";

/** Most jobs end sooner, and so cost no request. */
const POLL_MS = 2_000;

/** Calls `onBlocked` whenever the job begins to wait for other nodes. Returns a function that stops the polling. */
export function watchForBlock(
  client: Pick<RoamingClient, "status">,
  jobId: string,
  onBlocked: (note: Note) => void,
): () => void {
  let lastText: string | undefined;
  let isStopped = false;
  const timer = setTimeout(async () => {
    // The call that waits for the result reports any failure.
    const status = await client.status(jobId).catch(() => undefined);
    if (isStopped) return;
    const note = status?.typedNotes.find(({ code }) => code === "waiting-for-nodes");
    if (note !== undefined && note.text !== lastText) onBlocked(note);
    lastText = note?.text;
    timer.refresh();
  }, POLL_MS).unref();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
