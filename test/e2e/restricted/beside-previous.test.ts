/** An outdated node joins, is upgraded twice and is rolled back. It never gives the issuer's key for a restricted token. */

import { Client, status } from "@grpc/grpc-js";
import { afterAll, expect, test } from "vitest";
import { newUserKey } from "../../../src/credentials/certificates.js";
import { decodeRestrictedToken } from "../../../src/credentials/tokens.js";
import { channelSecurity } from "../../../src/transport/grpc/secure-channel.js";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { buildOutdatedRelease } from "../../support/next-release.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";
import { handshake, LyingNode } from "./lying-node.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const [cluster, liar] = [new MixedCluster(), new LyingNode()];
afterAll(() => {
  liar.link?.close();
  return cluster.processes.close();
});

async function startOther(checkout: string | undefined, flags: readonly string[] = []): Promise<void> {
  if (cluster.nodes.b) await cluster.stop("b", "SIGTERM");
  const own = [
    "--name",
    "b",
    "--data-dir",
    cluster.path("b"),
    "--threads",
    "1",
    "--logs",
    `app=${cluster.path("logs", "b", "app")}`,
  ];
  cluster.nodes.b = await cluster.processes.command(process.execPath, [
    nodeFile(checkout),
    ...freeListeners(),
    ...own,
    "--join",
    cluster.nodes.a.listen,
    ...flags,
  ]);
  await cluster.members(({ b }) => b?.state === "alive" && b.grpc === cluster.nodes.b.grpc);
}

async function expectHolders(...names: string[]): Promise<void> {
  for (const entry of ["a", "b"])
    await eventually(async () => {
      const seen = await cluster.run(["query", "SELECT _node FROM 'app:' ORDER BY 1", "--output", "csv"], entry);
      return {
        found: (seen.code === 0 && seen.stdout.trim().split(/\s+/).slice(1).join() === names.join()) || undefined,
        seen,
      };
    }, 30_000);
}

test.skipIf(RELEASED === undefined)(
  "A restricted node serves its logs beside the previous release, and gains no rights there",
  async () => {
    for (const name of ["a", "b"]) cluster.append(name, "app/app.json", '{"message":"paid"}\n');
    await cluster.addFull("a", ["app"]);
    const restricted = ["--restricted", "--sources", "app"];
    const tokens = [await cluster.token(...restricted), await cluster.token(...restricted, "--reusable")];
    const fields = { name: "second", publicKey: newUserKey().publicKey, sources: "app", offered: "app" };
    const expectRefusals = async (): Promise<void> => {
      for (const { secret } of tokens.map(decodeRestrictedToken))
        for (const kind of ["join", "sign-in"]) {
          const answer = await handshake(cluster.nodes.b.listen, { ...fields, kind, secret }, liar.identity);
          expect(answer.kind).toBe("refused");
        }
    };
    await startOther(buildOutdatedRelease(RELEASED ?? "", cluster.path("outdated")), [
      "--token",
      await cluster.token(),
    ]);
    await expect(cluster.token(...restricted)).rejects.toThrow("on every member");

    await startOther(RELEASED);
    await expectRefusals();
    await liar.enroll(cluster);
    expect(await liar.attach()).toBe("accepted");
    await expectHolders("a", "b", "liar");

    await startOther(undefined);
    await expectHolders("a", "b", "liar");

    await startOther(RELEASED);
    await expectRefusals();
    await expectHolders("a", "b", "liar");
    expect(await cluster.run(["members", "retire", "liar", "--yes"])).toMatchObject({ code: 0 });
    await expectHolders("a", "b");
    const { credentials, options } = channelSecurity(liar.credential);
    const client = new Client(cluster.nodes.b.grpc, credentials, options);
    for (const path of ["/logmr.v1.Exchange/Who", "/logmr.v1.Cluster/ListMembers"]) {
      const error = await new Promise((resolve) =>
        client.makeUnaryRequest(path, Buffer.from, Buffer.from, Buffer.alloc(0), resolve),
      );
      expect(error).toMatchObject({ code: status.PERMISSION_DENIED });
    }
    client.close();
  },
);
