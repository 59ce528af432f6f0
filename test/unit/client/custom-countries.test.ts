/** A custom country database, used by all queries that share a scan. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { useCountriesOf } from "../../../src/client/local/own-countries.js";
import { withFieldSets } from "../../../src/engine/front/formats.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { mmdbFile } from "../../support/mmdb-file.js";

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory("countries");
});
afterEach(() => {
  useCountriesOf(undefined);
  removeDirectory(directory);
});

test("every query of a scan uses the custom database", async () => {
  const [log, database] = [join(directory, "access.log"), join(directory, "own.mmdb")];
  writeFileSync(log, '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 10 "-" "curl"\n');
  writeFileSync(database, mmdbFile({ "00001010": { country: { iso_code: "AT" } } }, { version: 4, recordBits: 24 }));
  useCountriesOf(database);
  const also = ["SELECT country(remote_addr), count(*) FROM logs GROUP BY 1"];
  const result = await runLocalQuery({ sql: "SELECT count(*) FROM logs", also, files: [log], threads: 1 });
  expect(result.also.map(({ table }) => [...table.rows])).toEqual([[["AT", 1n]]]);
  const fields = [{ name: "origin", sql: "country(remote_addr)", place: "own.yaml:1" }];
  const format = withFieldSets("combined", [{ name: "own", fields, files: ["*"] }]);
  expect([...(await runLocalQuery({ sql: "SELECT origin", format, files: [log] })).table.rows]).toEqual([["AT"]]);
});
