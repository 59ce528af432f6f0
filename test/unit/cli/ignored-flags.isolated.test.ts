/** Parses command lines with the real commands, whose actions are replaced. */

import { expect, test, vi } from "vitest";
import { COMMANDS } from "../../../src/cli/lazy-commands.js";
import { printMessage } from "../../../src/cli/output/print-message.js";
import { programWith } from "../../../src/cli/program/client-program.js";

vi.mock("../../../src/cli/output/print-message.js");

async function notesOf(line: string): Promise<readonly string[]> {
  const words = line.split(" ");
  const program = await programWith(COMMANDS, (name) => name === words[0]);
  for (const command of program.commands.flatMap((outer) => [outer, ...outer.commands])) {
    command.action(() => undefined);
  }
  vi.mocked(printMessage).mockClear();
  await program.parseAsync(words, { from: "user" });
  return vi.mocked(printMessage).mock.calls.map(([text]) => text);
}

test.each([
  ["search x --explain -o out.txt", "-o has no effect with --explain"],
  ["search x -c -C 2", "--context has no effect with --count"],
  ["search x -n 1 --lines=2", "--lines takes one value, so only the last one is used"],
  ["tail -A 1 -B 1 -C 2", "--context has no effect with --after-context and --before-context"],
  ["query SQL --explain --stats", "--stats has no effect with --explain"],
  ["query SQL --explain --output chart", "--output chart has no effect with --explain"],
  ["submit SQL --output csv", "--output has no effect without --wait or --explain"],
  ["submit SQL --strict", "--strict has no effect without --wait"],
  ["submit SQL --strict --explain", "--strict has no effect with --explain"],
  ["report --live --strict", "--strict has no effect with --live"],
  ["demo --until 1h --token-file token", "--token-file has no effect with --until"],
  ["formats --log-tz UTC", "--log-tz has no effect on logmr formats"],
  ["forget x web: --dry-run --yes", "--yes has no effect with --dry-run"],
  ["forget x web: --tz UTC", "--tz has no effect without --since or --until"],
  ["alerts silence errors --end --comment done", "--comment has no effect with --end"],
  ["members retire --dead --all", "--all has no effect on logmr members retire"],
])("%s gets a note", async (line, note) => {
  expect(await notesOf(line)).toEqual([note]);
});

test.each([
  "search -e a -e b --node 127.0.0.1:1 --node 127.0.0.1:2",
  "alerts silence errors --label host=a --label env=prod",
  "why --baseline-input a --baseline-input b",
  "search x -n 1 -n 1 -i -i",
  "search x -C 2 -A 1",
  "search x -c -C 2 --quiet",
  "query SQL --explain --output json",
  "submit SQL --wait --strict --output csv",
  "report --top 5",
  "members --all",
  "members retire --dead",
])("%s gets no note", async (line) => {
  expect(await notesOf(line)).toEqual([]);
});

test.each([
  ["report --where a=1 --where b=2 --quiet", "--where"],
  ["forget x web: --since 1h --since 30d --yes", "--since"],
  ["forget x web: --until 30d --until 1h --yes", "--until"],
])("%s is refused", async (line, flag) => {
  await expect(notesOf(line)).rejects.toThrow(`${flag} takes one value, but is given several`);
});
