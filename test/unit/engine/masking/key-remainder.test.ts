/** A log can start inside a private key, after a rotation or when the start of a kept log has expired. */

import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { maskedReader } from "../../../../src/engine/masking/masked-reader.js";
import { parseMask } from "../../../../src/job/masks.js";

const BLOCK_BYTES = 256 * 1024;
const footerOf = (label: string): string => `${"-".repeat(5)}END ${label}${"-".repeat(5)}`;
const base64Of = (seed: number): string => createHash("sha512").update(String(seed)).digest("base64");
const bodyOf = (width: number): string[] => Array.from({ length: 48 }, (_, line) => base64Of(line).slice(0, width));
const stars = (text: string): string => "*".repeat(text.length);

function masked(text: string, scanSize = text.length): string {
  const log = Buffer.from(text);
  const raw = { read: (target: Uint8Array, at: number) => log.copy(target, 0, Math.min(at, log.length)), close() {} };
  const reader = maskedReader(raw, { mask: { layers: [parseMask("secrets")] }, scanSize });
  const result = Buffer.alloc(log.length);
  for (let at = 0; at < log.length; ) at += reader.read(result.subarray(at), at);
  return String(result);
}

const WRITERS = [
  ["bare lines", (line) => `${line}\n`],
  ["lines that end in CRLF", (line) => `${line}\r\n`],
  ["a log's header", (line) => `2026-03-02 10:15:00 INFO ${line}\n`],
  ["a pod's log", (line) => `2026-03-02T10:15:00.000000000Z stdout F ${line}\n`],
  ["lines with a long header", (line) => `${"pod: web ".repeat(110)}${line}\n`],
  ["logfmt", (line) => `level=info msg=${line}\n`],
  ["JSON", (line) => `{"log":"${line}\\n","stream":"stdout"}\n`],
];

test.each(WRITERS)("The full lines of a key without its header are masked in %s", (_, write) => {
  for (const width of [64, 70, 76]) {
    const logOf = (body) => [...body, "Aw==", footerOf("RSA PRIVATE KEY"), "started"].map(write).join("");
    // The short line is masked only if it has no header.
    const withoutShortLine = (log) => log.replace(/^\*{4}(?=\r?$)/m, "Aw==");
    expect(withoutShortLine(masked(logOf(bodyOf(width))))).toBe(logOf(bodyOf(width).map(stars)));
  }
});

test("A label may have a hyphen", () => {
  const footer = footerOf("RSA-PSS PRIVATE KEY");
  const [body, hidden] = [bodyOf(64), bodyOf(64).map(stars)];
  expect(masked([...body, footer].join("\n"))).toBe([...hidden, footer].join("\n"));
  const header = footer.replace("END", "BEGIN");
  expect(masked([header, ...body].join("\n"))).toBe([header, ...hidden].join("\n"));
});

test.each([
  ["rules of dashes", "app: ----- tick -----\n"],
  ["several records", "sshd[24200]: Connection closed by 192.0.2.7 port 52683 [preauth]\n".repeat(12)],
])("A key is masked with %s between its lines", (_, between) => {
  const footer = footerOf("PRIVATE KEY");
  const logOf = (lines) => lines.map((line) => `app: ${line}\n`).join(between);
  const whole = (body) => logOf([footer.replace("END", "BEGIN"), ...body, footer]);
  const body = [`MIIE${base64Of(48).slice(0, 60)}`, ...bodyOf(64), "q7XkP2m9QAw="];
  expect(masked(whole(body))).toBe(whole(body.map(stars)));
  expect(masked(logOf([...bodyOf(64), footer]))).toBe(logOf([...bodyOf(64).map(stars), footer]));
});

test.each(["\n", "\r\n"])("The short last line is masked before %j", (newline) => {
  const body = [...bodyOf(64), "q7XkP2m9Aw=="];
  const logOf = (lines) => [...lines, footerOf("PRIVATE KEY"), ""].join(newline);
  expect(masked(logOf(body))).toBe(logOf(body.map(stars)));
});

test.each([0, 3, 500, 2000, 3110, 3125, 3135, 5000])("A block may end %i bytes after an expired part", (bytes) => {
  const logOf = (body) =>
    `${"\n".repeat(BLOCK_BYTES - bytes)}${body.join("\n")}\n${footerOf("PRIVATE KEY")}\nstarted\n`;
  const [log, expected] = [logOf(bodyOf(64)), logOf(bodyOf(64).map(stars))];
  for (const scanSize of [log.length, Number.POSITIVE_INFINITY])
    expect(masked(log, scanSize).trim()).toBe(expected.trim());
});

test.each([
  `${bodyOf(64).join("\n")}\n${footerOf("CERTIFICATE")}\n`,
  `${bodyOf(64).join("\n")}\n${footerOf("CERTIFICATE")}\n${footerOf("PRIVATE KEY")}\n`,
  `${bodyOf(64).join("\n")}\n${footerOf("CERTIFICATE")}\n${footerOf("PRIVATE KEY").replace("END", "BEGIN")}\n`,
  `digest ${base64Of(1)}\n${"INFO request done\n".repeat(240)}ERROR no ${footerOf("PRIVATE KEY")} in server.pem\n`,
  `state OK\n${footerOf("PRIVATE KEY")}\n`,
])("Other text before a footer stays readable: %#", (log) => {
  expect(masked(log)).toBe(log);
});
