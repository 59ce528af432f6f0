import { mkdirSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { samplePieces } from "../../../src/sources/local/sampled-inputs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const MIB = 1024 * 1024;
const line = (second: number): string =>
  `192.0.2.1 - - [02/Mar/2026:10:00:${String(second).padStart(2, "0")} +0000] "GET /${second} HTTP/1.1" 200 5 "-" "-"\n`;

describe("the sample of large logs", () => {
  let folder: string;

  beforeAll(() => {
    folder = temporaryDirectory("sampled");
    mkdirSync(join(folder, "several"));
    for (const [index, name] of ["a.log", "b.log", "c.log"].entries()) {
      const inner = line(10 + index).repeat((20 * MIB) / line(10).length);
      writeFileSync(join(folder, "several", name), `${line(index)}${inner}${line(20 + index)}`);
    }
  });

  afterAll(() => removeDirectory(folder));

  it("has the first and the last line of each file, and a small part of the rest", async () => {
    const inputs = await inspectInputs([join(folder, "several")]);
    const sample = samplePieces(inputs);
    expect(sample?.share).toBeLessThan(0.2);
    const sql = "SELECT url, count(*) AS hits GROUP BY url ORDER BY url";
    const { table } = await runLocalQuery({ sql, files: [], inputs: sample?.inputs ?? [] });
    expect(table.rows.map(([url]) => url)).toEqual(["/0", "/1", "/10", "/11", "/12", "/2", "/20", "/21", "/22"]);
    expect(table.counters.bytes / (60 * MIB)).toBeCloseTo(sample?.share ?? 0, 3);
  });

  it("is not used for small logs", async () => {
    const small = join(folder, "small.log");
    writeFileSync(small, line(1));
    expect(samplePieces(await inspectInputs([small]))).toBeUndefined();
  });

  it("is not used for logs whose first lines determine how the rest is read", async () => {
    const headed = join(folder, "headed.log");
    writeFileSync(headed, "#Fields: date time c-ip cs-uri-stem sc-status\n2026-03-02 10:00:00 ::1 /a 200\n");
    truncateSync(headed, 64 * MIB);
    expect(samplePieces(await inspectInputs([headed]))).toBeUndefined();
  });
});
