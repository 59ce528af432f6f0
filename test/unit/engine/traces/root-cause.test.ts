import { expect, test } from "vitest";
import { exceptionValuesOf } from "../../../../src/engine/traces/exception-values.js";
import { rootCauseOf } from "../../../../src/engine/traces/root-cause.js";
import { typeOfSignature } from "../../../../src/job/exception-columns.js";
import { AMBIGUOUS_HEADINGS } from "./ambiguous-headings.js";
import { RECORDED_TRACES, recordedTrace } from "./recorded-traces.js";

const KEY_ERROR = "KeyError in present (shop.py)";
const TYPE_ERROR = "TypeError in present (shop.js)";
const REFUSED_ON_JVM = "java.net.ConnectException in com.shop.Cart.connect";
const REFUSED_IN_DOTNET = "System.Net.Sockets.SocketException in Shop.Cart.Connect";
const REFUSED_IN_RUBY = "Errno::ECONNREFUSED in initialize (shop.rb)";
const DIVISION = "DivisionByZeroError in intdiv (shop.php)";
const PANIC = "panic in main.(*Cart).Item";

const SIGNATURES: Readonly<Record<string, string | undefined>> = {
  "dotnet-aggregate": "System.Collections.Generic.KeyNotFoundException in Shop.Cart.Load",
  "dotnet-console": REFUSED_IN_DOTNET,
  "dotnet-json": REFUSED_IN_DOTNET,
  "dotnet-systemd": REFUSED_IN_DOTNET,
  "dotnet-uncaught": REFUSED_IN_DOTNET,
  "go-deadlock": "fatal error in main.main",
  "go-http": PANIC,
  "go-index": PANIC,
  "go-library": "panic in main.main",
  "go-slog": PANIC,
  "go-stack": undefined,
  "java-dump": undefined,
  "java-jul": REFUSED_ON_JVM,
  "java-log4j": REFUSED_ON_JVM,
  "java-logback": REFUSED_ON_JVM,
  "java-root-first": REFUSED_ON_JVM,
  "java-suppressed": "java.lang.NumberFormatException in com.shop.Cart.close",
  "java-uncaught": "com.shop.Cart$OutOfStock in com.shop.Cart.main",
  "node-aggregate": TYPE_ERROR,
  "node-bunyan": TYPE_ERROR,
  "node-cause": TYPE_ERROR,
  "node-code": "TypeError in load (shop.js)",
  "node-custom": "NotFound in find (shop.js)",
  "node-express": "SyntaxError: Expected property name or '<*>' in JSON at position <*>",
  "node-pino": TYPE_ERROR,
  "node-refused": "Error: connect ECONNREFUSED <*>",
  "node-trace": undefined,
  "node-uncaught": TYPE_ERROR,
  "node-winston": TYPE_ERROR,
  "php-empty": String.raw`Shop\OutOfStock in Shop\Cart::find (shop.php)`,
  "php-monolog": "DivisionByZeroError in shop.php",
  "php-monolog-json": "DivisionByZeroError in shop.php",
  "php-monolog-trace": DIVISION,
  "php-string": DIVISION,
  "php-uncaught": DIVISION,
  "python-connect": "ConnectionRefusedError in connect (shop.py)",
  "python-custom": "OutOfStock in custom (shop.py)",
  "python-flask": KEY_ERROR,
  "python-group": KEY_ERROR,
  "python-json": KEY_ERROR,
  "python-loguru": KEY_ERROR,
  "python-parse": "json.decoder.JSONDecodeError in parse (shop.py)",
  "python-pool": KEY_ERROR,
  "python-reserve": KEY_ERROR,
  "python-stack": undefined,
  "python-structlog": KEY_ERROR,
  "python-structlog-dict": "KeyError: '<*>'",
  "python-structlog-logfmt": KEY_ERROR,
  "python-thread": "OutOfStock in custom (shop.py)",
  "python-uncaught": KEY_ERROR,
  "python-unraised": "TimeoutError in unraised (shop.py)",
  "ruby-caller": undefined,
  "ruby-full": REFUSED_IN_RUBY,
  "ruby-joined": "JSON::ParserError in <main> (shop.rb)",
  "ruby-json": REFUSED_IN_RUBY,
  "ruby-logger": "NoMethodError in present (shop.rb)",
  "ruby-rails": "KeyError in fetch (shop.rb)",
  "ruby-sinatra": "KeyError in <main> (shop.rb)",
  "ruby-uncaught": REFUSED_IN_RUBY,
};

const signatureOf = (text: string): string | undefined =>
  exceptionValuesOf(Buffer.from(text).toString("latin1"))?.signature;

test("every recording has an expected signature", () => {
  expect([...RECORDED_TRACES.keys()].sort()).toEqual(Object.keys(SIGNATURES).sort());
});

test.each(Object.entries(SIGNATURES))(
  "the signature of %s is %s, also in a JSON string and in syslog",
  (name, signature) => {
    const text = recordedTrace(name);
    expect(signatureOf(text)).toBe(signature);
    expect(signatureOf(JSON.stringify({ level: "error", logger: "com.shop.Orders", stack: text }))).toBe(signature);
    expect(signatureOf(text.replaceAll("\n", "\r\n"))).toBe(signature);
    expect(rootCauseOf(text.replaceAll("\n", "#012").replaceAll("\t", "#011"))?.type).toBe(
      signature && typeOfSignature(signature),
    );
  },
);

test.each([
  ["python-reserve", ["KeyError: 'currency'", "OutOfStock: no price"]],
  ["java-logback", ["java.net.ConnectException: Connection refused", "java.lang.IllegalStateException: cannot save"]],
  [
    "java-root-first",
    ["java.net.ConnectException: Connection refused", "java.lang.IllegalStateException: cannot save"],
  ],
  ["node-cause", ["TypeError: Cannot read properties of undefined (reading 'amount')", "Error: cannot reserve"]],
  ["go-http", ["panic: runtime error: index out of range [3] with length 0"]],
  ["php-uncaught", ["DivisionByZeroError: Division by zero", String.raw`Shop\OutOfStock: no stock`]],
  ["php-monolog-json", ["DivisionByZeroError: Division by zero", String.raw`Shop\OutOfStock: no stock`]],
  [
    "ruby-uncaught",
    ['Errno::ECONNREFUSED: Connection refused - connect(2) for "127.0.0.1" port 1', "OutOfStock: no stock"],
  ],
  [
    "dotnet-uncaught",
    [
      "System.Net.Sockets.SocketException: Connection refused [::ffff:127.0.0.1]:1",
      "System.InvalidOperationException: cannot save",
    ],
  ],
])("the chain of %s starts with its root cause", (name, chain) => {
  expect(rootCauseOf(recordedTrace(name))?.chain.map(({ type, message }) => `${type}: ${message}`)).toEqual(chain);
});

test.each([
  "caught KeyError: 'currency', retrying",
  "java.io.IOException: Connection reset by peer",
  "Error: the job failed\n  at 10:15:30 on Monday",
  '{"text":"Reminder: lunch\\nat 12:30:00"}',
  "Status: done\nat 2026-03-02T10:30:00",
  "SELECT 1\n  at line 3 (column 7)",
  "panic: the disk is full\nexiting",
  "User Load (0.3ms)  SELECT 1\n  ↳ app/models/user.rb:3:in `find'",
  '{"class":"com.shop.CartException","message":"created","code":201,"exception":null}',
  'ConfigError: bad value\n  File "app.ini", line 3',
])("%j has no stack trace", (text) => {
  expect(rootCauseOf(text)).toBeUndefined();
});

test.each(AMBIGUOUS_HEADINGS)("the type in %j is %s", (text, type) => {
  expect(rootCauseOf(`2026-03-02 10:15:30 ERROR shop - ${text}`)?.type ?? null).toBe(type);
  expect(rootCauseOf(JSON.stringify({ level: "error", stack: text }))?.type ?? null).toBe(type);
});

test("a signature survives a deployment to another directory, with other line numbers", () => {
  for (const [name, text] of RECORDED_TRACES) {
    const moved = text.replaceAll("/srv/shop/", "/srv/releases/2/").replace(/(?<=\.\w+:|line |\.php\()\d+/g, "7$&");
    expect(signatureOf(moved), name).toBe(SIGNATURES[name]);
  }
});

test("of two unrelated traces, the first counts", () => {
  const [python, java] = [recordedTrace("python-custom"), recordedTrace("java-uncaught")];
  expect(rootCauseOf(`${python}\n${recordedTrace("python-reserve")}`)?.chain).toMatchObject([{ type: "OutOfStock" }]);
  expect(rootCauseOf(`${java}\n${recordedTrace("java-suppressed")}`)?.chain).toMatchObject([{ message: "7 items" }]);
});
