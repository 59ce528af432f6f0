/** Spring Boot writes `[trace-span]` after the thread. Before version 3.2, `[application,trace,span]` follows the level. */

import { type Derivation, type FieldOperation, type Format, fieldsNamed } from "../../model/format.js";
import { bracketed, MESSAGE, messageLog, optionalBracketed, SPACES, skip, TIME, text, word } from "./message-log.js";

const SEVERITY: FieldOperation = { kind: "level", field: "severity" };

const prefer = (from: string, other: string, field: string): Derivation => ({ kind: "either", from, other, field });

const PROGRAM = messageLog({
  name: "spring",
  description: "Spring Boot's console log",
  sample:
    "2026-03-02T10:15:30.123Z  INFO 4711 --- [shop] [nio-8080-exec-1] c.example.shop.CartController            : cart 17 saved",
  required: [TIME, SPACES, SEVERITY, SPACES, optionalBracketed("tracing"), word(" ", "pid"), SPACES, text("--- ")],
  optional: [
    optionalBracketed("own name", "["),
    bracketed("thread"),
    optionalBracketed("correlation"),
    word(" ", "logger"),
    SPACES,
    text(":"),
    skip(" "),
    MESSAGE,
  ],
  derivations: [
    { kind: "match", from: "tracing", pattern: "([^,]*),[^,]*,", field: "traced name" },
    { kind: "match", from: "tracing", pattern: "[^,]*,([^,]*),", field: "older trace" },
    { kind: "match", from: "correlation", pattern: "([0-9a-f]+)-[0-9a-f]+$", field: "newer trace" },
    { kind: "either", from: "newer trace", other: "older trace", field: "any trace" },
    prefer("traced name", "own name", "application"),
    prefer("any trace", "correlation", "trace"),
  ],
});

export const SPRING: Format = {
  ...PROGRAM,
  fields: fieldsNamed("time", "severity", "pid", "application", "thread", "trace", "logger", "message"),
};
