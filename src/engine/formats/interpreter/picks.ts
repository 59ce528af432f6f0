/** Reference implementation of the pick kernels. Strings are Latin-1, one character per byte. */

import { timeOfText } from "../canonical/times.js";
import { levelOfText, withoutColors } from "../model/levels.js";
import { keysOf, type PickDerivation, RECORD_TEXT } from "../model/pick.js";
import { fillTemplate } from "./fill-template.js";
import type { RecordToken } from "./records.js";
import { bytesOfLatin1, type Converted, decodeByteArray, type FieldValue, textOfToken } from "./values.js";

/** The parsed record that a pick reads. */
export interface PickInput {
  readonly values: ReadonlyMap<string, FieldValue>;
  readonly tokenOf: (key: string, inAnySpelling?: boolean) => RecordToken | undefined;
  readonly isCsv: boolean;
}

export function pick({ as, sources }: PickDerivation, { values, tokenOf, isCsv }: PickInput): Converted {
  const found = (value: bigint | string): Converted => ({
    value: typeof value === "string" ? bytesOfLatin1(value) : value,
    isMalformed: false,
  });
  const isMissing = (key: string, inAnySpelling = false): boolean =>
    (tokenOf(key, inAnySpelling)?.kind ?? "nothing") === "nothing";
  let isMalformed = false;
  for (const source of sources) {
    if ("key" in source && keysOf(source).some((key) => isMissing(key, source.inAnySpelling))) continue;
    if ("key" in source && source.implies !== undefined) return found(source.implies);
    const value = "key" in source ? null : (values.get(source.field) ?? null);
    if (as === "time" && typeof value === "bigint") return found(value);
    const token = "key" in source ? tokenOf(source.key, source.inAnySpelling) : tokenOfValue(value);
    if (token === undefined) continue;
    const text = textOfToken(token, isCsv);
    if (as === "time" || as === "level") {
      const converted = as === "time" ? timeOfText(text) : levelOfText(text, source.scale ?? "common");
      const fraction = "key" in source ? source.fraction : undefined;
      if (typeof converted === "bigint" && fraction !== undefined)
        return found(withFraction(converted, tokenOf(fraction.key)?.text ?? "", fraction.digits));
      if (converted !== null) return found(converted);
      isMalformed ||= as === "time" && token.text.length > 1;
    } else if (source === sources.at(-1) && as === "message" && "field" in source) {
      return found(messageOf(text));
    } else if (text !== "" && token.text !== "-" && !(token.kind === "nested" && text.startsWith("{"))) {
      if (as === "text") return found(text);
      const message = messageOf(token.kind === "nested" ? decodeByteArray(text) : text);
      const record = "key" in source && source.isTemplate ? tokenOfValue(values.get(RECORD_TEXT) ?? null) : undefined;
      return found((record && fillTemplate(message, record.text)) ?? message);
    }
  }
  return { value: null, isMalformed };
}

/** A time that already has a fraction stays as it is. */
function withFraction(micros: bigint, text: string, digits: number): bigint {
  if (micros % 1_000_000n !== 0n || text.length > digits || !/^\d+$/.test(text)) return micros;
  return micros + BigInt(text.padStart(digits, "0").slice(0, 6).padEnd(6, "0"));
}

const messageOf = (text: string): string =>
  withoutColors(text)
    .replace(/(?<![\r\n])[\r\n]+$/, "")
    .replace(/^[\r\n][\0- ]*/, "");

function tokenOfValue(value: FieldValue): RecordToken | undefined {
  if (value === null) return undefined;
  return { kind: "text", text: value instanceof Uint8Array ? Buffer.from(value).toString("latin1") : String(value) };
}
