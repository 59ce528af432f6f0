/**
 * Compiles an nginx `log_format` (`$remote_addr - $remote_user …`) or an Apache `LogFormat` (`%h %l %u %t …`) into a
 * field program.
 */

import type { ValueType } from "../../../plan.js";
import {
  CLIENT_WITHOUT_PORT,
  type Derivation,
  type FieldOperation,
  type Format,
  fieldNamed,
  fieldsNamed,
} from "../../model/format.js";
import { requestParts } from "../request-log.js";
import { parseApacheTemplate } from "./apache-template.js";
import { withoutDirective } from "./log-directive.js";
import { parseNginxTemplate } from "./nginx-template.js";
import { type TemplateParts, templateError } from "./template-parts.js";

/** Maximum length of a literal or delimiter. */
const MAX_BYTES = 8;
/** A delimiter that no line contains, so the token extends to the end of the line. */
const NOWHERE = "\n";
/** nginx then escapes values as JSON does, and writes nothing instead of `-`. */
const JSON_ESCAPES = /^\s*log_format\s+\S+\s+escape=json\s/;

/** What follows the space after a decoded path, by the next field. */
const AFTER_PATH: Readonly<Record<string, string>> = { status: String.raw`\d\d\d(?:[^\w.]|$)`, protocol: "HTTP/" };

/** Accepts a template or the whole directive. Throws a {@link FormatError} that points at the error. */
export function templateFormat(text: string): Format {
  const template = withoutDirective(text);
  const parts = template.includes("$") ? parseNginxTemplate(template) : parseApacheTemplate(template);
  const isJson = JSON_ESCAPES.test(text);
  const format = new ProgramBuilder(template, parts, isJson).build();
  return isJson ? { ...format, name: text } : format;
}

class ProgramBuilder {
  readonly #template: string;
  /** The remaining literal texts. Each token consumes its delimiter from the text after it. */
  readonly #texts: string[];
  readonly #variables: TemplateParts["variables"];
  readonly #operations: FieldOperation[] = [];
  readonly #derivations: Derivation[] = [];
  readonly #names: string[] = [];
  /** The tokens of labeled variables, by the names that their positions gave them in earlier releases, such as `field3`. */
  readonly #positional = new Map<string, string>();
  /** Types of the non-string fields. */
  readonly #types = new Map<string, ValueType>();

  readonly #isJson: boolean;

  constructor(template: string, { texts, variables }: TemplateParts, isJson: boolean) {
    this.#isJson = isJson;
    this.#template = template;
    this.#texts = [...texts];
    this.#variables = variables;
  }

  build(): Format {
    const lastRequired = this.#lastRequired();
    let requiredCount = 0;
    this.#variables.forEach((_, index) => {
      this.#addVariable(index, lastRequired);
      if (index <= lastRequired) requiredCount = this.#operations.length;
    });
    this.#addLiteral(this.#texts.at(-1) ?? "");
    this.#addRequestParts();
    this.#addForwardedClient();
    const aliases = [...this.#positional].filter(([name]) => !this.#names.includes(name));
    for (const [field, from] of aliases) this.#derivations.push({ kind: "same", from, field });
    const hidden = aliases.map(([name]) => ({ ...fieldNamed(name), isHidden: true, isAlias: true }));
    return {
      name: this.#template,
      description: "a template",
      priority: "guessed",
      required: this.#operations.slice(0, requiredCount),
      optional: this.#operations.slice(requiredCount),
      derivations: this.#derivations,
      fields: [...this.#names.map((name) => fieldNamed(name, this.#types.get(name))), ...hidden, ...fieldsNamed()],
    };
  }

  /** Returns the last required variable: the later of bytes and status, or the last variable if there is neither. */
  #lastRequired(): number {
    const indexOf = (name: string): number => this.#variables.findIndex(({ field }) => field === name);
    const found = Math.max(indexOf("bytes"), indexOf("status"));
    return found < 0 ? this.#variables.length - 1 : found;
  }

  #addVariable(index: number, lastRequired: number): void {
    const variable = this.#variables[index];
    if (variable === undefined) return;
    const before = this.#texts[index] ?? "";
    const after = this.#texts[index + 1] ?? "";
    const isLast = index === this.#variables.length - 1;
    if (after === "" && !isLast && variable.time === undefined) {
      const at = this.#variables[index + 1]?.at ?? 0;
      throw templateError(this.#template, at, "no delimiter separates this field from the previous one");
    }
    const token = this.#tokenOf(index, index <= lastRequired);
    const isLabeled = /\w="?$/.test(this.#template.slice(0, variable.at)) && !/^field\d/.test(variable.field ?? "");
    if (isLabeled && token !== null && variable.time === undefined) this.#positional.set(`field${index + 1}`, token);
    const afterPath = AFTER_PATH[this.#variables[index + 1]?.field ?? ""];
    const isQuoted = variable.time === undefined && before.endsWith('"') && after.startsWith('"');
    this.#addLiteral(isQuoted ? before.slice(0, -1) : before);
    if (variable.time !== undefined) {
      this.#operations.push({ kind: "time", layout: variable.time, field: token ?? "another time" });
    } else if (isQuoted) {
      this.#operations.push({ kind: "quoted", field: token });
      this.#texts[index + 1] = after.slice(1);
    } else if (variable.field === "request" && after !== "") {
      const delimiter = this.#delimiterOf(index).slice(0, MAX_BYTES);
      this.#operations.push({ kind: "bare-request", delimiter, mayEnd: isLast, field: token });
      this.#texts[index + 1] = after.slice(delimiter.length);
    } else if (variable.isDecoded === true && after === " " && afterPath !== undefined) {
      this.#operations.push({ kind: "match", pattern: `(.*?) ${afterPath}`, field: token });
    } else if (variable.isList === true && /^(?: |$)/.test(after)) {
      const mayBeEmpty: FieldOperation = { kind: "match", pattern: "((?:, | : |[^ ])*)", field: token };
      this.#operations.push(this.#isJson ? mayBeEmpty : { kind: "list", field: token });
    } else if (
      variable.field === "remote_addr" &&
      !this.#isJson &&
      index < lastRequired &&
      this.#delimiterOf(index) === " "
    ) {
      // Behind a proxy, the client's place often has the list of X-Forwarded-For.
      this.#operations.push({ kind: "list", field: token }, { kind: "literal", text: " " });
      this.#texts[index + 1] = after.slice(1);
    } else if (variable.field === "user_agent" && this.#agentPattern(index) !== "") {
      const pattern = this.#agentPattern(index);
      this.#operations.push({ kind: "match", pattern, field: token }, { kind: "literal", text: " " });
      this.#texts[index + 1] = after.slice(1);
    } else if (after === "") {
      const delimiter = variable.conversion === undefined ? NOWHERE : " ";
      this.#operations.push({ kind: "until", delimiter, mayEnd: true, field: token });
    } else {
      const delimiter = this.#delimiterOf(index).slice(0, MAX_BYTES);
      this.#operations.push({ kind: "until", delimiter, mayEnd: isLast || index === lastRequired, field: token });
      this.#texts[index + 1] = after.slice(delimiter.length);
    }
  }

  /** Returns a pattern for an unquoted user agent before a quoted value, or before single words that end the line. Otherwise "". */
  #agentPattern(index: number): string {
    if (index <= this.#lastRequired()) return "";
    if (this.#texts[index + 1] === ' "' && this.#delimiterOf(index) === " ") return '(.+?) "';
    const rest = this.#variables.slice(index + 1);
    const areWords = rest.every(({ field, conversion }) => conversion !== undefined || /^field\d+$/.test(field ?? ""));
    const isSpaced = this.#texts.slice(index + 1).join("|") === " |".repeat(rest.length);
    return areWords && isSpaced && rest.length > 0 ? `(.+?)(?:(?: [^ ]+){${rest.length}})?$` : "";
  }

  /** Returns the text after a variable, excluding the opening quote of the next variable. */
  #delimiterOf(index: number): string {
    const after = this.#texts[index + 1] ?? "";
    const isQuoteNext = after.endsWith('"') && (this.#texts[index + 2]?.startsWith('"') ?? false);
    const isTimeNext = this.#variables[index + 1]?.time !== undefined;
    return after.length > 1 && isQuoteNext && !isTimeNext ? after.slice(0, -1) : after;
  }

  /** Returns the field or intermediate value that a variable fills, or null if another variable fills it. */
  #tokenOf(index: number, isInPrefix: boolean): string | null {
    const { field = null, conversion, total, part, time } = this.#variables[index] ?? {};
    if (field === null || this.#placeOf(field) !== index) return null;
    this.#names.push(field);
    const type = total ?? conversion?.type;
    const from = type === undefined ? field : `${field} as text`;
    const token = time === undefined ? this.#decode(from, part) : from;
    if (field === CLIENT_WITHOUT_PORT.from) this.#derivations.push(CLIENT_WITHOUT_PORT);
    if (type === undefined) return token;
    this.#types.set(field, type);
    if (total !== undefined) this.#derivations.push({ kind: "total", from, type: total, field });
    if (conversion !== undefined) {
      const isRequired = isInPrefix && (field === "status" || field === "bytes");
      // A required conversion runs before the other derivations.
      this.#derivations.push({ kind: "convert", from: isRequired ? token : from, field, conversion, isRequired });
    }
    return token;
  }

  /** Returns the name of the token from which `field` is decoded, which is `field` itself if it needs no decoding. */
  #decode(field: string, part: string | undefined): string {
    if (part === undefined && !this.#isJson) return field;
    const [token, unescaped] = [`${field} as logged`, `${field} unescaped`];
    if (this.#isJson) this.#derivations.push({ kind: "unescape", from: token, field: unescaped });
    this.#derivations.push({ kind: "match", from: this.#isJson ? unescaped : token, pattern: part ?? "(.*)", field });
    return token;
  }

  /** Behind a proxy, X-Forwarded-For is often logged in place of the peer's address. */
  #addForwardedClient(): void {
    const from = this.#names.find((name) => name.endsWith("x_forwarded_for") || /^(?:http_)?x_real_ip$/.test(name));
    if (from === undefined || this.#names.includes("remote_addr")) return;
    this.#names.push("remote_addr");
    this.#derivations.push({ kind: "same", from, field: "remote_addr" });
  }

  /** Returns the index of the variable that fills a field. */
  #placeOf(field: string): number {
    const preferred = this.#variables.findIndex(
      (variable) => variable.field === field && variable.isPreferred === true,
    );
    return preferred >= 0 ? preferred : this.#variables.findIndex((variable) => variable.field === field);
  }

  #addLiteral(text: string): void {
    for (let at = 0; at < text.length; at += MAX_BYTES) {
      this.#operations.push({ kind: "literal", text: text.slice(at, at + MAX_BYTES) });
    }
  }

  /** Derives the parts of the request and URL that are not logged separately. */
  #addRequestParts(): void {
    const request = this.#names.indexOf("request");
    if (request >= 0) this.#names.splice(request, 1);
    this.#derivations.push(...requestParts(this.#names, request >= 0, (name) => this.#names.push(name)));
  }
}
