/** What `dist/bin/client.js` is bundled from: the client, without its scanning threads. */

import { keepAhead, type ThreadsAhead } from "../../runtime/thread-ahead.js";
import { runClient } from "../logmr.js";

export { answerCaller } from "../../client/library/answer-caller.js";
export { runEmbedded } from "../../client/local/embedded.js";
export { keepAhead };

/** What else a command may have to put away after its answer, such as files and threads, is done by then. */
const LINGER_MS = 1_000;

/**
 * Runs the command of this process to its end; `process.exitCode` says how it went. `ahead` are threads that were
 * started while this was loaded.
 */
export async function runCommand(ahead?: ThreadsAhead): Promise<void> {
  if (ahead !== undefined) keepAhead(ahead);
  await runClient(process.argv.slice(2));
  // A connection that is being made keeps the process for two minutes where packets are dropped. All output is written by now.
  setTimeout(() => process.exit(), LINGER_MS).unref();
}
