/** Which peers can connect to a secured node, over real libp2p on loopback. */

import { once } from "node:events";
import { connect } from "node:net";
import { afterEach, beforeAll, describe, expect, it } from "vitest";
import { parseHostPort } from "../../../../src/base/host-port.js";
import { type ClusterFile, makeCluster, renewCluster } from "../../../../src/credentials/cluster-file.js";
import { closeAll, dataDirectory, openNode, securedNode } from "./secured-cluster.js";

let file: ClusterFile;
let recovery: string;
beforeAll(async () => {
  ({ file, recovery } = await makeCluster());
});
afterEach(closeAll);

describe("a secured node", () => {
  it("connects to nodes that have the cluster file", async () => {
    const left = await securedNode(file, await dataDirectory());
    const right = await securedNode(file, await dataDirectory());
    left.network.dial(right.network.listen);
    await left.until(`connected ${right.identity.id}`);
    await right.until(`connected ${left.identity.id}`);
  });

  it("rejects a node of another cluster, and gives the reason", async () => {
    const left = await securedNode(file, await dataDirectory());
    const right = await securedNode((await makeCluster()).file, await dataDirectory());
    left.network.dial(right.network.listen);
    expect(await left.until("failed")).toContain(
      `this node belongs to cluster ${right.trust.cluster}, not to ${file.cluster}. If a disk was replaced`,
    );
    expect(right.events).toEqual([]);
  });

  it("and an unsecured one do not connect, and each logs a remedy", async () => {
    const secured = await securedNode(file, await dataDirectory());
    const open = await openNode((await dataDirectory()).identity);
    open.network.dial(secured.network.listen);
    expect(await open.until("failed")).toContain(
      "that node is secured, but this one has no credentials; run logmr cluster token there",
    );
    secured.network.dial(open.network.listen);
    expect(await secured.until("failed")).toContain("that node has no credentials; start it with --token");
  });

  it("sends a new issuer to a remaining node, and then connects to it", async () => {
    const [staying, behind] = [await dataDirectory(), await dataDirectory()];
    const next = await renewCluster(file, [staying.identity.id, behind.identity.id], recovery);
    const left = await securedNode(next, staying);
    const right = await securedNode(file, behind);
    right.network.dial(left.network.listen);
    await right.until("received the cluster's new issuer");
    expect(right.trust.file).toEqual(next);
    left.network.dial(right.network.listen);
    await left.until(`connected ${right.identity.id}`);
  });

  it("rejects a removed node, whichever side dials", async () => {
    const [staying, removed] = [await dataDirectory(), await dataDirectory()];
    const left = await securedNode(await renewCluster(file, [staying.identity.id], recovery), staying);
    const thief = await securedNode(file, removed);
    thief.network.dial(left.network.listen);
    expect(await thief.until("failed")).toContain("this node was removed");
    left.network.dial(thief.network.listen);
    await left.until("failed");
    expect([left.events, thief.events].flat().filter((event) => event.startsWith("connected"))).toEqual([]);
    expect(thief.trust.file).toEqual(file);
    const accomplice = await securedNode(file, await dataDirectory());
    accomplice.network.dial(left.network.listen);
    expect(await accomplice.until("failed")).toContain("this node was removed");
  });

  it("gets a new issuer from any node that has it", async () => {
    const nodes = await Promise.all([dataDirectory(), dataDirectory(), dataDirectory()]);
    const [first, second, third] = await Promise.all(nodes.map((node) => securedNode(file, node)));
    if (first === undefined || second === undefined || third === undefined) throw new Error("three nodes");
    const stays = nodes.map(({ identity }) => identity.id);
    await first.trust.renew(await renewCluster(file, stays, recovery));
    second.network.dial(first.network.listen);
    await second.until("received the cluster's new issuer");
    await first.network.stop();
    third.network.dial(second.network.listen);
    await third.until("received the cluster's new issuer");
    expect(third.trust.file).toEqual(first.trust.file);
  });

  it("closes connections that use an old issuer", async () => {
    const left = await securedNode(file, await dataDirectory());
    const right = await securedNode(file, await dataDirectory());
    left.network.dial(right.network.listen);
    await right.until(`connected ${left.identity.id}`);
    await right.trust.renew(await renewCluster(file, [right.identity.id], recovery));
    await left.until(`disconnected ${right.identity.id}`);
  });

  it("receives gossip under a new issuer, and none from the old one", async () => {
    const nodes = await Promise.all([dataDirectory(), dataDirectory()]);
    const [left, right] = await Promise.all(nodes.map((node) => securedNode(file, node)));
    if (left === undefined || right === undefined) throw new Error("two nodes");
    left.network.publish(Buffer.from("before"));
    const next = await renewCluster(file, [left.identity.id, right.identity.id], recovery);
    for (const { trust } of [left, right]) await trust.renew(next);
    right.network.dial(left.network.listen);
    await left.until(`connected ${right.identity.id}`);
    // Gossip may be missed until both know each other's subscriptions.
    const saying = setInterval(() => left.network.publish(Buffer.from(`after ${performance.now()}`)), 100);
    expect(await right.until("heard")).toMatch(/^heard after/);
    clearInterval(saying);
  });

  it("rejects a new issuer from another recovery key, whatever its number", async () => {
    const { trust } = await securedNode(file, await dataDirectory());
    const other = await makeCluster();
    const forged = await renewCluster(await renewCluster(other.file, [], other.recovery), [], other.recovery);
    await expect(trust.renew({ ...forged, cluster: file.cluster })).rejects.toThrow("another cluster's recovery key");
    await expect(trust.renew(file)).rejects.toThrow("already has a newer cluster file");
  });

  it("rejects a node that has only a member's key", async () => {
    const left = await securedNode(file, await dataDirectory());
    const member = await securedNode(file, await dataDirectory());
    await member.network.stop();
    const copy = await openNode(member.identity);
    copy.network.dial(left.network.listen);
    await copy.until("failed");
    left.network.dial(copy.network.listen);
    await left.until("failed");
  });

  it("connects to members while strangers hold connections open", async () => {
    const left = await securedNode(file, await dataDirectory());
    const right = await securedNode(file, await dataDirectory());
    const { host, port } = parseHostPort(right.network.listen);
    const strangers = Array.from({ length: 100 }, () => connect({ host, port }).on("error", () => undefined));
    await Promise.all(strangers.map((socket) => once(socket, "connect")));
    left.network.dial(right.network.listen);
    await right.until(`connected ${left.identity.id}`);
    for (const socket of strangers) socket.destroy();
  });
});
