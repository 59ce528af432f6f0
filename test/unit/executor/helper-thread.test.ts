import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { newRowExchange } from "../../../src/engine/answer/row-exchange.js";
import { FORMATS } from "../../../src/engine/formats/definitions/formats.js";
import { compileKernels } from "../../../src/engine/kernels/kernels.js";
import type { QueryPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { newLedger } from "../../../src/executor/chunk-ledger.js";
import { HelperThread } from "../../../src/executor/helper-thread.js";
import { makeQuota } from "../../../src/executor/row-quota.js";
import { THREAD_PROGRAM } from "../../../src/executor/thread-program.js";
import { fieldsOfFormats } from "../../../src/sources/model/format-fields.js";

const plan: QueryPlan = compileQuery("SELECT url, count(*) AS hits GROUP BY url ORDER BY hits DESC LIMIT 1", {
  nowMs: 0,
  fields: fieldsOfFormats(FORMATS.map(({ name }) => name)),
});
const kernels = compileKernels();
const ROUNDS = 8;
/** Far longer than it takes to merge nothing and exit. */
const BUSY_MS = 100;

test("A helper's last reply is received even if the caller was busy until it exited", async () => {
  for (let round = 0; round < ROUNDS; round += 1) {
    const ledger = newLedger(0, 1);
    const helper = new HelperThread(THREAD_PROGRAM, {
      kernels,
      memory: { bytes: 2 ** 28, directory: tmpdir(), wayOut: "" },
    });
    const scanned = helper.run(
      {
        kind: "scan-shared",
        map: plan.map,
        chunks: [],
        ledger: ledger.shared,
        thread: 0,
        quota: makeQuota(0),
      },
      () => 0,
    );
    // Every other reply is received synchronously, as in a scan.
    if (round % 2 === 0 && ledger.awaitAnswer(0, 60_000)) helper.receivePending();
    expect(await scanned).toMatchObject({ kind: "rows", groups: 0 });
    const share = { index: 0, of: 1 };
    const merged = helper.run(
      { kind: "finish-task", task: { kind: "first", plan, share, exchange: newRowExchange([[]]) } },
      () => 0,
    );
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BUSY_MS);
    expect(await merged).toMatchObject({ kind: "finish-output", output: { kind: "first", groups: 0 } });
    helper.close();
  }
});
