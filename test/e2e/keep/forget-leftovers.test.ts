/** `logmr forget` exits with code 4 if a matching record may remain, and only then. */

import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { KeepCluster, QUICKLY } from "../../support/clusters/keep-cluster.js";

const KEEP = ["--keep", "web=7d", ...QUICKLY];

let cluster: KeepCluster;
beforeEach(() => {
  cluster = new KeepCluster();
});
afterEach(() => cluster.close());

const append = (text: string): void => appendFileSync(join(cluster.logs("a"), "app.log"), text);
const logfmt = (user: string): string => `time=2026-03-02T10:00:00Z level=info user=${user} msg=old\n`;
const json = (fields: object): string => `${JSON.stringify({ time: "2026-03-02T11:00:00Z", ...fields })}\n`;
const forget = (search: string): Promise<unknown> => cluster.run("a", ["forget", search, "web:", "--yes"]);
const incomplete = (text: string): object => ({ code: 4, stderr: expect.stringContaining(text) });

test("Unparsed lines and uncopied lines count only if they have the value", async () => {
  append(
    logfmt("ann") +
      logfmt("bob") +
      logfmt("eve").repeat(5000) +
      json({ user: "ann" }) +
      json({ user: "bobby" }).repeat(500),
  );
  await cluster.start("a", KEEP);
  expect(await forget("user:bob")).toMatchObject({ code: 0 });
  expect(await forget("user:ann")).toMatchObject(incomplete("do not parse"));
  expect(await forget("ann")).toMatchObject({ code: 0 });

  await cluster.kill("a");
  append(logfmt("joe"));
  await cluster.start("a", ["--keep", "web=7d", "--keep-min-free", "99%"]);
  expect(await forget("user:ann")).toMatchObject({ code: 0 });
  expect(await forget("user:joe")).toMatchObject(incomplete("will still copy matches in web:app.log"));
});
