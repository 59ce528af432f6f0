/** Log content stays text in every report format: no terminal escapes, no spreadsheet formulas and no markup. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const HOSTILE = [
  "\u001b[31mred\u001b]0;title\u0007",
  "\u009b31m",
  "\u202egpj.exe",
  "tag\u{e0041}",
  "=cmd|calc!A1",
  "+1+1",
  "-2+3",
  "@SUM(A1)",
  "\t=1",
  "a\r\n=1",
  "</script><img src=x onerror=alert(1)>",
  "[link](javascript:1)",
  "__proto__",
];

const LOGS = {
  requests: (text: string, isLate: boolean) => ({
    ...Object.fromEntries(["remote_addr", "url", "method", "user_agent", "host"].map((name) => [name, text])),
    referer: `http://${text}`,
    status: isLate ? 500 : 404,
    bytes: 5,
    request_time: 0.1,
  }),
  messages: (text: string, isLate: boolean) => ({ level: isLate ? "error" : text, msg: text, host: text, app: text }),
};

const directory = temporaryDirectory("hostile-report");
afterAll(() => removeDirectory(directory));

describe.each(["requests", "messages"] as const)("the report of hostile %s", (kind) => {
  const log = join(directory, `=${kind}\u001b[1m.json`);
  const lines = Array.from({ length: 3000 }, (_, minute) => {
    const isLate = minute > 2700;
    const text = HOSTILE[isLate && minute % 2 === 0 ? 0 : minute % HOSTILE.length] ?? "";
    return `${JSON.stringify({ time: new Date(Date.UTC(2026, 2, 2, 0, minute)), ...LOGS[kind](text, isLate) })}\n`;
  });
  writeFileSync(log, lines.join(""));
  const report = (form: string) =>
    execFileSync(process.execPath, [builtFile("bin/logmr.js"), "report", log, "--top", "30", "--output", form], {
      encoding: "utf8",
    });

  it.each(["terminal", "csv", "md", "json"])("has only printable characters as %s", (form) => {
    const text = report(form);
    expect(text).toContain("gpj.exe");
    expect(text.replace(/\r?\n/g, "").match(/[\p{Cc}\p{Cf}]/gu)).toBeNull();
  });

  it("has no formula in its CSV", () => {
    const text = report("csv");
    expect(text).toContain("'=cmd|calc!A1");
    expect(text.match(/(?:^|,)"?[=+@-].*/gm)).toBeNull();
  });

  it("has no links or elements in its Markdown, which includes the changes", () => {
    const text = report("md").replace(/^# .*/, "");
    expect(text).toMatch(/## What changed: the last 24 hours.*\n\n(?:- .*\n)*- .*red.* \u2192 \d/);
    expect(text.match(/(?<!\\)[<[]/g)).toBeNull();
  });

  it("has the original strings in its JSON", () => {
    // A client's address ends at the first separator, so the virtual hosts are the ones with the whole text.
    const id = kind === "requests" ? "virtual-hosts" : "hosts";
    const hosts = JSON.parse(report("json")).panels.find((panel: { id: string }) => panel.id === id);
    expect(hosts.rows.map(({ label }: { label: string }) => label).sort()).toEqual(HOSTILE.toSorted());
  });
});
