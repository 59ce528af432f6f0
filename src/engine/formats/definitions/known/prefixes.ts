/**
 * Text that a platform or a tool puts before each line, such as `heroku logs`, `aws logs tail` and `foreman`.
 * `prefix(2):json` skips two words, and `prefix(time,2):json` skips a timestamp and two words. `prefix(time,2,info):json`
 * then also skips the `[info]` of Fly.io. An export puts its timestamp before each event, but not before the event's further lines.
 */

import { getOrCreate } from "../../../../base/get-or-create.js";
import { GIVE_UP_LINES, spread } from "../../lines/sample-lines.js";
import type { Detector } from "../../model/detector.js";
import { type FieldOperation, fieldNamed } from "../../model/format.js";
import { latin1Of } from "../../model/latin1.js";
import { LEVEL_NAMES } from "../../model/levels.js";
import type { Wrapper } from "../../model/wrapper.js";
import { enterRest } from "../wrappers.js";
import { SPACES, skip, TIME, word } from "./message-log.js";

const NAME = /^prefix\((time,)?(\d)(,info)?\)$/;

/** By name, of which there are 40. */
const wrappers = new Map<string, Wrapper>();

/** Returns undefined for the name of any other wrapper. */
export const prefixWrapper = (name: string): Wrapper | undefined =>
  NAME.test(name) ? getOrCreate(wrappers, name, newPrefixWrapper) : undefined;

function newPrefixWrapper(name: string): Wrapper {
  const [, time, count, info] = NAME.exec(name) ?? [];
  const words = Array.from({ length: Number(count) }, (_, index) => `prefix${index + 1}`);
  const start: readonly FieldOperation[] =
    time === undefined ? [] : [SPACES, skip("["), TIME, skip("]"), skip("\t"), skip(" "), ...enterRest("message")];
  const timed = time === undefined ? [] : [fieldNamed("time"), { ...fieldNamed("message"), isHidden: true }];
  return {
    name,
    description: "a prefix",
    operations: [
      ...start,
      ...words.flatMap((field) => [SPACES, word(" ", field), skip(" ")]),
      ...(info === undefined ? [] : [skip("[info]"), skip(" ")]),
      ...enterRest("after prefix"),
    ],
    derivations: [],
    streams: words.slice(0, 1),
    ...(time !== undefined && { takesBareLines: true }),
    needsInnerFormat: true,
    matchesProse: true,
    guess: { skipsLevel: false, skipsText: false },
    fields: [...timed, ...words.map((field) => fieldNamed(field))],
  };
}

const TIMESTAMP = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d)?`;
/** JSON, logfmt, an access log line, and a message with a timestamp. */
const RECORD = String.raw`\{ *"|\w+=\S* .*\b\w+=|\S+ \S+ \S+ \[\d\d/|\[?${TIMESTAMP}|[IWEF]\d{4} \d\d:`;
const PREFIXED = new RegExp(
  String.raw`^(?:( *${TIMESTAMP}|\[${TIMESTAMP}\](?= (?:${RECORD})))(?: +|\t)|(?!${RECORD}))((?:\S+ +){0,6}?)((?<=\] \w{3} )\[info\] ?)?(?:${RECORD})`,
);
const TIMED = new RegExp(String.raw`^ *\[?${TIMESTAMP}`);
/** Two words of a sentence, or only the name of an event, such as `ACCEPT`. */
const TEXT = /(?:^| )[A-Za-z]{2,} [a-z]{2,} |^[A-Z][A-Za-z]+ +$/;
/** The fields of a header such as CEF's, which include the message. */
const HEADER = /(?:\|[^ |][^|]*){3}/;
/** In Cloud Foundry's `[APP/0] ERR`, the word is the name of a stream. */
const LEVEL = new RegExp(String.raw`(?:^|[ [])(?<!\[(?:APP|STG)/\S+\] )(?:${LEVEL_NAMES.join("|")})[\]:]? `, "i");

/** Returns the most common prefix of the lines, and whether it has a level or text, or undefined if few lines have one. */
function prefixOf(
  lines: readonly Uint8Array[],
): { readonly name: string; readonly hasLevel: boolean; readonly hasText: boolean } | undefined {
  const found = lines.flatMap((line) => {
    const [, time, words, info] = PREFIXED.exec(latin1Of(line.subarray(0, 512))) ?? [];
    if (words === undefined || HEADER.test(words)) return [];
    const count = words.split(/ +/).length - 1;
    return {
      name: `prefix(${time === undefined ? "" : "time,"}${count}${info === undefined ? "" : ",info"})`,
      hasLevel: LEVEL.test(words),
      hasText: TEXT.test(words),
    };
  });
  const countOf = (prefix: { readonly name: string }): number =>
    found.filter(({ name }) => name === prefix.name).length;
  const [best] = found.toSorted((left, right) => countOf(right) - countOf(left));
  const starts = best?.name.includes("time")
    ? lines.filter((line) => TIMED.test(latin1Of(line.subarray(0, 64))))
    : lines;
  return best !== undefined && countOf(best) * 4 >= starts.length ? best : undefined;
}

export const GUESSED_PREFIX: Detector = {
  priority: "guessed",
  wrappers: ({ sampled }) => {
    const prefix = prefixOf(spread(sampled, GIVE_UP_LINES));
    const wrapper = prefix && prefixWrapper(prefix.name);
    return wrapper ? [{ ...wrapper, guess: { skipsLevel: prefix.hasLevel, skipsText: prefix.hasText } }] : [];
  },
};
