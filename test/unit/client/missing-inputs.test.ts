import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { COMPLETE } from "../../../src/client/combined-status.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { withLocalSnapshot } from "../../../src/client/local/local-snapshot.js";
import { MissingInputs } from "../../../src/client/local/missing-inputs.js";
import { InputError } from "../../../src/sources/model/input-error.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("lacking");
const otherDirectory = temporaryDirectory("readable");
afterAll(() => removeDirectory(directory));
afterAll(() => removeDirectory(otherDirectory));

const at = (name: string): string => join(directory, name);
const text = Array.from({ length: 50_000 }, (_, index) => `${index * 7919}\n`).join("");
const zipped = gzipSync(text);
writeFileSync(at("whole.log"), "1\n2\n3\n");
writeFileSync(at("bad-checksum.gz"), Buffer.concat([zipped.subarray(0, -8), Buffer.alloc(8, 1)]));
writeFileSync(at("archive.log"), "PK\x03\x04");
symlinkSync("loop.log", at("loop.log"));

const BROKEN = ["archive.log", "bad-checksum.gz", "loop.log"].map(at);
const runQuery = (files: readonly string[], allowIncomplete: boolean): ReturnType<typeof runLocalQuery> =>
  runLocalQuery({ sql: "SELECT count(*)", files, allowIncomplete, format: "plain", threads: 1 });

describe("Files that cannot be read", () => {
  test.each([...BROKEN, at("gone.log")])("fail a query over them and others: %s", async (path) => {
    await expect(runQuery([at("whole.log"), path], false)).rejects.toMatchObject({ name: "InputError", path });
  });

  test("are named by a result that may omit them", async () => {
    const { table, status, notes } = await runQuery([directory, at("gone.log")], true);
    expect(table.rows).toEqual([[3n]]);
    expect(status).toMatchObject({ state: "INCOMPLETE", missing: expect.arrayContaining([...BROKEN, at("gone.log")]) });
    expect(status.coverage).toBeLessThan(0.1);
    expect(status.isMissingSizeUnknown).toBe(true);
    expect(notes).toHaveLength(4);
  });

  test("have the same share of a snapshot, whichever of its files a query reads", async () => {
    const inputs = [at("whole.log"), join(otherDirectory, "long.log"), at("archive.log")];
    writeFileSync(join(otherDirectory, "long.log"), "4\n".repeat(45));
    await withLocalSnapshot({ inputs, allowIncomplete: true, threads: 1 }, undefined, async ({ stream }) => {
      for (const selection of [{}, { onlyFiles: new Set([at("whole.log")]) }]) {
        const status = await stream({ sql: "SELECT count(*)", ...selection }, async (result) => result.status);
        expect(status).toMatchObject({ state: "INCOMPLETE", coverage: 0.96 });
      }
    });
  });

  test("have an unknown size if they are in a directory that cannot be listed", () => {
    const missing = new MissingInputs(true);
    missing.add(new InputError("none", directory, "cannot be listed"), directory);
    expect(missing.complete(COMPLETE, []).isMissingSizeUnknown).toBe(true);
  });

  test("fail a query that has no other files", async () => {
    for (const path of BROKEN) await expect(runQuery([path], true)).rejects.toMatchObject({ name: "InputError", path });
  });
});

test("JSON documents keep their lines if another format is requested", async () => {
  writeFileSync(at("rows.json"), '[{"a":1},\n{"a":2}]\n');
  const rows = async (format?: string): Promise<unknown> =>
    (await runLocalQuery({ sql: "SELECT _raw", files: [at("rows.json")], ...(format === undefined ? {} : { format }) }))
      .table.rows;
  expect(await rows()).toEqual([['{"a":1}'], ['{"a":2}']]);
  expect(await rows("plain")).toEqual([['[{"a":1},'], ['{"a":2}]']]);
});
