import { describe, expect, test } from "vitest";
import { fieldOf, formatByName, shortName } from "../../../../src/engine/formats/definitions/formats.js";
import { detectFormat, resolveFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { bytesOf, field, plan, run, scanned } from "../plans.js";

const ACCESS = '192.0.2.7 - - [02/Mar/2026:10:15:30 +0000] "GET /cart HTTP/1.1" 404 153 "-" "curl/8.5.0"';
const JSON_LINE = '{"level":"error","msg":"payment 17 refused"}';
const SYSLOG = "Mar  2 10:15:31 web1 nginx: ";

const sampleOf = (...lines: readonly string[]) => ({
  bytes: bytesOf(lines.map((line) => `${line}\n`).join("")),
  referenceMs: Date.UTC(2026, 2, 3),
});

/** Returns each field of the first line as text, using the format detected for all lines. */
function detected(lines: readonly string[], names: readonly string[]): readonly unknown[] {
  const { format } = detectFormat(sampleOf(...lines));
  const keys = names.map((name) => field(name, fieldOf(formatByName(format), name)?.type));
  const [row = []] = run(lines[0] ?? "", plan({ keys }), format);
  return [shortName(format), ...row.slice(0, -1)];
}

describe("a line is read together with its prefix:", () => {
  test.each([
    ["web-1    | ", "compose", { service: "web-1" }],
    ["web_1  | ", "compose", { service: "web_1" }],
    ["jellyfin  | ", "compose", { service: "jellyfin" }],
    ["shop_web.1.x7f3k2@node1    | ", "compose", { service: "shop_web.1.x7f3k2@node1" }],
    ["\x1b[36mweb-1  | \x1b[0m", "compose", { service: "web-1" }],
    ["\x1b[2Kweb-1  | ", "compose", { service: "web-1" }],
    ["\x1b[33;1mweb_1   |\x1b[0m ", "compose", { service: "web_1" }],
    [
      "web-1  | 2026-03-02T10:15:30.123456789Z ",
      "compose:timestamps",
      { service: "web-1", container_time: 1772446530123456n },
    ],
    ["[pod/web-7d5969f6b5-x2x7k/nginx] ", "kubectl", { pod: "web-7d5969f6b5-x2x7k", container: "nginx" }],
    ["[pod/web-0/nginx] 2026-03-02T10:15:30.12345678Z ", "kubectl:timestamps", { pod: "web-0", container: "nginx" }],
    ["web-7d5969f6b5-x2x7k nginx ", "stern", { pod: "web-7d5969f6b5-x2x7k", container: "nginx" }],
    ["2026-03-02T10:15:30.123456789Z ", "timestamps", { container_time: 1772446530123456n }],
    ["Mar  2 10:15:31 web1 nginx: ", "syslog", { app: "nginx", severity: null }],
    ["<190>Mar  2 10:15:31 web1 nginx: ", "syslog", { app: "nginx", severity: "info", facility: "local7" }],
    ["Mar 02 10:15:31 web1 nginx[812]: ", "syslog", { app: "nginx", pid: "812" }],
    ["2026-03-02T10:15:31.123456+01:00 web1 nginx[812]: ", "syslog-iso", { app: "nginx", pid: "812" }],
    ["<190>1 2026-03-02T10:15:31Z web1 nginx 812 - - ", "syslog5424", { app: "nginx", pid: "812", severity: "info" }],
  ])("%j", (front, wrapper, fields) => {
    const names = Object.keys(fields);
    const access = [`${wrapper}:combined`, "192.0.2.7", 404n, ...Object.values(fields)];
    expect(detected([`${front}${ACCESS}`], ["remote_addr", "status", ...names])).toEqual(access);
    const json = [`${wrapper}:json`, "payment 17 refused", ...Object.values(fields)];
    const others = names.filter((name) => name !== "severity");
    expect(detected([`${front}${JSON_LINE}`], ["msg", ...others])).toEqual(
      json.filter((_, index) => index < 2 || names[index - 2] !== "severity"),
    );
  });
});

describe("if both have a field, the inner line's wins:", () => {
  test.each([
    ["time", `${SYSLOG}${ACCESS}`, 1772446530000000n],
    ["level", `<190>${SYSLOG}${JSON_LINE}`, "error"],
    ["message", `${SYSLOG}${JSON_LINE}`, JSON_LINE],
    ["message", `${SYSLOG}{"message":"paid"}`, "paid"],
    ["time", `${SYSLOG}${JSON_LINE}`, 1772446531000000n],
  ])("%s of %s", (name, line, value) => {
    expect(detected([line], [name])[1]).toEqual(value);
  });
});

describe("no wrapper is detected in", () => {
  test.each([
    ["logs that contain vertical bars", "INFO     | started", "plain"],
    ["syslog from many programs", `${SYSLOG}${ACCESS}|${SYSLOG}started|${SYSLOG}stopped`, "syslog"],
    ["sentences in syslog", `${SYSLOG}one, two|${SYSLOG}three, four`, "syslog"],
  ])("%s", (_name, lines, format) => {
    expect(shortName(detectFormat(sampleOf(...lines.split("|").map((line) => line))).format)).toBe(format);
  });
});

test("later syslog lines are messages like the first ones, unless one names columns", () => {
  const lines = Array<string>(300).fill(`${SYSLOG}2026-03-02 10:15:30 GET /cart 200`);
  expect(shortName(detectFormat(sampleOf(...lines)).format)).toBe("syslog");
  const named = `${SYSLOG}#Fields: date time cs-method cs-uri-stem sc-status`;
  expect(shortName(detectFormat(sampleOf(...lines, named)).format)).toBe("syslog:w3c");
});

test("services with mixed formats use the majority format; other lines count as unparsed unless empty", () => {
  const lines = [`web-1  | ${ACCESS}`, `web-1  | ${ACCESS}`, "db-1   | ready to accept connections", "web-1  | "];
  const { format } = detectFormat(sampleOf(...lines));
  expect(format).toBe("compose:combined");
  expect(scanned(lines.join("\n"), plan({}), format).counters).toMatchObject({ lines: 4, unparsed: 1 });
});

test("stack trace lines continue their records, even if they are the majority", () => {
  const record = "2026-03-02 10:15:30,123 - shop.stock - ERROR - boom";
  const lines = [record, "Traceback (most recent call last):", '  File "x.py", line 1', "ValueError: x"];
  expect(detectFormat(sampleOf(...lines.map((line) => `api-1  | ${line}`))).format).toBe("compose:python");
  expect(detectFormat(sampleOf(`api-1  | ${record}`)).format).toBe("compose:python");
});

describe("a requested format:", () => {
  test.each([
    ["compose", `db  | ${ACCESS}`, "compose:combined"],
    ["compose:json", `db  | ${JSON_LINE}`, 'compose:json:[["level","string"],["msg","string"]]'],
    ["syslog:json", `${SYSLOG}${JSON_LINE}`, 'syslog:2026-03:json:[["level","string"],["msg","string"]]'],
    ["syslog", `${SYSLOG}${JSON_LINE}`, "syslog:2026-03"],
    ["SYSLOG5424:plain", "<1>1 - - - - - - x", "syslog5424:plain"],
  ])("%s", (requested, line, format) => {
    expect(resolveFormat(requested, sampleOf(line)).format).toBe(format);
  });

  test("too many wrappers are rejected", () => {
    expect(() => formatByName(`${"cri:".repeat(10_000)}plain`)).toThrow("4 wrappers");
    const line = `${"2026-03-02T10:15:30Z stdout F ".repeat(2000)}x`;
    expect(detectFormat(sampleOf(line)).format).toMatch(/^(?:cri:){4}\w+/);
  });
});
