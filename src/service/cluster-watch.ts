/** Polls the member list, so that requests can fail over to any node and the pages can show what has changed. */

import { setTimeout } from "node:timers/promises";
import { withNode } from "../client/remote/connect.js";
import type { ListedCluster } from "../client/remote/node-client.js";
import { isSocketAddress } from "../transport/grpc/node-address.js";
import type { ListedMember } from "../wire/wire-cluster.js";
import { failureOf } from "./failure.js";

const POLL_INTERVAL_MS = 2_000;
const MAX_CHANGES = 20;
/** A node that takes this long to list the members is short of CPU, and another one serves requests better. */
const SLOW_POLL_MS = 2_000;

export interface ClusterView {
  /** gRPC addresses, starting with the one in use. */
  readonly addresses: readonly string[];
  /** The name of the node in use. Empty until one has responded. */
  readonly node: string;
  readonly members: readonly ListedMember[];
  /** What this console has observed since it started, newest first. */
  readonly changes: readonly MemberChange[];
  /** The node that was in use until it stopped responding. Absent once it is back. */
  readonly lostNode?: string | undefined;
  /** Why no node responds. `members` is then out of date. */
  readonly problem?: string | undefined;
  /**
   * Set with `problem`. `refused`: the nodes no longer accept the user. `own-node`: the console can use only `node`, so the
   * others may be up. `all-nodes`: it has tried every node.
   */
  readonly cause?: "refused" | "own-node" | "all-nodes" | undefined;
}

interface MemberChange {
  readonly atMs: number;
  readonly node: string;
  readonly text: string;
}

const CHANGE_TEXTS = { alive: "is back", suspect: "stopped responding", dead: "is down", left: "left the cluster" };

export class ClusterWatch {
  view: ClusterView;
  /** A node's message that the certificate was revoked or has expired. */
  refusal: string | undefined;
  readonly #given: readonly string[];
  /** The name of the node that was in use before the current one. */
  #previous = "";

  /** `node` has addresses separated by commas. */
  constructor(node: string) {
    this.#given = node.split(",").map((address) => address.trim());
    this.view = { addresses: this.#given, node: "", members: [], changes: [] };
  }

  /** Fetches the first member list. Throws a `CommandError` if no node responds. */
  async start(): Promise<void> {
    await withNode(this.#given.join(), async (client) => this.#update(await client.cluster(), client.address));
  }

  /** Keeps the view current. `goesOn` is asked after each poll. */
  async watch(goesOn = (): boolean => true): Promise<void> {
    for (;;) {
      let hasResponded = false;
      try {
        const end = await withNode(this.view.addresses.join(), async (client) => {
          for (;;) {
            const startedMs = performance.now();
            this.#update(await client.cluster(), client.address);
            const isSlow = performance.now() - startedMs > SLOW_POLL_MS;
            hasResponded = true;
            if (!goesOn()) return "ended";
            // The user of an admin socket may have no certificate for the other nodes.
            if (isSlow && !isSocketAddress(client.address) && this.view.addresses.length > 1) return "slow";
            await setTimeout(POLL_INTERVAL_MS);
          }
        });
        if (end === "ended") return;
        const { addresses } = this.view;
        this.view = { ...this.view, addresses: [...addresses.slice(1), ...addresses.slice(0, 1)] };
      } catch (error) {
        // The next connection uses the current certificate, which may have been renewed.
        if (hasResponded) continue;
        const cause = error instanceof Error ? error.cause : undefined;
        const isRefused = cause instanceof Error && "reason" in cause && cause.reason === "CERTIFICATE_ENDED";
        this.refusal = isRefused ? cause.message : undefined;
        this.view = { ...this.view, problem: failureOf(error).message, cause: this.#causeOf(isRefused, error) };
        if (!goesOn()) return;
        await setTimeout(POLL_INTERVAL_MS);
      }
    }
  }

  /** The user of an admin socket may have no certificate for the other nodes. */
  #causeOf(isRefused: boolean, error: unknown): ClusterView["cause"] {
    if (isRefused || failureOf(error).code === "forbidden") return "refused";
    return isSocketAddress(this.view.addresses[0] ?? "") || this.view.addresses.length === 1 ? "own-node" : "all-nodes";
  }

  #update({ self, members }: ListedCluster, address: string): void {
    const before = this.view;
    const node = members.find(({ id }) => id === self)?.name ?? address;
    const alive = members.filter(({ state }) => state === "alive");
    const changes = before.node === "" ? [] : changesOf(before.members, members);
    // The previous node counts as lost only while the others agree that it is not alive.
    if (node !== before.node) this.#previous = before.node;
    const isLost = members.some(({ name, state }) => name === this.#previous && state !== "alive");
    this.view = {
      addresses: [...new Set([address, ...alive.map(({ grpc }) => grpc), ...this.#given])],
      node,
      members,
      changes: [...changes, ...before.changes].slice(0, MAX_CHANGES),
      lostNode: isLost ? this.#previous : undefined,
    };
  }
}

function changesOf(before: readonly ListedMember[], after: readonly ListedMember[]): readonly MemberChange[] {
  const atMs = Date.now();
  const states = new Map(before.map(({ id, state }) => [id, state]));
  const changed = after.flatMap(({ id, name, state, away }) => {
    if (states.get(id) === state) return [];
    return { atMs, node: name, text: !states.has(id) ? "joined" : away ? "shut down" : CHANGE_TEXTS[state] };
  });
  const ids = new Set(after.map(({ id }) => id));
  const removed = before.filter(({ id }) => !ids.has(id));
  return [...changed, ...removed.map(({ name }) => ({ atMs, node: name, text: CHANGE_TEXTS.left }))];
}
