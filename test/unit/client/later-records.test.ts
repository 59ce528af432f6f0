/** Records that are written differently from the first ones of their log keep their time and level. */

import { expect, test } from "vitest";
import { query } from "./query-lines.js";

const SQL = "SELECT strftime(_time, '%H:%M'), _level";
const EVENT = "<Event><time>2026-03-02T10:00:00Z</time><level>info</level><msg>ready</msg></Event>";
const LOGBACK = "2026-03-02T10:00:00.000Z [main] INFO com.shop.Cart - ready";

test.each([
  "<Event><ts>1772449200000</ts><level>warn</level><msg>slow</msg></Event>",
  "<Failure><ts>2026-03-02 11:00:00.000</ts><level>warn</level><msg>slow</msg></Failure>",
  '<Failure eventTime="2026-03-02T11:00:00Z" lvl="warn"/>',
])("an XML record has its own names in %s", async (record) => {
  const { rows, notes } = await query([EVENT, EVENT, record], SQL);
  expect([rows, notes]).toEqual([["10:00|info", "10:00|info", "11:00|warn"], ""]);
});

test("a rarer name does not replace the time of an XML record", async () => {
  const record = EVENT.replace("<msg>", "<ts>1772449200000</ts><msg>");
  expect((await query([EVENT, record], SQL, "xml:Event,time,level,msg")).rows).toEqual(["10:00|info", "10:00|info"]);
});

test.each([
  "@timestamp=1772449200000 severity=warn message=slow",
  `severity=warn message="${"slow ".repeat(20)}" time=2026-03-02T11:00:00Z`,
])("a text log continues with the record %s", async (record) => {
  const { rows } = await query([LOGBACK, LOGBACK, LOGBACK, record], SQL);
  expect(rows).toEqual(["10:00|info", "10:00|info", "10:00|info", "11:00|warn"]);
});

test("pairs without a level continue a message", async () => {
  expect((await query([LOGBACK, LOGBACK, "order=7 created=1772449200000"], SQL)).rows).toHaveLength(2);
});
