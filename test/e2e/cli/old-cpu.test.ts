import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { CLIENT_FILE } from "../../support/node-process.js";
import { environment } from "../../support/spawn-node.js";

test.runIf(process.arch === "x64")("A CPU without SSE4.1 gets advice instead of a stack trace", () => {
  const words = ["--no-enable-sse4-1", CLIENT_FILE, "search", "test", import.meta.filename];
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: "utf8", env: environment() });
  expect([status, stderr]).toEqual([5, expect.stringMatching(/^logmr: this CPU lacks .*SSE4\.1.*\n$/)]);
});
