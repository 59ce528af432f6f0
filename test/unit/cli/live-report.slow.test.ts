import { describe, expect, it } from "vitest";
import { drawScreen } from "../../../src/cli/output/live-screen.js";
import { followLogs } from "../../../src/cli/report/follow-logs.js";
import { CommandError, EXIT } from "../../../src/client/exit-codes.js";
import { InputError } from "../../../src/sources/model/input-error.js";

describe("followLogs", () => {
  it("rebuilds the report once per change, and after a file was missing", async () => {
    const looks = ["a", "a", new InputError("missing", "a.log", "gone"), "b", "c"];
    const shown: string[] = [];
    let seen = "";
    const followed = followLogs(
      async () => {
        const look = looks.shift();
        if (look === undefined) throw new Error("the end");
        if (typeof look !== "string") throw look;
        seen = look;
        return look;
      },
      async () => {
        // A file that changes while it is read.
        if (seen === "b" && !shown.includes("b, at first")) {
          shown.push("b, at first");
          looks.unshift("b");
          throw new InputError("changed", "a.log", "changed");
        }
        shown.push(seen);
      },
    );
    await expect(followed).rejects.toThrow("the end");
    expect(shown).toEqual(["a", "b, at first", "b", "c"]);
  });

  it.each([
    new InputError("missing", "a.log", "a file is gone"),
    new CommandError(EXIT.failed, "a node is away"),
    new CommandError(EXIT.usage, "a panel lacks a field", Object.assign(new Error(), { name: "QueryError" })),
  ])("reports once that $message, and then shows the report again", async (error) => {
    const events: string[] = [];
    let failuresAfterNote = 0;
    const followed = followLogs(
      async () => {
        if (events.length === 3) throw new Error("the end");
        if (events.length === 1 || (events.length === 2 && failuresAfterNote++ === 0)) throw error;
        return "a";
      },
      async () => void events.push("shown"),
      ({ message }) => events.push(message),
    );
    await expect(followed).rejects.toThrow("the end");
    expect(events).toEqual(["shown", error.message, "shown"]);
  });

  it("fails if the first poll fails", async () => {
    const missing = new InputError("missing", "a.log", "no such file");
    await expect(
      followLogs(
        () => Promise.reject(missing),
        async () => undefined,
      ),
    ).rejects.toBe(missing);
  });
});

describe("drawScreen", () => {
  it.each([
    { what: "all lines that fit", rows: 4, note: undefined, lines: ["one", "two", "three"] },
    {
      what: "how many do not",
      rows: 3,
      note: undefined,
      lines: ["one", "2 more lines: enlarge the window or reduce --top"],
    },
    { what: "a note last", rows: 4, note: "stale", lines: ["one", "two", "stale"] },
    { what: "a note of two rows", rows: 4, note: "x".repeat(81), lines: ["one", "x".repeat(81)] },
  ])("draws $what", ({ rows, note, lines }) => {
    let drawn = "";
    drawScreen({ rows, write: (text) => (drawn += text) }, "one\ntwo\nthree\n", note);
    expect(drawn).toBe(`\u001b[H${lines.map((line) => `${line}\u001b[K\n`).join("")}\u001b[J`);
  });
});
