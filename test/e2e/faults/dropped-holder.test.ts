/** A holder freezes after its files were listed. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { openClient } from "../../../src/client/open-client.js";
import { withReachableLogs } from "../../../src/client/search/search-logs.js";
import { TailCluster } from "../../support/clusters/tail-cluster.js";

const cluster = new TailCluster();
afterAll(() => cluster.close());

test("A search continues without it, while another query names it and waits", async () => {
  for (const [index, name] of ["one", "two", "three"].entries()) {
    writeFileSync(join(cluster.logs(name), "app.log"), `{"level":"info","n":${10 ** index}}\n`);
    await cluster.start(name);
  }
  await cluster.converge();
  const frozen = cluster.node("three").process;
  const options = { inputs: ["web:"], node: cluster.node("one").grpc };
  const notes: string[] = [];
  const onBlocked = ({ text }) => {
    notes.push(text);
    frozen.kill("SIGCONT");
  };
  const waiting = await openClient({ ...options, allowIncomplete: true, observer: { onBlocked } });
  await waiting.snapshot("query", async (whole) => {
    await withReachableLogs(options, "search", async ({ query }) => {
      frozen.kill("SIGSTOP");
      const { table, status } = await query({ sql: "SELECT n FROM logs WHERE n = (SELECT max(n) FROM logs)" });
      expect(table.rows).toEqual([[10n]]);
      expect(status).toMatchObject({ state: "INCOMPLETE", absentHolders: ["three"], missing: ["web:app.log"] });
      expect((await query({ sql: "SELECT n FROM logs ORDER BY n" })).table.rows).toEqual([[1n], [10n]]);
    });
    expect((await whole.query({ sql: "SELECT count(n) FROM logs" })).table.rows).toEqual([[3n]]);
  });
  expect(notes).toEqual([expect.stringContaining("waiting for three")]);
});
