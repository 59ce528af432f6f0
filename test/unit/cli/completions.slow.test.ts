import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { COMMANDS } from "../../../src/cli/lazy-commands.js";
import { completionScript } from "../../../src/cli/program/completions.js";
import { programOutlines } from "../../../src/cli/program/program-outlines.js";

const programs = await programOutlines(COMMANDS);

/** Returns bash's completions for the last word of a command line. */
function offered(line: string): readonly string[] {
  const words = line.split(" ");
  const script = `${completionScript("bash", programs)}
COMP_WORDS=(${words.map((word) => `'${word}'`).join(" ")}); COMP_CWORD=${words.length - 1}
_${words[0]?.replace("-", "_")}_completion; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const { stdout, stderr } = spawnSync("bash", ["--norc", "-c", script], { encoding: "utf8" });
  expect(stderr).toBe("");
  return stdout.split("\n").filter((word) => word !== "");
}

describe("Completion", () => {
  test.each([
    ["logmr re", ["report", "result"]],
    ["logmr query --exp", ["--explain", "--expect-holders"]],
    ["logmr query acc", []],
    ["logmr-node --log", ["--logs", "--log-tz", "--log-level", "--log-format"]],
  ])("offers for '%s' %j", (line, words) => {
    expect([...offered(line)].sort()).toEqual([...words].sort());
  });

  test("for fish has one line per command and flag", () => {
    const lines = completionScript("fish", programs).split("\n");
    expect(lines).toContainEqual(expect.stringMatching(/^complete -c logmr -n __fish_use_subcommand -a query -d '/));
    expect(lines).toContainEqual(
      expect.stringMatching(/^complete -c logmr -n '__fish_seen_subcommand_from query' -l output -r -d '/),
    );
    expect(lines).toContainEqual(expect.stringMatching(/^complete -c logmr-node -l data-dir -r -d '/));
  });
});
