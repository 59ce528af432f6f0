import { inflateRawSync } from "node:zlib";
import { beforeAll, describe, expect, it } from "vitest";
import type { Cube, CubeTable, TableName } from "../../../src/report/cube/cube.js";
import { encodeCube } from "../../../src/report/cube/encode-cube.js";
import type { AccessReport } from "../../../src/report/report-model.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { pageOf } from "./report-of.js";

const decoded = (text: string): Cube => JSON.parse(inflateRawSync(Buffer.from(text, "base64")).toString());

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Hits by member, with all others under "". */
function hitsByName({ names, members, hits }: CubeTable): Readonly<Record<string, number>> {
  const found: Record<string, number> = {};
  let position = 0;
  for (const [cell, distance] of members.entries()) {
    position += distance;
    const name = names[position] ?? "";
    found[name] = (found[name] ?? 0) + (hits[cell] ?? 0);
  }
  return found;
}

describe("the cube of a report", () => {
  let report: AccessReport;
  let cube: Cube;
  let withoutUrl: number;

  beforeAll(async () => {
    const options = { ...DEFAULT_LOG_OPTIONS, length: { lines: 4000 }, days: 3 };
    const log = Buffer.concat([...generateLog(options)]);
    const lines = log.toString("latin1").trimEnd().split("\n");
    withoutUrl = lines.filter((line) => !/"[A-Z]+ \S+ HTTP/.test(line)).length;
    const page = await pageOf(log);
    report = page.report;
    cube = page.cube as Cube;
  });

  const table = (name: TableName): CubeTable => cube.tables[name] as CubeTable;

  it("has every request once, in the slots of the log", () => {
    const { requests } = report.summary;
    expect(sum(table("total").hits)).toBe(requests);
    expect(sum(table("page").hits) + sum(table("file").hits)).toBe(requests - withoutUrl);
    expect(sum(table("browser").hits) + sum(table("bot").hits)).toBe(requests);
    expect(cube.slotCount * cube.slotSeconds).toBeGreaterThanOrEqual(cube.lastTime - cube.firstTime);
    expect(Math.max(...table("total").slots)).toBe(cube.slotCount - 1);
  });

  it.each([
    ["status", "status"],
    ["client", "hosts"],
    ["browser", "browsers"],
    ["system", "systems"],
    ["bot", "bots"],
    ["site", "referrers"],
    ["country", "countries"],
  ] as const)("counts the same in %s as the panel %s", (name, panel) => {
    const rows = report.panels.find(({ id }) => id === panel)?.rows ?? [];
    const expected = Object.fromEntries(
      rows.map(({ label, hits }) => [label ?? (name === "country" ? "-" : ""), hits]),
    );
    expect(rows.length).toBeGreaterThan(2);
    expect(hitsByName(table(name))).toMatchObject(expected);
  });

  it("tracks all visitors of a small log", () => {
    expect(cube.who.share).toBe(1);
    expect(new Set(cube.who.visitors).size).toBe(report.summary.visitors);
  });

  it("is reduced to a size limit, and still has every request", () => {
    const whole = encodeCube(cube);
    expect(decoded(whole)).toEqual(JSON.parse(JSON.stringify(cube)));
    const text = encodeCube(cube, whole.length / 5);
    const thinned = decoded(text);
    expect(text.length).toBeLessThanOrEqual(whole.length / 5);
    expect(thinned.tables.page?.names.length).toBeLessThan(table("page").names.length);
    for (const name of Object.keys(cube.tables) as TableName[]) {
      expect(sum(thinned.tables[name]?.hits ?? [])).toBe(sum(table(name).hits));
    }
    expect(thinned.who.share).toBe(1 / 8);
  });
});

describe("the visitors that the cube of a large log tracks", () => {
  it("are different addresses each day, and estimate the total", async () => {
    const [days, addresses] = [25, 4000];
    const lines = Array.from({ length: days * addresses }, (_, index) => {
      const [day, address] = [1 + Math.floor(index / addresses), index % addresses];
      const time = `${String(day).padStart(2, "0")}/Mar/2026:12:00:00 +0000`;
      return `8.8.${address >> 8}.${address & 255} - - [${time}] "GET / HTTP/1.1" 200 1 "-" "curl/8"\n`;
    });
    const { who, tables } = (await pageOf(lines.join(""))).cube as Cube;
    const perSlot = new Map<number, number>();
    for (const slot of who.slots) perSlot.set(slot, (perSlot.get(slot) ?? 0) + 1);
    expect(who.share).toBe(1 / 11);
    expect(new Set(perSlot.values()).size).toBeGreaterThan(5);
    expect(new Set(who.visitors).size / who.share / (days * addresses)).toBeCloseTo(1, 1);
    expect(tables.bot?.visitors).toEqual([["curl", days * addresses]]);
  });
});
