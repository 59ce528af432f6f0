import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type NodeId, nodeId } from "../../../../src/base/ids.js";
import { FirstSeen } from "../../../../src/node/security/first-seen.js";
import { RevocationList } from "../../../../src/node/security/revocation-list.js";
import { Revocations } from "../../../../src/node/security/revocations.js";
import type { PeerNetwork, PeerNetworkHandlers } from "../../../../src/ports/peer-network.js";
import { removeDirectory, temporaryDirectory } from "../../../support/directories.js";

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory("ended");
});
afterEach(() => removeDirectory(directory));

/** Nodes with manually controlled links and instant delivery. */
class Cluster {
  readonly #handlers = new Map<NodeId, PeerNetworkHandlers>();
  readonly #links = new Set<string>();
  /** Unexpected messages that any node received. */
  readonly passedOn: unknown[] = [];

  add(name: string): { readonly ended: RevocationList; readonly revocations: Revocations } {
    const self = nodeId(name);
    const network: PeerNetwork = {
      self,
      start: (handlers) => void this.#handlers.set(self, handlers),
      dial: () => undefined,
      hangUp: () => undefined,
      send: (to, message) => {
        if (this.#links.has(`${self} ${to}`)) this.#handlers.get(to)?.onMessage(self, message);
      },
      publish: () => undefined,
    };
    const ended = new RevocationList(join(directory, name), "issuer");
    // Unresponsive nodes are awaited until the test fires the timeout.
    const revocations = new Revocations(
      { revocationList: ended, users: new FirstSeen(join(directory, `${name}-users`)) },
      network,
      {
        setTimer: () => () => undefined,
      },
    );
    revocations.network.start({
      onConnected: () => undefined,
      onDisconnected: () => undefined,
      onDialFailed: () => undefined,
      onMessage: (_from, message) => void this.passedOn.push(message),
      onGossip: () => undefined,
    });
    return { ended, revocations };
  }

  connect(left: string, right: string): void {
    for (const [from, to] of [[left, right] as const, [right, left] as const]) this.#links.add(`${from} ${to}`);
    this.#handlers.get(nodeId(left))?.onConnected(nodeId(right));
    this.#handlers.get(nodeId(right))?.onConnected(nodeId(left));
  }

  say(to: string, message: Uint8Array): void {
    this.#handlers.get(nodeId(to))?.onMessage(nodeId("stranger"), message);
  }
}

test("Connected nodes confirm at once, and a disconnected one catches up when it returns", async () => {
  const cluster = new Cluster();
  const [a, b, c] = [cluster.add("a"), cluster.add("b"), cluster.add("c")];
  cluster.connect("a", "b");
  expect([...(await a.revocations.revoke("ada")).acknowledgedBy]).toEqual(["b"]);
  expect([a, b, c].map(({ ended }) => ended.countOf("ada"))).toEqual([1, 1, 0]);
  cluster.connect("b", "c");
  expect(c.ended.countOf("ada")).toBe(1);
  expect(cluster.passedOn).toEqual([]);
});

test("A name revoked on both sides of a partition stays revoked on both, and counts never decrease", () => {
  const cluster = new Cluster();
  const [a, b] = [cluster.add("a"), cluster.add("b")];
  a.ended.revoke("ada");
  a.ended.revoke("ada");
  b.ended.revoke("ada");
  b.ended.revoke("bob");
  cluster.connect("a", "b");
  for (const { ended } of [a, b]) expect(ended.counts).toEqual({ ada: 2, bob: 1 });
});

test.each(["", "{", "null", '{"counts":{"ada":"9"}}', '{"counts":null}'])("%j changes nothing", (text) => {
  const cluster = new Cluster();
  const { ended } = cluster.add("a");
  cluster.say("a", Buffer.concat([Buffer.from([5]), Buffer.from(text)]));
  expect(ended.counts).toEqual({});
});
