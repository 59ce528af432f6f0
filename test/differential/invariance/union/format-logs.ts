/** One small log for each format that logmr defines, each profile of structured logs, and each case of the format corpus. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../../src/base/package-root.js";
import { FORMATS } from "../../../../src/engine/formats/definitions/formats.js";
import { SAMPLES } from "../../../unit/engine/formats/sample-lines.js";
import { APPLICATION_RECORDS, REQUEST_RECORDS } from "../../../unit/engine/formats/structured-lines.js";

export interface FormatLog {
  /** Says where the text comes from, as in `format combined`. */
  readonly name: string;
  readonly text: Buffer;
}

const CORPUS = join(packageRoot(), "test/unit/engine/formats/corpus");

const CORPUS_CASES = readdirSync(CORPUS).sort();

export const CORPUS_LOGS: readonly FormatLog[] = CORPUS_CASES.map((name) => ({
  name: `corpus ${name}`,
  text: readFileSync(join(CORPUS, name, "input.log")),
}));

const logOf = (name: string, lines: readonly string[]): FormatLog => ({
  name,
  text: Buffer.from(`${lines.join("\n")}\n`),
});

/** Lines for the formats whose definitions have no sample. */
const EXAMPLES: Readonly<Record<string, string>> = {
  "mariadb-general": "260302 10:15:30\t     7 Connect\tshop@192.0.2.7 on shop using TCP/IP",
  "journal-iso": "2026-03-02T10:15:30+0100 web-1 sshd[7]: Failed password for root from 192.0.2.7",
  "journal-full": "Mon 2026-03-02 10:15:30 CET web-1 sshd[7]: Failed password for root from 192.0.2.7",
  "journal-unix": "1772446530.250000 web-1 sshd[7]: Failed password for root from 192.0.2.7",
  plain: "connection from 192.0.2.7 closed",
};

const isInCorpus = (format: string): boolean =>
  CORPUS_CASES.some((name) =>
    readFileSync(join(CORPUS, name, "expected.txt"), "utf8").startsWith(`format: ${format}\n`),
  );

/** A format without example lines is an error, so that a new format cannot escape the comparison. */
function definedLogs(): readonly FormatLog[] {
  const documented = new Set(SAMPLES.map(({ format }) => format));
  const others = FORMATS.filter(({ name }) => !documented.has(name)).flatMap(({ name, sample = EXAMPLES[name] }) => {
    if (sample !== undefined) return logOf(`format ${name}`, [sample]);
    if (isInCorpus(name)) return [];
    throw new Error(`the format ${name} has no sample`);
  });
  return [...SAMPLES.map(({ format, lines }) => logOf(`format ${format}`, lines)), ...others];
}

export const FORMAT_LOGS: readonly FormatLog[] = [
  ...definedLogs(),
  ...[...APPLICATION_RECORDS, ...REQUEST_RECORDS].map(([name, record]) =>
    logOf(`profile ${name}`, [JSON.stringify(record)]),
  ),
  ...CORPUS_LOGS,
];
