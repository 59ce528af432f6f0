import { describe, expect, test } from "vitest";
import { FORMATS, fieldOf, formatByName, shortName } from "../../../../src/engine/formats/definitions/formats.js";
import { TRAEFIK_JSON } from "../../../../src/engine/formats/definitions/known/proxy-logs.js";
import { splitZone } from "../../../../src/engine/formats/definitions/modifiers.js";
import { detectFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import type { Value } from "../../../../src/job/result.js";
import { bytesOf, field, plan, run } from "../plans.js";
import { SAMPLES } from "./sample-lines.js";

/** Formats a value as the samples do. */
function shown(value: Value | undefined, type: string): unknown {
  if (type !== "timestamp" || typeof value !== "bigint") return typeof value === "bigint" ? Number(value) : value;
  const micros = String(value % 1_000_000n).padStart(6, "0");
  return `${new Date(Number(value / 1000n)).toISOString().slice(0, 19)}.${micros}Z`;
}

/** Returns some fields of a line, as the kernels parse it. */
function fieldsIn(line: string, format: string, names: readonly string[]): Readonly<Record<string, unknown>> {
  const columns = names.map((name) => fieldOf(formatByName(format), name) ?? { name, type: "string" as const });
  const [row] = run(line, plan({ keys: columns.map(({ name, type }) => field(name, type)) }), format);
  return Object.fromEntries(columns.map(({ name, type }, index) => [name, shown(row?.[index], type)]));
}

describe("the first documented line has its fields", () => {
  test.each(SAMPLES.map((sample) => [sample.format, sample] as const))("in %s", (_name, { format, lines, first }) => {
    expect(fieldsIn(lines[0] ?? "", format, Object.keys(first))).toEqual(first);
  });
});

/** Its files are detected as JSON, so that queries can use Traefik's own names. Reports use this format. */
const NOT_DETECTED = new Set([TRAEFIK_JSON.name]);

const DETECTED = FORMATS.filter((format) => format.sample !== undefined && !NOT_DETECTED.has(format.name));

test.each(DETECTED.map((format) => [format.name, format.sample] as const))(
  "the sample of %s is detected as that format",
  (name, sample) => {
    const { format, parsed } = detectFormat({ bytes: bytesOf(`${sample}\n`), referenceMs: Date.UTC(2026, 2, 30) });
    expect({ format: splitZone(format).format, parsed }).toEqual({ format: name, parsed: 1 });
  },
);

test.each(FORMATS.filter(({ sampleFields }) => sampleFields !== undefined))(
  "the sample of $name has the fields that its definition lists",
  ({ name, sample = "", sampleFields = {} }) =>
    expect(fieldsIn(sample, name, Object.keys(sampleFields))).toEqual(sampleFields),
);

const lineOf = (name: string, holding: string): string =>
  SAMPLES.find(({ format }) => format === name)?.lines.find((line) => line.includes(holding)) ?? "";

describe("a field of an atypical line:", () => {
  test.each([
    ["no text after the program", "syslog:2006-01", "Dec 31 23:59:59 h app[1]:", "message", null],
    ["no space before the text", "syslog:2006-01", "Dec 31 23:59:59 h app:some text", "message", "some text"],
    ["a request that reached no target", "awselb", lineOf("awselb", " -1 "), "request_time", null],
    ["a request that reached no target", "awselb", lineOf("awselb", " -1 "), "upstream_time", null],
    ["a request that reached no server", "haproxy", lineOf("haproxy", "/-1/"), "upstream_time", null],
    ["a time logged as soon as possible", "haproxy", lineOf("haproxy", "+109"), "request_time", 0.109],
    ["a request without a response", "haproxyraw", lineOf("haproxyraw", "BADREQ"), "status", null],
    ["a time in microseconds", "uwsgi", lineOf("uwsgi", "micros"), "request_time", null],
    ["a status after microseconds", "uwsgi", lineOf("uwsgi", "micros"), "status", 304n],
    ["a URL without quotes", "gin", lineOf("gin", "DELETE"), "url", "/cart/17"],
    ["a truncated request", "haproxyraw", lineOf("haproxyraw", "id,na"), "path", "/a"],
    ["an event that is not a request", "awss3", lineOf("awss3", "BATCH"), "key", "april.csv"],
    ["escapes in a header", "caddy", lineOf("caddy", "u00e9"), "user_agent", 'a "b" \u00e9'],
    ["bytes logged as soon as possible", "haproxy", lineOf("haproxy", "+109"), "bytes", 2750n],
  ])("%s, in %s", (_case, format, line, name, value) => {
    const { type } = fieldOf(formatByName(format), name) ?? {};
    expect(run(line, plan({ keys: [field(name, type)] }), format)).toEqual([[value, 1n]]);
  });
});

/** The header of a file whose format cannot be detected from its lines alone. */
function headerOf(format: string): readonly string[] {
  const list = format.slice(format.indexOf(":") + 1);
  if (format.startsWith("w3c:")) return [`#Fields:  ${list.replaceAll('"', "")}`];
  if (format.startsWith("csv:")) return ["name,n,x,at"];
  if (!format.startsWith("zeek:")) return [];
  const columns = list.split(",").map((column) => column.split(" "));
  return [0, 1].map((part) => ["#fields", "#types"][part] + columns.map((column) => `\t${column[part]}`).join(""));
}

const TEMPLATES = /[$%]/;

describe("a sample of valid lines is detected", () => {
  test.each(
    SAMPLES.filter(({ format }) => !TEMPLATES.test(format) && !NOT_DETECTED.has(format)).map(
      (sample) => [shortName(sample.format), sample] as const,
    ),
  )("as %s", (short, { format, lines }) => {
    const header = headerOf(format);
    const text = [...header, ...Array.from({ length: 5 }, () => lines[0] ?? "")].map((line) => `${line}\n`).join("");
    const detected = detectFormat({ bytes: bytesOf(text), referenceMs: Date.UTC(2006, 0, 30) });
    expect(shortName(detected.format)).toBe(short);
    expect(detected.parsed).toBe(5);
  });
});
