/** An installed decompressor changes neither the text of a file nor its errors. */

import { ChildProcess, execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { decodedText } from "../../../src/sources/decoding/decoded-text.js";
import { serializeError } from "../../../src/sources/decoding/decoding-error.js";
import { type Parts, readPrefix } from "../../../src/sources/decoding/parts.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("decompressors");
afterAll(() => removeDirectory(directory));
afterEach(() => vi.unstubAllEnvs());

/** Hardly compressible, because a program is started only for input that is not small. */
const TEXT = Array.from(
  { length: 3000 },
  (_, line) => `${createHash("sha256").update(`${line}`).digest("hex")}\n`,
).join("");

for (const format of ["xz", "bzip2"] as const) {
  const program = spawnSync("sh", ["-c", `command -v ${format}`], { encoding: "utf8" }).stdout.trim();

  const textOf = (bytes: Buffer, usesPrograms: boolean): Parts => {
    async function* reread(): Parts {
      yield Buffer.from(bytes);
    }
    return decodedText(format, reread(), { isBeingWritten: false, ...(usesPrograms && { reread }) });
  };
  const outcomeOf = (bytes: Buffer, usesPrograms: boolean): Promise<string> =>
    readPrefix(textOf(bytes, usesPrograms), Number.POSITIVE_INFINITY).then(
      (text) => Buffer.from(text.bytes).toString(),
      serializeError,
    );
  const install = (script: string, interpreter = "/bin/sh"): void => {
    const tools = mkdtempSync(join(directory, "bin-"));
    writeFileSync(join(tools, format), `#!${interpreter}\n${script}\n`, { mode: 0o755 });
    vi.stubEnv("PATH", tools);
  };

  describe.skipIf(program === "")(`${format} (skipped unless it is installed)`, () => {
    const compressed = program === "" ? Buffer.alloc(0) : execFileSync(program, ["-c", "-1"], { input: TEXT });

    test.each([
      ["two streams", Buffer.concat([compressed, compressed])],
      ["a truncated file", compressed.subarray(0, -9)],
      ["a damaged file", Buffer.from(compressed).fill(7, 70_000, 70_004)],
      ["trailing garbage", Buffer.concat([compressed, Buffer.from("this is not compressed data")])],
    ])("the program and the bundled decoder agree on %s", async (_, bytes) => {
      expect(await outcomeOf(bytes, true)).toBe(await outcomeOf(bytes, false));
    });

    test("the program is used", async () => {
      install(`"${program}" "$@"; echo more`);
      expect(await outcomeOf(compressed, true)).toBe(`${TEXT}more\n`);
    });

    test.each([
      ["fails at once", "exit 1"],
      ["is killed halfway", `printf '%s' '${TEXT.slice(0, 1000)}'; kill -9 $$`],
    ])("the text is complete if the program %s", async (_, script) => {
      install(script);
      expect(await outcomeOf(compressed, true)).toBe(TEXT);
    });

    test("the text is complete, and no signal is sent, if the program cannot be started", async () => {
      const kill = vi.spyOn(ChildProcess.prototype, "kill").mockReturnValue(true);
      onTestFinished(() => kill.mockRestore());
      install("", join(directory, "missing-interpreter"));
      expect(await outcomeOf(compressed, true)).toBe(TEXT);
      expect(kill).not.toHaveBeenCalled();
    });

    test("the program ends when the rest of its text is not needed", async () => {
      const pidFile = join(directory, `${format}.pid`);
      install(`echo $$ > "${pidFile}"; exec "${program}" "$@"`);
      await readPrefix(textOf(Buffer.concat(new Array(20).fill(compressed)), true), 100);
      expect(() => process.kill(Number(readFileSync(pidFile, "utf8")), 0)).toThrow("ESRCH");
    });
  });
}
