/** Infers an nginx template for an access log whose fields are in an unknown order. */

import { type FormatSample, linesOf, spread } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { NO_LEVEL } from "../model/levels.js";
import { parseSpec } from "../model/spec-syntax.js";
import { CLF_TIME, type Column, ISO_TIME, type LineLayout, layoutOfLines, REQUEST } from "./line-layout.js";

const METHOD = "GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT|TRACE|PROPFIND";
const HAS_REQUEST = new RegExp(String.raw`${REQUEST}|\b(?:${METHOD})\b`);
const whole = (pattern: string): RegExp => new RegExp(`^(?:${pattern})$`);
/** Has the form of a request, but a separator in place of the URL. */
const METHOD_AND_PROTOCOL = /^[A-Z]+ ([-|;:]+) HTTP\/[\d.]+$/;
const ADDRESS = /^(?:\d+\.\d+\.\d+\.\d+(?::\d+)?|(?!\d\d:\d\d:[\d.]+$)[\da-f]*:[\da-f]*:[\da-f:.]+)$/;
/** The codes that servers send, as opposed to the port 443 or a size. */
const USUAL_STATUS = /^(?:10[0-3]|20[0-7]|30[0-8]|4[0-2]\d|431|444|451|49\d|50\d|52\d)$/;
const PROBED_LINES = 20;

interface InferredTemplate {
  readonly template: string;
  /** The fields for which another column would fit as well. */
  readonly guessed: readonly string[];
}

/** Assigns variables to the columns whose values fit them. */
class ColumnNames {
  readonly names: (string | undefined)[] = [];
  readonly guessed: string[] = [];
  readonly #values: readonly (readonly string[])[];

  constructor(columns: readonly Column[]) {
    this.#values = columns.map(({ values }) => values.filter((value) => value !== "-" && value !== ""));
  }

  /** Returns the unnamed columns whose values all match. */
  matching(pattern: RegExp): readonly number[] {
    return this.#values.flatMap((values, at) =>
      this.names[at] === undefined && values.length > 0 && values.every((value) => pattern.test(value)) ? at : [],
    );
  }

  /** Names the first of the columns, and returns it. */
  assign(name: string, [at]: readonly number[]): number | undefined {
    if (at !== undefined) this.names[at] = name;
    return at;
  }

  /** Like {@link assign}, but records a guess if another of the columns has different values. */
  choose(name: string, candidates: readonly number[]): number | undefined {
    if (new Set(candidates.map((at) => this.#values[at]?.join())).size > 1) this.guessed.push(name);
    return this.assign(name, candidates);
  }

  /** Names the request line or its separate parts. Returns the column of the method. */
  assignRequest(): number | undefined {
    const joined = this.matching(METHOD_AND_PROTOCOL);
    const request = this.assign(
      "request",
      this.matching(whole(REQUEST)).filter((at) => !joined.includes(at)),
    );
    if (request !== undefined) return request;
    const [, separator] = METHOD_AND_PROTOCOL.exec(this.#values[joined[0] ?? -1]?.[0] ?? "") ?? [];
    const method =
      this.assign(`request_method ${separator} $server_protocol`, joined) ??
      this.assign("request_method", this.matching(whole(METHOD)));
    this.assign("server_protocol", this.matching(/^HTTP\/[\d.]+$/));
    const urls = [
      ...this.matching(/^(?:\/|\*$)/),
      ...this.matching(/^(?:\/|https?:\/\/)/).filter((at) => at - 1 === method),
    ];
    return this.assign("request_uri", urls) === undefined && joined.length === 0 ? undefined : method;
  }
}

const PRODUCT = String.raw`(?!HTTP/)[A-Za-z][\w.-]*/v?\d[^\s"|;,]*`;
const COMMENT = String.raw`\((?:[^()"]|\([^()"]*\))*\)`;
/** A quoted value, or else an unquoted user agent with spaces, and its first word. */
const BARE_AGENT = new RegExp(
  String.raw`"(?:[^"\\]|\\.)*"|(?<=[ =])(${PRODUCT})(?:(?: [A-Za-z][\w.-]*){0,3} (?:${COMMENT}|${PRODUCT}))+`,
  "g",
);

/** An unquoted user agent is one column, whatever its number of words. */
function layoutWithAgents(lines: readonly string[]): LineLayout {
  const layout = layoutOfLines(lines);
  const hasWholeAgents = layout.columns.some(({ values }) => values.some((value) => /^\w+\/\d\S* /.test(value)));
  const shortened = lines.map((line) => line.replace(BARE_AGENT, (all, first?: string) => first ?? all));
  return hasWholeAgents || shortened.join() === lines.join() ? layout : layoutOfLines(shortened);
}

/** Returns the candidates that pass the first test that any of them passes, or else all of them. */
const preferring = (candidates: readonly number[], ...tests: readonly ((at: number) => boolean)[]): readonly number[] =>
  tests.map((test) => candidates.filter(test)).find(({ length }) => length > 0) ?? candidates;

/**
 * Returns a template if most lines have a time, a request and a status, and no level. The other values become
 * `field1`, `field2` and so on, by position.
 */
export function inferTemplate(sampled: readonly Uint8Array[]): InferredTemplate | undefined {
  const probes = spread(sampled, PROBED_LINES).map(latin1Of);
  const lines = probes.filter((line) => line.includes("HTTP/") && HAS_REQUEST.test(line));
  if (lines.length === 0 || lines.length * 2 < probes.length) return undefined;
  const { text, columns } = layoutWithAgents(lines);
  const hasLevel = columns.some(({ values }) =>
    values.some((value) => value !== "-" && value !== "" && !NO_LEVEL.test(value)),
  );
  if (hasLevel || /[^\t\n -~]|\$|\n\n/.test(text)) return undefined;
  const texts = text.split("\n");
  const named = new ColumnNames(columns);
  const times = [
    named.assign("time_local", named.matching(whole(CLF_TIME))),
    named.assign("time_iso8601", named.matching(whole(ISO_TIME))),
  ];
  const request = named.assignRequest();
  if (request === undefined || times.every((at) => at === undefined)) return undefined;
  const labeled = (label: RegExp) => (at: number) => label.test(texts[at] ?? "");
  const usual = named.matching(USUAL_STATUS);
  const status = named.choose(
    "status",
    preferring(
      named.matching(/^[1-5]\d\d$/),
      labeled(/\bstatus=/),
      (at) => at === request + 1 && usual.includes(at),
      (at) => usual.includes(at),
      (at) => at > request,
    ),
  );
  if (status === undefined) return undefined;
  // An upstream server follows the request, or has a port.
  const withPort = named.matching(/\.\d+:\d+$/);
  named.choose(
    "remote_addr",
    preferring(
      named.matching(ADDRESS),
      labeled(/\b(?:client|remote|src)\w*=/),
      (at) => at < request,
      (at) => !withPort.includes(at),
    ),
  );
  named.assign(
    "body_bytes_sent",
    named.matching(/^\d+$/).filter((at) => at === status + 1),
  );
  named.assign(
    "http_referer",
    named.matching(/^(?:https?|android-app):\/\//).filter((at) => at > request),
  );
  named.assign(
    "http_user_agent",
    named.matching(/^(?!HTTP\/)[A-Za-z][\w -]*\/v?\d/).filter((at) => at > request),
  );
  let number = 0;
  const variables = columns.map(({ position }, at) => {
    const name = named.names[at];
    if (name === undefined) number = Math.max(number + 1, position);
    return `$${name ?? `field${number}`}`;
  });
  return { template: texts.map((before, at) => before + (variables[at] ?? "")).join(""), guessed: named.guessed };
}

/** Returns the doubt that marks a field of an inferred template as a guess. */
export const guessedDoubt = (field: string): string => `guessed:${field}`;

/** Returns the doubts about a detected format, if it is a template. */
export function templateDoubts(format: string, sample: FormatSample): readonly string[] {
  const { base } = parseSpec(format);
  if (base.kind !== "template") return [];
  const inferred = inferTemplate(linesOf(sample).sampled);
  return inferred?.template === base.template ? inferred.guessed.map(guessedDoubt) : [];
}
