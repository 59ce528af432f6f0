import { describe, expect, it, vi } from "vitest";
import { percent } from "../../../src/base/percent.js";
import { COMMANDS } from "../../../src/cli/lazy-commands.js";
import { wholeNumber } from "../../../src/cli/options/value-parsers.js";
import { progressText } from "../../../src/cli/output/progress-bar.js";
import { CommandError, EXIT, exitCodeOf } from "../../../src/client/exit-codes.js";
import { parseTime, timesOf } from "../../../src/client/time-range.js";
import { QueryError } from "../../../src/engine/errors/query-error.js";
import { ScalarError } from "../../../src/engine/errors/scalar-error.js";
import { FormatError } from "../../../src/engine/formats/model/format-error.js";
import { ScanError } from "../../../src/engine/formats/steps/scan-error.js";
import { InputError } from "../../../src/sources/model/input-error.js";

const NOW_MS = Date.UTC(2024, 0, 31, 12);

describe("a time on the command line", () => {
  it.each([
    ["2024-01-31T10:00:00Z", "2024-01-31T10:00:00.000Z"],
    ["2024-01-31T10:00:00+02:00", "2024-01-31T08:00:00.000Z"],
    ["2024-01-31", "2024-01-31T00:00:00.000Z"],
    ["1706695200", "2024-01-31T10:00:00.000Z"],
    ["-1h", "2024-01-31T11:00:00.000Z"],
    ["now-1h", "2024-01-31T11:00:00.000Z"],
    ["NOW - 1h", "2024-01-31T11:00:00.000Z"],
    ["now+1h", "2024-01-31T13:00:00.000Z"],
    ["now - 15m", "2024-01-31T11:45:00.000Z"],
    ["2024-1-8 9:39", "2024-01-08T09:39:00.000Z"],
    ["2d", "2024-01-29T12:00:00.000Z"],
    ["90 minutes", "2024-01-31T10:30:00.000Z"],
    ["1 hour ago", "2024-01-31T11:00:00.000Z"],
    ["9:30", "2024-01-31T09:30:00.000Z"],
    ["21:32:10", "2024-01-30T21:32:10.000Z"],
    ["13:00+02:00", "2024-01-31T11:00:00.000Z"],
    ["today", "2024-01-31T00:00:00.000Z"],
    ["yesterday", "2024-01-30T00:00:00.000Z"],
    ["Yesterday 9:30", "2024-01-30T09:30:00.000Z"],
    ["now", "2024-01-31T12:00:00.000Z"],
  ])("%s is %s", (text, iso) => expect(new Date(parseTime(text, NOW_MS, "--since")).toISOString()).toBe(iso));

  it.each(["", "soon", "2024-02-30", "1 month", "--1h", "25:00", "now-1M"])(
    "%j is rejected with the accepted forms",
    (text) => {
      expect(() => parseTime(text, NOW_MS, "--since")).toThrow(
        /^--since ".*" is not a valid time; write 2024-01-31T12:00:00Z/,
      );
    },
  );

  it("takes the day and the time of day in the zone of --tz", () => {
    const { sinceMs = 0, untilMs = 0 } = timesOf({
      since: "today",
      until: "0:30",
      tz: "Pacific/Auckland",
      nowMs: NOW_MS,
    });
    expect([sinceMs, untilMs].map((ms) => new Date(ms).toISOString())).toEqual([
      "2024-01-31T11:00:00.000Z",
      "2024-01-31T11:30:00.000Z",
    ]);
  });

  it("ends a range that is still in progress today", () => {
    const { sinceMs = 0, untilMs = 0 } = timesOf({ since: "11:30", until: "12:30", nowMs: NOW_MS });
    expect([sinceMs - NOW_MS, untilMs - NOW_MS]).toEqual([-1_800_000, 1_800_000]);
  });
});

describe("an integer on the command line", () => {
  const read = wholeNumber(1, 256);
  it.each(["1", "256", "007"])("%s is valid", (text) => expect(read(text)).toBe(Number(text)));
  it.each(["", "0", "257", "-1", "1.0", "1e1", "0x10", " 5", "many"])("%j is rejected with the valid range", (text) => {
    expect(() => read(text)).toThrow("Expected an integer from 1 to 256.");
  });
});

describe("exit codes", () => {
  it.each([
    [new QueryError("syntax", "x", 0, "wrong"), EXIT.usage],
    [new FormatError("unknown-format", "wrong"), EXIT.usage],
    [new ScalarError("overflow", "wrong"), EXIT.usage],
    [new InputError("none", "", "wrong"), EXIT.usage],
    [new InputError("ambiguous", "a", "wrong"), EXIT.usage],
    [new InputError("missing", "a", "wrong"), EXIT.input],
    [new InputError("changed", "a", "wrong"), EXIT.input],
    [new ScanError("input-ended", "wrong"), EXIT.input],
    [new CommandError(EXIT.unreachable, "wrong"), EXIT.unreachable],
    [new TypeError("wrong"), EXIT.internal],
    ["wrong", EXIT.internal],
  ])("of %s is %i", (error, code) => expect(exitCodeOf(error)).toBe(code));
});

describe("the commands", () => {
  it("load under the names that the help lists", async () => {
    const local = COMMANDS.filter(({ name }) => ["query", "detect", "formats"].includes(name));
    expect(local).toHaveLength(3);
    for (const { name, load } of local) expect((await load()).name()).toBe(name);
  });
});

describe("a percentage", () => {
  it.each([
    [1, "100.0%"],
    [0.99958, "99.9%"],
    [0.29, "29.0%"],
    [0, "0.0%"],
  ])("of %d is %s", (share, text) => expect(percent(share)).toBe(text));
});

describe("progress", () => {
  it("shows percentage and bytes, or only bytes if the total is unknown", () => {
    expect(progressText(5_000_000, 10_000_000)).toBe(`${"█".repeat(15)}${"░".repeat(15)}  50%  5.0 MB`);
    expect(progressText(5_000_000, undefined)).toBe("5.0 MB");
  });
});

describe("The examples of a command", () => {
  const examples = COMMANDS.flatMap((entry) => entry.examples.map((example) => ({ entry, example })));

  it.each(examples)("are accepted by it: $example", async ({ entry, example }) => {
    const [, words = ""] = example.split(`logmr ${entry.name}`);
    const written = Array.from(
      words.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g),
      ([, double, single, bare]) => double ?? single ?? bare ?? "",
    );
    const taken = vi.fn();
    const command = await entry.load();
    for (const each of [command, ...command.commands]) each.exitOverride().action(taken);
    await command.parseAsync(written, { from: "user" });
    expect(taken).toHaveBeenCalledOnce();
  });
});
