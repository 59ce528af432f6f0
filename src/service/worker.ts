/** A worker process of the console or the MCP server. It can read only their inputs. */

import { assert } from "../base/assert.js";
import { useCountriesOf } from "../client/local/own-countries.js";
import { actAs } from "../client/remote/acting.js";
import { platform } from "../runtime/platform.js";
import { holdsTemporaryFiles, rememberFormats } from "../sources/local/file-source.js";
import { confine } from "../sources/model/confinement.js";
import { failureOf } from "./failure.js";
import type { Reply, Route } from "./route.js";
import { confinementOf } from "./scope.js";
import type { Assignment, FromWorker, ToWorker } from "./worker-messages.js";

/** WebAssembly memory never shrinks, so a worker that has grown beyond this is replaced. */
const MAX_IDLE_BYTES = 300 * 2 ** 20;

const send = (message: FromWorker): void => void process.send?.(message, undefined, undefined, () => undefined);

/** Serves requests until the server exits or interrupts this process. */
export async function serveRequests(routes: readonly Route[]): Promise<void> {
  rememberFormats();
  // SIGINT lets a running query cancel its job.
  process.once("disconnect", platform.interruptSelf);
  const unacknowledged: (() => void)[] = [];
  let current: AbortController | undefined;
  process.on("message", async (message: ToWorker) => {
    if (message === "written") return unacknowledged.shift()?.();
    if (message === "cancel") return current?.abort();
    const assignment = JSON.parse(message.assignment) as Assignment;
    const controller = new AbortController();
    current = controller;
    let hasEnded = false;
    const reply: Reply = {
      start: (output, headers = {}) => send({ kind: "start", output, headers }),
      async write(text) {
        // Work that outlives its request must not write into the next response.
        if (hasEnded) return;
        send({ kind: "write", text });
        await new Promise<void>((resolve) => unacknowledged.push(resolve));
      },
    };
    const failure = await run(routes, assignment, reply, controller.signal).then(() => undefined, failureOf);
    hasEnded = true;
    controller.abort();
    // Any failure other than a mistake in the request may have left work running, which only a cluster can cancel.
    const isClean = failure === undefined || failure.status === 400 || assignment.scope.cluster !== undefined;
    send({
      kind: "end",
      failure,
      isReusable: isClean && !holdsTemporaryFiles() && process.memoryUsage.rss() < MAX_IDLE_BYTES,
    });
  });
  // The client is loaded while the worker is still idle.
  if (process.argv.includes("local")) await import("../client/local/local-client.js");
  else await import("../client/remote/remote-client.js");
}

async function run(routes: readonly Route[], assignment: Assignment, reply: Reply, signal: AbortSignal): Promise<void> {
  const { name, json, scope, isAdmitted = false } = assignment;
  confine(confinementOf(scope));
  useCountriesOf(scope.countries);
  const route = routes.find((candidate) => candidate.name === name);
  assert(route !== undefined, `unknown route ${name}`);
  const caller = { signal, omitsLateNodes: route.omitsLateNodes, isAdmitted };
  await actAs(scope.person ?? "self", () => route.handle(json, { ...scope, caller, isInWorker: true }, reply));
}
