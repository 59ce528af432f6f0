/** The exchange of a cluster with one member: a local query, or a restricted node. A node never calls itself. */

import type { Cancel } from "../../../ports/clock.js";
import type { Exchange } from "../../../ports/exchange.js";

/** Replies asynchronously, as a network does. */
function soon(reply: () => void): Cancel {
  const immediate = setImmediate(reply);
  return () => clearImmediate(immediate);
}

export const NO_PEERS: Exchange = {
  start: () => undefined,
  pull: ({ name }, _request, events) => soon(() => events.onFailure("unreachable", `there is no route to ${name}`)),
  replicate: (_to, _record, done) => soon(() => done("unreachable")),
  fetchRecord: (_from, _jobId, done) => soon(() => done("unreachable")),
  describe: (_from, _request, done) => soon(() => done("unreachable")),
  ask: (_holder, _request, events) => soon(() => events.reply("unreachable")),
};
