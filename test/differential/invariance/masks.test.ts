/** In the scenarios of the invariance test, a masked query equals an ordinary query over a copy that the reference has masked. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { parseMask, withMasks } from "../../../src/job/masks.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { missingJournalTools } from "../../support/logs/journal-writer.js";
import { drawSensitiveText } from "../../support/logs/sensitive-values.js";
import { RandomStream } from "../../support/random-stream.js";
import { referenceMask } from "../../unit/engine/masking/reference-masker.js";
import { drawScenario, STEPS } from "./scenario.js";
import { StoredLog } from "./stored-log.js";

const SEED = Number(process.env.LOGMR_SEED ?? 1);
const KEY = Buffer.alloc(16, 7);
const QUERIES = [
  "SELECT _time, _level, _message, _client, _offset, _raw FROM records() ORDER BY _raw",
  "SELECT _client, count(*), count(DISTINCT remark), max(remark) WHERE remark LIKE '%*%' GROUP BY 1 ORDER BY 1",
];

const directory = temporaryDirectory("masks");
mkdirSync(join(directory, "logmr"));
writeFileSync(join(directory, "logmr/pseudonym.key"), KEY.toString("hex"));
vi.stubEnv("XDG_CONFIG_HOME", directory);
afterAll(() => removeDirectory(directory));

const drawn = Array.from({ length: 60 }, (_, number) => ({ number, ...drawScenario(SEED, number, Date.now()) })).filter(
  ({ storage }) => storage.logs < 20 && (storage.format !== "journal" || missingJournalTools() === ""),
);
/** The first 20, and the first of each format. */
const scenarios = drawn.filter(
  ({ storage }, at) => at < 20 || at === drawn.findIndex((other) => other.storage.format === storage.format),
);

test.each(scenarios)(
  "Scenario $number: $storage.format, $storage.wrapper, $storage.rotation",
  async ({ number, storage, records }) => {
    const random = new RandomStream(SEED, `masks ${number}`);
    // An escape inside a secret becomes several asterisks, so the copy would have other offsets.
    const remarks = Array.from({ length: 20 }, () => `x ${drawSensitiveText(random).replace("&,", ",")} x`);
    const answersOf = async (name: string, convert: (text: string) => string, format: string | undefined) => {
      const texts = remarks.map(convert);
      const written = records.map(({ values, ...record }) => ({
        ...record,
        values: {
          ...values,
          remark: texts[record.id % texts.length],
          client: values.client && convert(String(values.client)),
        },
      }));
      const log = new StoredLog({ storage, records: written }, join(directory, `${name}${number}`));
      for (const step of STEPS) log.write(step);
      const answers = [];
      // Each journal has its own cursors.
      for (const sql of QUERIES.slice(Number(storage.format === "journal"))) {
        const { rows, counters } = (
          await runLocalQuery({ sql, files: [log.input], threads: 1, ...(format && { format }) })
        ).table;
        expect(rows).not.toHaveLength(0);
        answers.push({ rows, lines: counters.lines, unparsed: counters.unparsed, malformed: counters.malformedFields });
      }
      return answers;
    };
    expect(await answersOf("original", String, withMasks(undefined, { requested: parseMask("all") }))).toEqual(
      await answersOf("copy", (text) => referenceMask(text, KEY), undefined),
    );
  },
);
