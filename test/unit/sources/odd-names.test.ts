/** Names that are not UTF-8, and containers whose labels come from their image. */

import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ConfinedDirectory } from "../../../src/sources/files/confined-directory.js";
import { readContainer } from "../../../src/sources/files/container-config.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const root = temporaryDirectory("odd-names");
afterAll(() => removeDirectory(root));

test.runIf(process.platform === "linux")(
  "a source reports the names that are not UTF-8 to those who may read them",
  async () => {
    const directory = join(root, "names");
    const latin1 = (name: string): Buffer => Buffer.from(join(directory, name), "latin1");
    mkdirSync(directory);
    mkdirSync(latin1("d\xe9"));
    for (const path of [latin1("caf\xe9.log"), join(directory, "a.log"), join(directory, "valid\ufffd.log")])
      writeFileSync(path, "a\n");
    symlinkSync("a.log", latin1("link\xe9.log"));
    const problemsFor = async (permitted?: readonly string[]): Promise<readonly string[]> => {
      const { problems } = await new ConfinedDirectory({ directory, linkTargets: [], permitted }).list("**");
      return problems.map(({ path }) => path).sort();
    };
    expect(await problemsFor()).toEqual(["caf\ufffd.log", "d\ufffd", "link\ufffd.log"]);
    expect(await problemsFor(["a.log"])).toEqual([]);
  },
);

test.each([
  ["a1", { "com.docker.compose.config-hash": "1f" }, "api", "shop"],
  ["b2", { "com.docker.compose.container-number": "1" }, "api", "shop"],
  ["c3", { "com.docker.compose.version": "2.31.0" }, "debug", ""],
])("only Compose's own containers belong to a service: %s %j", (digits, labels, workload, project) => {
  const id = digits.repeat(32);
  const Labels = { "com.docker.compose.project": "shop", "com.docker.compose.service": "api", ...labels };
  mkdirSync(join(root, id));
  writeFileSync(join(root, id, "config.v2.json"), JSON.stringify({ ID: id, Name: "/debug", Config: { Labels } }));
  expect(readContainer(join(root, id, `${id}-json.log`))).toMatchObject({ workload, container: { project } });
});
