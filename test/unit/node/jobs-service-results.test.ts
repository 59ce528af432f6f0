import { credentials } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { NodeClient } from "../../../src/client/remote/node-client.js";
import { JobsClient } from "../../../src/generated/logmr/v1/jobs.js";
import type { ResultTable, Value } from "../../../src/job/result.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { type GrpcServer, openGrpcServer } from "../../../src/node/adapters/grpc/services/server.js";
import type { NodeService } from "../../../src/node/node-service.js";
import { answerWith } from "./answering-node.js";
import { ID, STATUS } from "./job-status-sample.js";

let server: GrpcServer;
let client: NodeClient;
const nothing = (): void => undefined;

const serve = (results: Partial<NodeService>): void => answerWith(server, results);

beforeEach(async () => {
  server = await openGrpcServer("127.0.0.1:0", new GrpcExchange().server);
  client = new NodeClient(server.address);
});
afterEach(async () => {
  client.close();
  await server.stop(0);
});

describe("GetResult", () => {
  const serveTable = (table: ResultTable) =>
    serve({
      result: (_id, done) => {
        done({ status: STATUS, table });
        return nothing;
      },
    });
  const counters = { lines: 10, bytes: 5_000_000_000, unparsed: 1, malformedFields: 2 };

  test("round-trips every kind of value", async () => {
    const columns = [
      { name: "n", type: "i64" },
      { name: "x", type: "f64" },
      { name: "b", type: "bool" },
      { name: "s", type: "string" },
      { name: "t", type: "timestamp" },
    ] as const;
    const rows: readonly (readonly Value[])[] = [
      [9_223_372_036_854_775_807n, 0.1, true, "ü\u0000\n😀", 1_700_000_000_000_001n],
      [-9_223_372_036_854_775_808n, Number.POSITIVE_INFINITY, false, "", -1n],
      [170_141_183_460_469_231_731_687_303_715_884_105_727n, Number.NaN, null, null, null],
      [null, null, null, null, null],
      [0n, -0, false, "0", 0n],
    ];
    await serveTable({ columns, rows, counters });
    expect(await client.result(ID)).toEqual({ status: STATUS, table: { columns, rows, counters } });
  });

  test("streams a table far larger than a message, and an empty one", async () => {
    const columns = [{ name: "s", type: "string" }] as const;
    const rows = Array.from({ length: 20_000 }, (_, row) => [`${row} ${"x".repeat(row % 1_000)}`]);
    await serveTable({ columns, rows, counters });
    expect((await client.result(ID)).table.rows).toEqual(rows);
  });

  test("returns the tables of all queries on request, and otherwise only the first", async () => {
    const tableOf = (rows: readonly (readonly Value[])[]): ResultTable => {
      return { columns: [{ name: "s", type: "string" }], rows, counters, groups: rows.length };
    };
    const table = { ...tableOf([["a"]]), also: [tableOf([]), tableOf([["b"], ["x".repeat(3_000_000)]])] };
    await serveTable(table);
    expect(await client.result(ID)).toEqual({ status: STATUS, table });
    const raw = new JobsClient(server.address, credentials.createInsecure());
    const parts = await raw.getResult({ jobId: ID, preview: false, also: false }).toArray();
    raw.close();
    expect(parts.map(({ part }) => part?.$case)).toEqual(["header", "page"]);
  });

  test("as a preview returns the partial result of a running job", async () => {
    const columns = [{ name: "s", type: "string" }] as const;
    const status = { ...STATUS, state: "RUNNING" as const };
    serve({
      preview: (_id, done) => {
        done({ status, table: { columns, rows: [["so far"]], counters } });
        return nothing;
      },
    });
    expect(await client.result(ID, true)).toEqual({ status, table: { columns, rows: [["so far"]], counters } });
  });

  test("returns rows that are larger than any message, whatever they and their neighbors contain", async () => {
    const columns = [
      { name: "before", type: "string" },
      { name: "large", type: "string" },
      { name: "n", type: "i64" },
      { name: "after", type: "string" },
    ] as const;
    const text = "ab😀".repeat(1_500_000);
    const rows: readonly (readonly Value[])[] = [
      ["small", "row", 1n, null],
      ["x".repeat(256 * 1024 - 1), text, 2n, `y${text}`],
      [text.slice(0, 262_144), "", null, ""],
      [null, text, 3n, "z"],
      ["small", "again", 4n, ""],
    ];
    await serveTable({ columns, rows, counters });
    const { table } = await client.result(ID);
    expect(table.rows.length).toBe(rows.length);
    // Compared one by one, to avoid printing a diff of megabytes.
    for (const [index, row] of rows.entries()) {
      expect(row.map((value, column) => value === table.rows[index]?.[column])).toEqual(row.map(() => true));
    }
  });

  test("of an empty table has its columns and no rows", async () => {
    const columns = [{ name: "s", type: "string" }] as const;
    await serveTable({ columns, rows: [], counters });
    expect((await client.result(ID)).table).toEqual({ columns, rows: [], counters });
  });

  test("of a failed job gives the reason", async () => {
    serve({
      result: (_id, done) => {
        done({ status: { ...STATUS, state: "FAILED", error: "INPUT_CHANGED web:a.log" } });
        return nothing;
      },
    });
    await expect(client.result(ID)).rejects.toMatchObject({
      code: "precondition",
      message: `job ${ID} is FAILED and has no result: INPUT_CHANGED web:a.log`,
    });
  });
});
