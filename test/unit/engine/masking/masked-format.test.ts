/** A mask does not change the detected format, and the format does not quote a masked value. */

import { expect, test } from "vitest";
import { shortName } from "../../../../src/engine/front/formats.js";
import { parseMask, withMasks } from "../../../../src/job/masks.js";
import { formatOf } from "../../../../src/sources/reading/sample.js";

const SECRET = "q7XaB3dE9fGh2jKm";
const MASKED = withMasks(undefined, { requested: parseMask("secrets") });

const detect = (lines: readonly string[], requested?: string): string =>
  formatOf({ bytes: Buffer.from(`${lines.join("\n")}\n`), isWhole: true, referenceMs: 0 }, requested).format;

/** Only the capitals of the password make the URL look like the name of a logger. */
const OPENSTACK = [
  `2026-03-02 10:15:30.123 4711 INFO postgres://app:${SECRET}@db/shop nova.compute started`,
  "2026-03-02 10:15:31.123 4711 INFO nova.compute.manager [req-38101a0b - - -] instance spawned",
];

const inDocker = (line: string): string =>
  JSON.stringify({ log: `${line}\n`, stream: "stdout", time: "2026-03-02T10:15:30.123456789Z" });

test.each([
  { name: "openstack", lines: OPENSTACK },
  { name: "docker:openstack", lines: OPENSTACK.map(inDocker) },
])("A secret in the place of a logger keeps the format $name", ({ name, lines }) => {
  expect(shortName(detect(lines))).toBe(name);
  expect(detect(lines, MASKED)).toBe(detect(lines));
});

test("The keys of a format come from the masked text, also if the original text chooses the format", () => {
  const key = `ghp_${SECRET}${SECRET}`;
  const lines = [...OPENSTACK, ...OPENSTACK, `{"time":"2026-03-02T10:15:32Z","level":"warn","msg":"a","${key}":1}`];
  expect(detect(lines)).toContain(key);
  expect(shortName(detect(lines, MASKED))).toBe("openstack");
  expect(detect(lines, MASKED)).toContain("*".repeat(key.length));
  expect(detect(lines, MASKED)).not.toContain(SECRET);
});

/** The token is the same in each line, so it looks like the label of a value. */
const WITH_TOKEN = [1, 2, 3, 4].map(
  (n) =>
    `10.0.0.${n} - ann [02/Mar/2026:10:00:0${n} +0000] "GET /a HTTP/1.1" h=Bearer ${SECRET}== 200 12 sessionid=ok${n}`,
);

test("A template that has a secret is not used, even if one of its columns is masked by name", () => {
  expect(detect(WITH_TOKEN)).toContain(SECRET);
  expect(detect(WITH_TOKEN, MASKED).toLowerCase()).not.toContain(SECRET.toLowerCase());
});

test("A log is refused if only a template that has a secret can locate a masked column", () => {
  const masked = withMasks(undefined, { requested: parseMask("secrets,key:remote_addr") });
  expect(() => detect(WITH_TOKEN, masked)).toThrow("set the format with --format");
});
