/** Time zones in the kernels, in the finish phase, and according to the JavaScript runtime. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { scalarFunction } from "../../../src/engine/functions/catalog.js";
import { timeZoneNamed } from "../../../src/engine/time/time-zone.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

/** Zones with 30 minutes of daylight saving time, with none, with abolished DST, and in the southern hemisphere. */
const ZONES = ["Europe/Berlin", "Australia/Lord_Howe", "Asia/Kolkata", "America/Sao_Paulo", "America/St_Johns"];
const HOUR_MS = 3_600_000;

/** An hour of each day around the changes of 2025 in Berlin. */
const HOURS = [...Array(72).keys()].flatMap((hour) =>
  [Date.UTC(2025, 2, 29), Date.UTC(2025, 9, 25)].map((start) => start + hour * HOUR_MS),
);

let folder = "";
let path = "";
beforeAll(() => {
  folder = temporaryDirectory("zones");
  path = join(folder, "hours.csv");
  writeFileSync(path, `time,n\n${HOURS.map((ms) => `${new Date(ms).toISOString()},1\n`).join("")}`);
});
afterAll(() => removeDirectory(folder));

const runQuery = async (sql: string, timeZone: string): Promise<readonly (readonly unknown[])[]> =>
  (await runLocalQuery({ sql, files: [path], threads: 1, timeZone })).table.rows;

describe("a query in a time zone", () => {
  it("has days of 23 and of 25 hours", async () => {
    const sql = "SELECT time::date AS day, count(*) WHERE time >= '2025-03-30' GROUP BY 1 HAVING count(*) > 22";
    const rows = await runQuery(sql, "Europe/Berlin");
    expect(rows).toEqual([
      ["2025-03-30", 23n],
      ["2025-03-31", 24n],
      ["2025-10-26", 25n],
      ["2025-10-27", 24n],
    ]);
  });

  it("distinguishes the two occurrences of the repeated hour", async () => {
    const sql = "SELECT date_trunc('hour', time) AS hour, count(*) WHERE time >= '2025-10-26 02:00' GROUP BY 1 LIMIT 3";
    expect(await runQuery(sql, "Europe/Berlin")).toEqual([
      ["2025-10-26T02:00:00+02:00", 1n],
      ["2025-10-26T02:00:00+01:00", 1n],
      ["2025-10-26T03:00:00+01:00", 1n],
    ]);
  });

  it.each([
    ["Europe/Berlin", 120],
    ["Europe/Berlin", 180],
    ["Europe/Berlin", 360],
    ["Europe/Berlin", 40],
    ["Europe/Berlin", 90],
    ["Europe/London", 120],
    ["America/Nuuk", 720],
  ])("starts each bucket in %s of %i minutes at its first instant", async (zone, minutes) => {
    const stepMs = 600_000;
    const moments = [Date.UTC(2025, 2, 29), Date.UTC(2025, 9, 25)].map((start) =>
      Array.from({ length: 400 }, (_, step) => start + step * stepMs),
    );
    const steps = join(folder, "steps.csv");
    writeFileSync(
      steps,
      `time,n\n${moments
        .flat()
        .map((ms) => `${new Date(ms).toISOString()},1\n`)
        .join("")}`,
    );
    const format = new Intl.DateTimeFormat("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "medium" });
    const clockOf = (ms: number): number => Date.parse(`${format.format(ms)}Z`) / 60_000;
    const startOf = (ms: number): number => {
      const [clock, before] = [clockOf(ms), clockOf(ms - stepMs)];
      const isFirst = clock % minutes === 0 || Math.floor(before / minutes) !== Math.floor(clock / minutes);
      return isFirst ? ms : startOf(ms - stepMs);
    };
    const sql = `SELECT epoch_ms(time_bucket('${minutes} minutes', time))`;
    const { table } = await runLocalQuery({ sql, files: [steps], threads: 1, timeZone: zone });
    expect(table.rows.map(([ms]) => Number(ms))).toEqual(moments.flat().map(startOf));
  });

  it.each(ZONES)("shows the same time in %s as the runtime", async (zone) => {
    const rows = await runQuery("SELECT strftime(time, '%Y-%m-%d %H:%M:%S'), time ORDER BY time", zone);
    const format = new Intl.DateTimeFormat("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "medium" });
    const moments = HOURS.toSorted((left, right) => left - right);
    expect(rows.map(([text]) => text)).toEqual(moments.map((ms) => format.format(ms)));
    expect(rows.map(([, time]) => Date.parse(String(time)))).toEqual(moments);
  });

  it("rejects an unknown zone", async () => {
    await expect(runQuery("SELECT time", "Mars/Base")).rejects.toThrow(/unknown time zone "Mars\/Base"/);
  });
});

it.each(ZONES)("converts each local time in %s back to its instant", (name) => {
  const zone = timeZoneNamed(name);
  const shift = (function_: string, micros: bigint): unknown =>
    scalarFunction(function_)?.evaluate([micros, name, zone?.rules ?? ""], { arguments: [], result: "timestamp" });
  fc.assert(
    fc.property(fc.integer({ min: 0, max: Date.UTC(2049, 0) / 1000 }), (seconds) => {
      const micros = BigInt(seconds) * 1_000_000n;
      const local = shift("local_time", micros) as bigint;
      const again = shift("moment_of", local) as bigint;
      // An ambiguous local time resolves to the earlier instant.
      expect(shift("local_time", again)).toBe(local);
      expect(again <= micros).toBe(true);
    }),
  );
});
