import { describe, expect, test } from "vitest";
import { formatByName } from "../../../../src/engine/formats/definitions/formats.js";
import { FormatError } from "../../../../src/engine/formats/model/format-error.js";
import { field, plan, run, scanned } from "../plans.js";

const NGINX_COMBINED =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"';
const APACHE_COMBINED = '%h %l %u %t \\"%r\\" %>s %b \\"%{Referer}i\\" \\"%{User-agent}i\\"';
const LINE = '::1 - - [10/Oct/2000:13:55:36 -0700] "GET /a?b HTTP/1.1" 200 2326 "-" "say \\"hi\\""';

/** Groups by all fields of a line. */
const read = (format: string, line: string, ...names: readonly string[]): unknown =>
  run(
    line,
    plan({
      keys: names.map((name) => field(name, formatByName(format).fields.find((one) => one.name === name)?.type)),
    }),
    format,
  )[0]?.slice(0, -1);

describe("a template parses the lines that it describes:", () => {
  test.each([
    ["nginx", NGINX_COMBINED],
    ["Apache", APACHE_COMBINED],
  ])("the combined format of %s, like the built-in format", (_name, template) => {
    const names = formatByName("combined").fields.map(({ name }) => name);
    for (const line of [LINE, LINE.replace("2326", "-"), LINE.replace(' "-"', ' "http://x/"'), LINE.slice(0, 80)]) {
      expect(read(template, line, ...names)).toEqual(read("combined", line, ...names));
    }
  });

  test.each([
    ["$".concat("{status}x$host"), "200xexample.org", ["status", "host"], [200n, "example.org"]],
    ["[$time_iso8601] $msec", "[2024-01-15T10:00:00+01:00] 1.5", ["time"], [1_705_309_200_000_000n]],
    ["$request_method $uri?$args", "GET /a?b", ["method", "path", "query"], ["GET", "/a", "b"]],
    ["$request_uri|$my_var", "/a?b|c", ["url", "path", "query", "my_var"], ["/a?b", "/a", "b", "c"]],
    ["%v:%p %h %D %{ms}T", "x.org:80 ::1 1500 7", ["host", "port", "request_time"], ["x.org", 80n, 0.0015]],
    ["%h %% %!200,304{X-Id}i %<s", "a % b 404", ["remote_addr", "x_id", "status"], ["a", "b", 404n]],
    ["$status $upstream_addr", "200 10.0.0.1:80, 10.0.0.2:80", ["upstream_addr"], ["10.0.0.1:80, 10.0.0.2:80"]],
    [
      "$status $upstream_addr $upstream_response_time $upstream_status $host",
      "200 unix:/a, 10.0.0.2:80 : 10.0.0.3:80 0.090, 0.005 : - 502, 200 : 200 example.org",
      ["upstream_addr", "upstream_time", "upstream_status", "host"],
      ["unix:/a, 10.0.0.2:80 : 10.0.0.3:80", 0.095, "502, 200 : 200", "example.org"],
    ],
    ["$status $upstream_response_time $host", "200 0.25 example.org", ["upstream_time", "host"], [0.25, "example.org"]],
    [
      "$http_x_forwarded_for $remote_addr $status $bytes_sent $body_bytes_sent",
      "3.3.3.3, 2.2.2.2 1.1.1.1 200 500 5",
      ["http_x_forwarded_for", "remote_addr", "bytes"],
      ["3.3.3.3, 2.2.2.2", "1.1.1.1", 5n],
    ],
    [
      "%{X-Forwarded-For}i %h %s %T/%D",
      "3.3.3.3, 2.2.2.2 1.1.1.1 200 0/1500",
      ["remote_addr", "request_time"],
      ["1.1.1.1", 0.0015],
    ],
    ["%h %{sec}t %s", "::1 1772446530 200", ["time", "status"], [1_772_446_530_000_000n, 200n]],
    ["%{msec}t %s", "1772446530395 200", ["time"], [1_772_446_530_395_000n]],
    ["%{usec}t %s", "1772446530000395 200", ["time"], [1_772_446_530_000_395n]],
    ["%{sec}t.%{usec_frac}t %s", "1772446530.000395 200", ["time"], [1_772_446_530_000_395n]],
    ["%{sec}t%{msec_frac}t %s", "1772446530395 200", ["time"], [1_772_446_530_395_000n]],
    [
      "%h [%{%d/%b/%Y:%T}t.%{msec_frac}t %{%z}t] %s",
      "::1 [02/Mar/2026:11:15:30.395 +0100] 200",
      ["time", "status"],
      [1_772_446_530_395_000n, 200n],
    ],
    ["%{%F}t %{%T}t %s", "2026-03-02 10:15:30 200", ["time"], [1_772_446_530_000_000n]],
    ["%{%F %T}t,%h,%s", "2026-03-02 10:15:30,192.0.2.7,200", ["remote_addr"], ["192.0.2.7"]],
    ["%{%m/%d/%y %I:%M:%S %p}t %s", "03/02/26 10:15:30 PM 200", ["time"], [1_772_489_730_000_000n]],
    [
      "%{%F %T}t - %{end:%F %T}t %s",
      "2026-03-02 10:15:30 - 2026-03-02 10:15:31 200",
      ["time"],
      [1_772_446_530_000_000n],
    ],
    ["%s %h", "200 192.0.2.7:51234", ["remote_addr"], ["192.0.2.7"]],
    ["$status|$remote_addr|", "200|[::1]:80|", ["remote_addr"], ["::1"]],
    ["%m %U%q %H %s", "GET /a?b HTTP/1.1 200", ["url", "path", "query"], ["/a?b", "/a", "b"]],
    ['log_format x "$remote_addr\\t$status";', "::1\t200", ["remote_addr", "status"], ["::1", 200n]],
    [
      "$host $request $status $request_length",
      "example.org GET /a?b c HTTP/1.1 200 985",
      ["method", "url", "status", "request_length"],
      ["GET", "/a?b c", 200n, 985n],
    ],
    ["%h %r %s", "::1 - 408", ["remote_addr", "url", "status"], ["::1", null, 408n]],
    ['"$host" "$status"', '"example.org" "200"', ["host", "status"], ["example.org", 200n]],
    ["%s %I %k %^FB", "200 985 3 1500", ["received_bytes", "keepalives", "first_byte_time"], [985n, 3n, 0.0015]],
    ["$status $request_time", "200 0.5 more", ["request_time"], [0.5]],
    ["%{Content-Type}o\\t%s", "text/html\t200", ["mime_type", "status"], ["text/html", 200n]],
  ])("%s", (template, line, names, values) => {
    expect(read(template, line, ...names)).toEqual(values);
  });

  test.each([
    ["of nginx", `log_format main '$remote_addr [$time_local] "$request" '\n    '$status $body_bytes_sent';`],
    [
      "of nginx, with double quotes",
      `log_format  main escape=default "$remote_addr [$time_local] \\"$request\\" $status $body_bytes_sent" ;`,
    ],
    ["of Apache", String.raw`LogFormat "%h %t \"%r\" %>s %b" short`],
    ["of nginx, with only the quoted strings", `'$remote_addr [$time_local] "$request" '\n'$status $body_bytes_sent';`],
    ["of Apache, with only the quoted string", String.raw`"%h %t \"%r\" %>s %b"`],
    ["of Apache, for one log", String.raw`CustomLog "logs/access" "%h %t \"%r\" %>s %b" env=!quiet`],
    ["of Apache, without a name", String.raw`LogFormat "%h %t \"%r\" %>s %b"`],
  ])("within the directive %s", (_name, directive) => {
    const line = '::1 [10/Oct/2000:13:55:36 -0700] "GET /a?b HTTP/1.1" 200 2326';
    expect(read(directive, line, "remote_addr", "path", "status", "bytes")).toEqual(["::1", "/a", 200n, 2326n]);
    expect(formatByName(directive).name).not.toMatch(/log_?format/i);
  });

  test("a line is a row if it parses through bytes", () => {
    const count = plan({});
    const template = "$status $body_bytes_sent $request_time";
    const text = "200 5 0.1\n200 5\n200 -\n200 x 0.1\n200\n\n";
    expect(scanned(text, count, template).counters).toMatchObject({ lines: 6, unparsed: 2 });
  });
});

describe("an invalid template is quoted with a caret at the error:", () => {
  test.each([
    ["$remote_addr $ x", "expected a variable name after $", 13],
    ["$status$host", "no delimiter separates this field from the previous one", 7],
    ["%h %Z", "%Z is not a supported directive", 3],
    ["%h %{%Y}t", "%{%Y}t is not a supported directive", 3],
    ["%h 100%", "% is not a supported directive", 6],
    ["$host é", "one line of printable ASCII", 6],
  ])("%s", (template, problem, at) => {
    expect(() => formatByName(template)).toThrow(FormatError);
    expect(() => formatByName(template)).toThrow(problem);
    expect(() => formatByName(template)).toThrow(`\n  ${template}\n  ${" ".repeat(at)}^`);
  });
});
