import { expect, test } from "vitest";
import { RECORD_TIME } from "../../../../src/engine/formats/canonical/canonical-fields.js";
import { timeIdentityOf } from "../../../../src/engine/formats/inference/time-identity.js";

const identityOf = (columns: string): string => timeIdentityOf(`json:[${columns}]`, RECORD_TIME);
const USUAL = '["time","timestamp"],["level","string"],["msg","string"]';

test.each([
  ["another key", `${USUAL},["user","id","i64"]`],
  ["another order", '["msg","string"],["took","f64"],["time","timestamp"],["level","string"]'],
])("The times of a JSON log do not depend on %s in its sample", (_, columns) => {
  expect(identityOf(columns)).toBe(identityOf(USUAL));
});

test.each([
  ["its key", '["ts","timestamp"],["level","string"],["msg","string"]'],
  ["its type", '["time","i64"],["level","string"],["msg","string"]'],
  ["a key with its role", `${USUAL},["at","timestamp"],["at","_time"]`],
  ["a key with its zone", `${USUAL},["tz","string"],["tz","_zoneKey"]`],
])("They depend on %s", (_, columns) => {
  expect(identityOf(columns)).not.toBe(identityOf(USUAL));
});
