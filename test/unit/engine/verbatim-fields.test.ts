import { expect, test } from "vitest";
import { isVerbatim } from "../../../src/engine/formats/canonical/verbatim-fields.js";
import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import { FILLED_MESSAGE } from "../../../src/engine/formats/model/pick.js";

test("a substring index covers a message template, but not its filled-in text", () => {
  const format = formatByName('json:[["@t","timestamp"],["@mt","string"]]');
  expect(["@mt", "_message", FILLED_MESSAGE].map((name) => isVerbatim(format, name))).toEqual([true, false, false]);
});
