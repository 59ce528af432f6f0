import { expect, test } from "vitest";
import { packageVersion } from "../../../src/base/package-root.js";
import { withRemoteSnapshot } from "../../../src/client/remote/remote-snapshot.js";
import type { RoamingClient } from "../../../src/client/remote/roaming-client.js";

const ADDRESS = "10.0.0.1:7401";

test("A node that is too old for a search is reported with both versions", async () => {
  const members = [
    { id: "new", version: packageVersion() },
    { id: "old", state: "alive", version: "0.1.0" },
  ];
  const client = {
    address: ADDRESS,
    query: async () => "declined",
    cluster: async () => ({ self: "old", members }),
  } as unknown as RoamingClient;
  await expect(withRemoteSnapshot(client, { inputs: ["web:*"] }, "search", async () => undefined)).rejects.toThrow(
    `the node at ${ADDRESS} runs version 0.1.0, which cannot run this command; upgrade it to this client's version, ${packageVersion()},`,
  );
});
