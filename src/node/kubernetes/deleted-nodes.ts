/** Retires the members whose Kubernetes nodes were deleted. A machine that is only down is still required by queries. */

import type { NodeId } from "../../base/ids.js";
import { messageOf } from "../../base/message-of.js";
import { isFull, type Member } from "../../cluster/member.js";
import type { Log } from "../../ports/log.js";
import type { NodeService } from "../node-service.js";
import type { KubernetesApi } from "./kubernetes-api.js";

/** Only this many members query the API, however large the cluster is. */
const CHECKERS = 3;

export interface DeletedNodesOptions {
  readonly api: Pick<KubernetesApi, "hasNode">;
  readonly node: Pick<NodeService, "view" | "retire">;
  readonly log: Log;
  /** How long a Kubernetes node must be missing. A kubelet that still runs may register it again. */
  readonly retireAfterMs: number;
}

export class DeletedNodes {
  readonly #options: DeletedNodesOptions;
  /** When the API first reported each dead member's Kubernetes node as missing. */
  #missingSinceMs: ReadonlyMap<NodeId, number> = new Map();
  #hasWarned = false;

  constructor(options: DeletedNodesOptions) {
    this.#options = options;
  }

  /** Call it periodically, with a monotonic time. Never rejects. */
  async check(nowMs: number): Promise<void> {
    const { api, node, log, retireAfterMs } = this.#options;
    const missingSinceMs = new Map<NodeId, number>();
    try {
      for (const { id, name, kubernetes } of this.#suspects()) {
        if (kubernetes === undefined || (await api.hasNode(kubernetes.node))) continue;
        const sinceMs = this.#missingSinceMs.get(id) ?? nowMs;
        missingSinceMs.set(id, sinceMs);
        if (nowMs - sinceMs < retireAfterMs || !this.#suspects().some((member) => member.id === id)) continue;
        log.warn({ member: name }, "Retiring a member whose Kubernetes node was deleted");
        node.retire(id, () => undefined);
      }
      this.#missingSinceMs = missingSinceMs;
      this.#hasWarned = false;
    } catch (error) {
      const message = "Cannot check whether the Kubernetes nodes of dead members were deleted; retrying";
      if (!this.#hasWarned) log.warn({ reason: messageOf(error) }, message);
      this.#hasWarned = true;
    }
  }

  /** Returns the dead members of the same Kubernetes cluster, if this member is one of those that check them. */
  #suspects(): readonly Member[] {
    const { self, members } = this.#options.node.view();
    const cluster = members.find(({ id }) => id === self)?.kubernetes?.cluster;
    const peers = members.filter(({ kubernetes }) => cluster !== undefined && kubernetes?.cluster === cluster);
    const checkers = peers.filter((member) => member.state === "alive" && isFull(member)).slice(0, CHECKERS);
    return checkers.some(({ id }) => id === self) ? peers.filter(({ state }) => state === "dead") : [];
  }
}
