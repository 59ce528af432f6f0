import { expect, test } from "vitest";
import { rootCauseOf } from "../../../../src/engine/traces/root-cause.js";
import { typeOfSignature } from "../../../../src/job/exception-columns.js";
import { AMBIGUOUS_HEADINGS } from "./ambiguous-headings.js";
import { SIGNATURES } from "./recorded-signatures.js";
import { RECORDED_TRACES, recordedTrace } from "./recorded-traces.js";

const signatureOf = (text: string): string | undefined => rootCauseOf(text)?.signature;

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
  ["python-reserve", "KeyError", "'currency'"],
  ["java-logback", "java.net.ConnectException", "Connection refused"],
  ["java-root-first", "java.net.ConnectException", "Connection refused"],
  ["node-cause", "TypeError", "Cannot read properties of undefined (reading 'amount')"],
  ["go-http", "panic", "runtime error: index out of range [3] with length 0"],
  ["php-uncaught", "DivisionByZeroError", "Division by zero"],
  ["php-monolog-json", "DivisionByZeroError", "Division by zero"],
  ["ruby-uncaught", "Errno::ECONNREFUSED", 'Connection refused - connect(2) for "127.0.0.1" port 1'],
  ["dotnet-uncaught", "System.Net.Sockets.SocketException", "Connection refused [::ffff:127.0.0.1]:1"],
])("the root cause of %s is %s", (name, type, message) => {
  expect(rootCauseOf(recordedTrace(name))).toMatchObject({ type, message });
});

test("a long message is cut between two characters, also in a record of several megabytes", () => {
  const text = `java.io.IOException: a${"é".repeat(3e6)}\n\tat com.shop.Bill.render(Bill.java:4)`;
  expect(rootCauseOf(text)?.message).toBe(`a${"é".repeat(199)}`);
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
  '{"logger":"com.shop.CartError","message":"java.io.IOException: reset","sql":"a\\nb"}',
  '{"level":"Error","type":"Payment","trace":["4bf92f35"],"message":"declined"}',
  '{"error":{"type":"TimeoutError","message":"late"},"trace":"4bf92f35"}',
  "FATAL ERROR: no license\nexiting",
  "the build failed\n\nCaused by:\n    a missing file",
  "received\nSIGTERM: shutting down",
  "state\n[Error] {",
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

test.each(["{grpc.method: /shop.Cart/Total}", '{user: "a [b] {c}", tenant: 7}'])(
  "the labels %s of a goroutine do not change a panic",
  (labels) => {
    const text = recordedTrace("go-index").replace("[running]:", `[running] ${labels}:`);
    expect(text).toContain(labels);
    expect(signatureOf(text)).toBe(SIGNATURES["go-index"]);
    expect(signatureOf(JSON.stringify({ stack: text }))).toBe(SIGNATURES["go-index"]);
  },
);

test("a traceback that is the message of an exception has the root cause", () => {
  const wrapped = (message: string): string =>
    [
      "Traceback (most recent call last):",
      '  File "/usr/lib/python3/dist-packages/billiard/pool.py", line 362, in workloop',
      "    result = (True, prepare_result(fun(*args, **kwargs)))",
      `billiard.einfo.ExceptionWithTraceback: ${message}`,
      '"""',
      recordedTrace("python-reserve").replace(/^.*?(?=Traceback)/s, ""),
      '"""',
    ].join("\n");
  expect(signatureOf(wrapped(""))).toBe(SIGNATURES["python-reserve"]);
  expect(signatureOf(JSON.stringify({ exc_info: wrapped("") }))).toBe(SIGNATURES["python-reserve"]);
  expect(rootCauseOf(wrapped("lost"))?.type).toBe("billiard.einfo.ExceptionWithTraceback");
});

test("of two unrelated traces, the first counts", () => {
  const [python, java] = [recordedTrace("python-custom"), recordedTrace("java-uncaught")];
  expect(rootCauseOf(`${python}\n${recordedTrace("python-reserve")}`)?.type).toBe("OutOfStock");
  expect(rootCauseOf(`${java}\n${recordedTrace("java-suppressed")}`)?.message).toBe("7 items");
});

test.each([
  ["com.shop.Order$HibernateProxy$NAME.getTotal(Unknown Source)", "ykFzq1Ee", "Pb7tRw0a"],
  ["com.shop.$ProxyNAME.total(Unknown Source)", "123", "98"],
  ["com.shop.Cart.lambda$total$NAME(Cart.java:9)", "0", "12"],
  ["com.shop.Cart$NAME.run(Cart.java:9)", "1", "2"],
  ["Shop.Cart.<>c__DisplayClassNAME.<Load>b__NAME()", "1_0", "2_1"],
])("the generated name in %s does not split a signature", (frame, ...names) => {
  const signatures = names.map((name) =>
    signatureOf(
      `java.io.IOException: full\n\tat ${frame.replaceAll("NAME", name)}\n\tat com.shop.Bill.render(Bill.java:4)`,
    ),
  );
  expect(signatures).toEqual([expect.stringContaining(" in "), signatures[0]]);
});

test.each(["java-logback-json", "java-log4j-json", "php-monolog-json", "python-structlog-dict", "ruby-object"])(
  "the order of the keys in %s does not matter",
  (name) => {
    const reversed = (_: string, value: unknown): unknown =>
      value === null || typeof value !== "object" || Array.isArray(value)
        ? value
        : Object.fromEntries(Object.entries(value).reverse());
    expect(signatureOf(JSON.stringify(JSON.parse(recordedTrace(name), reversed)))).toBe(SIGNATURES[name]);
  },
);
