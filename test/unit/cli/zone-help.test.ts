/** The help of `--tz` lists `log` only where a command accepts it. */

import { expect, test } from "vitest";
import { forgetCommand } from "../../../src/cli/commands/forget.js";
import { queryCommand } from "../../../src/cli/commands/query.js";
import { submitCommand } from "../../../src/cli/commands/submit.js";

test.each([
  ["query", "+02:00, local or log (", queryCommand],
  ["submit", "+02:00 or local (", submitCommand],
  ["forget", "+02:00 or local (", forgetCommand],
])("the help of %s lists %s", (_, zones, command) => {
  expect(command().options.find(({ long }) => long === "--tz")?.description).toContain(zones);
});
