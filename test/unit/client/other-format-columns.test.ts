/** A query can name the columns of a less common format in a mixed file. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("other-columns");
afterAll(() => removeDirectory(directory));

const api = (more = ""): string => `api-1  | {"time":"2026-03-02T10:00:00Z","level":"info","msg":"placed"${more}}`;
const WEB = 'web-1  | 192.0.2.7 - 42 [02/Mar/2026:10:00:00 +0000] "GET /cart HTTP/1.1" 502 5 "-" "curl/8"';

test.each([
  ["SELECT count(*) WHERE status = 502", api(), [10n]],
  ["SELECT sum(bytes), max(url), max(method)", api(), [50n, "/cart", "GET"]],
  ["SELECT sum(remote_user)", api(), [420n]],
  ["SELECT count(*) WHERE status = '502'", api(',"status":"paid"'), [10n]],
  ["SELECT sum(bytes)", api(',"bytes":0.5'), [65]],
])("%s includes the access log of a Compose service", async (sql, usual, row) => {
  const path = join(directory, "all.log");
  writeFileSync(path, `${[usual, usual, usual, WEB].join("\n")}\n`.repeat(10));
  expect((await runLocalQuery({ sql, files: [path], threads: 1 })).table.rows).toEqual([row]);
});
