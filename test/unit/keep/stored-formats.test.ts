import { expect, test } from "vitest";
import { loadFormat } from "../../../src/keep/segments/stored-formats.js";

test.each([
  ["0.3", { format: "combined" }, "combined"],
  ["0.4", { format: "plain", revisedFormat: 'plain:{"epochColumn":"||"}' }, 'plain:{"epochColumn":"||"}'],
  ["0.5", { format: "openstack", format05: "pid-level" }, "pid-level"],
  [
    "0.5",
    { format: "openstack", revisedFormat: 'or(["cmtrace"]):openstack', format05: 'or(["cmtrace"]):pid-level' },
    'or(["cmtrace"]):pid-level',
  ],
  ["0.6", { format: "plain", format06: 'plain:{"epochColumn":"| |"}' }, 'plain:{"epochColumn":"| |"}'],
  ["0.7", { format: 'plain:{"time":"%T%z"}', format07: 'plain:{"time":"%T%o"}' }, 'plain:{"time":"%T%o"}'],
  ["0.8", { format: "pairs(#):combined", format08: "pairs(#rt):combined" }, "pairs(#rt):combined"],
])("a footer of version %s with %j has its newest format string", (_, stored, format) => {
  const stream = loadFormat({ id: "a", format: { ...stored, timedFrom: 0 } });
  expect(stream).toEqual({ id: "a", format: { format, timedFrom: 0 } });
});
