/** Lists the fields inside the text of a record, for features that offer fields which no query has named yet. */

import { embeddedFieldsOf } from "../formats/interpreter/embedded-fields.js";
import { textOfToken } from "../formats/interpreter/values.js";
import { EMBEDDED_PREFIX } from "../formats/model/pick.js";
import type { LogRecord } from "./log-record.js";

/** The keys under which Docker and journald have a program's line. */
const WRAPPED_LINE = /^(?:log|MESSAGE)$/;
/** In a search or in pod logs, these names mean something else. */
const RESERVED = /^(?:level|node|zone|namespace|pod|container|workload|label\..*)$/i;

/** Takes and returns Latin-1. Omits JSON objects, whose members are listed. */
const valuesIn = (text: string): readonly (readonly [string, string])[] =>
  embeddedFieldsOf(text).flatMap(({ name, token }) =>
    token.kind === "nested" ? [] : [[name, textOfToken(token, false)] as const],
  );

/** Returns the values by name. The keys of a JSON record itself are not among them. */
export function embeddedValuesOf(record: Pick<LogRecord, "raw" | "message">): ReadonlyMap<string, string> {
  const [raw = "", message = ""] = [record.raw, record.message].map((text) => Buffer.from(text).toString("latin1"));
  const lines = raw.startsWith("{")
    ? valuesIn(raw).flatMap(([name, line]) => (WRAPPED_LINE.test(name) ? line : []))
    : [raw];
  const texts = message === raw ? lines : [message, ...lines];
  const unicode = (text: string): string => Buffer.from(text, "latin1").toString();
  return new Map(texts.flatMap(valuesIn).map(([name, value]) => [unicode(name), unicode(value)]));
}

/** Returns the name by which a search tests a field inside text, if no column has that name. */
export const embeddedSearchName = (name: string): string => (RESERVED.test(name) ? EMBEDDED_PREFIX + name : name);
