import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { runClient } from "../../support/node-process.js";

const directory = temporaryDirectory("response-time");
afterAll(() => removeDirectory(directory));

test("a report names a response time of unknown unit, and uses it once a format states the unit", async () => {
  const [log, formats] = [join(directory, "api.json"), join(directory, "formats.yaml")];
  const line = JSON.stringify({
    time: "2026-03-02T10:00:00Z",
    ip: "::1",
    method: "GET",
    url: "/",
    status: 200,
    elapsed: 250,
  });
  writeFileSync(log, `${line}\n`.repeat(12));
  const { stdout, stderr } = await runClient(["report", log, "--output", "json"]);
  expect(JSON.parse(stdout).verdict.notes.join()).toContain("the unit of elapsed is unknown");
  const [, fields] = /"(fields: .*)" and pass/.exec(stderr) ?? [];
  writeFileSync(formats, `api:\n  format: json\n  ${fields}\n  samples:\n    - line: '${line}'\n`);
  const timed = await runClient(["report", log, "--output", "json", "--formats", formats]);
  expect([timed.stdout, timed.stderr]).toEqual([expect.stringContaining("0.25"), ""]);
});
