/** Explore shows what has arrived while a holder does not respond. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { openClient } from "../../../src/client/open-client.js";
import { MatchQuery } from "../../../src/client/search/match-query.js";
import { countLines } from "../../../src/console/explore/counts.js";
import { pageOfLines, previewOfLines } from "../../../src/console/explore/lines.js";
import { parseSearch } from "../../../src/engine/front/search.js";
import { TailCluster } from "../../support/clusters/tail-cluster.js";

const cluster = new TailCluster();
afterAll(() => cluster.close());

test("The lines and counts of the other holders precede the complete ones", async () => {
  for (const [minute, name] of ["one", "two"].entries()) {
    const line = `{"time":"2026-01-01T00:0${minute}:00Z","msg":"${name}"}\n`;
    for (let file = 0; file < 20; file += 1) writeFileSync(join(cluster.logs(name), `app${file}.log`), line);
    await cluster.start(name);
  }
  await cluster.converge();
  const slow = cluster.node("two").process;
  const seen = [];
  const resume = (arrived) => {
    seen.push(arrived);
    slow.kill("SIGCONT");
  };
  const client = await openClient({ inputs: ["web:"], node: cluster.node("one").grpc });
  await client.snapshot("explore", async (snapshot) => {
    const query = new MatchQuery(snapshot, { search: parseSearch("") });
    query.onArrived = (records) => resume(previewOfLines(query, records, 1).lines[0].message);
    slow.kill("SIGSTOP");
    seen.push((await pageOfLines(query, 1)).lines[0].message);
    slow.kill("SIGSTOP");
    seen.push((await countLines(query, null, [], ({ lines }) => resume(lines))).lines);
  });
  expect(seen).toEqual(["one", "two", 20, 40]);
});
