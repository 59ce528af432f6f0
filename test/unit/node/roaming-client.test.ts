import { status } from "@grpc/grpc-js";
import { describe, expect, test } from "vitest";
import { nodeId } from "../../../src/base/ids.js";
import { NodeClientError } from "../../../src/client/remote/node-client.js";
import { type NodeCalls, RoamingClient } from "../../../src/client/remote/roaming-client.js";
import type { MemberState } from "../../../src/cluster/member.js";
import { type ErrorInfo, refusal } from "../../../src/wire/error-details.js";
import type { ListedMember } from "../../../src/wire/wire-cluster.js";

const memberAt = (grpc: string, state: MemberState = "alive"): ListedMember => ({
  id: nodeId(grpc),
  name: grpc,
  incarnation: 1,
  listen: "",
  grpc,
  http: "",
  threads: 1,
  zone: "",
  sources: [],
  protocolVersion: 1,
  semanticsVersion: 1,
  state,
});

/** Nodes that list each other's jobs. Those in `dead` do not respond. */
class Nodes {
  readonly dead = new Set<string>();
  readonly leaving = new Set<string>();
  refusal: ErrorInfo = { reason: "LEAVING" };
  readonly asked: string[] = [];
  readonly members: readonly ListedMember[];

  constructor(members: readonly ListedMember[]) {
    this.members = members;
  }

  open = (address: string): NodeCalls => {
    const result = <Value>(value: Value): Promise<Value> => {
      this.asked.push(address);
      if (this.dead.has(address)) return Promise.reject(new NodeClientError("unreachable", address, "gone"));
      return Promise.resolve(value);
    };
    const unused = (): never => {
      throw new Error("unexpected call");
    };
    return {
      address,
      jobs: () => result([]),
      members: () => result(this.members),
      watch: () => result(undefined),
      result: (id) => (id === "unknown" ? this.refuse(address) : result({ status: unused, table: unused } as never)),
      submit: () => {
        if (this.leaving.has(address)) return Promise.reject(unavailableError(address, this.refusal));
        return result({ jobId: "job", copies: 2 });
      },
      status: unused,
      cancel: unused,
      sources: unused,
      cluster: unused,
      retire: unused,
      call: unused,
      close: () => undefined,
    };
  };

  /** A client of the first node, and of `others`. */
  client(others: readonly string[] = []): RoamingClient {
    return new RoamingClient("a:1", others, { open: this.open, find: async ([first = "a:1"]) => first });
  }

  refuse(address: string): Promise<never> {
    return Promise.reject(new NodeClientError("unknown", address, "no such job"));
  }
}

/** As gRPC reports it. */
function unavailableError(address: string, info: ErrorInfo): NodeClientError {
  const { metadata } = refusal(status.UNAVAILABLE, "it goes", info);
  return new NodeClientError("unavailable", address, "it goes", Object.assign(new Error("it goes"), { metadata }));
}

const ALL = [memberAt("a:1"), memberAt("b:1"), memberAt("c:1"), memberAt("d:1", "dead")];

describe("A client that was given one node", () => {
  test("fails over to another member when its node stops responding", async () => {
    const nodes = new Nodes(ALL);
    const client = nodes.client();
    await client.watch("job", () => undefined);
    nodes.dead.add("a:1");
    await client.result("job");
    expect(nodes.asked).toEqual(["a:1", "a:1", "a:1", "b:1"]);
    expect(client.address).toBe("b:1");
  });

  test("fails over to another member when its node is shutting down", async () => {
    const nodes = new Nodes(ALL);
    nodes.leaving.add("a:1");
    const client = nodes.client();
    expect(await client.submit("key", {} as never)).toEqual({ jobId: "job", copies: 2 });
    expect(client.address).toBe("b:1");
  });

  test("tries every member that was alive, and the first ones again, before it gives up", async () => {
    const nodes = new Nodes(ALL);
    const client = nodes.client();
    await client.watch("job", () => undefined);
    nodes.asked.length = 0;
    for (const { grpc } of ALL) nodes.dead.add(grpc);
    await expect(client.jobs()).rejects.toMatchObject({ code: "unreachable" });
    expect(nodes.asked).toEqual(["a:1", "b:1", "c:1", "a:1", "b:1"]);
  });

  test("reports that the given address never responded", async () => {
    const nodes = new Nodes(ALL);
    nodes.dead.add("a:1");
    const client = nodes.client();
    await expect(client.jobs()).rejects.toMatchObject({ code: "unreachable", node: "a:1" });
    expect(nodes.asked).toEqual(["a:1"]);
  });

  test("moves to the next given node if the first never responds to a call", async () => {
    const nodes = new Nodes(ALL);
    nodes.dead.add("a:1");
    await nodes.client(["b:1"]).jobs();
    expect(nodes.asked).toEqual(["a:1", "b:1"]);
  });

  test("gives up when no member responds, and reports each one", async () => {
    const nodes = new Nodes(ALL);
    const unanswered = [
      { address: "b:1", problem: "silence at b:1" },
      { address: "a:1", problem: "nothing listens at a:1" },
    ];
    const client = new RoamingClient("a:1", [], { open: nodes.open, find: async () => unanswered });
    await client.jobs();
    nodes.dead.add("a:1");
    await expect(client.jobs()).rejects.toMatchObject({
      code: "unreachable",
      message: "silence at b:1\nnothing listens at a:1",
    });
  });

  test("passes on a node's refusal without trying another", async () => {
    const nodes = new Nodes(ALL);
    const client = nodes.client();
    await expect(client.result("unknown")).rejects.toMatchObject({ code: "unknown" });
    expect(nodes.asked).toEqual(["a:1"]);
  });
});
