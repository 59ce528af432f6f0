/** A scan gives a crash a time and a level, so the sample must not report that it lacks them. */

import { expect, test } from "vitest";
import { doubtsOf } from "../../../src/engine/formats/doubts/doubts.js";
import { resolveFormat } from "../../../src/engine/front/formats.js";
import { recordedTrace } from "../engine/traces/recorded-traces.js";

const USUAL = {
  json: '{"time":"2026-03-02T10:00:00Z","level":"info","msg":"served"}\n',
  logfmt: "time=2026-03-02T10:00:00Z level=info msg=served\n",
};

function doubtsIn(text: string) {
  const sample = { bytes: Buffer.from(text), isWhole: true, referenceMs: Date.parse("2026-03-02T10:00:00Z") };
  return doubtsOf(resolveFormat(undefined, sample).format, sample);
}

test.each(Object.values(USUAL))("a crash after %s causes no doubt", (usual) => {
  for (const name of ["go-index", "java-uncaught", "node-uncaught", "python-uncaught", "ruby-uncaught"])
    expect(doubtsIn(usual.repeat(30) + recordedTrace(name)), name).toEqual([]);
});

test("a crash without a record before it, and a record without a time, still do", () => {
  const crash = `${recordedTrace("go-index").trim()}\n`;
  expect(doubtsIn(crash + USUAL.json.repeat(30))).toContain("no-time");
  expect(doubtsIn(`${USUAL.json.repeat(30)}${crash}{"level":"info","msg":"undated"}\n`)).toContain("no-time");
});
