/** Listings and pod columns in a cluster that has a node of the previous release. `LOGMR_PREVIOUS_RELEASE` names a built checkout of that release. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { KubernetesServer } from "../../support/servers/kubernetes-server.js";
import { nodeFile } from "../../support/spawn-node.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const PODS = 20;
const processes = new Processes();
const server = new KubernetesServer();
const pathOf = (...names) => join(processes.directory, ...names);
const nodes: NodeProcess[] = [];
afterAll(async () => {
  await processes.close();
  await server.close();
});

function prepare(node: string, firstPod: number, url: string): string[] {
  server.nodes.add(node);
  for (let n = firstPod; n < firstPod + PODS; n += 1) {
    const pod = { name: `pod${n}`, namespace: "shop", uid: `0d1f-${n}`, labels: { tier: n % 4 ? "back" : "front" } };
    server.change("ADDED", node, pod);
    const directory = pathOf(node, `shop_${pod.name}_${pod.uid}`, "app");
    mkdirSync(directory, { recursive: true });
    const record = JSON.stringify({ n, msg: `paid order.id=${n}`, items: [{ sku: "A" }] });
    writeFileSync(join(directory, "0.log"), `2026-01-01T00:00:00Z stdout F ${record}\n`);
  }
  return [
    ...["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--name", node, "--threads", "1"],
    ...["--data-dir", pathOf(`data-${node}`), "--logs", `pods=${pathOf(node)}`, "--kubernetes-node", node],
    ...["--kubernetes-api", url, "--kubernetes-account", processes.directory],
  ];
}

async function countOn({ grpc }: NodeProcess, from: string) {
  const { stdout, stderr } = await runClient(["query", `SELECT count(*) AS n FROM ${from}`, "--node", grpc]);
  return stdout === "" ? stderr : JSON.parse(stdout).n;
}

describe.skipIf(RELEASED === undefined)(
  "With a node of the previous release (skipped without LOGMR_PREVIOUS_RELEASE)",
  () => {
    beforeAll(async () => {
      const url = await server.listen();
      writeFileSync(pathOf("token"), server.token);
      writeFileSync(pathOf("ca.crt"), "unused without TLS");
      nodes.push(await processes.nodeWith(prepare("new", 10, url)));
      const flags = [...prepare("old", 10 + PODS, url), "--join", nodes[0].listen];
      nodes.push(await processes.command(process.execPath, [nodeFile(RELEASED), ...flags]));
    });

    test("both nodes know all pods", async () => {
      for (const node of nodes)
        await expect
          .poll(() => countOn(node, `'pods:**' WHERE "label.tier" <> ''`), { timeout: 60_000 })
          .toBe(2 * PODS);
    });

    test.each([
      [`'pods:**' WHERE "label.tier" = 'front'`, 10],
      [`'pods:shop_pod?2_*/**' WHERE "label.tier" = 'front'`, 2],
      [`(SELECT workload, "label.tier", n FROM 'pods:**' GROUP BY ALL)`, 40],
      [`(SELECT "label.tier" AS tier FROM 'pods:**' GROUP BY _file) WHERE tier = 'back'`, 30],
      [`'pods:**' a FULL JOIN 'pods:shop_pod1*/**' b USING (workload) WHERE b.n IS NULL`, 30],
      [`'pods:**' WHERE "order.id" >= 25 AND items.sku = 'A'`, 25],
    ])("either node can plan %s", async (from, expected) => {
      for (const node of nodes) expect(await countOn(node, from)).toBe(expected);
    });
  },
);
