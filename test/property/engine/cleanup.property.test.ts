import fc from "fast-check";
import { expect, test } from "vitest";
import { cleanText } from "../../../src/engine/formats/model/cleanup.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";

const kernels = Kernels.instantiate();
const [source, target, spans] = [1024, 4096, 16].map((bytes) => kernels.memory.allocate(bytes).address) as [
  number,
  number,
  number,
];

const PIECES = [
  "\x1b",
  "\x1b[",
  "\\u001b[",
  "\\",
  "31;1",
  "m",
  "K",
  "plain text ",
  "\xe4",
  "\x80",
  "\xc3\xa4",
  "\xe2\x82",
  "\xf0\x9f\x98\x80",
];

test("the kernel cleans text like the reference implementation", () => {
  const texts = fc
    .array(fc.constantFrom(...PIECES), { maxLength: 30 })
    .map((pieces) => Buffer.from(pieces.join(""), "latin1"));
  const modes = [["ansi"], ["windows-1252"], ["ansi", "windows-1252"]] as const;
  fc.assert(
    fc.property(texts, fc.nat(2), (text, mode) => {
      const { bytes, view } = kernels.memory;
      bytes.set(text, source);
      view.setUint32(spans, source, true);
      view.setUint32(spans + 4, text.length, true);
      kernels.call.cleanSpans(spans, 1, mode + 1, target, spans);
      expect([...bytes.subarray(target, target + view.getUint32(spans + 4, true))]).toEqual([
        ...cleanText(text, modes[mode]),
      ]);
    }),
    { numRuns: 2000, seed: 1 },
  );
});

test("the kernel rewrites single quotes like the reference implementation", () => {
  const pieces = fc.array(fc.constantFrom("a=", "a='", "' ", "'", '"', "\\", " ", "x", "\n"), { maxLength: 30 });
  fc.assert(
    fc.property(pieces, (parts) => {
      const text = Buffer.from(`k=${parts.join("")}`);
      const { bytes, view } = kernels.memory;
      bytes.set(text, source);
      view.setUint32(spans, source, true);
      view.setUint32(spans + 4, text.length, true);
      kernels.call.cleanSpans(spans, 1, 8, target, spans);
      const cleaned = bytes.subarray(target, target + view.getUint32(spans + 4, true));
      expect([...cleaned]).toEqual([...cleanText(text, ["single-quotes"])]);
    }),
    { numRuns: 2000, seed: 1 },
  );
});

test("Windows-1252 letters and signs become the same characters", () => {
  const text = cleanText(Buffer.from("M\xfcller: 5 \x80 \x84x\x93", "latin1"), ["windows-1252"]);
  expect(Buffer.from(text).toString()).toBe("Müller: 5 € „x“");
});
