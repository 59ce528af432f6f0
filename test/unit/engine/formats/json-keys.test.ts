import { expect, test } from "vitest";
import { fieldOf, formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { detectFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { bytesOf, field, plan, run } from "../plans.js";

test.each([
  [
    "a repeated object keeps the keys that its later occurrence lacks",
    ['{"n":{"k":"y","m":1},"n":{"m":2}}'],
    "n.k",
    [["y", 1n]],
  ],
  [
    "a dotted key and the equivalent nested key are one field",
    ['{"log.level":"info"}', '{"log":{"level":"err"}}', '{"log":{"level":"err"},"log.level":"info"}'],
    "log.level",
    [
      ["err", 1n],
      ["info", 2n],
    ],
  ],
  [
    "with a type that fits both",
    ['{"a.b":1}', '{"a":{"b":2.5}}'],
    "a.b",
    [
      [1, 1n],
      [2.5, 1n],
    ],
  ],
])("%s", (_name, lines, name, expected) => {
  const text = lines.map((line) => `${line}\n`).join("");
  const { format } = detectFormat({ bytes: bytesOf(text), referenceMs: 0 });
  const type = fieldOf(formatByName(format), name)?.type;
  expect(run(text, plan({ keys: [field(name, type)] }), format)).toEqual(expected);
});
