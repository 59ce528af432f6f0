import { describe, expect, test } from "vitest";
import { detectFormat } from "../../../../src/engine/formats/detection/detect-format.js";
import { bytesOf } from "../plans.js";

const COMMON = '1.2.3.4 - bob [10/Oct/2000:13:55:36 -0700] "GET /a?b HTTP/1.0" 200 2326';
const COMBINED = `${COMMON} "http://x/" "Mozilla/4.08"`;
const TRAEFIK = `${COMBINED} 12 "router" "http://10.0.0.1" 7ms`;
const W3C_LINE = "2024-01-01 00:00:00 10.0.0.1 200";
const PYTHON = "2026-03-02 10:15:30,123 - shop.cart - ERROR - no item";
const JSON_LINE = '{"level":"info","status":200}';

/** Omits the other formats of a mixed file. */
const mainOf = (format: string): string => format.replace(/^or\([^)]*\):/, "");
const detected = (lines: readonly string[]): string => {
  const { format, parsed, reason } = detectFormat({ bytes: bytesOf(`${lines.join("\n")}\n`), referenceMs: 0 });
  return `${mainOf(format)}, ${parsed}: ${reason()}`;
};
const times = (count: number, line: string): readonly string[] => new Array<string>(count).fill(line);

describe("among formats that parse the lines, detection chooses", () => {
  test.each([
    [
      "the first that has what is optional",
      times(100, COMBINED),
      "combined, 100: parses 100 of 100 sampled lines; others: traefikclf 100",
    ],
    [
      "the more specific one where half of the lines have it",
      [...times(50, TRAEFIK), ...times(50, COMBINED)],
      "traefikclf, 100: parses 100 of 100 sampled lines; others: combined 100",
    ],
    [
      "the less specific one where fewer have it",
      [...times(49, TRAEFIK), ...times(51, COMBINED)],
      "combined, 100: parses 100 of 100 sampled lines; others: traefikclf 100",
    ],
    [
      "the one that reads most, though one before it reads some",
      times(20, [JSON_LINE, COMBINED, JSON_LINE, COMBINED, JSON_LINE].join("\n")),
      /^json:.*, 60: parses 60 of 100 sampled lines; others: combined 40, traefikclf 40$/,
    ],
    [
      "a container runtime's around what most of its lines hold, though others read them all",
      ["Starting app", JSON_LINE, JSON_LINE, JSON_LINE].map((text) => `2024-01-01T00:00:00Z stdout F ${text}`),
      'cri:json:[["level","string"],["status","i64"]], 3: parses 3 of 4 sampled lines; others: syslog-iso:json 3, timed 4, syslog-iso 3',
    ],
    [
      "the same for Docker's json-file",
      ["Starting app", JSON_LINE, JSON_LINE, JSON_LINE].map((log) =>
        JSON.stringify({ log: `${log}\n`, stream: "stdout", time: "2024-01-01T00:00:00Z" }),
      ),
      /^docker:json:.*, 3: parses 3 of 4 sampled lines; others: json 4$/,
    ],
    [
      "the one whose records have the other lines, few as they may be that begin one",
      [PYTHON, ...times(9, "  File cart.py, line 17"), PYTHON],
      /^python, 11: parses 11 of 11 sampled lines/,
    ],
    [
      "the one that reads lines for what they are, not the one that takes them for a stack trace",
      [PYTHON, PYTHON, ...times(8, JSON_LINE)],
      /^json:.*, 8: parses 8 of 10 sampled lines; others: python 2(?:,|$)/,
    ],
    [
      "W3C for a few lines below its directives",
      ["#Software: IIS", "#Version: 1.0", "#Date: 2024-01-01 00:00:00", "#Fields: date time c-ip sc-status", W3C_LINE],
      "w3c:date time c-ip sc-status, 1: parses 1 of 1 sampled lines; others: timed 1",
    ],
    [
      "W3C for directives alone",
      ["#Software: IIS", "#Fields: date time c-ip sc-status"],
      "w3c:date time c-ip sc-status, 0: the file has no lines",
    ],
    [
      "what lines between remarks and empty ones have",
      ["# one", "", "# two", COMBINED, "", "# three"],
      "combined, 1: parses 1 of 1 sampled lines; others: traefikclf 1",
    ],
    [
      "none where each reads too few",
      [...times(40, COMBINED), ...times(61, "x")],
      'plain:{"hasRequests":true}, 100: no format parses half of the sampled lines; nearest: combined with 40 of 100',
    ],
  ])("%s", (_name, lines, expected) => {
    expect(detected(lines)).toEqual(typeof expected === "string" ? expected : expect.stringMatching(expected));
  });
});

const ACCESS = COMBINED.slice("1.2.3.4 - bob ".length);
const HAPROXY =
  'Dec 20 12:14:14 lb haproxy[1]: 10.0.1.2:33317 [20/Dec/2026:12:14:14.655] http-in static/srv1 10/0/30/69/109 200 2750 - - ---- 1/1/1/1/0 0/0 "GET /a HTTP/1.1"';

describe("A prefix before an access log line is distinguished from its fields:", () => {
  test.each([
    ["syslog around it", `Oct 10 13:55:36 web1 nginx: 1.1.1.1 - - ${ACCESS}`, "syslog:1970-01:combined"],
    [
      "the same with ISO times",
      `2025-10-10T13:55:36.123456+00:00 web1 nginx: 1.1.1.1 - - ${ACCESS}`,
      "syslog-iso:combined",
    ],
    ["a virtual host without its port", `www.example.com 10.0.0.2 - frank ${ACCESS}`, "hostcombined"],
    ["a virtual host with it", `www.example.com:80 10.0.0.2 - frank ${ACCESS}`, "vcombined"],
    ["the addresses of proxies", `1.1.1.1, 2.2.2.2 - - ${ACCESS}`, "forwarded"],
    ["the name of a container", `web-1  | 1.1.1.1 - - ${ACCESS}`, "compose:combined"],
    ["a user's name of two words", `1.1.1.1 - john doe ${ACCESS}`, "combined"],
  ])("%s", (_name, line, format) => {
    expect(detectFormat({ bytes: bytesOf(`${line}\n`), referenceMs: 0 }).format).toBe(format);
  });
});

test.each([
  ["2024-05-23T10:30:01.120Z [INFO]  agent: started", "hclog"],
  ["2024-05-23T10:30:01.120Z  INFO my_crate: started", "tracing"],
  ["2024-05-23T10:30:01.120Z app[web.1]: started", "timed"],
])("application text after a timestamp is not a syslog host: %s", (line, format) => {
  expect(detectFormat({ bytes: bytesOf(`${line}\n`), referenceMs: 0 }).format).toBe(format);
});

test("an nginx message without a request is not mistaken for a Go log", () => {
  const line = "2026/03/02 10:15:30 [notice] 1#1: start worker processes";
  expect(detectFormat({ bytes: bytesOf(`${line}\n`), referenceMs: 0 }).format).toBe("nginx-error");
});

test("a few non-request lines do not turn an HAProxy log into syslog", () => {
  const others = times(20, "Dec 20 12:14:14 lb haproxy[1]: 10.0.1.2:33317 http-in/1: SSL handshake failure");
  const formatOf = (requests: number): string =>
    detectFormat({ bytes: bytesOf(`${[...others, ...times(requests, HAPROXY)].join("\n")}\n`), referenceMs: 0 }).format;
  expect(mainOf(formatOf(20))).toBe("haproxy");
  expect(mainOf(formatOf(19))).toBe("syslog:1970-01");
});

test("the syslog of a whole machine stays syslog unless nearly all lines are requests", () => {
  const others = times(20, "Dec 20 12:14:14 lb sshd[7]: Accepted publickey for ada");
  expect(detected([...others, ...times(80, HAPROXY)])).toMatch(/^haproxy,/);
  expect(detected([...others, ...times(79, HAPROXY)])).toMatch(/^syslog:1970-01,/);
});
