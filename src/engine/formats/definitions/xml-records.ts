/**
 * Logs with one XML element per record, such as Windows events. `xml:Event,SystemTime,Level,Message` names that element, and the
 * fields with the time, the level and the message. All others are fields inside the text; see assembly/xml-fields.ts.
 */

import { mostCommon } from "../../../base/group-by.js";
import { timeOfInstant } from "../canonical/key-derivations.js";
import { timeOfText } from "../canonical/times.js";
import { literal } from "../lines/record-shapes.js";
import { type TextField, xmlFieldsOf } from "../lines/text-fields.js";
import { xmlFieldPattern } from "../lines/xml-elements.js";
import { outlineOf, type XmlElement } from "../lines/xml-outline.js";
import type { Detector } from "../model/detector.js";
import { type Derivation, type ElementRule, type FieldOperation, type Format, fieldsNamed } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { latin1Of } from "../model/latin1.js";
import type { LevelScale } from "../model/levels.js";
import { type FieldSource, type Role, XML_LEVEL } from "../model/pick.js";

const PROBED_LINES = 200;
const PROBED_BYTES = 128 * 1024;
const MAX_PROBED_WRAPPERS = 4;
/** Once this many elements of one name have a time, the others are assumed to have one. */
const PROBED_NAMESAKES = 16;
/** The child of a Windows event that has its time and its level. */
const WINDOWS_HEADER = "System";
const OPENING_TAG = /^(?:\t| {2}| {4})?<([A-Za-z_][\w:-]*)(?:[ >]|$)/;
const INDENTS = ["", "\t", "  ", "    "];
const TIME_NAME =
  /^(?:(?:system|event|log|utc|date)?[_-]?time(?:stamp|created)?|date|ts|millis|created|when|timeMillis|instant|epochSecond)$/i;
const LEVEL_NAME = /^(?:(?:log)?[_-]?level|severity|priority|lvl)$/i;
const MESSAGE_NAME = /^(?:message|msg|te?xt|description)$/i;
/** These take precedence. Sysmon's `Description`, for example, is that of a program. */
const CLEAR_MESSAGE_NAME = /^(?:message|msg)$/i;
const DETAIL_NAME = new RegExp(`${LEVEL_NAME.source}|${MESSAGE_NAME.source}`, "i");
const WINDOWS_TIME = "SystemTime";
/** Log4j 2 writes the first, the second with a `nanoOfSecond`, or both. */
const LOG4J_TIMES = ["timeMillis", "epochSecond"];
const INSTANT = "instant of the element";
/** A record that lacks a field of the sample may have one of these. */
const USUAL_NAMES = { time: ["time", "timestamp"], level: ["level", "severity"], message: ["message", "msg"] } as const;
/** The last resort. They are looked up only in records without the sample's field. */
const RARER_NAMES = {
  time: ["ts", "datetime", "eventtime", "logtime"],
  level: ["lvl", "loglevel", "log_level"],
  message: [],
} as const;
const ELEMENT = "whole element";

/** Returns the format string for the first lines of a file, if they are XML records that have a time. */
export function xmlFormatString(head: readonly Uint8Array[]): string | undefined {
  if (!/^\s*<[A-Za-z_?!]/.test(latin1Of(head.find(({ length }) => length > 0) ?? new Uint8Array()))) return undefined;
  const lines = head.slice(0, PROBED_LINES).map(latin1Of);
  const found = recordsIn(lines.join("\n").slice(0, PROBED_BYTES));
  if (found === undefined) return undefined;
  const { outer, element, fields } = found;
  // A Unix time or a zone makes a timestamp unambiguous.
  const time =
    fields.find((field) => /^\d+$|(?:Z|[+-]\d\d:?\d\d)$/.test(field.token.text) && isTime(field)) ??
    fields.find(isTime);
  if (time === undefined) return undefined;
  const nameLike = (pattern: RegExp): string | undefined => fields.find(({ name }) => pattern.test(name))?.name;
  const isPerLine = lines.every((line) => line === "" || (OPENING_TAG.test(line) && line.includes(time.name)));
  const isMixed =
    isPerLine && outer === undefined && lines.some((line) => (OPENING_TAG.exec(line)?.[1] ?? element) !== element);
  const path = isMixed ? "*" : [outer ?? [], element].flat().join("/");
  const vague = time.name === WINDOWS_TIME ? nameLike(/^te?xt$/i) : nameLike(MESSAGE_NAME);
  return `xml:${path},${time.name},${nameLike(LEVEL_NAME) ?? "level"},${nameLike(CLEAR_MESSAGE_NAME) ?? vague ?? "message"}`;
}

const isTime = ({ name, token }: TextField): boolean => TIME_NAME.test(name) && timeOfText(token.text) !== null;

/** Returns the most common name of the records, the outermost element around them, and the fields from the first of them on. */
function recordsIn(
  text: string,
): { outer: string | undefined; element: string; fields: readonly TextField[] } | undefined {
  const fieldsOf = ({ start, end }: XmlElement, names: RegExp): readonly TextField[] =>
    xmlFieldsOf(text.slice(start, end), names);
  const timedByName = new Map<string, number>();
  const timed = (elements: readonly XmlElement[]): readonly XmlElement[] =>
    elements.filter((element) => {
      const count = timedByName.get(element.name) ?? 0;
      if (TIME_NAME.test(element.name) || (count < PROBED_NAMESAKES && !fieldsOf(element, TIME_NAME).some(isTime)))
        return false;
      timedByName.set(element.name, count + 1);
      return true;
    });
  const hasDetails = (element: XmlElement): boolean => fieldsOf(element, DETAIL_NAME).length > 0;
  const hasOwnTime = ({ start, end, children }: XmlElement): boolean =>
    children.some(({ name }) => TIME_NAME.test(name)) ||
    xmlFieldsOf(text.slice(start, children[0]?.start ?? end), TIME_NAME).some(isTime);
  const encloses = (element: XmlElement, isAlone: boolean): boolean => {
    const children = timed(element.children);
    const [first] = children;
    if (first === undefined || first.name === WINDOWS_HEADER || (!isAlone && hasOwnTime(element))) return false;
    const isRepeated = new Set(children.map(({ name }) => name)).size < children.length;
    if (isRepeated || encloses(first, children.length === 1)) return true;
    return isAlone && !hasOwnTime(element) && children.length === element.children.length && hasDetails(first);
  };
  let outer: string | undefined;
  let records = timed(outlineOf(text));
  for (;;) {
    const namesakes = mostCommon(records, ({ name }) => name);
    const [first, second] = namesakes;
    if (first === undefined) return undefined;
    const wrapper = records.slice(0, MAX_PROBED_WRAPPERS).find((one) => encloses(one, second === undefined));
    if (wrapper === undefined)
      return {
        outer,
        element: first.name,
        fields: [
          ...namesakes.slice(0, PROBED_NAMESAKES).flatMap((one) => fieldsOf(one, TIME_NAME)),
          ...xmlFieldsOf(text.slice(first.start), DETAIL_NAME),
        ],
      };
    outer ??= wrapper.name;
    records = records.flatMap(({ name, children }) => (name === wrapper.name ? timed(children) : []));
  }
}

export const XML_RECORDS: Detector = { priority: "declared", formats: ({ head }) => [xmlFormatString(head)] };

/** The element is the usual name of a record, or `*` if there is none. In `log/record`, the first element encloses the records. Throws a {@link FormatError} for an invalid list. */
export function xmlFormat(list: string): Format {
  const [, outer, element, time = "", level = "", message = ""] =
    /^(?:([\w:-]+)\/)?([\w:-]+|\*),([\w.-]+),([\w.-]+),([\w.-]+)$/.exec(list) ?? [];
  if (element === undefined)
    throw new FormatError(
      "bad-text",
      `"xml:${list}" is not a valid format; write xml or xml:ELEMENT,TIME,LEVEL,MESSAGE`,
    );
  const isPerLine = element === "*";
  const rule: ElementRule = {
    element: isPerLine ? undefined : element,
    times: [...namesOf("time", time), ...rarerNamesOf("time", time)],
    details: [...namesOf("level", level), ...namesOf("message", message), ...rarerNamesOf("level", level)],
  };
  const headers = outer === undefined ? [] : [`<${outer}>`];
  const opening = (tag: string): FieldOperation => ({
    kind: "match",
    pattern: String.raw`([ \t]*)<${tag}`,
    ...(!isPerLine && { usual: String.raw`([ \t]*)<${element}[\s>/]` }),
    field: "indentation",
  });
  // An element with another name is a record only if it has one of the canonical fields.
  const anyTag = ({ times, details }: ElementRule): string =>
    String.raw`(?:${element}[\s>/]|[A-Za-z_][\s\S]*?(?i:${xmlFieldPattern([...times, ...details])}))`;
  const startShapes = INDENTS.flatMap((indent) => [" ", ">"].map((end) => literal(`${indent}<${element}${end}`)));
  return {
    name: `xml:${list}`,
    description: "XML records",
    mixing: "none",
    ...(!isPerLine && { startShapes: [...startShapes, ...["<?xml ", "<!DOCTYPE ", ...headers].map(literal)] }),
    elements: rule,
    required: [
      { kind: "not", text: "<?" },
      { kind: "not", text: "<!" },
      ...headers.map((text) => ({ kind: "header", text }) as const),
      opening(isPerLine ? "[A-Za-z_]" : anyTag(rule)),
    ],
    optional: [{ kind: "rest", field: ELEMENT }],
    derivations: derivationsOf(time, level, message),
    fields: fieldsNamed("time", "message"),
  };
}

const namesOf = (role: Role, own: string): readonly string[] => [
  own,
  ...USUAL_NAMES[role].filter((name) => name !== own.toLowerCase()),
];

const rarerNamesOf = (role: Role, own: string): readonly string[] =>
  RARER_NAMES[role].filter((name) => name !== own.toLowerCase());

/** Takes the names of the fields with the time, the level and the message. */
function derivationsOf(time: string, level: string, message: string): readonly Derivation[] {
  const find = (key: string, field: string): Derivation => ({
    kind: "embedded",
    from: ELEMENT,
    key,
    syntax: "own-xml",
    isDecoded: true,
    field,
  });
  const othersOf = (role: Role, own: string): readonly string[] => namesOf(role, own).slice(1);
  const firstOf = (role: Role, own: string): readonly Derivation[] => [
    find(own, `${role} as text`),
    ...othersOf(role, own).map((name) => find(name, `${name} of the element`)),
    ...rarerNamesOf(role, own).map((name) => ({ ...find(name, `${name} of the element`), unless: `${role} as text` })),
  ];
  const sourcesOf = (role: Role, own: string, scale?: LevelScale): readonly FieldSource[] => [
    { field: `${role} as text`, ...(scale && { scale }) },
    ...othersOf(role, own).map((name) => ({ field: `${name} of the element` })),
    ...rarerNamesOf(role, own).map((name) => ({ field: `${name} of the element` })),
  ];
  const isLog4j = LOG4J_TIMES.includes(time);
  const instant = isLog4j ? [{ field: INSTANT }] : [];
  return [
    ...firstOf("time", time),
    ...(isLog4j
      ? [
          find("epochSecond", "seconds"),
          find("nanoOfSecond", "nanoseconds"),
          ...timeOfInstant("seconds", "nanoseconds", INSTANT),
        ]
      : []),
    { kind: "pick", as: "time", sources: [...instant, ...sourcesOf("time", time)], field: "time" },
    ...firstOf("level", level),
    {
      kind: "pick",
      as: "level",
      sources: sourcesOf("level", level, time === WINDOWS_TIME ? "windows" : "common"),
      field: XML_LEVEL,
    },
    ...firstOf("message", message),
    { kind: "pick", as: "text", sources: sourcesOf("message", message), field: "message" },
  ];
}
