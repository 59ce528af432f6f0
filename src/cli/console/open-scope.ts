/** Checks the inputs of `logmr ui` and `logmr mcp`, which serve requests about them until they are stopped. */

import { usageError } from "../../client/exit-codes.js";
import { nodeFor } from "../../client/open-client.js";
import { defaultNode } from "../../client/remote/default-node.js";
import { type ClusterView, ClusterWatch } from "../../service/cluster-watch.js";
import type { Scope } from "../../service/scope.js";
import { stateOfInputs } from "../../sources/local/inputs.js";
import { isUrl } from "../../sources/model/object-url.js";
import { noteLocalFlags } from "../options/local-flags.js";
import type { QueryFlags } from "../options/query-options.js";

export type ScopeFlags = Pick<QueryFlags, "node" | "format" | "countries" | "threads" | "memory"> &
  Pick<Scope, "dashboards" | "mask">;

const UNSEEN: ClusterView = { addresses: [], node: "", members: [], changes: [] };

/**
 * Fails early if the inputs cannot be read. Returns a function that gives the current scope. Its first call starts
 * watching the cluster, which keeps the process alive. Without `hasOwnRights`, only the people who sign in can reach the cluster.
 */
export async function openScope(
  command: Scope["command"],
  inputs: readonly string[],
  flags: ScopeFlags,
  hasOwnRights = true,
): Promise<() => Scope> {
  const { format, threads, memory: memoryBytes, dashboards, mask } = flags;
  const watch = hasOwnRights ? await checkInputs(inputs, flags) : undefined;
  if (watch !== undefined || !hasOwnRights) noteLocalFlags(flags);
  const countries = flags.countries ?? (process.env.LOGMR_COUNTRIES || undefined);
  let isWatching = false;
  return () => {
    if (!isWatching) void watch?.watch();
    isWatching = true;
    return {
      command,
      inputs,
      format,
      mask,
      threads,
      memoryBytes,
      countries,
      dashboards,
      cluster: hasOwnRights ? watch?.view : UNSEEN,
    };
  };
}

/** Returns the watch of the cluster, or undefined for local files. */
async function checkInputs(inputs: readonly string[], flags: ScopeFlags): Promise<ClusterWatch | undefined> {
  if (inputs.includes("-")) {
    throw usageError("the server rereads its inputs, so it cannot read standard input; name files");
  }
  const node = inputs.length === 0 ? (flags.node ?? defaultNode()) : await nodeFor({ inputs, node: flags.node });
  if (node !== undefined) {
    const watch = new ClusterWatch(node);
    await watch.start();
    return watch;
  }
  if (inputs.length === 0) throw usageError("no input; name files or directories, such as /var/log, or pass --node");
  const { checkInput } = await import("../../client/local/local-tail.js");
  for (const input of inputs) if (!isUrl(input)) checkInput(input);
  await stateOfInputs(inputs.filter(isUrl));
  return undefined;
}
