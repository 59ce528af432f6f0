import { readdirSync, readFileSync } from "node:fs";
import { getPriority } from "node:os";
import { afterAll, expect, test } from "vitest";
import { compileQuery } from "../../../src/engine/front/sql.js";
import { ThreadPool } from "../../../src/executor/thread-pool.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("priority");
afterAll(() => removeDirectory(directory));

/** The niceness of each thread of this process, which is the 17th field after its parenthesized name. */
const nicenesses = (): readonly number[] =>
  readdirSync("/proc/self/task").map((thread) => {
    const stat = readFileSync(`/proc/self/task/${thread}/stat`, "utf8");
    return Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[16]);
  });

test.skipIf(process.platform !== "linux")("only a node's scan threads get a lower priority", async () => {
  const before = getPriority();
  const pool = new ThreadPool(2, { bytes: 2 ** 28, directory, wayOut: "" });
  const { map } = compileQuery("SELECT count(*)", { nowMs: 0, fields: [] });
  await Promise.all([1, 2].map(() => new Promise((onDone, onFailed) => pool.merge(map, [], { onDone, onFailed }))));
  expect(nicenesses().filter((niceness) => niceness > before)).toEqual([10, 10]);
  expect(getPriority()).toBe(before);
  await pool.close();
});
