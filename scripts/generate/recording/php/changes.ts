/** The healthy runs of the PHP stack. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Change } from "../harness/stack.js";
import { deploy, NEXT_VERSION, type PhpSystem, ROLLOUT_PAUSE_MS } from "./php-system.js";

export const CHANGES: readonly Change<PhpSystem>[] = [
  { name: "healthy", apply: async () => undefined },
  { name: "healthy-proxy-reload", apply: async ({ proxy, instances }) => proxy.reload(instances) },
  {
    // The instances stay in the rotation, so the proxy may fail over.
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
    apply({ instances }) {
      const file = "app/Http/Controllers/CheckoutController.php";
      const edits = [{ file, from: "'Order placed'", to: "'Order confirmed and receipt queued'" }];
      return deploy(instances, { version: NEXT_VERSION, edits });
    },
  },
  {
    name: "healthy-migration",
    async apply({ database, instances }) {
      await database.execute("ALTER TABLE orders ADD COLUMN coupon text; CREATE INDEX ON reviews (product_id)");
      await deploy(instances, { version: NEXT_VERSION });
    },
  },
];
