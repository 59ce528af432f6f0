/** Runs a node, and restarts it within the process whenever its machine gets another address. */

import { messageOf } from "../base/message-of.js";
import type { Retirement } from "../cluster/member.js";
import type { Log } from "../ports/log.js";
import { addressChange } from "./address-watch.js";
import type { NodeConfig } from "./settings/config.js";
import type { Listeners } from "./settings/listeners.js";
import { type RunningNode, startNode } from "./start-node.js";

const STOP_TIMEOUT_MS = 30_000;

/** Like {@link startNode}. `self` has the first addresses. `onUnusable` is also called if a restart fails. */
export async function startMovableNode(
  config: NodeConfig,
  listeners: Listeners,
  log: Log,
  onUnusable: (error: unknown) => void,
): Promise<RunningNode> {
  let node = await startNode(config, listeners, log, onUnusable);
  if (config.restricted) return node;
  let current: NodeConfig = { ...config, newIdentity: false };
  let restarting: Promise<void> | undefined;
  let isStopping = false;
  const restart = async (bound: Listeners): Promise<void> => {
    log.warn({ listen: node.self.listen }, "The machine's address has changed; restarting on the new one");
    const timer = setTimeout(() => onUnusable(new Error("cannot restart: the shutdown timed out")), STOP_TIMEOUT_MS);
    await node.stop();
    clearTimeout(timer);
    node = await startNode(current, bound, log, onUnusable);
    const { id, name, listen, grpc, http } = node.self;
    log.info({ id, name, listen, grpc, http }, "The node is ready");
  };
  const follow = async (onRetired: (retirement: Retirement) => void): Promise<void> => {
    for (let bound: Listeners | undefined = listeners; ; ) {
      void node.retired.then(onRetired);
      bound = await addressChange(config, { bound, shown: node.self }, log).catch((error: unknown) => {
        // Some sandboxes forbid listing the interfaces.
        log.warn({ reason: messageOf(error) }, "Cannot watch the machine's address");
        return undefined;
      });
      if (bound === undefined || isStopping) return;
      restarting = restart(bound);
      await restarting;
      restarting = undefined;
    }
  };
  return {
    ...node,
    retired: new Promise((resolve) => void follow(resolve).catch(onUnusable)),
    stop: async () => {
      isStopping = true;
      await restarting;
      await node.stop();
    },
    reload: ({ sources, followLinks, keep, metricsFile }) => {
      if (restarting !== undefined) throw new Error("the node is restarting on a new address; reload it again");
      node.reload({ sources, followLinks, keep, metricsFile });
      current = { ...current, sources, followLinks, keep, metricsFile };
    },
  };
}
