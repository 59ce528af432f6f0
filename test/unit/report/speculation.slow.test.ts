import { beforeAll, describe, expect, it } from "vitest";
import type { Cube } from "../../../src/report/cube/cube.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { pageOf, sampledPageOf, speculativePageOf } from "./report-of.js";

/** Lines of a log, some of which serve as its sample. */
function logLines(seed: number, days: number): readonly string[] {
  const options = { ...DEFAULT_LOG_OPTIONS, seed, days, brokenRate: 0, length: { lines: 24_000 } };
  const text = Buffer.concat([...generateLog(options)]).toString("latin1");
  return text.trimEnd().split("\n");
}

const textOf = (lines: readonly string[]): string => `${lines.join("\n")}\n`;
/** The tracked visitors and the section boundaries may differ. Either choice is valid. */
const exactPartOf = ({ who: _, sections: __, tables, ...others }: Cube) => ({
  ...others,
  tables: Object.entries(tables).map(([name, { names, distinct, hits }]) => {
    return { name, names, distinct, hits: hits.reduce((sum, more) => sum + more, 0) };
  }),
});

describe("a report whose queries are predicted from a sample", () => {
  let text: string;
  let expected: Awaited<ReturnType<typeof pageOf>>;

  beforeAll(async () => {
    text = textOf(logLines(1, 7));
    expected = await pageOf(text, { files: ["access.log"] });
  });

  it("takes one scan, and is the same, if the sample is representative", async () => {
    const { report, cube, scans } = await speculativePageOf(text, { sample: text });
    expect(scans).toBe(1);
    expect(report).toEqual(expected.report);
    expect(exactPartOf(cube as Cube)).toEqual(exactPartOf(expected.cube as Cube));
  });

  it("takes one scan with a sample of one sixteenth", { timeout: 300_000 }, async () => {
    const options = { ...DEFAULT_LOG_OPTIONS, seed: 12, days: 30, brokenRate: 0, length: { bytes: 128 * 1024 * 1024 } };
    const { cube, scans } = await sampledPageOf(Buffer.concat([...generateLog(options)]));
    expect(scans).toBe(1);
    expect(cube?.tables.client?.names.length).toBeGreaterThanOrEqual(30);
  });

  it.each([
    { what: "whose members are others", seed: 5, days: 7 },
    { what: "that ends sooner", seed: 1, days: 2 },
  ])("is the same with a sample $what", async ({ seed, days }) => {
    const { report, cube, scans } = await speculativePageOf(text, { sample: textOf(logLines(seed, days)) });
    expect(scans).toBe(2);
    expect(report).toEqual(expected.report);
    expect(exactPartOf(cube as Cube)).toEqual(exactPartOf(expected.cube as Cube));
  });
});
