import { expect, test } from "vitest";
import { packageVersion } from "../../../src/base/package-root.js";
import { NodeClientError } from "../../../src/client/remote/node-client.js";
import { withRemoteSnapshot } from "../../../src/client/remote/remote-snapshot.js";
import type { RoamingClient } from "../../../src/client/remote/roaming-client.js";

const ADDRESS = "10.0.0.1:7401";
/** How a node of 0.1 refuses the first query of a search, a report or `why`. */
const REFUSAL = 'unknown column "supplied fields"\n  SELECT "supplied fields", * FROM \'web:*\' LIMIT 1\n         ^';

test("A node that is too old for a search is reported with both versions", async () => {
  const members = [
    { id: "new", version: packageVersion() },
    { id: "old", version: "0.1.0" },
  ];
  const client = {
    address: ADDRESS,
    submit: () => Promise.reject(new NodeClientError("invalid", ADDRESS, REFUSAL)),
    cluster: async () => ({ self: "old", members }),
  } as unknown as RoamingClient;
  await expect(withRemoteSnapshot(client, { inputs: ["web:*"] }, "search", async () => undefined)).rejects.toThrow(
    `the node at ${ADDRESS} runs version 0.1.0, which cannot run this command; upgrade it to this client's version, ${packageVersion()},`,
  );
});
