/** Logs that mix the lines of real stack traces with records, sentences and each other. */

import fc from "fast-check";
import { RECORDED_ABORTS, RECORDED_TRACES } from "../../unit/engine/traces/recorded-traces.js";

const TRACES = [...RECORDED_TRACES.values(), ...RECORDED_ABORTS.values()].map((text) =>
  text.split("\n").map((line) => line.slice(0, 150)),
);

const OTHER_LINES = [
  ...['{"time":"2026-03-02T10:00:00Z","level":"info","msg":"served"}', 'level=info msg="served"', '  {"a":1}'],
  ...["2026-03-02 10:15:30,123 - shop - ERROR - request failed", "2026-03-02 10:15:31,123 - shop - INFO - served"],
  ...["web-1 10:15:30 served", "   INFO 10:15:30 served", "a bare sentence", "the import failed", "", " ", "\0\0"],
  ...["thread 'main' panicked at src/main.rs:2:5:", "note: run with a backtrace", "Caused by:", "Node.js v24.1.0"],
  ...['Exception in thread "main" java.lang.OutOfMemoryError', "terminate called after throwing", "PC=0x40b3ee m=0"],
  ...[
    "/app/main.go:5 (0x65f45a)",
    " 1: 0xb78db3 node::Abort()",
    "SIGABRT: abort",
    "rax    0x0",
    "#011at a.B.c(B.java:1)",
  ],
  ...[
    "\x1b[31mError: red\x1b[0m",
    "\x1b[90m    at f (/app/a.js:1:2)\x1b[39m",
    "DETAIL:  Key (id)=(7)",
    "LINE 1: SELECT",
  ],
  ...["/app/a.rb:3:in `total'", "a.rb:3:in 'Cart#total'", "/app/a.rb:3:in 'total': no 'cart'", "/a.rb:3:in '"],
  ...["/app/a.js:12", "node:events:496", "C:\\app\\a.js:1", "  url: db.example.com:5432", '> File "a.py", line 2'],
  ...["    cart_test.go:12: got 1", "\t/app/a.go:3", "goroutine 7 finished", "#1   10.0.0.1 500", "#1 /api/cart 500"],
  ...["#0      main (file:///a.dart:3:1)", "at node-a:8080 up", 'File "a.csv", line 3: empty', "Node.js v24 started"],
  ...[
    '{ "a": 1 }',
    'vel":"error"}',
    "INFO: served",
    "[SQL: SELECT 1]",
    "price",
    "Next Error: x",
    "F(1)",
    "** (a:1): x",
  ],
];

const trace = fc.constantFrom(...TRACES);

const unit: fc.Arbitrary<readonly string[]> = fc.oneof(
  { weight: 5, arbitrary: fc.constantFrom(...OTHER_LINES).map((line) => [line]) },
  { weight: 2, arbitrary: trace.map((lines) => lines.slice(0, 12)) },
  {
    weight: 3,
    arbitrary: fc
      .tuple(trace, fc.nat(), fc.nat(5))
      .map(([lines, at, count]) => lines.slice(at % lines.length).slice(0, count)),
  },
);

/** The lines of one stream. */
export const crashLines = fc.array(unit, { maxLength: 14, size: "max" }).map((units) => units.flat());
