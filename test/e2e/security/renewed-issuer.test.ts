/** A cluster's issuer is replaced under load. Connections and certificates change, and no query may fail. */

import { randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES } from "../../../src/job/request.js";
import { socketAddress } from "../../../src/transport/grpc/node-address.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const NODES = 3;
const LINES = 1000;
const RENEWALS = 2;
/** Results before, between and after the changes. */
const ANSWERS = 5;

const processes = new Processes();
afterAll(() => processes.close());

test("No query fails while the issuer is replaced twice", async () => {
  const dataDir = (index: number): string => join(processes.directory, `n${index}`);
  const cluster = (...command: readonly string[]) => runClient(["cluster", ...command, "--data-dir", dataDir(0)]);
  const start = (index: number, ...flags: readonly string[]) => {
    const logs = join(processes.directory, `logs-${index}`);
    mkdirSync(logs);
    writeFileSync(join(logs, "app.log"), "a line\n".repeat(LINES));
    return processes.node([...flags, "--data-dir", dataDir(index), "--name", `n${index}`, "--logs", `app=${logs}`]);
  };
  const { listen } = await start(0, "--new-cluster");
  for (let index = 1; index < NODES; index += 1) {
    await start(index, "--join", listen, "--token", (await cluster("token")).stdout.trim());
  }

  const client = new NodeClient(socketAddress(join(dataDir(0), "trust/admin.sock")));
  const sql = "SELECT count(*) FROM 'app:*.log'";
  const limits = { deadlineMs: DEFAULT_DEADLINE_MS, maxResultBytes: DEFAULT_MAX_RESULT_BYTES };
  const results: unknown[] = [];
  const runQuery = async (): Promise<void> => {
    const { jobId } = await client.submit(randomUUID(), { sql, allowIncomplete: false, ...limits });
    results.push((await client.result(jobId)).table.rows[0]?.[0]);
  };
  await eventually(async () => {
    const seen = (await client.members()).length;
    return { found: seen === NODES ? true : undefined, seen };
  });
  for (let renewal = 1; renewal <= RENEWALS; renewal += 1) {
    for (let count = 0; count < ANSWERS; count += 1) await runQuery();
    const renewed = { isOver: false };
    const renewing = cluster("renew", "--recovery", join(dataDir(0), "recovery.key")).finally(() => {
      renewed.isOver = true;
    });
    while (!renewed.isOver) await runQuery();
    expect(await renewing).toMatchObject({ code: 0, stdout: expect.stringContaining(`${NODES} of ${NODES} nodes`) });
  }
  for (let count = 0; count < ANSWERS; count += 1) await runQuery();
  client.close();
  expect(results.filter((lines) => lines !== BigInt(NODES * LINES))).toEqual([]);
});
