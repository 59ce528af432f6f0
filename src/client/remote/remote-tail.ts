/** Follows a cluster's sources through any of its nodes, and resumes at another node when the stream breaks. */

import { setTimeout } from "node:timers/promises";
import type { FollowRequest, FollowResponse, TailQuery } from "../../generated/logmr/v1/tail.js";
import { Cursors } from "../../tail/cursors.js";
import type { FollowEvents } from "../query-client.js";
import { clusterFormat } from "./cluster-format.js";
import { withNode } from "./connect.js";
import { NodeClientError } from "./node-client.js";

const RETRY_MS = 500;

/** Runs until the process exits. Once it has started, it waits for unreachable nodes indefinitely. */
export function tailCluster(node: string, query: TailQuery, events: FollowEvents): Promise<void> {
  const cursors = new Cursors();
  let { format } = query;
  let startedAtMs: number | undefined;
  const requests = (): readonly FollowRequest[] => [
    {
      query: { ...query, format },
      cursor: undefined,
      ageMs: startedAtMs === undefined ? undefined : performance.now() - startedAtMs,
    },
    ...cursors.all.map((cursor) => ({ query: undefined, cursor })),
  ];
  const onResponse = (response: FollowResponse): Promise<void> => {
    startedAtMs ??= performance.now();
    if (response.part?.$case === "batch") cursors.apply(response.part.value);
    return events.onResponse(response);
  };
  return withNode(node, async (client) => {
    format = await clusterFormat(format);
    for (;;) {
      try {
        await client.tail(requests, onResponse);
      } catch (error) {
        const isTransient = error instanceof NodeClientError && ["unreachable", "unavailable"].includes(error.code);
        if (!isTransient || startedAtMs === undefined) throw error;
        await events.onDisconnected();
      }
      await setTimeout(RETRY_MS);
    }
  });
}
