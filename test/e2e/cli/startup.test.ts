import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("startup");
afterAll(() => removeDirectory(directory));

/** Prints each module that is required, as a line of standard output. */
const TRACER = `
  const { prototype } = require("node:module");
  const { writeSync } = require("node:fs");
  const load = prototype.require;
  prototype.require = function (name) {
    writeSync(1, "loads " + name + "\\n");
    return load.call(this, name);
  };
`;
const SLOW_TO_LOAD = /^(?:node:)?(?:child_process|crypto|https?|net|perf_hooks|stream|tls|worker_threads|zlib)\b|^\./;

test("A query over a small file loads no slow built-in module and no other bundle", () => {
  const [tracer, log] = [join(directory, "tracer.cjs"), join(directory, "app.log")];
  writeFileSync(tracer, TRACER);
  writeFileSync(log, '{"level":"info"}\n');
  const command = ["--require", tracer, builtFile("bin/logmr.js"), "query", "SELECT level, count(*) GROUP BY 1", log];
  const output = execFileSync(process.execPath, command, { encoding: "utf8" });
  const loaded = [...output.matchAll(/^loads (.*)$/gm)].map(([, name = ""]) => name);
  expect(loaded).toContain("node:vm");
  expect(loaded.filter((name) => SLOW_TO_LOAD.test(name))).toEqual([]);
});
