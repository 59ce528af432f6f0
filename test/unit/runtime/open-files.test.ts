import { expect, it } from "vitest";
import { openFilesWarning } from "../../../src/runtime/open-files.js";

const limits = (soft: string): string =>
  `Limit                     Soft Limit           Hard Limit           Units
Max cpu time              unlimited            unlimited            seconds
Max open files            ${soft}                 4096                 files\n`;

it.each([
  ["1024", 'This node can open 1024 files, enough for a cluster of 341 nodes. For a larger cluster, raise "ulimit -n"'],
  ["3000", undefined],
  ["unlimited", undefined],
])("with a limit of %s open files it says %s", (soft, said) => {
  const text = openFilesWarning(limits(soft));
  if (said === undefined) expect(text).toBeUndefined();
  else expect(text).toContain(said);
});
