import { expect, test } from "vitest";
import { causeSentence, clockOf } from "../../../src/analysis/causes/summary.js";

const onsetMs = Date.parse("2026-03-02T14:02:00Z");
const finding = (field: string, value: string, more = {}) => ({
  ...{ field, value, share: 0.95, baselineShare: 0.2, matches: 95, firstSeen: null, firstMatch: null },
  ...{ baseline: "same-time" as const, search: "", ...more },
});
const sentenceOf = (...leading: ReturnType<typeof finding>[]) =>
  causeSentence(
    { onsetMs, matches: 100, findings: leading, leading, patterns: [], notDifferent: [], justBefore: [] },
    clockOf(onsetMs, undefined),
  );

test("The cause names the machine and the value that appeared before the onset, even at a low rank", () => {
  const top = [finding("a", "1", { firstSeen: "2026-03-02T14:01:00Z" }), finding("b", "2"), finding("c", "3")];
  const version = finding("version", "2.1", { firstSeen: "2026-03-02T14:00:00Z" });
  expect(sentenceOf(...top, finding("d", "4"), finding("node", "n3"), version)).toBe(
    "Most have a 1 (95%, first seen at 14:01), b 2 (95%), c 3 (95%), node n3 (95%) and version 2.1 (95%, first seen at 14:00).",
  );
});

test("The cause qualifies a share if many matches lack the field", () => {
  expect(sentenceOf(finding("region", "eu", { matches: 47 }))).toBe(
    "Most have region eu (95%). Percentages count only the records that have the field.",
  );
});
