import { withNode } from "../../client/remote/connect.js";
import type { ListedCluster } from "../../client/remote/node-client.js";
import { jsonRoute } from "../../service/route.js";
import { nodeOf } from "../../service/scope.js";

/** Each node needs a connection of its own. */
const MAX_NODES = 32;

export type NodeUsage = NonNullable<ListedCluster["usage"]> & { readonly id: string };

export const usageRoute = jsonRoute({
  name: "usage",
  summary: "List the uptime, scanned bytes and free disk space of the nodes that respond.",
  body: {},
  async run(_body, scope): Promise<readonly NodeUsage[]> {
    const alive =
      scope.cluster?.members.filter(({ state, restricted }) => state === "alive" && !restricted).slice(0, MAX_NODES) ??
      [];
    // Local access reaches only its own node, and only at the address that the console was started with.
    const addresses = alive.length === 0 ? [] : [nodeOf(scope), ...alive.map(({ grpc }) => grpc)];
    const responses = await Promise.allSettled(addresses.map((node) => withNode(node, (client) => client.cluster())));
    const usages = responses.flatMap((response) =>
      response.status === "fulfilled" && response.value.usage !== undefined
        ? { ...response.value.usage, id: response.value.self }
        : [],
    );
    return [...new Map(usages.map((usage) => [usage.id, usage])).values()];
  },
});
