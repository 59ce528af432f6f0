/** Removes each rule of the keeper in turn, and expects a scripted history to fail. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import type { simulateKeeper } from "./keeper-simulation.js";
import { namedScripts } from "./script.js";

/** The rule, the file and the expression that implement it, and what replaces that expression. */
const RULES: readonly (readonly [rule: string, file: string, expression: string, replacement: string])[] = [
  ["text is compared", "comparison", "crc32(other) === checksum", "true"],
  ["a banner is no witness", "comparison", "times !== undefined && times[1] - times[0] > 1", "true"],
  ["two timestamps are a witness", "verdict", "other.hasTwoTimes === true", "false"],
  ["replicas are distinct once they diverge", "verdict", 'other.outcome === "diverges"', "false"],
  ["a possible replica has a note", "distinct-ranges", 'finding === "extended"', "false"],
  ["a listing is repeated for text that has moved and expired", "plan-source", "!isFullyKept(file, table)", "false"],
  ["retention deletes", "retention", "time.ageOf(segment)", "0"],
  ["a frame names its rule", "commits", "this.#withRule(frame)", "frame"],
  ["thinning drops expired frames", "upkeep", "limits().rules === undefined", "true"],
  ["a gap starts with its fault", "downtime", "seenMs - CLOCK_MARGIN_MS", "0"],
  ["a gap ends with its fault", "file-endings", "Math.max(readAtMs, wallMs)", "Number.MAX_SAFE_INTEGER"],
  ["a move is a witness", "verdict", "one === moved", "false"],
  ["a rotated name shows a move", "verdict", '!isLive(other) && state !== "gone"', "false"],
  ["a copy waits for the end of its original", "admission", "file.isListed && isRecent", "false"],
  ["segments serve the rest of a shorter file", "file-snapshot", "reader.isShorter", "false"],
  ["a repeated range counts once", "distinct-ranges", "outranks(other.stream, stream)", "false"],
  ["an edit hides the old version", "distinct-ranges", "rewritten === undefined ? [] : [rewritten]", "[]"],
  ["a doubtful edit has a note", "distinct-ranges", 'rewritten?.cause === "doubt"', "false"],
  ["a file that changes in place is compared", "file-tracker", "stat.size === before.size", "false"],
  ["trailing NUL bytes are not text", "text-bounds", "!this.#startsWithText()", "true"],
  ["a hole is awaited", "complete-records", "bytes.indexOf(0, from)", "-1"],
  ["documents are kept as lines", "examine-file", "formOf(head)", "undefined"],
  ["a cut archive keeps only whole lines", "decoding-reader", "isCompressed && error === undefined", "isCompressed"],
  ["a truncation is a gap", "file-endings", "!file.isSettled", "false"],
  ["downtime is a gap", "downtime", "seenMs !== undefined && wasDown", "false"],
  ["segments answer for a file that moves during a query", "file-snapshot", 'since("continued", file)', "false"],
  ["a deleted file is closed", "file-endings", "isRead && this.hasEnded(file)", "false"],
  [
    "retention doubts a jump of the clock",
    "steady-time",
    "Math.min(this.read().timeMs, this.#clock.wallMs())",
    "this.#clock.wallMs()",
  ],
  ["a postponed comparison ends", "reviews", "!isReady", "true"],
  ["a file that replaces a log takes it over", "takeovers", "old.log === first", "true"],
  ["the copy of a temporary file is erased", "withdrawn-text", "kept.allFrames.size > 0", "false"],
  ["a copy of a log that is off has a note", "temporary-copies", "copiedAs !== undefined && hasFrames", "false"],
  ["a file that was kept again is reconciled", "source-copier", "!isGone && !files.has(id)", "false"],
];

let mutant: { readonly simulateKeeper: typeof simulateKeeper; remove(rule: string): void };

beforeAll(async () => {
  const mutate = (path: string): string =>
    RULES.filter(([, file]) => path.endsWith(`/${file}.ts`)).reduce(
      (text, [rule, , expression, replacement]) =>
        text.replaceAll(expression, `(globalThis.removedRule === "${rule}" ? ${replacement} : ${expression})`),
      readFileSync(path, "utf8"),
    );
  const outdir = join(packageRoot(), ".cache/keeper-mutant");
  const contents =
    'export * from "./keeper-simulation.ts"; export const remove = (rule) => { globalThis.removedRule = rule; };';
  await build({
    ...({ bundle: true, splitting: true, platform: "node", format: "esm", packages: "external" } as const),
    stdin: { contents, resolveDir: import.meta.dirname },
    outdir,
    plugins: [
      {
        name: "mutate",
        setup: ({ onLoad }) =>
          onLoad({ filter: /\/src\/(keep|tail|sources\/follow)\// }, ({ path }) => ({
            contents: mutate(path),
            loader: "ts",
          })),
      },
    ],
  });
  mutant = await import(join(outdir, "stdin.js"));
});

const SCRIPTS = [...namedScripts().values()];

test.each(RULES)("A history fails without the rule that %s", async (rule) => {
  mutant.remove(rule);
  for (const script of SCRIPTS) {
    if ((await mutant.simulateKeeper(script)) === undefined) continue;
    mutant.remove("");
    return expect(await mutant.simulateKeeper(script)).toBeUndefined();
  }
  expect.fail("every history passes");
});
