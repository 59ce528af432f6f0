import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import type { NodeId } from "../../../src/base/ids.js";
import { type Libp2pPeerNetwork, openPeerNetwork } from "../../../src/node/adapters/libp2p/peer-network.js";
import { temporaryIdentity } from "../../../src/transport/libp2p/identity.js";

/** A node that records its events, and lets a test wait for one. */
class Recorder {
  readonly events: string[] = [];
  readonly network: Libp2pPeerNetwork;
  readonly #waiting = new Set<() => void>();

  constructor(network: Libp2pPeerNetwork) {
    this.network = network;
    network.start({
      onConnected: (peer) => this.#add(`connected ${peer}`),
      onDisconnected: (peer) => this.#add(`disconnected ${peer}`),
      onDialFailed: (address) => this.#add(`dial failed ${address}`),
      onMessage: (from, message) => this.#add(`message ${from} ${text(message)}`),
      onGossip: (from, message) => this.#add(`gossip ${from} ${text(message)}`),
    });
  }

  #add(event: string): void {
    this.events.push(event);
    for (const wake of [...this.#waiting]) wake();
  }

  /** Resolves when the event has happened `times` times. */
  until(event: string, times = 1): Promise<void> {
    return new Promise((resolve) => {
      const look = () => {
        if (this.events.filter((happened) => happened === event).length < times) return;
        this.#waiting.delete(look);
        resolve();
      };
      this.#waiting.add(look);
      look();
    });
  }
}

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes).slice(0, 40);
const bytes = (message: string): Uint8Array => new TextEncoder().encode(message);

const opened: Libp2pPeerNetwork[] = [];

async function openNode(): Promise<Recorder> {
  const network = await openPeerNetwork(await temporaryIdentity(), "127.0.0.1:0");
  opened.push(network);
  return new Recorder(network);
}

afterEach(async () => {
  await Promise.all(opened.splice(0).map((network) => network.stop()));
});

async function connect(from: Recorder, to: Recorder): Promise<void> {
  from.network.dial(to.network.listen);
  await Promise.all([from.until(`connected ${to.network.self}`), to.until(`connected ${from.network.self}`)]);
}

test("Both ends of a dial see the connection and exchange messages in order", async () => {
  const left = await openNode();
  const right = await openNode();
  await connect(left, right);
  for (const word of ["one", "two", "three"]) left.network.send(right.network.self, bytes(word));
  right.network.send(left.network.self, bytes("back"));
  await right.until(`message ${left.network.self} three`);
  await left.until(`message ${right.network.self} back`);
  const words = right.events.filter((event) => event.startsWith("message")).map((event) => event.split(" ")[2]);
  expect(words).toEqual(["one", "two", "three"]);
});

test("Gossip is relayed through a third node, signed by its origin", async () => {
  const [left, middle, right] = [await openNode(), await openNode(), await openNode()];
  await connect(left, middle);
  await connect(right, middle);
  const publishUntilReceived = setInterval(() => left.network.publish(bytes(`news`)), 100);
  await right.until(`gossip ${left.network.self} news`).finally(() => clearInterval(publishUntilReceived));
  expect(left.events.filter((event) => event.startsWith("gossip"))).toEqual([]);
});

test("Publishing without peers and sending to unknown peers are dropped silently", async () => {
  const lone = await openNode();
  lone.network.publish(bytes("anyone?"));
  lone.network.send("12D3KooWGatU2DoDjxw4DYtUFH18rUBsAHcsEM6x2SvMwnsiFgFH" as NodeId, bytes("hello?"));
  expect(lone.events).toEqual([]);
});

test("An unanswered dial is reported with its address", async () => {
  const lone = await openNode();
  const gone = await openNode();
  await gone.network.stop();
  lone.network.dial(gone.network.listen);
  lone.network.dial("no-such-host.invalid:7400");
  await lone.until(`dial failed ${gone.network.listen}`);
  await lone.until("dial failed no-such-host.invalid:7400");
});

test("After a peer disconnects, a new connection carries messages again", async () => {
  const left = await openNode();
  const right = await openNode();
  await connect(left, right);
  left.network.send(right.network.self, bytes("before"));
  await right.until(`message ${left.network.self} before`);
  await right.network.stop();
  await left.until(`disconnected ${right.network.self}`);
  const next = await openNode();
  await connect(left, next);
  left.network.send(next.network.self, bytes("after"));
  await next.until(`message ${left.network.self} after`);
});

test("A message over the frame limit breaks the stream, not the node, and later messages arrive", async () => {
  const left = await openNode();
  const right = await openNode();
  await connect(left, right);
  left.network.send(right.network.self, new Uint8Array(300 * 1024));
  const repeat = setInterval(() => left.network.send(right.network.self, bytes("still here")), 50);
  await right.until(`message ${left.network.self} still here`).finally(() => clearInterval(repeat));
});

async function gossipUntilReceived(from: Recorder, to: Recorder, message: string): Promise<void> {
  const repeat = setInterval(() => from.network.publish(bytes(message)), 100);
  await to.until(`gossip ${from.network.self} ${message}`).finally(() => clearInterval(repeat));
}

test("Gossip flows among many peers that share one IP address", async () => {
  const hub = await openNode();
  const leaves: Recorder[] = [];
  while (leaves.length < 16) {
    const leaf = await openNode();
    await connect(leaf, hub);
    leaves.push(leaf);
  }
  // Gossipsub caches scores for one heartbeat, so move the clock past it.
  const { now } = Date;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + 2_500);
  onTestFinished(() => clock.mockRestore());
  for (const leaf of leaves) await gossipUntilReceived(hub, leaf, "from the hub");
  const last = leaves.at(-1) ?? expect.fail("no leaves");
  await gossipUntilReceived(last, hub, "from a leaf");
  expect(hub.events).toContain(`gossip ${last.network.self} from a leaf`);
});

test("A gossip message of the maximum size is delivered, and so are later ones", async () => {
  const [left, right] = [await openNode(), await openNode()];
  await connect(left, right);
  await gossipUntilReceived(left, right, "before");
  left.network.publish(bytes("x".repeat(64 * 1024)));
  await gossipUntilReceived(left, right, "after");
  expect(right.events).toContain(`gossip ${left.network.self} ${"x".repeat(40)}`);
});
