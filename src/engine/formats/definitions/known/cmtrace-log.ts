/** The logs that Microsoft's CMTrace shows. A message can span lines, and the attributes follow it. */

import { literal } from "../../lines/record-shapes.js";
import { type Derivation, type Format, fieldsNamed } from "../../model/format.js";
import { text, timeOfParts } from "./message-log.js";

const OPEN = "<![LOG[";

const attribute = (key: string, field: string): Derivation => ({
  kind: "match",
  from: "attributes",
  pattern: `.*?${key}="([^"]*)`,
  field,
});

export const CMTRACE: Format = {
  name: "cmtrace",
  description: "Configuration Manager and Intune; times are local",
  sample: `${OPEN}No policy]LOG]!><time="10:15:30.123-60" date="03-02-2026" component="Agent" type="2" thread="7">`,
  sampleFields: { time: "2026-03-02T10:15:30.123000Z", level: "WARN", component: "Agent", message: "No policy" },
  startShapes: [literal(OPEN)],
  required: [text(OPEN)],
  optional: [{ kind: "rest", field: "entry" }],
  derivations: [
    { kind: "match", from: "entry", pattern: String.raw`(.*?)(?:\]LOG\]!>|$)`, field: "message" },
    { kind: "match", from: "entry", pattern: String.raw`.*?\]LOG\]!><(.*)`, field: "attributes" },
    { kind: "match", from: "attributes", pattern: 'time="([0-9:.]+)', field: "clock part" },
    attribute("date", "date part"),
    ...timeOfParts("%m-%d-%Y %T"),
    attribute("component", "component"),
    attribute("type", "type code"),
    { kind: "named", from: "type code", field: "level", names: { 1: "INFO", 2: "WARN", 3: "ERROR" } },
  ],
  fields: fieldsNamed("time", "level", "component", "message"),
};
