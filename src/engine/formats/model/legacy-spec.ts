/** Rewrites format strings for older versions, which read them in listings, manifests and segments. */

import type { OlderRelease } from "../../../job/revisions.js";
import { isDetachedLayout } from "../../time/date-layouts.js";
import { isPairCleanup } from "./cleanup.js";
import { type BaseSpec, type FormatSpec, mapBases, type PlainSpec, type Prefix } from "./format-spec.js";
import { previousFormatString } from "./previous-spec.js";
import { parseSpec, printSpec } from "./spec-syntax.js";

const TEXT: PlainSpec = { level: "marked", begins: ["<text>"] };

/** The formats that version 0.3.0 lacks. It reads their logs as plain text. */
const AS_PLAIN = new Map<string, PlainSpec>([
  ["cmtrace", { level: "marked" }],
  ["mariadb-general", { time: "%y%m%d %H:%M:%S%z", reach: 24, ...TEXT }],
  ["python-http", { time: "%d/%b/%Y %H:%M:%S%z", reach: 64, hasRequests: true, ...TEXT }],
]);

/** Returns the nearest format string that an older release understands, which is usually `format` itself. Never throws. */
export function legacyFormatString(given: string, release: OlderRelease = "0.3"): string {
  const format = previousFormatString(given);
  if (release === "0.5") return format;
  const current = parseSpec(format);
  const hasNewBase = basesOf(current).some((base) => baseIn04(base) !== base);
  const spec = hasNewBase ? mapBases(current, baseIn04) : current;
  if (release === "0.3" && isNewer(spec)) return printSpec(legacySpec(spec));
  return hasNewBase ? printSpec(spec) : format;
}

const basesOf = ({ prefixes, base }: FormatSpec): readonly BaseSpec[] => [
  base,
  ...prefixes.flatMap((prefix) => (prefix.kind === "mixed" ? prefix.others.flatMap(basesOf) : [])),
];

/** The formats that version 0.4 lacks, each with the one that it detects instead. */
const LOOKALIKES = new Map([
  ["pid-level", "openstack"],
  ["level-thread", "tomcat"],
  ["comma-level", "cbs"],
]);

function baseIn04(base: BaseSpec): BaseSpec {
  if (base.kind === "columns" && base.name === "xml")
    return { kind: "plain", options: { time: "iso", reach: 999, level: "marked" } };
  const name = base.kind === "named" ? LOOKALIKES.get(base.name) : undefined;
  return name === undefined ? base : { kind: "named", name };
}

/** Whether version 0.4 can read a detected format, but infers a wrong one for such logs of its own. */
export const hasRevisedLayout = (format: string): boolean =>
  basesOf(parseSpec(format)).some((base) => {
    if (base.kind === "template") return /\$request_method|\$field\d \[\$time_local/.test(base.template);
    return isDetachedLayout(
      (base.kind === "plain" && base.options.time) || (base.kind === "records" && base.records.roles?.layout) || "",
    );
  });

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
