/** A seeded comparison of searches and queries with and without the index, over many ways of writing the same messages. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { sqlString } from "../../../src/base/sql-text.js";
import { indexInputs } from "../../../src/client/local/index-inputs.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { parseSearch, phraseTerm } from "../../../src/engine/front/search.js";
import { userIndexDirectory } from "../../../src/sources/index/index-directories.js";
import { IndexStore } from "../../../src/sources/index/index-store.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("index");
vi.stubEnv("XDG_CACHE_HOME", join(directory, "cache"));
afterAll(() => removeDirectory(directory));

const FILES = 2;
const RECORDS = 24;
const TIME = "2026-03-02T10:00:00.123456789Z";
/** The Kelvin sign, the long s and the dotted capital I fold to ASCII letters in Unicode. */
const WORDS = [
  "Timeout",
  "refused",
  "\u212aelvin",
  "kelvin",
  "\u017ftra\u00dfe",
  "\u0130stanbul",
  "Müller",
  "a/b&c",
  '"quoted"',
];

/** Returns a pseudorandom integer below `limit`. */
type Pick = (limit: number) => number;

const escaped = (text: string, pick: Pick): string =>
  `"${Array.from(text, (character) =>
    pick(6) === 0
      ? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`
      : JSON.stringify(character).slice(1, -1),
  ).join("")}"`;
const colored = (text: string, pick: Pick): string =>
  text.replace(/./g, (character) => (pick(8) === 0 ? `\x1b[1;31m${character}\x1b[0m` : character));
const json = (id: string, message: string, pick: Pick): string =>
  `{"time":"${TIME}","id":${escaped(id, pick)},"msg":${escaped(message, pick)}}`;

function criLines(text: string, pick: Pick): string {
  const parts = text.match(new RegExp(`.{1,${3 + pick(40)}}`, "g")) ?? [];
  const other = (): string =>
    pick(4) === 0 ? `${TIME} stderr F ${text.startsWith("{") ? '{"msg":"other"}' : "other"}\n` : "";
  return parts
    .map((part, index) => `${TIME} stdout ${index < parts.length - 1 ? "P" : "F"} ${part}\n${other()}`)
    .join("");
}

/** Docker splits a line after 16 KiB. The padding puts that within the last 60 characters. */
function dockerLines(textAfter: (padding: string) => string, pick: Pick): string {
  const length = textAfter("").length;
  const text = `${textAfter(pick(3) === 0 ? " ".repeat(16 * 1024 - length + 1 + pick(60)) : "")}\n`;
  const parts = [text.slice(0, 16 * 1024), text.slice(16 * 1024)].filter((part) => part !== "");
  return parts.map((part) => `{"log":${JSON.stringify(part)},"stream":"stdout","time":"${TIME}"}\n`).join("");
}

interface Writer {
  readonly write: (id: string, message: string, pick: Pick) => string;
  readonly encoding?: BufferEncoding;
  /** Whether the ID is the field `id`. */
  readonly hasField?: boolean;
}

const plain = (id: string, message: string): string => `${TIME} INFO ${message} ${id}`;
const WRITERS: Readonly<Record<string, Writer>> = {
  "plain text": { write: (id, message) => `${plain(id, message)}\n` },
  "UTF-16": { write: (id, message) => `${plain(id, message)}\r\n`, encoding: "utf16le" },
  "Windows-1252": {
    write: (id, message) => `${plain(id, message.replace(/[^\0-\xff]/g, "\xe9"))}\n`,
    encoding: "latin1",
  },
  "colored text": { write: (id, message, pick) => `${TIME} INFO ${colored(`${message} ${id}`, pick)}\n` },
  "multiline records": { write: (id, message) => `${TIME} ERROR ${message}\n\tat ${id}\n` },
  JSON: {
    write: (id, message, pick) =>
      `{"time":"${TIME}","id":${escaped(id, pick)},"msg":${JSON.stringify(colored(message, pick))}}\n`,
    hasField: true,
  },
  logfmt: {
    write: (id, message, pick) => `time=${TIME} id=${escaped(id, pick)} msg=${escaped(message, pick)}\n`,
    hasField: true,
  },
  "text in CRI": { write: (id, message, pick) => criLines(plain(id, message), pick) },
  "JSON in CRI": { write: (id, message, pick) => criLines(json(id, message, pick), pick), hasField: true },
  "text in Docker": {
    write: (id, message, pick) => dockerLines((padding) => plain(id, padding + colored(message, pick)), pick),
  },
  "JSON in Docker": {
    write: (id, message, pick) => {
      const record = `${escaped(message, pick)},"id":${escaped(id, pick)}}`;
      return dockerLines((padding) => `{"padding":"${padding}","msg":${record}`, pick);
    },
    hasField: true,
  },
};

async function searched(
  text: string,
  inputs: readonly string[],
  usesIndexes: boolean,
): Promise<{ readonly found: string[]; readonly isPruned: boolean }> {
  const found: string[] = [];
  const { ruledOutBytes = 0 } = await searchLogs(
    { inputs, threads: 1, usesIndexes },
    { search: parseSearch(text) },
    { onRecords: (records) => void found.push(...records.map(({ file, offset }) => `${file} ${offset}`)) },
  );
  return { found, isPruned: ruledOutBytes > 0 };
}

test.each(Object.entries(WRITERS))(
  "The index changes no result for %s",
  async (name, { write, encoding = "utf8", hasField }) => {
    const numbers = fc.sample(fc.noBias(fc.nat()), 5_000);
    let used = 0;
    const pick: Pick = (limit) => (numbers[used++ % numbers.length] ?? 0) % limit;
    const records = Array.from({ length: FILES * RECORDS }, () => ({
      id: `r${Array.from({ length: 20 }, () => "0123456789abcdef".charAt(pick(16))).join("")}`,
      message: `${WORDS[pick(WORDS.length)]} ${Array.from({ length: 9 }, () => "ghijkLMnopqrst".charAt(pick(14))).join("")}`,
    }));
    const inputs = Array.from({ length: FILES }, (_, file) => {
      const lines = records
        .slice(file * RECORDS, (file + 1) * RECORDS)
        .map(({ id, message }) => write(id, message, pick));
      // The filler keeps the index from being saturated, as it is for a tiny file.
      const text =
        (encoding === "utf16le" ? "\ufeff" : "") + lines.join("") + write("r0", "filler", () => 1).repeat(200);
      const path = join(directory, `${name}-${file}.log.gz`);
      writeFileSync(path, gzipSync(Buffer.from(text, encoding)));
      return path;
    });
    expect(await indexInputs(inputs)).toMatchObject({ built: FILES, failures: [] });
    const store = new IndexStore(userIndexDirectory());
    for (const [position, file] of (await inspectInputs(inputs)).entries()) {
      const ids = records.slice(position * RECORDS, (position + 1) * RECORDS).map(({ id }) => id);
      expect(ids.filter((id) => store.ruleOut(file, { clauses: [[id]], joinsLines: /CRI|Docker/.test(name) }))).toEqual(
        [],
      );
    }
    const pruned = { searches: 0, fields: 0 };
    for (const { id, message } of records.slice(pick(records.length)).slice(0, 1)) {
      const part = id.slice(pick(6), 21 - pick(6));
      const [word = "", rare = ""] = message.split(" ");
      const texts = [
        part,
        `${phraseTerm(message.toLowerCase())} ${part.slice(0, 7)}*`,
        `${phraseTerm(word.toLowerCase())} OR /${part}/`,
      ];
      for (const text of [...texts, ...(hasField ? [`id:${id}`, `id:*${part}*`] : [])]) {
        const [indexed, scanned] = [await searched(text, inputs, true), await searched(text, inputs, false)];
        expect({ text, found: indexed.found }).toEqual({ text, found: scanned.found });
        expect(scanned.isPruned).toBe(false);
        if (text === `id:${id}`) expect(indexed.found).toHaveLength(1);
        if (text === part || text === `id:${id}`)
          pruned[text === part ? "searches" : "fields"] += Number(indexed.isPruned);
      }
      const tests = [`upper(_message) LIKE ${sqlString(`%${rare.toUpperCase()}%`)}`, `_raw ~ '(?i)kelvin ${rare}'`];
      for (const condition of [...tests, ...(hasField ? [`id IN ('${id}', 'absent-value')`] : [])]) {
        const query = { sql: `SELECT count(*) FROM records() WHERE ${condition}`, files: inputs, threads: 1 };
        const [indexed, scanned] = [await runLocalQuery(query), await runLocalQuery({ ...query, usesIndexes: false })];
        expect({ condition, rows: indexed.table.rows }).toEqual({ condition, rows: scanned.table.rows });
      }
    }
    expect(pruned).toEqual({ searches: 1, fields: hasField ? 1 : 0 });
  },
);
