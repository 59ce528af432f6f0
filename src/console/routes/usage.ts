import { withNode } from "../../client/remote/connect.js";
import type { ListedCluster } from "../../client/remote/node-client.js";
import { jsonRoute } from "../../service/route.js";

/** Each node needs a connection of its own. */
const MAX_NODES = 32;

export type NodeUsage = NonNullable<ListedCluster["usage"]> & { readonly id: string };

export const usageRoute = jsonRoute({
  name: "usage",
  summary: "List the uptime, scanned bytes and free disk space of the nodes that respond.",
  body: {},
  async run(_body, { cluster }): Promise<readonly NodeUsage[]> {
    const alive = cluster?.members.filter(({ state }) => state === "alive").slice(0, MAX_NODES) ?? [];
    const responses = await Promise.allSettled(alive.map(({ grpc }) => withNode(grpc, (client) => client.cluster())));
    return responses.flatMap((response) =>
      response.status === "fulfilled" && response.value.usage !== undefined
        ? { ...response.value.usage, id: response.value.self }
        : [],
    );
  },
});
