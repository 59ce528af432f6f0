import { expect, test } from "vitest";
import { CommandError, EXIT } from "../../../src/client/exit-codes.js";
import { withSnapshotRetries } from "../../../src/console/dashboards/snapshot-retries.js";

const CHANGED = new CommandError(EXIT.usage, "changed", { causeCode: "INPUT_CHANGED" });
const STOPPED = new Error("a node has stopped");

test.each([
  ["a restart and then a rotation", [STOPPED, CHANGED], undefined],
  ["three steps of a rotation", [CHANGED, CHANGED, CHANGED], undefined],
  ["a file that never stops changing", [CHANGED, CHANGED, CHANGED, CHANGED], CHANGED],
  ["a lasting failure", [STOPPED, STOPPED], STOPPED],
])("A dashboard starts over as often as it should after %s", async (_, errors: Error[], outcome) => {
  const rest = [...errors];
  const read = (): Promise<void> => (rest.length === 0 ? Promise.resolve() : Promise.reject(rest.shift()));
  expect(await withSnapshotRetries(read, async () => undefined).catch((error: unknown) => error)).toBe(outcome);
  expect(rest).toEqual([]);
});
