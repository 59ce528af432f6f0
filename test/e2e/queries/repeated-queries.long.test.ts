/** Races between scan and decoder threads show in only a few percent of queries. `LOGMR_QUERIES=300` runs more of them. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { runClient } from "../../support/node-process.js";

const QUERIES = Number(process.env.LOGMR_QUERIES ?? 40);
const FILES = 8;
const LINES = 100_000;

const directory = temporaryDirectory("repeated");
afterAll(() => removeDirectory(directory));

test(
  `${QUERIES} queries over a directory of plain and gzip logs all give the right answer`,
  async () => {
    for (let file = 0; file < FILES; file++) {
      const line = `10.0.0.${file} - - [1${file}/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7\n`;
      // Without compression, the files are large enough to be given a thread each.
      if (file < 2) writeFileSync(join(directory, `access.log.${file}`), line.repeat(LINES));
      else writeFileSync(join(directory, `access.log.${file}.gz`), gzipSync(line.repeat(LINES), { level: 0 }));
    }
    for (let query = 0; query < QUERIES; query++) {
      const result = await runClient(["query", "SELECT sum(bytes) AS bytes", directory, "--threads", "4"]);
      expect(result, `query ${query}`).toEqual({ code: 0, stdout: `{"bytes":${7 * FILES * LINES}}\n`, stderr: "" });
    }
  },
  QUERIES * 30_000,
);
