/** The healthy runs of the Node.js stack. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Change } from "../harness/stack.js";
import { deploy, NEXT_VERSION, type NodeSystem, ROLLOUT_PAUSE_MS } from "./node-system.js";

export const CHANGES: readonly Change<NodeSystem>[] = [
  { name: "healthy", apply: async () => undefined },
  { name: "healthy-proxy-reload", apply: async ({ proxy, instances }) => proxy.reload(instances) },
  {
    // The instances stay in the rotation, so the proxy retries some requests.
    name: "healthy-restart",
    async apply({ instances }) {
      for (const instance of instances) {
        await instance.restart();
        await sleep(3 * ROLLOUT_PAUSE_MS);
      }
    },
  },
  {
    // The release logs a new message.
    name: "healthy-new-version",
    async apply(system) {
      await system.database.execute("ALTER TABLE shop.orders ADD COLUMN coupon VARCHAR(20)");
      const edits = [{ file: "checkout.cjs", from: '"Order placed"', to: '"Order confirmed and receipt queued"' }];
      await deploy(system, { version: NEXT_VERSION, edits });
    },
  },
];
