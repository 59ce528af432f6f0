/** Rewrites format strings for older versions, which read them in listings, manifests and segments. */

import { isPairCleanup } from "./cleanup.js";
import type { BaseSpec, FormatSpec, PlainSpec, Prefix } from "./format-spec.js";
import { parseSpec, printSpec } from "./spec-syntax.js";

const TEXT: PlainSpec = { level: "marked", begins: ["<text>"] };

/** The formats that version 0.3.0 lacks. It reads their logs as plain text. */
const AS_PLAIN = new Map<string, PlainSpec>([
  ["cmtrace", { level: "marked" }],
  ["mariadb-general", { time: "%y%m%d %H:%M:%S%z", reach: 24, ...TEXT }],
  ["python-http", { time: "%d/%b/%Y %H:%M:%S%z", reach: 64, hasRequests: true, ...TEXT }],
]);

/** Returns the nearest format string that version 0.3.0 understands, which is usually `format` itself. Never throws. */
export function legacyFormatString(format: string): string {
  const spec = parseSpec(format);
  return isNewer(spec) ? printSpec(legacySpec(spec)) : format;
}

const isNewer = ({ prefixes, base }: FormatSpec): boolean => legacyBase(base) !== base || prefixes.some(isNewerPrefix);

const isNewerPrefix = (prefix: Prefix): boolean =>
  prefix.kind === "mixed" ? prefix.others.some(isNewer) : prefix.kind === "cleanup" && isPairCleanup(prefix.cleanup);

const legacySpec = ({ prefixes, base }: FormatSpec): FormatSpec => ({
  prefixes: prefixes.flatMap(legacyPrefix),
  base: legacyBase(base),
});

function legacyPrefix(prefix: Prefix): readonly Prefix[] {
  if (prefix.kind !== "mixed") return isNewerPrefix(prefix) ? [] : [prefix];
  // As plain text, a format would also take the lines of those after it.
  const others = prefix.others.filter(({ base }) => base.kind !== "named" || !AS_PLAIN.has(base.name));
  return others.length === 0 ? [] : [{ kind: "mixed", others: others.map(legacySpec) }];
}

function legacyBase(base: BaseSpec): BaseSpec {
  if (base.kind === "plain" && base.options.epochColumn !== undefined) {
    const { epochColumn: _, ...options } = base.options;
    return Object.keys(options).length === 0 ? { kind: "named", name: "plain" } : { kind: "plain", options };
  }
  if (base.kind === "records" && base.records.roles?.otherLayout !== undefined) {
    const { otherLayout: _, ...roles } = base.records.roles;
    return { kind: "records", records: { ...base.records, roles } };
  }
  const plain = base.kind === "named" ? AS_PLAIN.get(base.name) : undefined;
  return plain === undefined ? base : { kind: "plain", options: plain };
}

/** Returns the format string that version 0.4.0 understands, which lacks the role `profile`. Never throws. */
export function withoutProfile(format: string): string {
  const { prefixes, base } = parseSpec(format);
  if (base.kind !== "records" || base.records.roles?.profile === undefined) return format;
  const { profile: _, ...roles } = base.records.roles;
  return printSpec({ prefixes, base: { kind: "records", records: { ...base.records, roles } } });
}
