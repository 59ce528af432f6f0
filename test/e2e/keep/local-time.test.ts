/** A node in UTC serves logs in local time: live, in `tail`, and from its segments. */

import { appendFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { HOUR_MS } from "../../../src/base/time-units.js";
import { KeepCluster, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { pythonLine, TRACEBACK } from "../../support/logs/local-lines.js";

const cluster = new KeepCluster();
const start = () => cluster.start("a", ["--keep", "web=7d", ...QUICKLY], { TZ: "UTC" });
beforeAll(async () => void (await start()));
afterAll(() => cluster.close());

const at = (name: string): string => join(cluster.logs("a"), name);
const nowMs = (): number => Math.floor(Date.now() / 1000) * 1000;
const isoOf = (ms: number): string => new Date(ms).toISOString().replace(".000", "");

/** Writes a line as if the program had written it at `ms`. */
function log(name: string, ms: number, zone: string): void {
  appendFileSync(at(name), pythonLine(ms, zone));
  utimesSync(at(name), ms / 1000, ms / 1000);
}

const timesIn = (glob: string, ...flags: string[]) =>
  cluster.rows("a", `SELECT _time AS t FROM 'web:${glob}' ORDER BY 1`, flags);

test("A log keeps its zone through a stack trace, a restart and the removal of its file", async () => {
  const ms = nowMs() - HOUR_MS;
  log("tokyo.log", ms, "Asia/Tokyo");
  expect(await timesIn("tokyo.log*")).toEqual([{ t: isoOf(ms) }]);
  appendFileSync(at("tokyo.log"), TRACEBACK);
  expect(await timesIn("tokyo.log*", "--since", "2h", "--until", "now")).toEqual([{ t: isoOf(ms) }]);
  await cluster.until("a", "SELECT count(*) AS n FROM 'web:tokyo.log*' WHERE contains(_raw, 'KeyError')", [{ n: 1 }]);
  await cluster.kill("a", "SIGTERM");
  rmSync(at("tokyo.log"));
  await start();
  expect(await timesIn("tokyo.log*", "--since", "2h", "--until", "now")).toEqual([{ t: isoOf(ms) }]);
});

test("Text that was kept without a zone gets that of its live log", async () => {
  const [oldMs, newMs] = [nowMs() - 3 * HOUR_MS, nowMs() - HOUR_MS];
  writeFileSync(at("lima.log"), pythonLine(oldMs, "America/Lima"));
  await cluster.until("a", "SELECT count(*) AS n FROM 'web:lima.log*'", [{ n: 1 }]);
  await cluster.kill("a", "SIGTERM");
  rmSync(at("lima.log"));
  log("lima.log", newMs, "America/Lima");
  await start();
  expect(await timesIn("lima.log*", "--since", "4h")).toEqual([{ t: isoOf(oldMs) }, { t: isoOf(newMs) }]);
});

test.each(["local", "node"])("A %s tail follows a log in its zone", async (where) => {
  const name = `${where}.log`;
  log(name, nowMs() - HOUR_MS, "America/Lima");
  const input = where === "node" ? [`web:${name}`, "--node", cluster.node("a").grpc] : [at(name)];
  const tail = await new TailProcess(["-e", "order", "-n", "0", ...input], undefined, { TZ: "UTC" }).started();
  const ms = nowMs() - 1000;
  log(name, ms, "America/Lima");
  await tail.until(() => tail.records.length > 0);
  await tail.interrupt();
  expect(tail.records.map(({ time }) => Date.parse(time ?? ""))).toEqual([ms]);
});
