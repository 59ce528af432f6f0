/** Tests the built client's note on unparsed lines, and that the suggested command shows them. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const CLIENT = builtFile("bin/logmr.js");
const directory = temporaryDirectory("left-out");
afterAll(() => removeDirectory(directory));

const HIT = '192.0.2.7 - - [02/Mar/2026:10:15:30 +0000] "GET /cart HTTP/1.1" 200 615 "-" "curl/8.5.0"\n';
const COUNT = ["query", "SELECT count(*) AS n"];

function run(arguments_: readonly string[], input = "") {
  const { status, stdout, stderr } = spawnSync(process.execPath, [CLIENT, ...arguments_], {
    cwd: directory,
    encoding: "utf8",
    input,
  });
  return { status, stdout, stderr };
}

/** Runs the command that a message suggests in a shell, and returns its output. */
function paste(stderr: string, input = ""): string {
  const [, command = ""] = /To see them, (?:run|pipe the same input to): logmr (.*)\n$/.exec(stderr) ?? [];
  const shown = spawnSync("bash", ["-c", `"$NODE" "$CLIENT" ${command} --output csv`], {
    cwd: directory,
    encoding: "utf8",
    env: { ...process.env, NODE: process.execPath, CLIENT },
    input,
  });
  return shown.stdout;
}

function write(name: string, text: string | Uint8Array): string {
  writeFileSync(join(directory, name), text);
  return name;
}

describe.skipIf(!existsSync(CLIENT))("unparsed lines (skipped without a build)", () => {
  it("are counted without empty lines, located by the first, and listed by a command", () => {
    const file = write("shop's first.log", `${HIT}\n${HIT}nginx: ready\nnginx: done\n${HIT}`);
    const { status, stdout, stderr } = run([...COUNT, file]);
    expect({ status, stdout }).toEqual({ status: 0, stdout: '{"n":3}\n' });
    expect(stderr).toContain("skipped 2 of 6 lines");
    expect(stderr).toMatch(/line 4 of shop's first\.log, read as combined: expected .*, but found ".*ready"/);
    expect(paste(stderr)).toBe("_raw\r\nnginx: ready\r\nnginx: done\r\n");
  });

  it("are located in any file, chunk or stream", () => {
    const good = write("a.log", HIT);
    const far = write("b.log", `${HIT.repeat(60_000)}started\n${HIT.repeat(60_000)}stopped\n`);
    for (const threads of ["1", "3"]) {
      const { stderr } = run([...COUNT, good, far, "--threads", threads]);
      expect(stderr).toMatch(
        /^logmr: skipped 2 of 120003 lines.* line 60001 of b\.log, read as combined: expected time, but found "started"/,
      );
      expect(paste(stderr)).toBe("_file,_raw\r\nb.log,started\r\nb.log,stopped\r\n");
    }
    const compressed = write("c.log.gz", gzipSync(`${HIT.repeat(60_000)}started\n`));
    expect(run([...COUNT, compressed]).stderr).toContain("line 60001 of c.log.gz");
    const input = `${HIT}started\n`;
    const piped = run([...COUNT, "-"], input);
    expect(piped.stderr).toContain("line 2 of standard input");
    expect(paste(piped.stderr, input)).toBe("_raw\r\nstarted\r\n");
  });

  it("are reported once for files of several formats, which the command reads the same way", () => {
    const json = write("d.json", '{"n":1}\n{"n":2}\nbroken\n');
    const access = write("e.log", `${HIT}${HIT}started\n`);
    const { stderr } = run([...COUNT, json, access]);
    expect(stderr.match(/logmr: /g)).toHaveLength(1);
    expect(stderr).toMatch(
      /2 of 6 lines .* line 3 of d\.json, read as json: expected a JSON object, but found "broken"/,
    );
    expect(paste(stderr)).toBe("_file,_raw\r\nd.json,broken\r\ne.log,started\r\n");
    const forced = run([...COUNT, access, "--format", "common"]);
    expect(paste(forced.stderr)).toContain("_raw\r\nstarted\r\n");
  });

  it("are found with FROM, and inside container logs", () => {
    const wrap = (log: string): string =>
      `${JSON.stringify({ log, stream: "stdout", time: "2026-03-02T10:15:30Z" })}\n`;
    mkdirSync(join(directory, "pods"), { recursive: true });
    write("pods/1.log", wrap(HIT) + wrap(HIT) + wrap("started\n"));
    const { stderr } = run(["query", "SELECT count(*) AS n FROM 'pods/*.log'"]);
    expect(stderr).toContain("line 3 of pods/1.log, read as docker:combined");
    expect(paste(stderr)).toContain("started");
  });

  it("make --strict exit with 3 after the result, and are not reported with --quiet or when queried", () => {
    const file = write("f.log", `${HIT}started\n`);
    expect(run([...COUNT, file, "--strict", "--quiet"])).toEqual({ status: 3, stdout: '{"n":1}\n', stderr: "" });
    expect(run([...COUNT, file, "--quiet"])).toEqual({ status: 0, stdout: '{"n":1}\n', stderr: "" });
    const outcome = run(["query", "SELECT count(*) AS n FROM unparsed()", file, "--strict"]);
    expect(outcome).toEqual({ status: 0, stdout: '{"n":1}\n', stderr: "" });
    const whole = write("g.log", `${HIT}\n`);
    expect(run([...COUNT, whole, "--strict"])).toEqual({ status: 0, stdout: '{"n":1}\n', stderr: "" });
  });

  it("are noted by a report, which reads standard input more than once", () => {
    const reported = run(["report", "-", "--strict", "--output", "json"], `${HIT}started\n`);
    expect(reported).toMatchObject({ status: 3, stdout: expect.stringMatching(/^\{/) });
    expect(reported.stderr).toMatch(/^logmr: skipped 1 of 2 lines.* line 2 of standard input/);
  });
});
