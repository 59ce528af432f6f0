import { ClusterService, type GetHealthResponse } from "../../generated/logmr/v1/cluster.js";
import type { RoamingClient } from "./roaming-client.js";

/** Calls `Cluster/GetHealth`. `within` narrows the user's rights. */
export function requestHealth(
  client: RoamingClient,
  within: readonly string[] | undefined,
): Promise<GetHealthResponse> {
  const request = { within: within && { entries: [...within] }, thisNodeOnly: false, probe: [] };
  return client.call(ClusterService.getHealth, request);
}
