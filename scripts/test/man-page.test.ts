import { describe, expect, test } from "vitest";
import { COMMANDS } from "../../src/cli/lazy-commands.js";
import { programOutlines } from "../../src/cli/program/program-outlines.js";
import { manPage } from "../build/lib/man-page.js";

const programs = await programOutlines(COMMANDS);

describe("A manual page", () => {
  test("has each command with its flags, and no text that roff would read as a request", () => {
    const [client, node] = programs.map((program) => manPage(program, "1.0.0", ["other"]));
    expect(client).toContain(".SS query ");
    expect(client).toContain(".B \\-\\-explain");
    expect(node).toContain(".B \\-\\-data\\-dir <DIR>");
    const requests = new Set([...`${client}${node}`.matchAll(/^[.'](\S*)/gm)].map(([, name]) => name));
    expect([...requests].sort()).toEqual(["B", "BR", "PP", "SH", "SS", "TH", "TP", "fi", "nf"]);
  });
});
