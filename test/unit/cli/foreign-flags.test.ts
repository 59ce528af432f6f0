import { expect, test } from "vitest";
import { combinedFlagsHint } from "../../../src/cli/search/foreign-flags.js";
import { addSearchOptions, grepNotes, SearchCommand } from "../../../src/cli/search/search-arguments.js";

function parse(line) {
  const command = addSearchOptions(new SearchCommand("search").argument("[words...]"), "all")
    .option("-o, --output-file <path>")
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  return command.parse(line.split(" "), { from: "user" }).args;
}

test.each([
  ["-r error logs", /always searched recursively/],
  ["-n error app.log", /byte offsets instead of line numbers/],
  ["-n -B2 error app.log", /byte offsets instead of line numbers/],
  ["-o -E error app.log", /regexp_extract/],
])("%s gets a hint", (line, hint) => {
  expect(() => parse(line)).toThrow(hint);
});

test.each(["-e -n app.log", "-n 5 -e x app.log", "-o out.txt -e x app.log"])("%s is accepted", (line) => {
  expect(parse(line)).toEqual(["app.log"]);
});

test.each([
  ["-ilE", /; for flags, write -i -l -E$/],
  ["-iA3", /; for flags, write -i -A3$/],
  ["-rin", /; for flags, write -i; for grep's -r, omit it.*; for grep's -n, write --fields/],
  ["-oP", /combine; for grep's -o, write logmr query [^;]*$/],
  ["-m1", /^-m1 excludes the word "m1"; for grep's -m1, write -n COUNT/],
])("the hint for %s names only flags that work", (word, hint) => {
  expect(combinedFlagsHint(word)).toMatch(hint);
});

test.each(["-cron", "-wifi", "-error"])("%s is an ordinary negated term", (word) => {
  expect(combinedFlagsHint(word)).toBeUndefined();
});

test.each([
  ["CRON|sudo", { invertMatch: true }, false, "write -E 'CRON|sudo'"],
  ["CRON\\|sudo", { wordRegexp: true }, false, "write -E 'CRON|sudo'"],
  ["^#", { invertMatch: true }, false, "write -E '^#'"],
  ["session opened", { invertMatch: true }, false, "for the exact phrase, add -F"],
  ["Failed.*root", {}, true, "write -E 'Failed.*root'"],
  ["com.shop.*", {}, true, undefined],
  ["CRON OR sudo", { invertMatch: true }, false, undefined],
  ['"a|b"', { invertMatch: true }, false, undefined],
  ["/a|b/", { invertMatch: true }, false, undefined],
])("%s with %j, following: %s, gets the advice %s", (text, flags, follows, advice) => {
  expect(grepNotes(text, flags, follows)).toEqual(advice === undefined ? [] : [expect.stringContaining(advice)]);
});
