import { closeSync, openSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { orElse } from "../../../src/base/or-else.js";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { DescriptorPool } from "../../../src/sources/catalog/descriptor-pool.js";
import { exactFstat, identityOf } from "../../../src/sources/files/file-identity.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const openFilesIn = (directory: string): string[] =>
  readdirSync("/proc/self/fd")
    .map((name) => orElse(() => readlinkSync(`/proc/self/fd/${name}`), ""))
    .filter((path) => path.startsWith(directory));

test.runIf(process.platform === "linux").each([1, 2])(
  "A leased descriptor keeps its file, no file is open twice, and none stays open (seed %i)",
  (seed) => {
    const [random, directory] = [new SeededRandom(seed), temporaryDirectory("pool")];
    onTestFinished(() => removeDirectory(directory));
    let nowMs = 0;
    const pool = new DescriptorPool({ nowMs: () => nowMs });
    const paths = Array.from({ length: 1200 }, (_, index) => join(directory, `${index}.log`));
    for (const path of paths) writeFileSync(path, path);
    const scans: (() => void)[] = [];
    for (let step = 1; step <= 4000; step += 1) {
      nowMs += random.below(40);
      const index = random.below(paths.length);
      const path = paths[index];
      const descriptor = openSync(path, "r");
      const identity = identityOf(exactFstat(descriptor));
      const isListed = random.chance(0.5);
      if (isListed) pool.pin(identity, descriptor);
      if (isListed) closeSync(descriptor);
      const file = isListed ? pool.get(identity) : pool.adopt(descriptor);
      const release = pool.lease(file);
      if (!isListed) pool.keep(file, "read");
      scans.push(() => {
        expect(readFileSync(`/proc/self/fd/${file.descriptor}`, "utf8")).toBe(path);
        release();
      });
      if (random.chance(0.05)) rmSync(paths.splice(index, 1)[0]);
      if (scans.length > 100) scans.splice(random.below(scans.length), 1)[0]();
      if (step % 500 > 0) continue;
      const open = openFilesIn(directory);
      expect(new Set(open).size).toBe(open.length);
      expect(open.length).toBeLessThanOrEqual(256 + 512 + scans.length);
      if (random.chance(0.3)) nowMs += 3_600_000;
      pool.closeIdle();
    }
    for (const finish of scans) finish();
    nowMs += 3_600_000;
    pool.closeIdle();
    expect(openFilesIn(directory)).toEqual([]);
  },
);
