import { readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { Discovery } from "../../../src/sources/discover.js";
import { snapshotOf } from "../../../src/sources/files/snapshot.js";
import type { DescribedFile, Source } from "../../../src/sources/model/source.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const clock = vi.hoisted(() => ({ nowMs: 0 }));
vi.mock("../../../src/runtime/clock.js", async (original) => ({
  ...(await original<object>()),
  monotonicMs: () => clock.nowMs,
}));

test("A file that moves during every attempt is reported, and a new file is not", async () => {
  const directory = temporaryDirectory("unsettled");
  onTestFinished(() => removeDirectory(directory));
  writeFileSync(join(directory, "moving.log"), "x\n");
  // The file must be older than a tick of the kernel's clock.
  await setTimeout(20);
  const source: Source<DescribedFile> = {
    list: async () => ({ files: snapshotOf(readdirSync(directory), (name) => join(directory, name)), problems: [] }),
    open: () => undefined,
    async describe(path) {
      if (!path.startsWith("moving")) return [];
      clock.nowMs += 3_000;
      renameSync(join(directory, path), join(directory, `${path}.1`));
      writeFileSync(join(directory, `new-${clock.nowMs}.log`), "y\n");
      return [];
    },
  };
  const { problems } = await new Discovery().discover({ patterns: ["*"], sourceOf: () => source, wallMs: Date.now() });
  expect(problems).toMatchObject([{ code: "changed", path: "moving.log.1.1.1" }]);
});
