/** Lists the fields inside the text of a record, for features that offer fields which no query has named yet. */

import { embeddedFieldsOf } from "../formats/lines/text-fields.js";
import { textOfToken } from "../formats/lines/tokens.js";
import type { LogRecord } from "./log-record.js";

/** The keys under which Docker and journald have a program's line. */
const WRAPPED_LINE = /^(?:log|MESSAGE)$/;

/** Takes and returns Latin-1. Omits JSON objects, whose members are listed. */
const valuesIn = (text: string, names?: RegExp): readonly (readonly [string, string])[] =>
  embeddedFieldsOf(text, names).map(({ name, token }) => [name, textOfToken(token, false)]);

/** Returns the values by name. The keys of a JSON record itself are not among them. */
export function embeddedValuesOf(record: Pick<LogRecord, "raw" | "message">): ReadonlyMap<string, string> {
  const [raw = "", message = ""] = [record.raw, record.message].map((text) => Buffer.from(text).toString("latin1"));
  const lines = raw.startsWith("{") ? valuesIn(raw, WRAPPED_LINE).map(([, line]) => line) : [raw];
  const texts = message === raw ? lines : [message, ...lines];
  const unicode = (text: string): string => Buffer.from(text, "latin1").toString();
  return new Map(texts.flatMap((text) => valuesIn(text)).map(([name, value]) => [unicode(name), unicode(value)]));
}
