/** `search`, `tail` and a rule select the same records as an oracle that knows the decoded text of each record. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { phraseTerm } from "../../../src/engine/front/search.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { ruleMatches, searched, tailed } from "../../unit/search/matchers.js";

const directory = temporaryDirectory("matching");
afterAll(() => removeDirectory(directory));

const RECORDS = 40;
const START_MS = Date.parse("2026-03-02T10:00:00Z");
/** No word occurs in the keys, timestamps or escapes that surround a message. */
const WORDS = [
  "panic",
  "Panic",
  "failed",
  "Müller",
  "ошибка",
  "Ошибка",
  "can't",
  "id=4711",
  "<nil>",
  "w/x",
  '"pq"',
  "😀ok",
  "y\\z",
];

/** Returns a pseudorandom integer below `limit`. */
type Pick = (limit: number) => number;

/** Escapes any character, with either case of hexadecimal digits. */
const anyJson = (text: string, pick: Pick): string =>
  `"${Array.from(text, (character) => {
    const digits = Buffer.from(character, "utf16le").swap16().toString("hex");
    const plain = character === "/" && pick(2) === 0 ? "\\/" : JSON.stringify(character).slice(1, -1);
    return [digits, digits.toUpperCase()][pick(6)]?.replace(/..../g, "\\u$&") ?? plain;
  }).join("")}"`;

const colored = (text: string, pick: Pick): string =>
  text.replace(/\S+/g, (word) => (pick(2) === 0 ? `\x1b[1;31m${word}\x1b[0m` : word));

/** Splits a line between any two characters, as a container runtime splits a long one. */
function splitOf(text: string, pick: Pick): readonly string[] {
  const characters = [...text];
  const at = pick(2 * characters.length);
  return at === 0 || at >= characters.length
    ? [text]
    : [characters.slice(0, at).join(""), characters.slice(at).join("")];
}

const cri = (iso: string, parts: readonly string[]): string =>
  parts.map((part, index) => `${iso} stdout ${index < parts.length - 1 ? "P" : "F"} ${part}\n`).join("");
/** Docker always writes the end of a line as `\n`. */
const docker = (iso: string, parts: readonly string[], pick: Pick): string =>
  parts
    .map((part) => `{"log":${anyJson(part, pick).replace(/\\u000a"$/i, '\\n"')},"stream":"stdout","time":"${iso}"}\n`)
    .join("");
/** Docker splits a line only after 16 KiB, so `pad` lengthens the first part to that size. */
function splitByDocker(text: string, pick: Pick, pad: (first: string, padding: string) => string): readonly string[] {
  const [first = "", second] = pick(8) === 0 ? splitOf(`${text}\n`, pick) : [`${text}\n`];
  return second === undefined ? [first] : [pad(first, " ".repeat(16_384 - Buffer.byteLength(first))), second];
}
const json = (iso: string, text: string, pick: Pick): string => `{"time":"${iso}","msg":${anyJson(text, pick)}}`;
const padText = (first: string, padding: string): string => padding.replaceAll(" ", "~") + first;
const padJson = (first: string, padding: string): string => `{${padding}${first.slice(1)}`;
const log4j = (iso: string): string => `${iso.slice(0, 19).replace("T", " ")},000 [main] INFO  a.B - `;

/** The name, the anchors that apply to the message, and the text of a record. */
const LOGS: readonly (readonly [string, string, (iso: string, text: string, pick: Pick) => string])[] = [
  ["JSON with any escapes", "", (iso, text, pick) => `${json(iso, text, pick)}\n`],
  ["JSON with escaped colors", "", (iso, text, pick) => `${json(iso, colored(text, pick), pick)}\r\n`],
  ["logfmt", "", (iso, text) => `time=${iso} level=info msg=${JSON.stringify(text)}\n`],
  ["CRI with split lines", "^$", (iso, text, pick) => cri(iso, splitOf(text, pick))],
  ["JSON in CRI", "", (iso, text, pick) => cri(iso, splitOf(json(iso, text, pick), pick))],
  ["Docker", "^$", (iso, text, pick) => docker(iso, [`${text}\n`], pick)],
  ["Docker with split lines", "$", (iso, text, pick) => docker(iso, splitByDocker(text, pick, padText), pick)],
  ["JSON in Docker", "", (iso, text, pick) => docker(iso, splitByDocker(json(iso, text, pick), pick, padJson), pick)],
  ["a colored log", "$", (iso, text, pick) => `${log4j(iso)}${colored(text, pick)}\n`],
  ["multiline CRLF", "$", (iso, text, pick) => `${log4j(iso)}${text}\r\n${"\tat a.B.c(B.java:1)\r\n".repeat(pick(3))}`],
];

type Term = readonly [search: string, oracle: (message: string) => boolean];

const word = fc.constantFrom(...WORDS);
const folded = (message: string, term: string): string => (/\p{Lu}/u.test(term) ? message : message.toLowerCase());

function searchOf(anchors: string): fc.Arbitrary<Term> {
  const letters = fc.constantFrom(...WORDS.filter((text) => /^\p{L}+$/u.test(text)));
  const term = fc.oneof(
    fc.array(word, { minLength: 1, maxLength: 2 }).map((words): Term => {
      const text = words.join(" ");
      return [phraseTerm(text), (message) => folded(message, text).includes(text)];
    }),
    fc.tuple(letters, fc.constantFrom("", ...anchors)).map(([text, anchor]): Term => {
      const regex = anchor === "^" ? `^${text}` : text + anchor;
      return [`/${regex}/`, (message) => new RegExp(regex, "u").test(folded(message, text))];
    }),
  );
  return fc.tuple(term, term, fc.nat(4)).map(([[left, isLeft], [right, isRight], shape]): Term => {
    if (shape === 0) return [`${left} OR ${right}`, (message) => isLeft(message) || isRight(message)];
    return shape === 1 ? [`${left} -${right}`, (message) => isLeft(message) && !isRight(message)] : [left, isLeft];
  });
}

test.each(LOGS)(
  "in %s, search, tail and a rule select the records that the oracle selects",
  async (name, anchors, write) => {
    const message = fc.array(word, { minLength: 2, maxLength: 5 }).map((words) => words.join(" "));
    const messages = fc.array(message, { minLength: RECORDS, maxLength: RECORDS });
    const searches = fc.array(searchOf(anchors), { minLength: 12, maxLength: 12 });
    const path = join(directory, `${name.replaceAll(" ", "-")}.log`);
    const indexOf = (timeMs: number): number => (timeMs - START_MS) / 60_000;
    await fc.assert(
      fc.asyncProperty(messages, searches, fc.nat(), async (texts, terms, seed) => {
        let state = seed;
        const pick: Pick = (limit) => {
          state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
          return Math.floor((state / 2 ** 32) * limit);
        };
        const log = texts.map((text, index) => write(new Date(START_MS + index * 60_000).toISOString(), text, pick));
        writeFileSync(path, log.join(""));
        const ruled = await ruleMatches(
          terms.map(([text]) => text),
          [path],
        );
        for (const [index, [text, oracle]] of terms.entries()) {
          const expected = texts.flatMap((candidate, at) => (oracle(candidate) ? [at] : []));
          const [search, tail] = [await searched(text, [path]), await tailed(text, [log.join("")])].map(({ records }) =>
            records.map(({ time }) => indexOf(Number(time) / 1000)),
          );
          const rule = ruled[index]?.map(indexOf);
          expect({ text, search, tail, rule }).toEqual({ text, search: expected, tail: expected, rule: expected });
        }
      }),
      { numRuns: 1, endOnFailure: true },
    );
  },
);
