/** A scan yields the same partial, byte for byte, whether stored columns are absent, present or damaged. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { ColumnLog, runHistory } from "./column-log.js";

const CORPUS = join(import.meta.dirname, "../../unit/engine/formats/corpus");

beforeAll(() => loadZstd());

test.each(readdirSync(CORPUS))("Generated queries over %s", (name) => {
  const options = join(CORPUS, name, "options.json");
  const { format } = existsSync(options) ? JSON.parse(readFileSync(options, "utf8")) : { format: undefined };
  const log = ColumnLog.mutated(readFileSync(join(CORPUS, name, "input.log")), name, format);
  const { compared, withoutText } = runHistory(log, name, 30);
  expect(compared).toBeGreaterThan(20);
  // Without a planner to split it, every scan of this log fails at its second header. Columns must not hide that.
  if (name === "w3c-changing-columns") expect(log.compare("SELECT count(*)").partial).toContain("changes the fields");
  else expect(withoutText).toBeGreaterThan(0);
});
