/**
 * The registry of formats. A format is data: a field program and a list of typed fields. `../steps` compiles it
 * to kernel calls. A format that depends on a file is fully
 * described by a format string.
 *
 * `known/` has the fixed formats, `templates/` builds formats from server log templates, and `../inference` finds the
 * columns of JSON, logfmt and CSV.
 */

import { unreachable } from "../../../base/assert.js";
import { CACHES } from "../../../base/cache-limits.js";
import { getOrCreate } from "../../../base/get-or-create.js";
import { RecoveringCache } from "../../../base/recovering-cache.js";
import { nearestName } from "../../errors/nearest-name.js";
import { cleanText } from "../lines/clean-text.js";
import type { FieldSpec, Format } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { type BaseSpec, type FormatSpec, innerSpec, type Prefix } from "../model/format-spec.js";
import { parseSpec, printBase, printPrefix, printSpec } from "../model/spec-syntax.js";
import type { Wrapper } from "../model/wrapper.js";
import type { InnerLines } from "../parsing/split-records.js";
import { changingFormat } from "./changing-format.js";
import { customFormat } from "./custom-formats.js";
import { embeddingFormat } from "./embedded-keys.js";
import { flowFormat, zeekFormat } from "./headed-logs.js";
import { journalFormat } from "./journal-entries.js";
import { ACCESS_LOGS, TRAEFIK } from "./known/access-log.js";
import { GIN, UWSGI } from "./known/app-server-logs.js";
import { APPLICATION_LOGS } from "./known/application-logs.js";
import { AWS_ALB, AWS_ELB, AWS_NLB, AWS_S3, CLOUD_STORAGE, CLOUDFRONT } from "./known/cloud-logs.js";
import { CMTRACE } from "./known/cmtrace-log.js";
import { CONTAINER_WRAPPERS } from "./known/container-logs.js";
import { ENVOY, ISTIO } from "./known/envoy-logs.js";
import { APACHE_ERROR, NGINX_ERROR } from "./known/error-logs.js";
import { XFERLOG } from "./known/ftp-logs.js";
import { LOOKALIKE_LOGS } from "./known/lookalike-logs.js";
import { NGINX_LOGS, OTHER_NGINX_LOGS } from "./known/nginx-logs.js";
import { prefixWrapper } from "./known/prefixes.js";
import { CADDY, HAPROXY, HAPROXY_RAW, HAPROXY_TCP, HAPROXY_TCP_RAW, SQUID, TRAEFIK_JSON } from "./known/proxy-logs.js";
import { PYTHON_HTTP } from "./known/python-http-log.js";
import { STATEMENT_LOGS } from "./known/statement-logs.js";
import { JOURNAL_FULL, JOURNAL_ISO, JOURNAL_UNIX, SYSLOG_5424, SYSLOG_ISO } from "./known/syslog.js";
import { ANY_TIMED, RAILS_REQUEST, SYSTEM_LOGS, TIMED_REQUESTS, TIMED_WITH_ZONE } from "./known/system-logs.js";
import { YEARLESS_LOGS, yearlessFormat } from "./known/yearless-logs.js";
import { mixedFormat } from "./mixed-formats.js";
import { cleanedFormat, zonedFormat } from "./modifiers.js";
import { ltsvFormat, pairsFormat } from "./pairs.js";
import { patternFormat } from "./pattern-format.js";
import { PLAIN, plainFormat, REQUEST_MESSAGES } from "./plain.js";
import { recordFormat } from "./record-formats.js";
import { templateFormat } from "./templates/template.js";
import { w3cFormat } from "./w3c.js";
import { joinParts, messageWrapper, unwrapLines, wrapFormat } from "./wrappers.js";
import { xmlFormat } from "./xml-records.js";

export type { FieldSpec, Format } from "../model/format.js";

/** The fixed formats. Those with the same priority are scored in this order. */
export const FORMATS: readonly Format[] = [
  ...[TRAEFIK, ...NGINX_LOGS, ...ACCESS_LOGS, ...OTHER_NGINX_LOGS],
  ...[AWS_ALB, AWS_ELB, AWS_NLB, AWS_S3, CLOUDFRONT, CLOUD_STORAGE, SQUID, CADDY, TRAEFIK_JSON],
  ...[HAPROXY, HAPROXY_TCP, HAPROXY_RAW, HAPROXY_TCP_RAW, ENVOY, ISTIO, UWSGI, GIN, XFERLOG],
  ...[NGINX_ERROR, APACHE_ERROR, ...STATEMENT_LOGS, ...SYSTEM_LOGS, ...APPLICATION_LOGS, PYTHON_HTTP, CMTRACE],
  ...LOOKALIKE_LOGS,
  ...[SYSLOG_5424, SYSLOG_ISO, JOURNAL_ISO, JOURNAL_FULL, JOURNAL_UNIX, ANY_TIMED, PLAIN],
];

/** Formats that are completed from a file's sample or modification time. */
export const SAMPLED_FORMATS: readonly { readonly name: string; readonly description: string }[] = [
  { name: "json", description: "JSON lines: every key is a field, and nested keys are named a.b" },
  { name: "logfmt", description: "key=value pairs: every key is a field" },
  { name: "csv", description: "comma-separated values with a header" },
  { name: "tsv", description: "tab-separated values with a header" },
  { name: "ltsv", description: "labeled tab-separated values: every label is a field" },
  { name: "xml", description: "XML records, such as Windows events: elements and attributes are fields" },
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
const made = new RecoveringCache<string, Format>({
  ...CACHES.formats,
  bytesOf: (_, text) => 8_000 + 16 * text.length,
});

/**
 * Returns the format for a known name (case-insensitive), a template or a format string. Throws a {@link FormatError}.
 */
export function formatByName(text: string): Format {
  const known = byName.get(text) ?? made.get(text) ?? byName.get(text.toLowerCase());
  return known ?? getOrCreate(made, text, () => buildFormat(parseSpec(text)));
}

function buildFormat(spec: FormatSpec): Format {
  const [prefix] = spec.prefixes;
  if (prefix === undefined || spec.base.kind === "invalid") return buildBase(spec.base);
  return applyPrefix(prefix, buildFormat(innerSpec(spec)), spec);
}

/** `prefix` is the first one of `spec`, and `inner` is the format of the rest. */
export function applyPrefix(prefix: Prefix, inner: Format, spec: FormatSpec): Format {
  switch (prefix.kind) {
    case "wrapper":
      return wrapFormat(wrapperByName(printPrefix(prefix)), inner);
    case "cleanup":
      return cleanedFormat(prefix.cleanup, inner);
    case "cisco":
      return { ...inner, name: printSpec(spec), hasMessageCodes: true };
    case "zone":
      return zonedFormat(prefix.zone, inner);
    case "custom":
      return customFormat(prefix.name, prefix.sources, inner);
    case "computed":
    case "steps":
      return inner;
    case "pairs":
      if (inner.takesPairs === true && FORMATS.includes(inner)) return pairsFormat(prefix.keys, inner);
      throw new FormatError("bad-text", `pairs(…) must precede a format such as combined, not "${inner.name}"`);
    case "journal":
      return journalFormat(inner);
    case "embedded": {
      const columns = prefix.keys.map((key) => ({ ...key, isInferred: true }));
      return { ...embeddingFormat(inner, columns), name: printSpec(spec) };
    }
    case "mixed":
      return mixedFormat(printSpec(spec), inner, prefix.others.map(buildFormat));
    default:
      return unreachable(prefix);
  }
}

const FROM_COLUMNS = { w3c: w3cFormat, zeek: zeekFormat, vpcflow: flowFormat, ltsv: ltsvFormat, xml: xmlFormat };

function buildBase(base: BaseSpec): Format {
  switch (base.kind) {
    case "named":
    case "yearless":
    case "detect":
      return namedFormat(printBase(base));
    case "plain":
      return plainFormat(base.options);
    case "records":
      return recordFormat(base.records);
    case "columns":
      return FROM_COLUMNS[base.name](base.columns);
    case "pattern":
      return patternFormat(base.pattern);
    case "template":
      return templateFormat(base.template);
    case "changing":
      return changingFormat(
        printBase(base),
        base.segments.map(({ format }) => formatByName(format)),
      );
    case "invalid":
      throw new FormatError("bad-text", base.problem);
    default:
      return unreachable(base);
  }
}

/** Returns a fixed format or, for a name with a month, a yearless one. */
function namedFormat(text: string): Format {
  const [head = "", month] = text.split(/:(.*)/s);
  const known = byName.get(text.toLowerCase()) ?? (month === undefined ? undefined : yearlessFormat(head, month));
  if (known !== undefined) return known;
  if (SAMPLED_FORMATS.some(({ name }) => name === text.toLowerCase())) {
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

/** Returns a container wrapper or a syslog wrapper such as `syslog:2024-11`. Throws a {@link FormatError}. */
export const wrapperByName = (name: string): Wrapper =>
  CONTAINER_WRAPPERS.find((wrapper) => wrapper.name === name) ??
  prefixWrapper(name) ??
  messageWrapper(formatByName(name));

/** Returns the lines as the format after a prefix, such as `docker` or `ansi`, sees them. */
export function linesInside(prefix: Prefix, lines: readonly Uint8Array[]): readonly Uint8Array[] {
  if (prefix.kind === "wrapper") return unwrapLines(wrapperByName(printPrefix(prefix)), lines);
  return prefix.kind === "cleanup" ? lines.map((line) => cleanText(line, [prefix.cleanup])) : lines;
}

/** Applies {@link linesInside} for all prefixes of a format. */
export function innermostLines(format: string, outer: readonly Uint8Array[]): InnerLines {
  return parseSpec(format).prefixes.reduce<InnerLines>(
    ({ lines, hasPartialLine }, prefix) => {
      const joined = prefix.kind === "wrapper" ? joinParts(wrapperByName(printPrefix(prefix)), lines) : undefined;
      if (joined === undefined) return { lines: linesInside(prefix, lines), hasPartialLine };
      return { lines: joined.lines, hasPartialLine: hasPartialLine || joined.hasPartialLine };
    },
    { lines: outer, hasPartialLine: false },
  );
}

/** Looks up a field by name. */
export const fieldOf = (format: Format, name: string): FieldSpec | undefined =>
  format.fields.find((field) => field.name === name);

/** Returns a format's name without its file-specific details, such as `json` or `docker:combined`. */
export function shortName(format: string): string {
  const { prefixes, base } = parseSpec(format);
  const names: string[] = [];
  for (const prefix of prefixes) {
    if (prefix.kind === "custom") return [...names, prefix.name].join(":");
    if (prefix.kind === "wrapper") names.push(prefix.name);
  }
  return [...names, baseName(base)].join(":");
}

function baseName(base: BaseSpec): string {
  if (base.kind === "changing") return shortName(base.segments[0]?.format ?? "");
  if (base.kind === "records") return base.records.delimiter === "\t" ? "tsv" : base.records.kind;
  if (base.kind === "yearless" || base.kind === "columns") return base.name;
  if (base.kind === "plain") return PLAIN.name;
  // A variant such as `timed:requests` is shown as its format.
  return base.kind === "named" && byName.has(base.name) ? base.name.replace(/:.*/, "") : printBase(base);
}
