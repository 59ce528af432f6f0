/** Parses and prints format strings. `printSpec(parseSpec(text)) === text` for every string that logmr writes. */

import { unreachable } from "../../../base/assert.js";
import { CACHES } from "../../../base/cache-limits.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import { orElse } from "../../../base/or-else.js";
import { RecoveringCache } from "../../../base/recovering-cache.js";
import { formatOfSegments, segmentsOf } from "../../../job/format-segments.js";
import { CLEANUPS } from "./cleanup.js";
import { COMPUTED_MARK, decodeFieldSets, encodeFieldSets } from "./computed-fields.js";
import { FormatError } from "./format-error.js";
import {
  type BaseSpec,
  type ClockStep,
  COLUMN_FORMATS,
  type FieldSource,
  type FormatSpec,
  innerSpec,
  isTimeUnit,
  MAX_OTHER_FORMATS,
  MAX_WRAPPERS,
  type PlainSpec,
  type Prefix,
} from "./format-spec.js";
import { parseRecordSpec, type RecordKind, recordFormatString } from "./record-spec.js";

const MAX_PREFIXES = MAX_WRAPPERS + 10;

/** A prefix and its colon. `syslog:2024-11` without one is the syslog format, and `syslog:` still needs its month. */
const PREFIX =
  /^(own:[a-z][a-z0-9_-]*(?:\?[^:]*)?|ansi|windows-1252|audit-pairs|single-quotes|cisco|(?:tz|steps|embedded|pairs|prefix|or)\([^)]*\)|journald|journal-full|docker|cri|compose|kubectl|stern|timestamps|syslog-iso|syslog5424|syslog:\d{4}-\d\d|syslog(?!:\d)):/i;

/** Even thousands of files have few distinct format strings. */
const parsed = new RecoveringCache<string, FormatSpec>({
  ...CACHES.formatSpecs,
  bytesOf: (_, text) => 500 + 8 * text.length,
});

/** Never throws: from the first syntax error on, the text is an `invalid` base. Does not check that names are known. */
export function parseSpec(text: string): FormatSpec {
  return getOrCreate(parsed, text, parseUncached);
}

function parseUncached(text: string): FormatSpec {
  const prefixes: Prefix[] = [];
  let rest = text;
  try {
    for (let found = PREFIX.exec(rest); found !== null; found = PREFIX.exec(rest)) {
      const prefix = parsePrefix(found[0].slice(0, -1));
      const wrappers = [...prefixes, prefix].filter(({ kind }) => kind === "wrapper");
      if (prefixes.length === MAX_PREFIXES || wrappers.length > MAX_WRAPPERS)
        throw syntaxError(`A format can have at most ${MAX_WRAPPERS} wrappers`);
      prefixes.push(prefix);
      rest = rest.slice(found[0].length);
    }
    return { prefixes, base: parseBase(rest) };
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    return { prefixes, base: { kind: "invalid", text: rest, problem: error.message } };
  }
}

const syntaxError = (message: string): FormatError => new FormatError("bad-text", message);

function parsePrefix(text: string): Prefix {
  const sets = text.startsWith(COMPUTED_MARK) ? decodeFieldSets(text.slice(COMPUTED_MARK.length)) : undefined;
  if (sets !== undefined) return { kind: "computed", sets };
  if (/^own:/i.test(text)) return parseCustom(text.startsWith("own:") ? text : text.toLowerCase());
  const [, call, argument = ""] = /^(\w+)\((.*)\)$/s.exec(text) ?? [];
  if (call === "tz") return { kind: "zone", zone: argument };
  if (call === "steps") return { kind: "steps", steps: argument.split(",").map(parseStep) };
  if (call === "pairs") return { kind: "pairs", keys: argument };
  if (call === "embedded") {
    const { columns } = parseRecords("logfmt", argument).records;
    return { kind: "embedded", keys: columns.map(({ path, type }) => ({ name: path.join("."), type })) };
  }
  if (call === "or") {
    const others = parseStrings(argument);
    if (others !== undefined && others.length <= MAX_OTHER_FORMATS)
      return { kind: "mixed", others: others.map(parseSpec) };
    throw syntaxError(`"${text}" needs up to ${MAX_OTHER_FORMATS} formats, as in or(["json","klog"]):gin`);
  }
  if (call !== undefined) return { kind: "wrapper", name: text };
  const [name = "", month] = text.toLowerCase().split(":");
  if (name === "cisco") return { kind: name };
  if (name === "journald") return { kind: "journal" };
  const cleanup = CLEANUPS.find((known) => known === name);
  return cleanup === undefined ? { kind: "wrapper", name, ...(month && { month }) } : { kind: "cleanup", cleanup };
}

/** Parses `4711` or `4711@1761440400`. */
function parseStep(text: string): ClockStep {
  const [, start, seconds] = /^(\d{1,15})(?:@(\d{1,10}))?$/.exec(text) ?? [];
  if (start === undefined) throw syntaxError(`"${text}" is not a byte offset`);
  return { start: Number(start), ...(seconds !== undefined && { setBackSeconds: Number(seconds) }) };
}

/** Separates the mappings of a custom format from the keys that its computed fields read. */
const READS = "&reads,";

function parseCustom(text: string): Prefix {
  const [, name = "", parameters = ""] = /^own:([^?]*)\??(.*)$/s.exec(text) ?? [];
  const parseSource = (parameter: string): FieldSource => {
    const [, field, from = "", unit, layout] = /^(\w+)=([^,]+)(?:,(\w+)|,@([^,]+))?$/.exec(parameter) ?? [];
    try {
      if (field !== undefined && (unit === undefined || isTimeUnit(unit)))
        return {
          field,
          from: decodeURIComponent(from),
          ...(unit && { unit }),
          ...(layout && { layout: decodeURIComponent(layout) }),
        };
    } catch {
      // Reported below.
    }
    throw syntaxError(`"${text}" names no field in "${parameter}"`);
  };
  const [mapped = "", read] = parameters.split(READS);
  const reads = orElse(() => read?.split(",").map(decodeURIComponent), undefined);
  return { kind: "custom", name, sources: mapped.split("&").filter(Boolean).map(parseSource), ...(reads && { reads }) };
}

function parseBase(text: string): BaseSpec {
  const segments = segmentsOf(text);
  if (segments.length > 1) return { kind: "changing", segments };
  const [, name, rest = ""] = /^([a-z][a-z\d-]*):(.*)$/s.exec(text) ?? [];
  if (name === "json" || name === "logfmt" || name === "csv") return parseRecords(name, rest);
  if (name === "plain") return { kind: "plain", options: parsePlain(rest) };
  if (name === "re") return { kind: "pattern", pattern: rest };
  if (name === "detect") {
    const custom = parseStrings(rest);
    if (custom === undefined) throw syntaxError(`"${text}" is not a valid format string`);
    return { kind: "detect", custom };
  }
  const columnFormat = COLUMN_FORMATS.find((known) => known === name);
  if (columnFormat !== undefined) return { kind: "columns", name: columnFormat, columns: rest };
  if (/[$%]/.test(text)) return { kind: "template", template: text };
  return name !== undefined && /^\d{4}-\d\d$/.test(rest)
    ? { kind: "yearless", name, month: rest }
    : { kind: "named", name: text };
}

function parseRecords(kind: RecordKind, json: string): Extract<BaseSpec, { kind: "records" }> {
  try {
    return { kind: "records", records: parseRecordSpec(kind, json) };
  } catch (cause) {
    throw syntaxError(`"${kind}:${json}" is not the text of a ${kind} format: ${String(cause)}`);
  }
}

function parsePlain(json: string): PlainSpec {
  const isShape = (shape: unknown): boolean => typeof shape === "string" && /^[ -~]{1,16}$/.test(shape);
  try {
    const options = JSON.parse(json);
    const { time = "iso", reach = 0, month = "", begins = [], epochColumn = "|", levelPlace = [0, 0] } = options;
    const isValid =
      /^[ -~]+$/.test(time) && typeof time === "string" && /^\d{1,3}$/.test(reach) && typeof month === "string";
    const isColumn = typeof epochColumn === "string" && /^[|,;\t ]{1,16}$/.test(epochColumn);
    const isPlace = /^\[\d\d?,\d\d?\]$/.test(JSON.stringify(levelPlace));
    if (isValid && isColumn && isPlace && begins.every(isShape)) return options;
  } catch {
    // Reported below.
  }
  throw syntaxError(`"plain:${json}" is not a valid format string; pass --format plain`);
}

/** Returns undefined unless the text is a JSON array of strings. */
export function parseStrings(json: string): readonly string[] | undefined {
  const list: unknown = orElse(() => JSON.parse(json), undefined);
  return Array.isArray(list) && list.every((item) => typeof item === "string") ? list : undefined;
}

export const printSpec = ({ prefixes, base }: FormatSpec): string =>
  [...prefixes.map(printPrefix), printBase(base)].join(":");

/** Prints a prefix without its colon. */
export function printPrefix(prefix: Prefix): string {
  switch (prefix.kind) {
    case "wrapper":
      return prefix.month === undefined ? prefix.name : `${prefix.name}:${prefix.month}`;
    case "cleanup":
      return prefix.cleanup;
    case "cisco":
      return prefix.kind;
    case "zone":
      return `tz(${prefix.zone})`;
    case "steps":
      return `steps(${prefix.steps.map(({ start, setBackSeconds }) => [start, setBackSeconds ?? []].flat().join("@")).join()})`;
    case "custom": {
      const parameters = prefix.sources.map(({ field, from, unit, layout }) =>
        [`${field}=${encodeURIComponent(from)}`, unit ?? [], layout ? `@${encodeURIComponent(layout)}` : []]
          .flat()
          .join(),
      );
      const text = parameters.join("&") + (prefix.reads ? READS + prefix.reads.map(encodeURIComponent).join() : "");
      return `own:${prefix.name}${text === "" ? "" : `?${text}`}`;
    }
    case "computed":
      return COMPUTED_MARK + encodeFieldSets(prefix.sets);
    case "pairs":
      return `pairs(${prefix.keys})`;
    case "journal":
      return "journald";
    case "embedded":
      return printCall(
        "embedded",
        prefix.keys.map(({ name, type }) => [name, type]),
      );
    case "mixed":
      return printCall("or", prefix.others.map(printSpec));
    default:
      return unreachable(prefix);
  }
}

/** The first `)` ends a prefix, so the argument has it escaped. */
const printCall = (name: string, argument: unknown): string =>
  `${name}(${JSON.stringify(argument).replaceAll(")", "\\u0029")})`;

export function printBase(base: BaseSpec): string {
  switch (base.kind) {
    case "named":
      return base.name;
    case "yearless":
      return `${base.name}:${base.month}`;
    case "plain":
      return `plain:${JSON.stringify(base.options)}`;
    case "records":
      return recordFormatString(base.records);
    case "columns":
      return `${base.name}:${base.columns}`;
    case "pattern":
      return `re:${base.pattern}`;
    case "template":
      return base.template;
    case "changing":
      return formatOfSegments(base.segments);
    case "detect":
      return `detect:${JSON.stringify(base.custom)}`;
    case "invalid":
      return base.text;
    default:
      return unreachable(base);
  }
}

/** Returns a format string with another prefix in front. */
export const withPrefix = (prefix: Prefix, format: string): string => `${printPrefix(prefix)}:${format}`;

/** Splits off the outermost prefix of a format string, if it has one. */
export function splitPrefix(format: string): { readonly prefix: Prefix | undefined; readonly inner: string } {
  const spec = parseSpec(format);
  const [prefix] = spec.prefixes;
  return { prefix, inner: prefix === undefined ? format : printSpec(innerSpec(spec)) };
}
