/**
 * The registry of formats. A format is data: a field program and a list of typed fields. The kernels run it, and the
 * reference implementation in `formats/interpreter/` defines its meaning. A format that depends on a file is fully
 * described by a format string.
 *
 * `known/` has the fixed formats, `templates/` builds formats from server log templates, and `records/` infers the
 * columns of JSON, logfmt and CSV.
 */

import { segmentsOf } from "../../../job/format-segments.js";
import { nearestName } from "../../sql/nearest-name.js";
import { RECORD_REACH_BYTES, WRAPPED_REACH_BYTES } from "../lines/record-shapes.js";
import { CLEANUPS, cleanText } from "../model/cleanup.js";
import type { FieldSpec, Format } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { changingFormat } from "./changing-format.js";
import { customFormat, customName, isCustom } from "./custom-formats.js";
import { flowFormat, zeekFormat } from "./headed-logs.js";
import { ACCESS_LOGS, TRAEFIK } from "./known/access-log.js";
import { GIN, UWSGI } from "./known/app-server-logs.js";
import { APPLICATION_LOGS } from "./known/application-logs.js";
import { AWS_ALB, AWS_ELB, AWS_NLB, AWS_S3, CLOUD_STORAGE, CLOUDFRONT } from "./known/cloud-logs.js";
import { CONTAINER_WRAPPERS, TIMESTAMPS } from "./known/container-logs.js";
import { ENVOY, ISTIO } from "./known/envoy-logs.js";
import { APACHE_ERROR, NGINX_ERROR } from "./known/error-logs.js";
import { XFERLOG } from "./known/ftp-logs.js";
import { NGINX_LOGS, OTHER_NGINX_LOGS } from "./known/nginx-logs.js";
import { prefixWrapper } from "./known/prefixes.js";
import { CADDY, HAPROXY, HAPROXY_RAW, HAPROXY_TCP, HAPROXY_TCP_RAW, SQUID, TRAEFIK_JSON } from "./known/proxy-logs.js";
import { STATEMENT_LOGS } from "./known/statement-logs.js";
import { JOURNAL_FULL, JOURNAL_ISO, JOURNAL_UNIX, SYSLOG_5424, SYSLOG_ISO } from "./known/syslog.js";
import { ANY_TIMED, RAILS_REQUEST, SYSTEM_LOGS, TIMED_REQUESTS, TIMED_WITH_ZONE } from "./known/system-logs.js";
import { YEARLESS_LOGS, yearlessFormat } from "./known/yearless-logs.js";
import { mixedFormat, othersIn } from "./mixed-formats.js";
import { isModifier, modifiedFormat } from "./modifiers.js";
import { ltsvFormat, pairsFormat } from "./pairs.js";
import { PATTERN_PREFIX, patternFormat } from "./pattern-format.js";
import { PLAIN, PLAIN_PREFIX, plainFormat, REQUEST_MESSAGES } from "./plain.js";
import { recordFormat, recordSpecOf } from "./record-formats.js";
import { templateFormat } from "./templates/template.js";
import { w3cFormat } from "./w3c.js";
import {
  isWrapper,
  messageWrapper,
  requireFewWrappers,
  unwrapLines,
  type Wrapper,
  wrapFormat,
  wrappedText,
} from "./wrappers.js";

export type { FieldSpec, Format } from "../model/format.js";

/** The fixed formats. Among formats that parse a line equally well, the first wins. */
export const FORMATS: readonly Format[] = [
  ...[TRAEFIK, ...NGINX_LOGS, ...ACCESS_LOGS, ...OTHER_NGINX_LOGS],
  ...[AWS_ALB, AWS_ELB, AWS_NLB, AWS_S3, CLOUDFRONT, CLOUD_STORAGE, SQUID, CADDY, TRAEFIK_JSON],
  ...[HAPROXY, HAPROXY_TCP, HAPROXY_RAW, HAPROXY_TCP_RAW, ENVOY, ISTIO, UWSGI, GIN, XFERLOG],
  ...[NGINX_ERROR, APACHE_ERROR, ...STATEMENT_LOGS, ...SYSTEM_LOGS, ...APPLICATION_LOGS],
  ...[SYSLOG_5424, SYSLOG_ISO, JOURNAL_ISO, JOURNAL_FULL, JOURNAL_UNIX, ANY_TIMED, PLAIN],
];

/** Formats that are completed from a file's sample or modification time. */
export const SAMPLED_FORMATS: readonly { readonly name: string; readonly description: string }[] = [
  { name: "json", description: "JSON lines: every key is a field, and nested keys are named a.b" },
  { name: "logfmt", description: "key=value pairs: every key is a field" },
  { name: "csv", description: "comma-separated values with a header" },
  { name: "tsv", description: "tab-separated values with a header" },
  { name: "ltsv", description: "labeled tab-separated values: every label is a field" },
  { name: "w3c", description: "W3C extended log format (IIS), with a #Fields line" },
  { name: "zeek", description: "Zeek logs, with a #fields line" },
  { name: "vpcflow", description: "AWS VPC flow logs, with a header" },
  ...YEARLESS_LOGS.map(({ name, description }) => ({ name, description })),
  { name: "docker", description: "any format in Docker's json-file log, such as docker:combined" },
  { name: "cri", description: "any format in a Kubernetes CRI log, such as cri:json" },
  { name: "compose", description: "any format in docker compose logs output, such as compose:combined" },
  { name: "kubectl", description: "any format in kubectl logs --prefix output, such as kubectl:combined" },
  { name: "stern", description: "any format in stern output, such as stern:json" },
  { name: "timestamps", description: "any format in the output of docker logs or kubectl logs with --timestamps" },
];

const byName: ReadonlyMap<string, Format> = new Map(
  [...FORMATS, TIMED_REQUESTS, TIMED_WITH_ZONE, RAILS_REQUEST, REQUEST_MESSAGES].map((format) => [format.name, format]),
);
/** Cache of formats built from format strings, since every batch of ranges requests them again. */
const made = new Map<string, Format>();
const MAX_MADE = 256;

/**
 * Returns the format for a known name (case-insensitive), a template or a format string. Throws a {@link FormatError}.
 */
export function formatByName(text: string): Format {
  const known = byName.get(text) ?? made.get(text) ?? byName.get(text.toLowerCase());
  if (known !== undefined) return known;
  const format = formatOfText(text);
  if (made.size >= MAX_MADE) made.clear();
  made.set(text, format);
  return format;
}

function formatOfText(text: string): Format {
  const formats = segmentsOf(text).map(({ format }) => format);
  if (formats.length > 1) return changingFormat(text, formats.map(formatByName));
  requireFewWrappers(text);
  const wrapped = wrappedText(text);
  if (wrapped !== undefined && isCustom(wrapped.outer)) return customFormat(wrapped.outer, formatByName(wrapped.inner));
  if (wrapped !== undefined && isModifier(wrapped.outer))
    return modifiedFormat(wrapped.outer, formatByName(wrapped.inner));
  if (wrapped?.outer.startsWith("or(") === true)
    return mixedFormat(text, formatByName(wrapped.inner), othersIn(wrapped.outer).map(formatByName));
  if (wrapped?.outer.startsWith("pairs(") === true) return pairsFormat(wrapped.outer, accessLogByName(wrapped.inner));
  if (wrapped !== undefined) return wrapFormat(wrapperByName(wrapped.outer), formatByName(wrapped.inner));
  const spec = recordSpecOf(text);
  if (spec !== undefined) return recordFormat(spec);
  if (text.startsWith(PLAIN_PREFIX)) return plainFormat(text);
  if (text.startsWith("ltsv:")) return ltsvFormat(text.slice("ltsv:".length));
  if (text.startsWith("zeek:")) return zeekFormat(text.slice("zeek:".length));
  if (text.startsWith("vpcflow:")) return flowFormat(text.slice("vpcflow:".length));
  const yearless = yearlessFormat(text);
  if (yearless !== undefined) return yearless;
  if (text.startsWith("w3c:")) return w3cFormat(text.slice("w3c:".length));
  if (text.startsWith(PATTERN_PREFIX)) return patternFormat(text.slice(PATTERN_PREFIX.length));
  if (/[$%]/.test(text)) return templateFormat(text);
  const sampled = SAMPLED_FORMATS.find(({ name }) => name === text.toLowerCase());
  if (sampled !== undefined) {
    throw new FormatError("needs-sample", `The fields of "${text}" depend on the file, and no file is available here`);
  }
  const names = [...FORMATS, ...SAMPLED_FORMATS].map(({ name }) => name);
  const nearest = /^(nginx|apache2?|httpd)$/i.test(text) ? "combined" : nearestName(text, names);
  const hint = nearest === undefined ? "" : `did you mean "${nearest}"? `;
  throw new FormatError(
    "unknown-format",
    `Unknown format "${text}"; ${hint}"logmr formats" lists them, and templates such as '%h %l %u %t "%r" %s %b' work too`,
  );
}

/** The formats that may be followed by pairs. */
export const PAIRED_LOGS: readonly Format[] = [...NGINX_LOGS, ...ACCESS_LOGS, ...OTHER_NGINX_LOGS];

function accessLogByName(name: string): Format {
  const format = PAIRED_LOGS.find((known) => known.name === name);
  if (format === undefined)
    throw new FormatError("bad-text", `pairs(…) must precede a format such as combined, not "${name}"`);
  return format;
}

/** Returns a container wrapper or a syslog wrapper such as `syslog:2024-11`. Throws a {@link FormatError}. */
export const wrapperByName = (name: string): Wrapper =>
  [...CONTAINER_WRAPPERS, TIMESTAMPS].find((wrapper) => wrapper.name === name) ??
  prefixWrapper(name) ??
  messageWrapper(formatByName(name));

/** Returns the lines as the format after a prefix of a format string, such as `docker` or `ansi`, sees them. */
export function linesInside(outer: string, lines: readonly Uint8Array[]): readonly Uint8Array[] {
  if (isWrapper(outer)) return unwrapLines(wrapperByName(outer), lines);
  const cleanup = CLEANUPS.filter((name) => name === outer);
  return lines.map((line) => cleanText(line, cleanup));
}

/** Looks up a field by name. */
export const fieldOf = (format: Format, name: string): FieldSpec | undefined =>
  format.fields.find((field) => field.name === name);

/** Returns how many bytes after the start of a record its last line may start, or 0 for single-line records. */
export function reachOf(text: string): number {
  const { startShapes, joins } = formatByName(text);
  if (joins !== undefined) return WRAPPED_REACH_BYTES;
  return startShapes === undefined ? 0 : RECORD_REACH_BYTES;
}

/** Formats whose strings have details after the name, such as their columns. */
const HEADED: ReadonlySet<string> = new Set(["w3c", "zeek", "vpcflow", "ltsv", "plain", "timed"]);

/** Returns a format's name without its file-specific details, such as `json` or `docker:combined`. */
export function shortName(text: string): string {
  const [first] = segmentsOf(text);
  if (first !== undefined && first.format !== text) return shortName(first.format);
  const wrapped = wrappedText(text);
  if (wrapped !== undefined && isCustom(wrapped.outer)) return customName(wrapped.outer);
  if (wrapped !== undefined && !isWrapper(wrapped.outer)) return shortName(wrapped.inner);
  if (wrapped !== undefined) return `${shortName(wrapped.outer)}:${shortName(wrapped.inner)}`;
  const { delimiter, kind: record } = recordSpecOf(text) ?? {};
  if (record !== undefined) return delimiter === "\t" ? "tsv" : record;
  const [head = ""] = text.split(":", 1);
  return HEADED.has(head) || YEARLESS_LOGS.some(({ name }) => name === head) ? head : text;
}
