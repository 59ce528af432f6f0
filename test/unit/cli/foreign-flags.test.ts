import { expect, test } from "vitest";
import { addSearchOptions, SearchCommand } from "../../../src/cli/search/search-arguments.js";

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
