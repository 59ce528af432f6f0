import { expect, it } from "vitest";
import { formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { fieldExamples } from "../../../../src/engine/formats/parsing/field-examples.js";

const encode = (line: string): Uint8Array => new TextEncoder().encode(line);

it("takes each field's example from the first line with a value, and none from unparsed lines", () => {
  const format = formatByName("common");
  const lines = [
    "starting",
    '192.0.2.7 - - [02/Mar/2026:10:15:30 +0000] "GET /caf\u00e9?q=1 HTTP/1.1" 200 -',
    '192.0.2.8 - ada [02/Mar/2026:10:15:31 +0000] "GET / HTTP/1.1" 404 12',
  ];
  const examples = new Map(fieldExamples(format, lines.map(encode)).map(({ name, example }) => [name, example]));
  expect(examples.get("remote_addr")).toBe("192.0.2.7");
  expect(examples.get("remote_user")).toBe("ada");
  expect(examples.get("path")).toBe("/caf\u00e9");
  expect(examples.get("status")).toBe(200n);
  expect(examples.get("bytes")).toBe(12n);
  expect(examples.get("time")).toBe(BigInt(Date.parse("2026-03-02T10:15:30Z")) * 1000n);
  expect(examples.has("_raw")).toBe(false);
});
