import { describe, expect, test } from "vitest";
import { type NodeId, nodeId } from "../../../src/base/ids.js";
import { blockedPortsOf, type Member, type Obstacle, type View } from "../../../src/cluster/member.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import type { BlockedPort, PortProblem } from "../../../src/cluster/reachability/blocked-port.js";
import { Reachability, type ReachInput } from "../../../src/cluster/reachability/reachability.js";
import { RandomStream } from "../../support/random-stream.js";

const TICK_MS = 250;

const memberOf = (id: NodeId): Member => ({
  id,
  name: id,
  incarnation: 1,
  listen: `${id}:7400`,
  grpc: `${id}:7401`,
  http: `${id}:7402`,
  threads: 1,
  zone: "",
  sources: [],
  protocolVersion: 3,
  semanticsVersion: 1,
  state: "alive",
});

/** Nodes whose checks and messages are instantaneous. */
class Cluster {
  readonly #ids: readonly NodeId[];
  readonly #cores: ReadonlyMap<NodeId, Reachability>;
  readonly #random = new RandomStream(7, "reachability");
  readonly said = new Map<NodeId, readonly BlockedPort[]>();
  problemOf: (from: NodeId, to: NodeId) => string | undefined = () => undefined;
  checks = 0;
  nowMs = 0;

  constructor(nodes: number) {
    this.#ids = Array.from({ length: nodes }, (_, index) => nodeId(`n${index}`));
    this.#cores = new Map(this.#ids.map((id) => [id, new Reachability(id, protocolWith())]));
    for (const self of this.#ids) this.#take(self, { kind: "view", view: this.#viewOf(self) });
  }

  #viewOf(self: NodeId): View {
    const members = this.#ids.map((id) => ({ ...memberOf(id), blocked: this.said.get(id) ?? [] }));
    return { self, members };
  }

  /** Delivers every member's record to all nodes. */
  publishRecords(): void {
    for (const self of this.#ids) this.#take(self, { kind: "view", view: this.#viewOf(self) });
  }

  /** Reports a failed call from one node to another. */
  miss(from: NodeId, member: NodeId): void {
    this.#take(from, { kind: "missed", member });
  }

  relayFor(from: NodeId, member: NodeId): NodeId | undefined {
    return this.#cores.get(from)?.relayFor(member)?.id;
  }

  run(ms: number): void {
    const endMs = this.nowMs + ms;
    for (; this.nowMs < endMs; this.nowMs += TICK_MS) for (const id of this.#ids) this.#take(id, { kind: "tick" });
  }

  #take(self: NodeId, input: ReachInput): void {
    for (const effect of this.#cores.get(self)?.step(this.nowMs, this.#random.next(), input) ?? []) {
      switch (effect.kind) {
        case "check": {
          this.checks += 1;
          const { id, grpc } = effect.member;
          const why = this.problemOf(self, id);
          const problem: PortProblem | undefined = why === undefined ? undefined : { port: "gRPC", address: grpc, why };
          this.#take(self, { kind: "checked", member: id, problem });
          break;
        }
        case "send":
          this.#take(effect.to, { kind: "message", from: self, message: effect.message });
          break;
        case "blocked":
          this.said.set(self, effect.ports);
          break;
      }
    }
  }
}

const N0 = nodeId("n0");

describe("A port that others cannot reach", () => {
  test("is reported by its own node within 30 s, with all members that cannot reach it", () => {
    const cluster = new Cluster(5);
    cluster.run(60_000);
    expect([...cluster.said]).toEqual([]);
    cluster.problemOf = (_from, to) => (to === N0 ? "timeout" : undefined);
    cluster.run(30_000);
    expect([...cluster.said.keys()]).toEqual([N0]);
    expect(cluster.said.get(N0)).toMatchObject([{ port: "gRPC", address: "n0:7401", why: "timeout" }]);
    cluster.run(60_000);
    expect(cluster.said.get(N0)?.[0]?.from).toEqual(["n1", "n2", "n3", "n4"]);
  });

  test("is no longer reported once all can reach it", () => {
    const cluster = new Cluster(4);
    cluster.problemOf = (_from, to) => (to === N0 ? "refused" : undefined);
    cluster.run(60_000);
    expect(cluster.said.get(N0)).toHaveLength(1);
    cluster.problemOf = () => undefined;
    cluster.run(15_000);
    expect(cluster.said.get(N0)).toEqual([]);
  });

  test("lists only the members that are blocked", () => {
    const cluster = new Cluster(4);
    cluster.problemOf = (from, to) => (to === N0 && from === "n2" ? "timeout" : undefined);
    cluster.run(90_000);
    expect(cluster.said.get(N0)).toEqual([{ port: "gRPC", address: "n0:7401", why: "timeout", from: ["n2"] }]);
  });

  test("is forgotten when the reporting node is gone", () => {
    const core = new Reachability(N0, protocolWith());
    const message = { kind: "unreached", port: "gRPC", address: "n0:7401", why: "timeout" } as const;
    core.step(0, 0.5, { kind: "message", from: nodeId("n1"), message });
    expect(core.step(60_000, 0.5, { kind: "tick" })).toContainEqual({ kind: "blocked", ports: [] });
  });
});

test("A member that fails a call is checked at once, and a relay to it is found soon", () => {
  const cluster = new Cluster(4);
  cluster.run(60_000);
  const [from, to] = [nodeId("n2"), N0];
  cluster.problemOf = (requester, requested) => (requester === from && requested === to ? "timeout" : undefined);
  cluster.miss(from, to);
  cluster.run(TICK_MS);
  expect(["n1", "n3"]).toContain(cluster.relayFor(from, to));
  cluster.problemOf = (_from, requested) => (requested === to ? "timeout" : undefined);
  cluster.run(60_000);
  cluster.publishRecords();
  expect(cluster.relayFor(from, to)).toBeUndefined();
});

describe("A relay", () => {
  const [target, current] = [memberOf(nodeId("target")), memberOf(nodeId("current"))];
  const problem = { port: "gRPC", address: target.grpc, why: "timeout" } as const;
  const relayed = (calls: Obstacle["calls"]) => [
    { kind: "obstacles", obstacles: new Map([[target.id, { problem, relay: current, calls }]]) },
  ];

  function blockedNode() {
    const core = new Reachability(N0, protocolWith());
    core.step(0, 0.5, { kind: "view", view: { self: N0, members: [memberOf(N0), target, current] } });
    return {
      fail: (isConnected: boolean) => core.step(0, 0.5, { kind: "checked", member: target.id, problem, isConnected }),
      /** This node reaches the member, which then reports that it reaches the target. */
      hear: ({ id }: Member) => [
        ...core.step(0, 0.5, { kind: "checked", member: id, problem: undefined }),
        ...core.step(0, 0.5, { kind: "message", from: id, message: { kind: "reaches", target: target.id } }),
      ],
    };
  }

  test("carries new connections while an established one still works", () => {
    const { fail, hear } = blockedNode();
    fail(true);
    expect(hear(current)).toEqual(relayed("working"));
    expect(fail(false).slice(-1)).toEqual(relayed("failing"));
  });

  test("does not hide a lasting problem that the member cannot be told about", () => {
    const listed = (calls: Obstacle["calls"], member: Member) =>
      blockedPortsOf(
        { self: N0, members: [member], obstacles: new Map([[target.id, { problem, relay: current, calls }]]) },
        member,
      );
    const blocked = [{ ...problem, from: [N0] }];
    expect(listed("blocked", target)).toEqual(blocked);
    expect(listed("blocked", { ...target, blocked })).toEqual(blocked);
    expect(listed("failing", target)).toEqual([]);
    expect(listed("blocked", { ...target, state: "suspect" })).toEqual([]);
  });
});

describe("After a first failed check", () => {
  const [target, ...others] = ["target", "a", "b", "c", "d"].map((id) => nodeId(id)) as [NodeId, ...NodeId[]];

  /** Returns a node that has checked all members, and then finds that the target's port fails. */
  function failedNode(why: string) {
    const core = new Reachability(N0, protocolWith());
    const step = (input: ReachInput) => core.step(0, 0.5, input);
    const check = (member: NodeId, reason?: string) =>
      step({ kind: "checked", member, problem: reason ? { port: "gRPC", address: member, why: reason } : undefined });
    const ids = [target, ...others];
    step({ kind: "view", view: { self: N0, members: [N0, ...ids].map(memberOf) } });
    for (const _ of ids) step({ kind: "tick" });
    for (const id of others) check(id);
    step({ kind: "missed", member: target });
    const checked = check(target, why).flatMap((effect) => (effect.kind === "check" ? effect.member.id : []));
    return { core, step, check, checked };
  }

  test("the other members are checked after a timeout, and only the helpers after a refusal", () => {
    expect(failedNode("timeout").checked.sort()).toEqual(others);
    expect(failedNode("refused").checked).toHaveLength(2);
  });

  test("a helper becomes the relay only once this node has reached it", () => {
    const { core, step, check, checked } = failedNode("refused");
    const [blocked, open] = checked as [NodeId, NodeId];
    for (const from of checked) step({ kind: "message", from, message: { kind: "reaches", target } });
    expect(core.relayFor(target)).toBeUndefined();
    check(blocked, "refused");
    expect(core.relayFor(target)).toBeUndefined();
    check(open);
    expect(core.relayFor(target)?.id).toBe(open);
  });

  test("an earlier missed call does not start the retry early", () => {
    expect(failedNode("timeout").step({ kind: "tick" })).toEqual([]);
  });
});

test("A failed check is retried before it is reported", () => {
  const cluster = new Cluster(3);
  cluster.run(30_000);
  let failures = 0;
  cluster.problemOf = () => {
    failures += 1;
    return failures === 1 ? "timeout" : undefined;
  };
  cluster.run(60_000);
  expect(failures).toBeGreaterThan(1);
  expect([...cluster.said]).toEqual([]);
});

test("Each node makes one check per ten seconds, regardless of cluster size", () => {
  const cluster = new Cluster(40);
  cluster.run(60_000);
  const before = cluster.checks;
  cluster.run(100_000);
  expect(cluster.checks - before).toBe(400);
});
